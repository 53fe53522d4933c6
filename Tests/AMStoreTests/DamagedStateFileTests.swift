import AMCore
import AMStore
import AMTesting
import AMText
import Glibc
import Testing

/// Damaged state files of Alertmanager: they are set aside unchanged, and all readable records are kept.
@Suite(.exclusive) struct DamagedStateFileTests {
    private static let now = Timestamp(seconds: 1_795_262_468)

    /// Silences with strings of different lengths, so that encoded lengths of one and of two bytes occur.
    private static func silences(_ count: Int) throws -> [Silence] {
        try (0..<count).map { number in
            let matcher = try Matcher(name: "instance", op: .equal, value: "machine-\(number)")
            return Silence(
                id: "3d2f0c4e-0b1a-4c5d-9e8f-\(100_000_000_000 + number)", matcherSets: [[.matcher(matcher)]],
                startsAt: now, endsAt: now + .hours(1), updatedAt: now, createdBy: "team",
                comment: String(repeating: "down for work; ", count: number % 12), expiresAt: now + .hours(9))
        }
    }

    private static func entries(_ count: Int) -> [LogEntry] {
        (0..<count).map { number in
            let key = LogKey(
                groupKey: "{}:{alertname=\"A\(number)\"}", receiver: "team", integration: "webhook", index: 0)
            let firing = (0..<UInt64(number)).map { $0 &* 0x9E37_79B9_7F4A_7C15 }
            return LogEntry(
                key: key, timestamp: now, firing: firing, resolved: [], expiresAt: now + .hours(9))
        }
    }

    /// The damage and the silences that a restart finds in a file with these bytes.
    private static func found(_ bytes: [UInt8]) -> (damage: SnapshotFiles.Damage?, ids: [String]) {
        let directory = TestDirectory()
        directory.write("silences", bytes)
        let found = SnapshotFiles(directory: directory.path).read(known: SnapshotFileStamps(), at: now)
        let ids = found?.state.silences.map(\.id) ?? []
        guard let damage = found?.damages.first else { return (nil, ids) }
        // A damaged file exists unchanged under its new name, and is not read again.
        let isKept = directory.read(damage.aside ?? "") == bytes && !directory.names.contains("silences")
        let again = SnapshotFiles(directory: directory.path).read(known: SnapshotFileStamps(), at: now)
        return isKept && again == nil && damage.kept == ids.count ? (damage, ids) : (nil, ["not set aside"])
    }

    @Test func `a truncated file keeps all complete records`() throws {
        let silences = try Self.silences(8)
        let ends = (0...8).map { ClusterCodec.encode(silences.prefix($0)).count }
        let bytes = ClusterCodec.encode(silences)
        var wrong: [String] = []
        for cut in 0...bytes.count {
            let (damage, ids) = Self.found(Array(bytes.prefix(cut)))
            let whole = ends.lastIndex { $0 <= cut } ?? 0
            let isCut = !ends.contains(cut)
            let isReported = damage?.text.hasPrefix("proto: unexpected EOF") == true && damage?.lost == 1
            if isReported != isCut || ids != silences.prefix(whole).map(\.id) {
                wrong.append("\(cut): \(ids.count) \(damage?.text ?? "")")
            }
        }
        #expect(wrong == [])
    }

    @Test func `garbage before, between, after and over records costs no other records`() throws {
        let silences = try Self.silences(9)
        let ids = silences.map(\.id)
        let (head, tail) = (
            ClusterCodec.encode(silences.prefix(4)), ClusterCodec.encode(silences.dropFirst(4))
        )
        var random = SeededRandom(seed: 9)
        var garbage: [[UInt8]] = [
            [0], [0xFF], Array("garbage\0\u{7F}".utf8), Array(repeating: 0, count: 4096),
            Array(repeating: 0xFF, count: 4096), Array(repeating: 0x0A, count: 300),
        ]
        garbage += (0..<40).map { _ in
            (0..<Int.random(in: 1...300, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random)
            }
        }
        var wrong: [String] = []
        for (number, bytes) in garbage.enumerated() {
            let files = [bytes + head + tail, head + bytes + tail, head + tail + bytes]
            for (index, file) in files.enumerated() {
                let (damage, kept) = Self.found(file)
                if damage == nil || kept != ids { wrong.append("\(number) at \(index): \(kept.count)") }
            }
            let over = head.dropLast(min(20, bytes.count)) + bytes.prefix(20) + tail
            let (damage, kept) = Self.found(Array(over))
            if damage != nil, kept != Array(ids.prefix(3) + ids.dropFirst(4)) {
                wrong.append("\(number) over: \(kept.count)")
            }
        }
        #expect(wrong == [])
    }

