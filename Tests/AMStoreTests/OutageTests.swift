import AMCore
import AMStore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

/// A restart with a directory that cannot be written, or not completely read.
@Suite(.exclusive) struct OutageTests {
    private static func failure(_ body: () throws(JournalFailure) -> Void) -> String? {
        do throws(JournalFailure) {
            try body()
            return nil
        } catch {
            return error.text
        }
    }

    /// A directory with random content: closed properly, or as a kill leaves it.
    private static func filled(killed: Bool) throws -> (TestDirectory, JournalContents) {
        let directory = TestDirectory()
        var random = RandomChanges(seed: 31)
        let changes = (0..<300).map { _ in random.change() }
        let journal = try directory.open()
        try journal.commit(changes)
        let copy = TestDirectory()
        if killed { directory.copy(to: copy) }
        journal.close()
        return (killed ? copy : directory, JournalContents(changes))
    }

    /// The state that a restart loads.
    private static func load(_ journal: SQLiteJournal) throws -> JournalContents {
        var state = JournalContents()
        try journal.load { state.apply($0) }
        return state
    }

    @Test(arguments: [false, true])
    func `a directory that cannot be written is read, and written later`(killed: Bool) throws {
        let (directory, whole) = try Self.filled(killed: killed)
        let before = directory.read("amserver.db")
        directory.blockWrites()
        let journal = try directory.start()
        let text = journal.failure?.text
        let state = try Self.load(journal)
        let notices = journal.takeNotices().map(\.message)
        let refused = [
            Self.failure { () throws(JournalFailure) in try journal.commit([.alive(.epoch)]) },
            Self.failure { () throws(JournalFailure) in try journal.probe() },
        ]
        let isUntouched = directory.read("amserver.db") == before
        directory.unblockWrites()
        try journal.probe()
        let missed = journal.takeMissed()
        let anew: [Change] = [.alive(.epoch)] + whole.silences.values.map { .silence($0) }
        try journal.rewrite { put in put(anew) }
        try journal.commit([.dropGroup(number: 1)])
        #expect(text == "open \(directory.path)/amserver.lock: no such file or directory")
        #expect(state == whole)
        #expect(isUntouched)
        #expect(refused == [text, text])
        #expect(missed == [])
        #expect(journal.failure == nil)
        #expect(journal.isHealthy)
        #expect(journal.damagedFiles == 0)
        #expect(notices == ["The journal was read, but cannot be written"])
        journal.close()
        #expect(try directory.recovered() == JournalContents(anew))
    }

    @Test(arguments: [false, true])
    func `a full disk does not prevent a start, even with a new directory`(isNew: Bool) throws {
        let (directory, whole) = isNew ? (TestDirectory(), JournalContents()) : try Self.filled(killed: true)
        let layer = FaultLayer("full-at-the-start-\(isNew)")
        var options = JournalOptions()
        options.fileLayer = layer.name
        layer.failWrites(after: 0, with: SQLITE_FULL)
        let journal = try directory.start(options)
        let text = journal.failure?.text
        let state = try Self.load(journal)
        let refused = Self.failure { () throws(JournalFailure) in try journal.rewrite { _ in } }
        layer.allowWrites()
        try journal.probe()
        try journal.rewrite { put in put([.alive(.epoch)]) }
        journal.close()
        #expect(text?.hasPrefix("\(directory.path)/amserver.db: database or disk is full") == true)
        #expect(state == whole)
        #expect(refused != nil)
        #expect(journal.damagedFiles == 0)
        #expect(try directory.recovered() == JournalContents([.alive(.epoch)]))
    }

    @Test func `state that could not be read at the start is returned later, and kept`() throws {
        let (directory, whole) = try Self.filled(killed: false)
        let parent = TestDirectory()
        // A link without a target, like a disk that is not mounted yet.
        symlink(parent.path + "/none", parent.path + "/data")
        let now = Timestamp(seconds: 1_795_262_468)
        let journal = try SQLiteJournal.start(directory: parent.path + "/data", at: now)
        let first = try Self.load(journal)
        let isBroken = journal.failure != nil
        unlink(parent.path + "/data")
        symlink(directory.path, parent.path + "/data")
        let isUnread = journal.isUnread
        try journal.probe()
        var missed = JournalContents()
        for change in journal.takeMissed() ?? [] { missed.apply(change) }
        let isStillUnread = journal.isUnread
        try journal.rewrite { put in put([.alive(.epoch)]) }
        let aside = directory.names.first { $0.contains("damaged") && !$0.contains("-wal") } ?? ""
        let other = TestDirectory()
        other.write("amserver.db", directory.read(aside))
        #expect(first == JournalContents())
        #expect(isBroken)
        #expect(isUnread)
        #expect(missed == whole)
        #expect(isStillUnread)
        #expect(!journal.isUnread)
        #expect(try other.recovered() == whole)
        #expect(journal.damagedFiles == 0)
        journal.close()
        #expect(try directory.recovered() == JournalContents([.alive(.epoch)]))
    }

    @Test func `files of other processes and versions are refused even if nothing can be written`() throws {
        let (directory, _) = try Self.filled(killed: false)
        let used = try directory.open()
        let inUse = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: directory.path, at: .epoch)
        }
        used.close()
        directory.blockWrites()
        // Both run from memory, and only one of them may use the directory later.
        let first = try directory.start()
        let second = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: directory.path, at: .epoch)
        }
        first.close()
        OpeningTests.sql(directory, "PRAGMA user_version = 8")
        let newer = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: directory.path, at: .epoch)
        }
        let below = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: directory.path + "/amserver.db/x", at: .epoch)
        }
        #expect(
            inUse
                == "\(directory.path) is in use by another process (pid \(getpid()) on host \(HostName.current()))"
        )
        #expect(second == "\(directory.path) is in use by another process")
        #expect(
            newer == "\(directory.path)/amserver.db was written by a newer version of AMServer "
                + "(format 8, this one knows 7)")
        #expect(below == "mkdir \(directory.path)/amserver.db: not a directory")
    }

    @Test func `a directory in place of the file is set aside`() throws {
        let directory = TestDirectory()
        mkdir(directory.path + "/amserver.db", 0o755)
        let journal = try directory.start()
        try journal.commit([.alive(.epoch)])
        journal.close()
        #expect(journal.damagedFiles == 1 && directory.names.contains("amserver.db.damaged-20261121T120108Z"))
        #expect(try directory.recovered().aliveAt == .epoch)
    }
}
