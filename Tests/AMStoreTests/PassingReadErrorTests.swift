import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

@testable import AMStore

/// Reads of the journal's main file that fail for a reason that passes. They cost no rows.
@Suite(.exclusive) struct PassingReadErrorTests {
    private enum Fault: CaseIterable {
        case badSector, staleHandle, garbage, noMemory

        var result: (code: Int32, system: Int32) {
            switch self {
            case .badSector: (SQLITE_IOERR | 33 << 8, EIO)
            case .staleHandle: (SQLITE_IOERR | 1 << 8, ESTALE)
            case .garbage: (SQLITE_CORRUPT, 0)
            case .noMemory: (SQLITE_NOMEM, 0)
            }
        }
    }

    private struct Reads {
        var count = 0
        var hasFailed = false
    }

    private let source = TestDirectory()
    private let layer: FaultLayer
    private var options: JournalOptions

    init() {
        layer = FaultLayer("passing-\(source.path)")
        options = layer.options
        options.calls.synchronize = { _ in 0 }
    }

    /// Fails the reads whose numbers are chosen, and skips all syncs.
    /// - Parameter perOpening: Whether the numbers begin again for each connection.
    @discardableResult
    private func fail(
        _ fault: Fault, perOpening: Bool = false, where isFailing: @escaping @Sendable (Int) -> Bool
    )
        -> ConditionLock<Reads>
    {
        let shared = ConditionLock(Reads())
        layer.intercept { call, path in
            if case .synchronize = call { return SQLITE_OK }
            guard path.hasSuffix(".db") else { return nil }
            if case .open = call, perOpening { shared.withLock { $0.count = 0 } }
            guard case .read = call else { return nil }
            let fails = shared.withLock { reads -> Bool in
                reads.count += 1
                if isFailing(reads.count) { reads.hasFailed = true }
                return isFailing(reads.count)
            }
            guard fails else { return nil }
            errno = fault.result.system
            return fault.result.code
        }
        return shared
    }

    private func heal() { fail(.garbage) { _ in false } }

    private func copy() -> TestDirectory {
        let directory = TestDirectory()
        source.copyAll(to: directory)
        heal()
        return directory
    }

    /// Ends an outage as a server does.
    /// - Returns: What the journal then holds.
    private func recover(_ journal: SQLiteJournal, _ memory: [Change]) throws -> JournalContents {
        defer { journal.close() }
        heal()
        try journal.probe()
        let missed = journal.takeMissed() ?? []
        try journal.rewrite { put in put(memory + missed) }
        return try journal.load()
    }

    @Test(arguments: [Fault.staleHandle, .garbage])
    private func `loading retries each page, however many fail once`(fault: Fault) throws {
        try StoredSample.write(to: source)
        let journal = try source.open(options)
        fail(fault) { $0 % 2 == 0 }
        #expect(try journal.load() == StoredSample.contents)
        #expect(journal.isHealthy && journal.damagedFiles == 0)
    }

    @Test func `opening is repeated after one bad read`() throws {
        try StoredSample.write(to: source)
        for failing in 1... {
            let reads = fail(.garbage) { $0 == failing }
            let journal = try source.start(options)
            try #require(journal.failure == nil && journal.damagedFiles == 0, "read \(failing)")
            let hasFailed = reads.withLock { $0.hasFailed }
            heal()
            journal.close()
            if !hasFailed { break }
        }
    }

    @Test(arguments: [(Fault.badSector, true), (.noMemory, false)])
    private func `a read that fails in every attempt to open the file is no damage`(
        fault: Fault, killed: Bool
    )
        throws
    {
        try StoredSample.write(to: source, killed: killed)
        // The first reads are those of the tables that opening needs, and the later ones those of the check.
        for failing in killed ? [3, 4, 5, 6, 12] : [3, 4, 5] {
            let directory = copy()
            fail(fault, perOpening: true) { $0 == failing }
            let journal = try directory.start(options)
            heal()
            var memory: [Change] = []
            try journal.load { memory.append($0) }
            #expect(JournalContents(memory) == StoredSample.contents, "read \(failing)")
            #expect(journal.damagedFiles == 0, "read \(failing)")
            withExtendedLifetime(directory) { journal.close() }
        }
    }

    @Test func `an error that stops a salvage halfway costs no readable row`() throws {
        try StoredSample.write(to: source)
        var pages = try TablePages("silence", in: source)
        let lost = pages.rows(in: pages.leaves[1])
        pages.overwrite(pages.leaves[1])
        pages.save()
        // These reads reach the page behind the damaged one.
        for failing in 3...6 {
            let directory = copy()
            let journal = try directory.open(options)
            fail(.noMemory) { $0 == failing }
            var memory: [Change] = []
            #expect(throws: JournalFailure.self) { try journal.load { memory.append($0) } }
            // The part that is in memory must not overwrite the file.
            #expect(!journal.isHealthy && journal.isUnread)
            #expect(try recover(journal, memory).silences.count == 80 - lost, "read \(failing)")
            withExtendedLifetime(directory) {}
        }
    }

    @Test func `a commit that is repeated after a bad read is applied once, and loses no earlier one`() throws
    {
        let earlier = Change.alerts(0..<3) + [StoredSample.group(1)]
        // So many deletions empty the recent pages, before the silence needs pages that were not read yet.
        var batch = (2..<1100 as Range<AlertSlot>).map { Change.dropAlert(slot: $0) }
        batch += [.dropGroup(number: 1), .silence(id: "new")]
        let later = Change.alerts(5..<6)
        let first = try source.open()
        try first.commit(earlier)
        first.close()
        let expected = JournalContents(earlier + batch + later)
        for failing in 1... {
            let directory = copy()
            let journal = try directory.open(options)
            let reads = fail(.garbage) { $0 == failing }
            try journal.commit(batch)
            let hasFailed = reads.withLock { $0.hasFailed }
            heal()
            try journal.commit(later)
            try #require(try journal.load() == expected, "read \(failing)")
            withExtendedLifetime(directory) { journal.close() }
            if !hasFailed { break }
        }
    }
}
