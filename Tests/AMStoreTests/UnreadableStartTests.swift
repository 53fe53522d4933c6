import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

@testable import AMStore

/// A restart on a disk whose reads fail for a while. A file that may be intact is not replaced.
@Suite(.exclusive) struct UnreadableStartTests {
    private static let state = Change.alerts(0..<10) + (0..<40).map { Change.silence(id: "s\($0)") }

    /// A disk on which the journal's file and its log cannot be read.
    private final class Disk: Sendable {
        struct Fault: Sendable {
            var error: Int32
            /// The number of reads that still succeed.
            var goodReads = 0
            var failsOpening = false
            var failsWrites = false
            /// The number of reads that fail.
            var badReads = Int.max
            var hasOccurred = false
        }

        let fault = ConditionLock<Fault?>(nil)
        let options: JournalOptions

        init(_ name: String) {
            let (writing, reading) = (FaultLayer("unreadable-\(name)"), FaultLayer("unreadable-ro-\(name)"))
            writing.intercept { [fault] call, path in Self.result(of: call, path, fault) }
            reading.intercept { [fault] call, path in
                if case .lock = call { SQLITE_OK } else { Self.result(of: call, path, fault) }
            }
            var options = writing.options
            (options.readingLayer, options.calls.synchronize) = (reading.name, { _ in 0 })
            self.options = options
        }

        func set(_ new: Fault?) { fault.withLock { $0 = new } }

        private static func result(
            of call: FaultLayer.Call, _ path: String, _ shared: ConditionLock<Fault?>
        ) -> Int32? {
            if case .synchronize = call { return SQLITE_OK }
            guard var fault = shared.withLock({ $0 }) else { return nil }
            let isJournal = path.hasSuffix(".db") || path.hasSuffix(".db-wal")
            var code: Int32?
            switch call {
            case .write where fault.failsWrites: code = SQLITE_IOERR | 3 << 8
            case .open where isJournal && fault.failsOpening: code = SQLITE_CANTOPEN
            case .read where isJournal && fault.goodReads > 0: fault.goodReads -= 1
            case .read where isJournal && fault.badReads > 0:
                // SQLite's own layer has a code of its own for `EIO`.
                code = SQLITE_IOERR | (fault.error == EIO ? 33 : 1) << 8
                (fault.badReads, fault.hasOccurred) = (fault.badReads - 1, true)
            default: break
            }
            shared.withLock { $0 = fault }
            if code != nil { errno = fault.error }
            return code
        }
    }

    /// A directory with the state, either closed cleanly or as a kill leaves it.
    private static func filled(killed: Bool) throws -> TestDirectory {
        let (source, copy) = (TestDirectory(), TestDirectory())
        let journal = try source.open()
        try journal.commit(Array(state.dropLast()))
        try journal.checkpoint()
        try journal.commit(Array(state.suffix(1)))
        source.copy(to: copy)
        journal.close()
        return killed ? copy : source
    }

    /// Starts as a server does, which goes on with what it has got.
    private static func start(_ directory: TestDirectory, _ disk: Disk) throws -> (SQLiteJournal, [Change]) {
        let journal = try directory.start(disk.options)
        var memory: [Change] = []
        try? journal.load { memory.append($0) }
        return (journal, memory)
    }

    /// Ends an outage as a server does, and closes the journal.
    private static func recover(_ journal: SQLiteJournal, _ memory: [Change]) throws {
        defer { journal.close() }
        if journal.isHealthy { return }
        try journal.probe()
        let missed = journal.takeMissed() ?? []
        try journal.rewrite { put in put(memory + missed) }
    }

