import AMCore
import AMStore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

/// Opening a journal: what it creates, rejects and sets aside.
@Suite(.exclusive) struct OpeningTests {
    private static func rejection(of path: String) -> String? {
        do throws(JournalFailure) {
            try SQLiteJournal.start(directory: path, at: .epoch).working().close()
            return nil
        } catch {
            return error.text
        }
    }

    /// Runs SQL on the file through another connection.
    static func sql(_ directory: TestDirectory, _ text: String) {
        var handle: OpaquePointer?
        sqlite3_open(directory.path + "/amserver.db", &handle)
        sqlite3_exec(handle, text, nil, nil, nil)
        sqlite3_close(handle)
    }

    /// A closed journal with random content.
    private static func filled(_ count: Int = 400) throws -> (TestDirectory, JournalContents) {
        let directory = TestDirectory()
        var random = RandomChanges(seed: 21)
        let made = JournalContents((0..<count).map { _ in random.change() }.filter { $0 != .startOver })
        var changes = made.changes
        changes += Change.alerts(100_000..<100_000 + UInt32(count))
        let stamp = SnapshotFileStamps.Mark(
            size: 1, modifiedAt: .epoch, digest: Array(repeating: 1, count: 32))
        changes.append(.stateFiles(SnapshotFileStamps(silences: stamp, entries: stamp)))
        let journal = try directory.open()
        try journal.commit(changes)
        let recent = Change.alerts(200_000..<200_008)
        try journal.commit(recent)
        journal.close()
        return (directory, JournalContents(changes + recent))
    }

    /// Whether a state contains only what another one contains.
    private static func isPart(_ part: JournalContents, of whole: JournalContents) -> Bool {
        part.alerts.allSatisfy { whole.alerts[$0.key]?.body == $0.value.body }
            && part.groups.allSatisfy { whole.groups[$0.key] == $0.value }
            && part.silences.allSatisfy { whole.silences[$0.key] == $0.value }
            && part.logEntries.allSatisfy { whole.logEntries[$0.key] == $0.value }
    }

