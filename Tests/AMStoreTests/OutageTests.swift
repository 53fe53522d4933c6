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
    private static func filled(killed: Bool) throws -> (TestFolder, JournalContents) {
        let folder = TestFolder()
        var random = RandomChanges(seed: 31)
        let changes = (0..<300).map { _ in random.change() }
        let journal = try folder.open()
        try journal.commit(changes)
        let copy = TestFolder()
        if killed { folder.copy(to: copy) }
        journal.close()
        return (killed ? copy : folder, JournalContents(changes))
    }

    /// The state that a restart loads.
    private static func load(_ journal: SQLiteJournal) throws -> JournalContents {
        var state = JournalContents()
        try journal.load { state.apply($0) }
        return state
    }

    @Test(arguments: [false, true])
    func `a folder that cannot be written is read, and written later`(killed: Bool) throws {
        let (folder, whole) = try Self.filled(killed: killed)
        let before = folder.read("amserver.db")
        folder.blockWrites()
        let journal = try folder.start()
        let text = journal.failure?.text
        let state = try Self.load(journal)
        let notices = journal.takeNotices().map(\.message)
        let refused = [
            Self.failure { () throws(JournalFailure) in try journal.commit([.alive(.epoch)]) },
            Self.failure { () throws(JournalFailure) in try journal.probe() },
        ]
        let isUntouched = folder.read("amserver.db") == before
        folder.unblockWrites()
        try journal.probe()
        let missed = journal.takeMissed()
        let anew: [Change] = [.alive(.epoch)] + whole.silences.values.map { .silence($0) }
        try journal.rewrite { put in put(anew) }
        try journal.commit([.dropGroup(number: 1)])
        #expect(text == "open \(folder.path)/amserver.lock: no such file or directory")
        #expect(state == whole)
        #expect(isUntouched)
        #expect(refused == [text, text])
        #expect(missed == [])
        #expect(journal.failure == nil)
        #expect(journal.isHealthy)
        #expect(journal.damagedFiles == 0)
        #expect(notices == ["The journal was read, but cannot be written"])
        journal.close()
        #expect(try folder.recovered() == JournalContents(anew))
    }

    @Test(arguments: [false, true])
    func `a full disk does not prevent a start, even with a new folder`(isNew: Bool) throws {
        let (folder, whole) = isNew ? (TestFolder(), JournalContents()) : try Self.filled(killed: true)
        let layer = FaultLayer("full-at-the-start-\(isNew)")
        var options = JournalOptions()
        options.fileLayer = layer.name
        layer.failWrites(after: 0, with: SQLITE_FULL)
        let journal = try folder.start(options)
        let text = journal.failure?.text
        let state = try Self.load(journal)
        let refused = Self.failure { () throws(JournalFailure) in try journal.rewrite { _ in } }
        layer.allowWrites()
        try journal.probe()
        try journal.rewrite { put in put([.alive(.epoch)]) }
        journal.close()
        #expect(text?.hasPrefix("\(folder.path)/amserver.db: database or disk is full") == true)
        #expect(state == whole)
        #expect(refused != nil)
        #expect(journal.damagedFiles == 0)
        #expect(try folder.recovered() == JournalContents([.alive(.epoch)]))
    }

    @Test func `state that could not be read at the start is returned later, and kept`() throws {
        let (folder, whole) = try Self.filled(killed: false)
        let place = TestFolder()
        // A link without a target, like a disk that is not mounted yet.
        symlink(place.path + "/none", place.path + "/data")
        let now = Timestamp(seconds: 1_795_262_468)
        let journal = try SQLiteJournal.start(directory: place.path + "/data", at: now)
        let first = try Self.load(journal)
        let isBroken = journal.failure != nil
        unlink(place.path + "/data")
        symlink(folder.path, place.path + "/data")
        let isUnread = journal.isUnread
        try journal.probe()
        var missed = JournalContents()
        for change in journal.takeMissed() ?? [] { missed.apply(change) }
        let isStillUnread = journal.isUnread
        try journal.rewrite { put in put([.alive(.epoch)]) }
        let aside = folder.names.first { $0.contains("damaged") && !$0.contains("-wal") } ?? ""
        let other = TestFolder()
        other.write("amserver.db", folder.read(aside))
        #expect(first == JournalContents())
        #expect(isBroken)
        #expect(isUnread)
        #expect(missed == whole)
        #expect(isStillUnread)
        #expect(!journal.isUnread)
        #expect(try other.recovered() == whole)
        #expect(journal.damagedFiles == 0)
        journal.close()
        #expect(try folder.recovered() == JournalContents([.alive(.epoch)]))
    }

    @Test func `files of other processes and versions are refused even if nothing can be written`() throws {
        let (folder, _) = try Self.filled(killed: false)
        let used = try folder.open()
        let inUse = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: folder.path, at: .epoch)
        }
        used.close()
        folder.blockWrites()
        // Both run from memory, and only one of them may use the directory later.
        let first = try folder.start()
        let second = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: folder.path, at: .epoch)
        }
        first.close()
        OpeningTests.sql(folder, "PRAGMA user_version = 8")
        let newer = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: folder.path, at: .epoch)
        }
        let below = Self.failure { () throws(JournalFailure) in
            _ = try SQLiteJournal.start(directory: folder.path + "/amserver.db/x", at: .epoch)
        }
        #expect(
            inUse
                == "\(folder.path) is in use by another process (pid \(getpid()) on host \(HostName.current()))"
        )
        #expect(second == "\(folder.path) is in use by another process")
        #expect(
            newer == "\(folder.path)/amserver.db was written by a newer version of AMServer "
                + "(format 8, this one knows 7)")
        #expect(below == "mkdir \(folder.path)/amserver.db: not a directory")
    }

    @Test func `a folder in place of the file is set aside`() throws {
        let folder = TestFolder()
        mkdir(folder.path + "/amserver.db", 0o755)
        let journal = try folder.start()
        try journal.commit([.alive(.epoch)])
        journal.close()
        #expect(journal.damagedFiles == 1 && folder.names.contains("amserver.db.damaged-20261121T120108Z"))
        #expect(try folder.recovered().aliveAt == .epoch)
    }
}
