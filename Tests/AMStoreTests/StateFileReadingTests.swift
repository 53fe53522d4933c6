import AMCore
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

/// When a state file of Alertmanager is read, and what is found in bytes that only resemble records.
@Suite(.exclusive) struct StateFileReadingTests {
    private static func encoded(_ ids: String...) -> [UInt8] {
        ClusterCodec.encode(
            ids.map {
                Silence(
                    id: $0, matcherSets: [], startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch,
                    createdBy: "operator", comment: "work", expiresAt: .epoch)
            })
    }

    @Test(arguments: [("b", 2), ("longer", 1)])
    func `a file is new if only its time or only its size tells so`(id: String, second: Int) throws {
        let directory = TestDirectory()
        func write(_ id: String, at second: Int) {
            directory.write("silences", Self.encoded(id))
            let time = timeval(tv_sec: second, tv_usec: 0)
            utimes(directory.path + "/silences", [time, time])
        }
        let files = SnapshotFiles(directory: directory.path)
        write("a", at: 1)
        let known = try #require(files.read(known: SnapshotFileStamps(), at: .epoch)).files
        write(id, at: second)
        #expect(files.read(known: known, at: .epoch)?.state.silences.map(\.id) == [id])
        withExtendedLifetime(directory) {}
    }

    @Test func `a file that cannot be read is reported, stays in place and may not be overwritten`() {
        let directory = TestDirectory()
        directory.write("silences", Self.encoded("a"))
        var files = SnapshotFiles(directory: directory.path)
        files.calls.openForReading = { open($0, O_WRONLY | O_CLOEXEC) }
        let found = files.read(known: SnapshotFileStamps(), at: .epoch)
        #expect(found?.unread.map(\.name) == ["silences"] && found?.damages == [])
        #expect(throws: SnapshotFiles.Failure.self) {
            try files.setAsideUnknown("silences", known: nil, at: .epoch)
        }
        #expect(directory.names == ["silences"])
    }

    @Test func `a file of the largest size is read whole, also after an interrupted call`() {
        let (directory, bytes) = (TestDirectory(), Self.encoded("a", "b"))
        directory.write("silences", bytes)
        var files = SnapshotFiles(directory: directory.path, limit: bytes.count)
        files.calls.openForReading = { path in
            defer { errno = EINTR }
            return SystemCalls().openForReading(path)
        }
        let found = files.read(known: SnapshotFileStamps(), at: .epoch)
        #expect(found?.state.silences.map(\.id) == ["a", "b"] && found?.damages == [])
        withExtendedLifetime(directory) {}
    }

    /// Records with only the first field.
    private static let records: [[UInt8]] = [[3, 0x0A, 1, 1], [3, 0x0A, 1, 2]]

    /// 200 beginnings of records of 1,003 bytes. With `fits`, the first field fills each of them.
    private static func beginnings(fits: Bool) -> [UInt8] {
        let one: [UInt8] = [0xEB, 0x07, 0x0A, fits ? 0xE8 : 0xE7, 0x07]
        return Array(repeatElement(one, count: 200).joined()) + [UInt8](repeating: 0, count: 1100)
    }

    @Test func `garbage that resembles the beginning of records hides no record`() {
        let records = Array(Self.records.joined())
        // The length 5 points to the second record.
        for garbage in [[0, 0, 5, 0x0A], Self.beginnings(fits: false)] {
            let search = RecordSearch(garbage + records) { Self.records.contains($0) }
            #expect(search.records == records && search.lost == 1)
        }
    }

    @Test func `the work of a search is proportional to the file`() {
        let bytes = Self.beginnings(fits: true)
        var decoded = 0
        _ = RecordSearch(bytes) { candidate in
            decoded += candidate.count
            return false
        }
        #expect(decoded < 20 * bytes.count)
    }
}