    @Test(arguments: [(EIO, false), (EIO, true), (ESTALE, true)], [Int.max, 3])
    func `nothing is lost, whichever read of a start is the first to fail`(
        kind: (error: Int32, killed: Bool), badReads: Int
    ) throws {
        let (disk, source) = (Disk("\(kind)-\(badReads)"), try Self.filled(killed: kind.killed))
        for goodReads in 0... {
            let directory = TestDirectory()
            source.copyAll(to: directory)
            disk.set(Disk.Fault(error: kind.error, goodReads: goodReads, badReads: badReads))
            let (journal, memory) = try Self.start(directory, disk)
            let hasFailed = disk.fault.withLock { $0?.hasOccurred == true }
            disk.set(nil)
            try Self.recover(journal, memory)
            try #require(journal.damagedFiles == 0, "read \(goodReads)")
            try #require(
                try directory.recovered(disk.options) == JournalContents(Self.state), "read \(goodReads)")
            if !hasFailed { break }
        }
    }

    @Test(arguments: [ESTALE, ETIMEDOUT, ENOTCONN, EHOSTDOWN, ENOMEM, EMFILE, EACCES], [false, true])
    func `an error that does not lie in the file is waited out, however long it lasts`(
        error: Int32, failsOpening: Bool
    ) throws {
        let (disk, directory) = (Disk("\(error)-at-\(failsOpening)"), try Self.filled(killed: true))
        disk.set(Disk.Fault(error: error, failsOpening: failsOpening))
        let (journal, memory) = try Self.start(directory, disk)
        for _ in 0...Outage.maxBadReads {
            let failure = #expect(throws: JournalFailure.self) { try journal.probe() }
            #expect(failure?.text.contains(SystemError.text(error)) == true)
        }
        #expect(journal.isUnread)
        disk.set(nil)
        try Self.recover(journal, memory)
        #expect(try directory.recovered() == JournalContents(Self.state))
    }

    @Test func `a disk that neither reads nor writes is waited for, however long it fails`() throws {
        let (disk, directory) = (Disk("dead"), try Self.filled(killed: false))
        disk.set(Disk.Fault(error: EIO, failsWrites: true))
        let (journal, memory) = try Self.start(directory, disk)
        for _ in 0...Outage.maxBadReads { #expect(throws: JournalFailure.self) { try journal.probe() } }
        disk.set(Disk.Fault(error: EIO))
        #expect(throws: JournalFailure.self) { try journal.probe() }
        disk.set(nil)
        try Self.recover(journal, memory)
        #expect(journal.damagedFiles == 0)
        #expect(try directory.recovered() == JournalContents(Self.state))
    }

    @Test func `failed reads count toward damage only while they are consecutive`() throws {
        let (disk, directory) = (Disk("interrupted"), try Self.filled(killed: false))
        disk.set(Disk.Fault(error: EIO))
        let (journal, _) = try Self.start(directory, disk)
        for probe in 1...Outage.maxBadReads + 1 {
            disk.set(Disk.Fault(error: EIO, failsWrites: probe == Outage.maxBadReads))
            #expect(throws: JournalFailure.self) { try journal.probe() }
        }
        withExtendedLifetime(directory) {}
    }

    @Test func `a file that stays unreadable on a disk that writes is set aside in the end`() throws {
        let (disk, directory) = (Disk("sector"), try Self.filled(killed: false))
        let before = directory.read("amserver.db")
        disk.set(Disk.Fault(error: EIO))
        let (journal, _) = try Self.start(directory, disk)
        for _ in 1..<Outage.maxBadReads { #expect(throws: JournalFailure.self) { try journal.probe() } }
        try journal.probe()
        disk.set(nil)
        try journal.rewrite { put in put([.alive(.epoch)]) }
        #expect(journal.damagedFiles == 1)
        #expect(directory.read("amserver.db.damaged-20261121T120108Z") == before)
    }

    @Test(arguments: [
        ("UPDATE recent SET page = x'01' WHERE id = 0", 40), ("DROP TABLE log", 40),
        ("PRAGMA application_id = 1", 0),
    ])
    func `a damaged file that cannot be replaced is read, and set aside later`(
        damage: String, silences: Int
    ) throws {
        let (disk, directory) = (Disk(damage), try Self.filled(killed: false))
        OpeningTests.sql(directory, damage)
        disk.set(Disk.Fault(error: EIO, failsWrites: true, badReads: 0))
        let journal = try directory.start(disk.options)
        var memory: [Change] = []
        // An export needs both: no error, and nothing left to read.
        try journal.load { memory.append($0) }
        #expect(!journal.isUnread)
        #expect(!journal.isHealthy)
        disk.set(nil)
        try Self.recover(journal, memory)
        #expect(journal.damagedFiles == 1)
        #expect(try directory.recovered().silences.count == silences)
    }
}