    @Test func `one changed byte costs at most one record`() throws {
        let silences = try Self.silences(6)
        let bytes = ClusterCodec.encode(silences)
        var wrong: [String] = []
        for at in bytes.indices {
            // Each record has all fields, so that all kinds of bytes get all values.
            let value = [0, 0x0A, 0x12, 0x7F, 0xFF, bytes[at] &+ 1][at % 6]
            var other = bytes
            other[at] = value
            let (_, kept) = Self.found(other)
            let known = kept.filter { id in silences.contains { $0.id == id } }
            if known.count < silences.count - 1 || kept.count > silences.count {
                wrong.append("\(at) \(value): \(known.count) of \(kept.count)")
            }
        }
        #expect(wrong == [])
    }

    @Test func `the notification log is recovered in the same way`() throws {
        let entries = Self.entries(12)
        let directory = TestDirectory()
        let bytes = Array("garbage".utf8) + ClusterCodec.encode(entries) + [0x80]
        directory.write("nflog", bytes)
        let found = SnapshotFiles(directory: directory.path).read(known: SnapshotFileStamps(), at: Self.now)
        let damage = found?.damages.first
        #expect(found?.state.entries == entries && found?.files.entries == nil && damage?.name == "nflog")
        #expect(damage?.aside == "nflog.damaged-20261121T120108Z" && damage?.kept == 12 && damage?.lost == 2)
    }

    @Test func `directories, pipes, broken links and files that are too large are set aside as well`() throws
    {
        let directory = TestDirectory()
        mkdir(directory.path + "/nflog", 0o755)
        symlink("silences", directory.path + "/silences")
        let odd = SnapshotFiles(directory: directory.path).read(known: SnapshotFileStamps(), at: Self.now)
        let names = directory.names
        let silences = try Self.silences(5)
        let bytes = ClusterCodec.encode(silences)
        directory.write("silences", bytes)
        let large = SnapshotFiles(directory: directory.path, limit: bytes.count - 1).read(
            known: SnapshotFileStamps(), at: Self.now)
        mkfifo(directory.path + "/nflog", 0o644)
        let pipe = SnapshotFiles(directory: directory.path).read(known: SnapshotFileStamps(), at: Self.now)
        directory.write("nflog", [])
        let empty = SnapshotFiles(directory: directory.path).read(known: SnapshotFileStamps(), at: Self.now)
        let texts = odd?.damages.map { $0.text.replacing(directory.path, with: "DIR") }
        #expect(
            texts == [
                "read DIR/nflog: is a directory", "open DIR/silences: too many levels of symbolic links",
            ])
        #expect(names == ["nflog.damaged-20261121T120108Z", "silences.damaged-20261121T120108Z"])
        #expect(large?.state.silences.count == 4)
        #expect(large?.damages.first?.aside == names[1] + "-2")
        #expect(pipe?.damages.first?.text == "read \(directory.path)/nflog: not a regular file")
        #expect(empty?.names == ["nflog"])
        #expect(empty?.damages == [])
    }

    @Test func `a file that was never read is kept when it is replaced`() throws {
        let directory = TestDirectory()
        let files = SnapshotFiles(directory: directory.path)
        let none = try files.setAsideUnknown("silences", known: nil, at: Self.now)
        let mark = try files.write(try Self.silences(2))
        let known = try files.setAsideUnknown("silences", known: mark, at: Self.now)
        let bytes = ClusterCodec.encode(try Self.silences(3))
        directory.write("silences", bytes)
        let unknown = try files.setAsideUnknown("silences", known: mark, at: Self.now)
        #expect(none == nil && known == nil && directory.read(unknown ?? "") == bytes)
    }
}
