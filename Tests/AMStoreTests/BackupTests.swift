import AMBytes
import AMCore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

@Suite(.exclusive) struct BackupTests {
    private let storage = TestDirectory()
    private let outside = TestDirectory()
    private var target: String { outside.path + "/backup" }

    /// A journal with more than two pieces of a copy, and what it holds.
    private func filled() throws -> (SQLiteJournal, JournalContents) {
        let journal = try storage.open()
        let changes = Self.alerts(0..<30, note: "first")
        try journal.commit(changes)
        try journal.checkpoint()
        return (journal, JournalContents(changes))
    }

    private static func alerts(_ slots: Range<AlertSlot>, note: String) -> [Change] {
        let time = Timestamp(seconds: 1_795_262_468)
        let annotations: LabelSet = ["note": note + String.noise(100_000, seed: 1)]
        return slots.map { slot in
            let body = AlertBody(labels: ["n": "\(slot)"], annotations: annotations, generatorURL: "")
            let times = AlertTimes(startsAt: time, endsAt: time, updatedAt: time)
            return .alert(slot: slot, AlertRow(body: body, times: times, groups: []))
        }
    }

    /// What a restart finds in the backup, which must be sound.
    private func restored() throws -> JournalContents {
        let journal = try SQLiteJournal.start(directory: target, at: SystemClock.wall()).working()
        defer { journal.close() }
        let contents = try journal.load()
        try journal.commit([])
        #expect(journal.damagedFiles == 0)
        return contents
    }

    private func rejection(_ backup: Backup, _ target: String) -> String {
        do throws(FileFailure) { _ = try backup.write(toDirectory: target) } catch { return error.text }
        return ""
    }