    @Test func `directories are created with their parents, and errors name them`() throws {
        let directory = TestDirectory()
        directory.write("file", [])
        let texts = ["/a/b/c/", "/a/b/c", "/file", "/file/x/y", "/a//b"].map {
            Self.rejection(of: directory.path + $0)
        }
        #expect(
            texts == [
                nil, nil, "mkdir \(directory.path)/file: not a directory",
                "mkdir \(directory.path)/file: not a directory", nil,
            ])
        #expect(Self.rejection(of: "/proc/amserver/x") == "mkdir /proc/amserver: no such file or directory")
    }

    @Test func `a closed journal has an empty log, and a new one is empty`() throws {
        let directory = TestDirectory()
        let journal = try directory.open()
        let state = try journal.load()
        journal.close()
        #expect(
            state == JournalContents()
                && directory.names == ["amserver.db", "amserver.db-shm", "amserver.db-wal", "amserver.lock"])
        #expect(directory.read("amserver.db-wal").isEmpty)
        #expect(journal.takeNotices() == [] && journal.damagedFiles == 0)
    }

    @Test func `two journals never share a directory`() throws {
        let directory = TestDirectory()
        let journal = try directory.open()
        let text = Self.rejection(of: directory.path)
        journal.close()
        #expect(
            text
                == "\(directory.path) is in use by another process (pid \(getpid()) on host \(HostName.current()))"
        )
        #expect(Self.rejection(of: directory.path) == nil)
    }

    @Test(arguments: [
        ("772\nnode-a\n", " (pid 772 on host node-a)"),
        ("772\r\nnode-a\u{1B}[0m", " (pid 772 on host node-a)"),
        ("772\n", " (pid 772)"), ("", ""), ("node-a\n", ""),
    ])
    func `the error names the holder as far as the lock file does`(content: String, holder: String) throws {
        let directory = TestDirectory()
        let journal = try directory.open()
        defer { journal.close() }
        directory.write("amserver.lock", Array(content.utf8))
        #expect(
            Self.rejection(of: directory.path) == "\(directory.path) is in use by another process\(holder)")
    }

    @Test func `a file of a newer version is refused and left alone`() throws {
        let (directory, _) = try Self.filled()
        Self.sql(directory, "PRAGMA user_version = 8")
        let (before, names) = (directory.read("amserver.db"), directory.names)
        let text = Self.rejection(of: directory.path)
        #expect(
            text == "\(directory.path)/amserver.db was written by a newer version of AMServer "
                + "(format 8, this one knows 7)")
        #expect(directory.read("amserver.db") == before && directory.names == names)
    }

    @Test func `a file that is no journal is set aside unchanged, with its log`() throws {
        let foreign: [[UInt8]] = [
            Array("not a database, but long enough to be looked at; ".utf8)
                + Array(repeating: 7, count: 9000),
            Array("short".utf8),
            { () -> [UInt8] in
                let other = TestDirectory()
                Self.sql(other, "CREATE TABLE t(x); PRAGMA user_version = 9;")
                return other.read("amserver.db")
            }(),
        ]
        var wrong: [String] = []
        for bytes in foreign {
            let directory = TestDirectory()
            directory.write("amserver.db", bytes)
            directory.write("amserver.db-wal", [1, 2, 3])
            let journal = try directory.open()
            let notices = journal.takeNotices()
            if try journal.load() != JournalContents() { wrong.append("not empty") }
            try journal.commit([.alive(.epoch)])
            let damaged = journal.damagedFiles
            journal.close()
            let aside = "amserver.db.damaged-20261121T120108Z"
            if !directory.names.contains(aside) || directory.read(aside) != bytes || damaged != 1 {
                wrong.append("\(directory.names)")
            }
            if notices.first?.fields.first != LogField("file", directory.path + "/" + aside) {
                wrong.append("\(notices)")
            }
            if try directory.recovered().aliveAt != .epoch { wrong.append("does not last") }
        }
        #expect(wrong == [])
    }

    @Test func `a second damaged file gets a name of its own`() throws {
        let directory = TestDirectory()
        for _ in 0..<3 {
            directory.write("amserver.db", Array(repeating: 0x41, count: 5000))
            try directory.open().close()
        }
        let name = "amserver.db.damaged-20261121T120108Z"
        let kept = directory.names.filter {
            $0.contains("damaged") && !$0.hasSuffix("-wal") && !$0.hasSuffix("-shm")
        }
        #expect(kept == [name, name + "-2", name + "-3"])
    }

    @Test(arguments: [
        "UPDATE record SET entries = x'01' WHERE id = (97 << 24) + 1",
        "DELETE FROM record WHERE id = (97 << 24) + 1",
        "UPDATE record SET id = id + 100 WHERE id = (97 << 24) + 1", "INSERT INTO record(id) VALUES(-1)",
        "UPDATE recent SET page = x'0909' WHERE id = 0", "UPDATE recent SET page = NULL WHERE id = 1",
        "DELETE FROM recent WHERE id = 0", "DELETE FROM recent WHERE id = 1", "DROP TABLE recent",
        "UPDATE grp SET row = NULL", "UPDATE silence SET row = x'05'",
        "UPDATE log SET name = id", "UPDATE node SET alive = x'00'", "DROP TABLE log",
    ])
    func `an unreadable row costs only that row`(damage: String) throws {
        let (directory, whole) = try Self.filled()
        Self.sql(directory, damage)
        let journal = try directory.start()
        let state = try journal.load()
        try #require(journal.failure == nil)
        let notices = journal.takeNotices()
        let again = try journal.load()
        #expect(Self.isPart(state, of: whole) && again == state && notices.count == 1)
        #expect(state.alerts.count >= whole.alerts.count - 64)
        // Without them the snapshot files are merged.
        #expect(state.stateFiles == SnapshotFileStamps())
        #expect(journal.damagedFiles == 1 && directory.names.contains { $0.contains("damaged") })
        journal.close()
        #expect(try directory.recovered() == state)
    }

    @Test func `overwritten pages never trap, and never yield invented state`() throws {
        let (directory, whole) = try Self.filled()
        let bytes = directory.read("amserver.db")
        let pages = bytes.count / 4096
        var random = SeededRandom(seed: 17)
        var wrong: [String] = []
        var kept = 0
        for round in 0..<30 {
            var broken = bytes
            let page = Int.random(in: 1..<pages, using: &random)
            for at in page * 4096..<(page + 1) * 4096 {
                broken[at] = round % 2 == 0 ? 0 : UInt8.random(in: 0...255, using: &random)
            }
            let other = TestDirectory()
            other.write("amserver.db", broken)
            let journal = try other.start()
            let state = try journal.load()
            try #require(journal.failure == nil)
            if !Self.isPart(state, of: whole) { wrong.append("page \(page)") }
            if try journal.load() != state { wrong.append("page \(page) differs when read again") }
            if state.alerts.count > 200 { kept += 1 }
            journal.close()
        }
        #expect(wrong == [] && kept > 20)
    }

    @Test func `a truncated file is damaged, and its readable rest is kept`() throws {
        let (directory, whole) = try Self.filled()
        let bytes = directory.read("amserver.db")
        var wrong: [String] = []
        for part in 1..<20 {
            let other = TestDirectory()
            other.write("amserver.db", bytes.prefix(bytes.count * part / 20))
            let journal = try other.start()
            let state = try journal.load()
            try #require(journal.failure == nil)
            if journal.damagedFiles != 1 || !Self.isPart(state, of: whole) { wrong.append("\(part)") }
            if part == 19, state.alerts.count < 300 { wrong.append("only \(state.alerts.count) alerts") }
            journal.close()
            if try other.recovered() != state { wrong.append("\(part) does not last") }
        }
        #expect(wrong == [])
    }

    @Test(arguments: [
        "UPDATE record SET entries = x'0909'", "UPDATE recent SET page = x'0909'", "DELETE FROM recent",
    ])
    func `damage that is found later is repaired by writing the state anew`(damage: String) throws {
        let (directory, _) = try Self.filled()
        let journal = try directory.open()
        _ = try journal.load()
        Self.sql(directory, damage)
        var random = RandomChanges(seed: 2)
        let moved = Change.refresh(Array(repeating: .init(slot: 1, times: random.times()), count: 1000))
        var text: String?
        do throws(JournalFailure) {
            for _ in 0..<5 { try journal.commit([moved]) }
            try journal.commit(Change.alerts(2000..<2200))
            while journal.isUpkeepDue { try journal.upkeep() }
        } catch {
            text = error.text
        }
        #expect(text?.contains("cannot be read") == true)
        let anew: [Change] = [.startOver] + random.batch()
        try journal.commit(anew)
        let state = try journal.load()
        #expect(state == JournalContents(anew) && journal.damagedFiles == 1)
        journal.close()
        #expect(try directory.recovered() == state)
    }
}
