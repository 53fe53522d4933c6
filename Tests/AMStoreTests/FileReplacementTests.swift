import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

@testable import AMStore

/// Replacing the journal's file: what a failure leaves, and which files must survive.
@Suite(.exclusive) struct FileReplacementTests {
    private let directory = TestDirectory()

    /// The content of the only file that was set aside.
    private var aside: [UInt8] {
        directory.read(directory.names.first { $0.contains("damaged") } ?? "none")
    }

    private static func otherFile() throws -> [UInt8] {
        let other = TestDirectory()
        try StoredSample.write(to: other)
        return other.read("amserver.db")
    }

    @Test func `a failed replacement leaves the old state and no partial file, and ends the commits`() throws
    {
        let layer = FaultLayer("failed-replacement")
        let journal = try directory.open(layer.options)
        try journal.commit([.silence(id: "old")])
        let names = directory.names
        #expect(throws: JournalFailure.self) {
            try journal.rewrite { put in
                layer.failWrites(after: 0)
                put([.silence(id: "new")])
            }
        }
        layer.allowWrites()
        #expect(directory.names == names)
        #expect(throws: JournalFailure.self) { try journal.commit([.alive(.epoch)]) }
        #expect(try journal.load() == JournalContents([.silence(id: "old")]))
    }

    @Test func `a file that was put in the journal's place is kept, although no commit has noticed it`()
        throws
    {
        let (journal, other) = (try directory.open(), try Self.otherFile())
        directory.write("restored", other)
        rename(directory.path + "/restored", journal.path)
        try journal.rewrite { _ in }
        #expect(aside == other)
    }

    @Test(arguments: [false, true])
    func `the log is never copied into a file that was overwritten`(stops: Bool) throws {
        let (journal, other) = (try directory.open(), try Self.otherFile())
        try journal.rewrite { _ in }
        try journal.commit([.silence(id: "mine")])
        directory.write("amserver.db", other)
        if stops {
            journal.close()
        } else {
            #expect(throws: JournalFailure.self) { try journal.probe() }
            try journal.rewrite { _ in }
        }
        #expect((stops ? directory.read("amserver.db") : aside) == other)
    }

    @Test func `a volume that neither renames nor removes open files gets its new journal`() throws {
        let isOpen: @Sendable (String) -> Bool = { path in
            guard let file = FileMark(path) else { return false }
            return TestDirectory.names("/proc/self/fd").contains {
                FileMark("/proc/self/fd/" + $0)?.isSameFile(as: file) == true
            }
        }
        var options = JournalOptions()
        options.calls.rename = { isOpen($0) ? EBUSY : SystemCalls().rename($0, $1) }
        options.calls.remove = { isOpen($0) ? EBUSY : SystemCalls().remove($0) }
        try StoredSample.write(to: directory)
        OpeningTests.sql(directory, "DROP TABLE files")
        let journal = try directory.start(options)
        #expect(try journal.load() == StoredSample.salvaged)
        #expect(journal.failure == nil)
        try journal.rewrite { put in put([.alive(.zero)]) }
        #expect(try journal.load() == JournalContents([.alive(.zero)]))
    }

    @Test func `a complete replacement wins over an empty file with an empty log`() throws {
        directory.write(SQLiteJournal.newName, try Self.otherFile())
        for name in ["amserver.db", "amserver.db-wal"] { directory.write(name, []) }
        #expect(try directory.recovered() == StoredSample.contents)
    }

    @Test func `a start copies the log of a killed process, whose end may never have reached the disk`()
        throws
    {
        try StoredSample.write(to: directory, killed: true)
        let (journal, later) = (try directory.open(), TestDirectory())
        _ = try journal.load()
        directory.copy(to: later, cut: 0)
        #expect(try later.recovered() == StoredSample.contents)
        journal.close()
    }

    @Test(arguments: [false, true])
    func `a replaced file shrinks, and upkeep also ends if another program has prevented that`(
        isPrevented: Bool
    )
        throws
    {
        var options = JournalOptions()
        options.sparePages = 4
        var journal = try directory.open(options)
        try journal.rewrite { put in put(Change.alerts(0..<100)) }
        journal.close()
        if isPrevented { OpeningTests.sql(directory, "PRAGMA auto_vacuum = NONE; VACUUM") }
        let size = directory.read("amserver.db").count
        journal = try directory.open(options)
        try journal.commit([.startOver])
        for _ in 0..<5 where journal.isUpkeepDue { try journal.upkeep() }
        #expect(!journal.isUpkeepDue)
        journal.close()
        #expect((directory.read("amserver.db").count < size) == !isPrevented)
    }

    @Test func `compaction that is due stays due over a restart, but not after a failure`() throws {
        var options = JournalOptions()
        (options.recentPages, options.foldBytes) = (0, 100)
        var journal = try directory.open(options)
        try journal.commit(Change.alerts(0..<10))
        try journal.commit((0..<10 as Range<AlertSlot>).map { .dropAlert(slot: $0) })
        journal.close()
        journal = try directory.open(options)
        _ = try journal.load()
        #expect(journal.isUpkeepDue && journal.isUpkeepOverdue)
        unlink(journal.path)
        #expect(throws: JournalFailure.self) { try journal.probe() }
        #expect(!journal.isUpkeepDue && !journal.isUpkeepOverdue)
    }
}