    @Test(arguments: [0, 1, 3])
    func `commits and checkpoints during the copy leave the state of one commit`(restarts: Int) throws {
        let (journal, first) = try filled()
        var states = [first]
        var backup = try Backup(of: storage.path)
        var pieces = 0
        backup.progress = { path in
            guard path.hasSuffix(".db") else { return }
            pieces += 1
            // Both ends of the file change. After a checkpoint the next commit starts the log again.
            let changes = Self.alerts(0..<1, note: "\(pieces)") + Self.alerts(29..<30, note: "\(pieces)")
            #expect(throws: Never.self) { try journal.commit(changes) }
            if pieces <= 2 * restarts { #expect(throws: Never.self) { try journal.checkpoint() } }
            var state = states[states.count - 1]
            for change in changes { state.apply(change) }
            states.append(state)
        }
        let report = try backup.write(toDirectory: target)
        #expect(TestDirectory.names(target) == ["amserver.db", "amserver.db-wal", "nflog", "silences"])
        let isLatest = try restored() == states.last
        #expect(isLatest)
        #expect(report.alerts == 30)
        #expect(!storage.names.contains(BackupHold.name))
    }

    @Test func `a checkpoint of a log that goes on does not spoil the copy`() throws {
        let (journal, first) = try filled()
        var state = first
        let changes = Self.alerts(0..<30, note: "second")
        try journal.commit(changes)
        for change in changes { state.apply(change) }
        var backup = try Backup(of: storage.path)
        var pieces = 0
        backup.progress = { _ in
            pieces += 1
            if pieces == 1 { #expect(throws: Never.self) { try journal.checkpoint() } }
        }
        _ = try backup.write(toDirectory: target)
        let isWhole = try restored() == state
        #expect(isWhole)
        journal.close()
    }

    @Test func `a server that never waits fails the backup, which leaves nothing`() throws {
        let (journal, _) = try filled()
        var backup = try Backup(of: storage.path)
        var pieces = 0
        backup.progress = { _ in
            pieces += 1
            #expect(throws: Never.self) {
                try journal.commit(Self.alerts(0..<1, note: "\(pieces)"))
                try journal.checkpoint()
            }
        }
        #expect(rejection(backup, target).contains("amserver.db changed during each of 20 copies"))
        #expect(outside.names == [])
    }

    @Test func `the writer starts no checkpoint during a hold, and one after it`() throws {
        var options = JournalOptions()
        (options.checkpointFrames, options.maxLogPages) = (10, 10)
        for isHeld in [true, false] {
            let hold = BackupHold(in: storage.path)
            if isHeld { #expect(hold.renew() == nil) } else { hold.release() }
            let durable = ConditionLock<UInt64>(0)
            let writer = JournalWriter(try storage.open(options)) { number, _ in
                durable.change { $0 = number }
            }
            for number: UInt64 in 1...5 {
                writer.submit(Self.alerts(0..<2, note: "\(isHeld)\(number)"), number: number)
                durable.wait { $0 == number ? () : nil }
            }
            writer.stop()
            #expect((writer.stats.checkpoints == 0) == isHeld)
        }
    }

    @Test func `the history starts no checkpoint during a hold, which ends by itself`() throws {
        let file = try HistoryFile(directory: storage.path, node: "", HistoryOptions())
        let node = NodeEvent(hasJoined: true, name: .noise(600_000, seed: 1), address: "")
        let now = SystemClock.wall()
        try file.append([EventBatch([.node(node)], at: now)], at: now)
        #expect(BackupHold(in: storage.path).renew() == nil)
        try file.checkpointIfDue()
        #expect(storage.read("history.db").count < 600_000)
        let old = timespec(tv_sec: Int(now.seconds - 2 * BackupHold.lifetime), tv_nsec: 0)
        utimensat(AT_FDCWD, storage.path + "/" + BackupHold.name, [old, old], 0)
        try file.checkpointIfDue()
        #expect(storage.read("history.db").count > 600_000)
    }

    @Test func `a target that exists or lies in the storage directory is refused by name`() throws {
        try filled().0.close()
        let (backup, before) = (try Backup(of: storage.path), storage.names)
        symlink(storage.path, outside.path + "/link")
        outside.write("file", [1])
        for inside in [storage.path, storage.path + "/new/", outside.path + "/link/new"] {
            #expect(rejection(backup, inside).contains("is in the data directory \(storage.path)"))
        }
        for taken in [outside.path, outside.path + "/file"] {
            #expect(rejection(backup, taken).hasPrefix("\(taken) already exists"))
        }
        #expect(rejection(backup, target + "/a") == "open \(target)/: no such file or directory")
        #expect(storage.names == before)
        #expect(outside.names == ["file", "link"])
    }

    @Test func `a damaged journal is no backup`() throws {
        try filled().0.close()
        var bytes = storage.read("amserver.db")
        bytes[bytes.count / 2 + 100] ^= 1
        storage.write("amserver.db", bytes)
        let text = rejection(try Backup(of: storage.path), target)
        #expect(text.hasPrefix("\(storage.path)/amserver.db is damaged"))
        #expect(outside.names == [])
    }

    @Test func `a damaged history is backed up as far as it can be read`() throws {
        try filled().0.close()
        let now = SystemClock.wall()
        let file = try HistoryFile(directory: storage.path, node: "", HistoryOptions())
        let node = NodeEvent(hasJoined: true, name: "soon damaged", address: "")
        try file.append([EventBatch([.node(node), .configuration(.loaded)], at: now)], at: now)
        try file.close()
        var bytes = storage.read("history.db")
        bytes[try #require(bytes.firstRange(of: Array("soon damaged".utf8))).lowerBound] ^= 1
        storage.write("history.db", bytes)
        let report = try Backup(of: storage.path).write(toDirectory: target)
        #expect(report.warnings.count == 1)
        #expect(
            TestDirectory.names(target).filter { $0.hasPrefix("history") } == [
                "history.db", "history.db-wal",
            ])
        let copy = try HistoryFile(directory: target, node: "", HistoryOptions())
        let page = try copy.page(HistoryQuery(), at: now) { false }
        #expect(page.records.map(\.content) == [.config(.loaded)])
        #expect(page.missing != nil)
        #expect(copy.damaged.isEmpty)
    }

    @Test
    func `an archive has the files of a directory, and is made in the first temporary directory that works`()
        throws
    {
        let (journal, state) = try filled()
        defer { journal.close() }
        storage.write("silences", [1, 2, 3])
        let before = storage.names
        let output = open(outside.path + "/archive", O_WRONLY | O_CREAT, 0o600)
        defer { close(output) }
        _ = try Backup(of: storage.path).write(toArchive: output, using: [target, storage.path])
        #expect(storage.names == before)
        var rest = try #require(Gzip.decompress(outside.read("archive"), limit: 1 << 26))[...]
        mkdir(target, 0o700)
        var names: [String] = []
        while rest.first != 0 {
            let header = Array(rest.prefix(512))
            func text(_ start: Int) -> String {
                String(decoding: header[start...].prefix { $0 != 0 }, as: UTF8.self)
            }
            let size = try #require(Int(text(124), radix: 8))
            let sum = (header[..<148] + header[156...]).reduce(8 * 32) { $0 + Int($1) }
            #expect(Int(text(148), radix: 8) == sum)
            names.append(text(0))
            outside.write("backup/" + text(0), rest.dropFirst(512).prefix(size))
            rest = rest.dropFirst(512 + (size + 511) / 512 * 512)
        }
        #expect(rest.count == 1024)
        #expect(names == ["nflog", "silences", "amserver.db-wal", "amserver.db"])
        #expect(outside.read("backup/silences") == [1, 2, 3])
        let isWhole = try restored() == state
        #expect(isWhole)
    }
}
