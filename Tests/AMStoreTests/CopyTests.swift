import AMCore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

/// Copies of a storage directory on top of earlier ones.
@Suite(.exclusive) struct CopyTests {
    private let source = TestDirectory()
    private let target = TestDirectory()

    private static func silences(_ numbers: Range<Int>) -> [Change] { numbers.map { .silence(id: "s\($0)") } }

    /// Copies the running journal to the target, changes it further, and closes it.
    private func copyWhileRunning() throws -> JournalContents {
        let journal = try source.open()
        try journal.commit(Self.silences(0..<200))
        source.copyAll(to: target)
        try journal.commit(Self.silences(200..<400))
        journal.close()
        return JournalContents(Self.silences(0..<400))
    }

    @Test func `the copy of a closed journal wins over an earlier copy`() throws {
        let state = try copyWhileRunning()
        source.copyAll(to: target)
        #expect(try target.recovered() == state)
    }

    @Test(arguments: [true, false])
    func `it also wins over a replacement in the earlier copy`(isWritable: Bool) throws {
        let state = try copyWhileRunning()
        let other = TestDirectory()
        try other.open().close()
        target.write(SQLiteJournal.newName, other.read(SQLiteJournal.fileName))
        source.copyAll(to: target)
        let backup = other.path + "/backup"
        #expect(try Backup(of: target.path).write(toDirectory: backup).silences == 400)
        if !isWritable { target.blockWrites() }
        let journal = try target.start()
        defer { journal.close() }
        #expect(try journal.load() == state)
        #expect(journal.damagedFiles == 0)
        #expect(target.names.contains(SQLiteJournal.newName) == !isWritable)
    }

    @Test func `a log that another reader still needs is not emptied`() throws {
        let journal = try source.open()
        try journal.commit(Self.silences(0..<1))
        let reader = try Database(path: journal.path)
        try reader.run("BEGIN; SELECT count(*) FROM silence")
        try journal.commit(Self.silences(1..<200))
        journal.close()
        source.copyAll(to: target)
        reader.close()
        #expect(try target.recovered() == JournalContents(Self.silences(0..<200)))
    }

    @Test func `the copy of a closed history wins over an earlier copy`() throws {
        let now = SystemClock.wall()
        let file = try HistoryFile(directory: source.path, node: "", HistoryOptions())
        try file.append([EventBatch([.configuration(.loaded)], at: now)], at: now)
        source.copyAll(to: target)
        try file.append([EventBatch([.configuration(.failed)], at: now)], at: now)
        try file.close()
        source.copyAll(to: target)
        let copy = try HistoryFile(directory: target.path, node: "", HistoryOptions())
        #expect(try copy.page(HistoryQuery(), at: now) { false }.records.count == 2)
    }
}
