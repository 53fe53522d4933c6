import AMCore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

/// What becomes of the files that a server found, or missed, while it could not write.
@Suite(.exclusive) struct OutageEndTests {
    private let directory = TestDirectory()

    /// Starts and loads while the directory cannot be written, which must create no file.
    private func startBlocked() throws -> (journal: SQLiteJournal, state: JournalContents) {
        directory.blockWrites()
        defer { directory.unblockWrites() }
        let names = directory.names
        let journal = try directory.start()
        let state = try journal.load()
        #expect(!journal.isHealthy && !journal.isUnread)
        #expect(directory.names == names)
        return (journal, state)
    }

    private func end(_ journal: SQLiteJournal) throws {
        try journal.probe()
        try journal.rewrite { _ in }
        journal.close()
    }

    @Test(arguments: 1..<Schema.version)
    func `a file of an earlier version is read whole without an upgrade`(version: Int64) throws {
        let (upgraded, sql) = (TestDirectory(), try VectorFile.text("storage/version-\(version).sql"))
        OpeningTests.sql(directory, "PRAGMA synchronous = OFF; \(sql) PRAGMA journal_mode = WAL")
        directory.copyAll(to: upgraded)
        let (journal, state) = try startBlocked()
        #expect(try state == upgraded.recovered())
        #expect(journal.takeNotices().map(\.level) == [.warn])
    }

    @Test(arguments: [false, true])
    func `a missing file, or one without tables, is an empty state`(exists: Bool) throws {
        if exists { OpeningTests.sql(directory, "PRAGMA journal_mode = WAL") }
        let (journal, state) = try startBlocked()
        try end(journal)
        #expect(state == JournalContents() && journal.damagedFiles == 0)
    }

    @Test(arguments: ["UPDATE grp SET row = NULL", "PRAGMA application_id = 1"])
    func `a damaged or foreign file is set aside, and not deleted`(damage: String) throws {
        try StoredSample.write(to: directory)
        OpeningTests.sql(directory, damage)
        let before = directory.read("amserver.db")
        try end(startBlocked().journal)
        #expect(directory.read("amserver.db.damaged-20261121T120108Z") == before)
    }

    @Test func `a file of a newer version that appears meanwhile is left alone`() throws {
        let journal = try startBlocked().journal
        try StoredSample.write(to: directory)
        OpeningTests.sql(directory, "PRAGMA user_version = \(Schema.version + 1)")
        let before = directory.read("amserver.db")
        #expect(throws: JournalFailure.self) { try journal.rewrite { _ in } }
        #expect(directory.read("amserver.db") == before)
    }

    @Test func `what another server writes meanwhile is returned once, after it has stopped`() throws {
        let journal = try startBlocked().journal
        let other = try directory.open()
        try other.commit([.silence(id: "other")])
        #expect(throws: JournalFailure.self) { try journal.rewrite { _ in } }
        other.close()
        try journal.probe()
        #expect(journal.takeMissed() == [.silence(id: "other")])
        #expect(journal.takeMissed() == nil)
    }

    @Test func `a backup that is restored over a damaged file that cannot be replaced is read`() throws {
        try StoredSample.write(to: directory)
        OpeningTests.sql(directory, "DROP TABLE files")
        let layer = FaultLayer("restored-meanwhile")
        let journal = try directory.start(layer.options)
        layer.failWrites(after: 0)
        _ = try journal.load()
        layer.allowWrites()
        let backup = TestDirectory()
        try StoredSample.write(to: backup)
        rename(backup.path + "/amserver.db", journal.path)
        try journal.probe()
        #expect(JournalContents(journal.takeMissed() ?? []).silences == StoredSample.contents.silences)
    }

    @Test(arguments: [false, true])
    func `a start touches nothing on a volume that hangs, and reads it later`(hangs: Bool) throws {
        try StoredSample.write(to: directory)
        let (isThawed, isAsked) = (ConditionLock(!hangs), ConditionLock(false))
        defer { isThawed.change { $0 = true } }
        var options = JournalOptions()
        options.deadline = hangs ? .milliseconds(1) : .seconds(15)
        options.calls.synchronize = { file in
            var status = stat()
            guard fstat(file, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return 0 }
            isAsked.change { $0 = true }
            return isThawed.wait { $0 ? 0 : nil }
        }
        let journal = try SQLiteJournal.startUnlessHanging(
            directory: directory.path, options: options, at: .epoch
        ) {
            _ in false
        }
        isAsked.wait { $0 ? () : nil }
        #expect(journal.hangs == hangs && journal.isHealthy == !hangs)
        #expect(journal.countStart(lasting: .minutes(10)) == 0)
        #expect(directory.names.contains("amserver.starts") == !hangs)
        #expect(try journal.load() == (hangs ? JournalContents() : StoredSample.contents))
        isThawed.change { $0 = true }
        try journal.probe()
        #expect(
            JournalContents(journal.takeMissed() ?? []) == (hangs ? StoredSample.contents : JournalContents())
        )
    }
}
