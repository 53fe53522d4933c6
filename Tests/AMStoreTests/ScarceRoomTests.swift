import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

@testable import AMStore

/// Decisions that depend on the free space that a volume reports.
@Suite(.exclusive) struct ScarceRoomTests {
    private let directory = TestDirectory()
    private let free = ConditionLock(Int.max / 2)
    private let layer: FaultLayer
    private var options: JournalOptions

    init() {
        layer = FaultLayer("scarce-\(directory.path)")
        options = layer.options
        options.calls.freeBytes = { [free] _ in free.withLock { $0 } }
    }

    private func failCommit(_ journal: SQLiteJournal) {
        layer.failWrites(after: 0)
        #expect(throws: JournalFailure.self) { try journal.commit([.alive(.epoch)]) }
        layer.allowWrites()
    }

    private func failRewrite(_ journal: SQLiteJournal, with code: Int32) {
        #expect(throws: JournalFailure.self) {
            try journal.rewrite { _ in layer.failWrites(after: 0, with: code) }
        }
        layer.allowWrites()
    }

    private func fits(_ journal: SQLiteJournal, inKiB room: Int, lasting: Int = 96, alerts: Int = 0) -> Bool {
        var size = StateSize()
        (size.lasting, size.alerts) = (lasting << 10, alerts << 10)
        free.withLock { $0 = room << 10 }
        return (try? journal.probe(for: size)) != nil
    }

    /// Writes the state, and returns what a kill would have left when the last new file was begun.
    private func killed(writing state: [Change], _ journal: SQLiteJournal) throws -> JournalContents {
        let left = TestDirectory()
        try journal.rewrite { put in
            directory.copy(to: left)
            put(state)
        }
        return try left.recovered()
    }

    @Test func `a kill between the two steps of a replacement costs only the alerts, and only that once`()
        throws
    {
        let lasting = [.silence(id: "kept"), StoredSample.entry(0)]
        let state = lasting + Change.alerts(0..<5)
        let journal = try directory.open(options)
        try journal.commit(Change.alerts(0..<400))
        failCommit(journal)
        try #require(fits(journal, inKiB: 150, alerts: 80))
        #expect(try killed(writing: state, journal) == JournalContents(lasting))
        #expect(try killed(writing: state, journal) == JournalContents(state))
    }

    @Test func `space is freed by deleting copies whose content is in memory, and no others`() throws {
        directory.write("amserver.db", repeatElement(0x41, count: 5000))
        let journal = try directory.open(options)
        let damaged = directory.names.filter { $0.contains("damaged") }
        unlink(journal.path + "-wal")
        try journal.rewrite { _ in }
        try journal.commit(Change.alerts(0..<400))
        failCommit(journal)
        #expect(directory.names.filter { $0.contains("damaged") } != damaged)
        // The copy also goes if that may save the two steps.
        #expect(fits(journal, inKiB: 150, alerts: 80))
        #expect(directory.names.filter { $0.contains("damaged") } == damaged)
    }

    @Test func `a state that did not fit needs more room next time, up to four times as much`() throws {
        let journal = try directory.open(options)
        failRewrite(journal, with: SQLITE_IOERR | 3 << 8)
        #expect(fits(journal, inKiB: 450, lasting: 200))
        failRewrite(journal, with: SQLITE_FULL)
        #expect(!fits(journal, inKiB: 450, lasting: 200))
        for _ in 0..<4 { failRewrite(journal, with: SQLITE_FULL) }
        #expect(fits(journal, inKiB: 1800, lasting: 200))
        try journal.rewrite { _ in }
        failCommit(journal)
        #expect(fits(journal, inKiB: 450, lasting: 200))
    }

    @Test func `a failed probe or replacement takes the reserve back, also if it was deleted`() throws {
        let journal = try directory.open(options)
        let body = AlertBody(labels: ["a": "b"], annotations: [:], generatorURL: .noise(600_000, seed: 1))
        let times = AlertTimes(startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch)
        try journal.commit([.alert(slot: 0, AlertRow(body: body, times: times, groups: []))])
        try journal.checkpoint()
        journal.keepReserve()
        let size = directory.read(Reserve.name).count
        try #require(size > 100_000)
        unlink(directory.path + "/" + Reserve.name)
        failRewrite(journal, with: SQLITE_FULL)
        #expect(directory.read(Reserve.name).count == size)
        unlink(directory.path + "/" + Reserve.name)
        #expect(!fits(journal, inKiB: 0))
        #expect(directory.read(Reserve.name).count == size)
    }

    @Test func `a limit on the file's pages refuses only a larger state`() throws {
        var limited = options
        limited.pageLimit = 50
        let journal = try directory.open(limited)
        failCommit(journal)
        #expect([100, 300].map { fits(journal, inKiB: 10_000, lasting: $0) } == [true, false])
    }
}
