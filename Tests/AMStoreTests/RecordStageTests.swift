import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// How changes pass from the recent pages to the partitions and through a fold: nothing is lost on the way,
/// and each stage has a bound.
@Suite(.exclusive) struct RecordStageTests {
    private let directory = TestDirectory()

    /// A commit that is too large for eight recent pages, and so empties them.
    private let large = Change.alerts(5000..<5020)

    private func open(recentPages: Int, in other: TestDirectory? = nil) throws -> SQLiteJournal {
        var options = JournalOptions()
        options.recentPages = recentPages
        return try (other ?? directory).open(options)
    }

    private func times(start: Int64) -> AlertTimes {
        AlertTimes(startsAt: Timestamp(seconds: start), endsAt: .zero, updatedAt: .epoch)
    }

    /// A body that packs well.
    private func body(bytes: Int = 3) -> AlertBody {
        AlertBody(labels: ["a": "b"], annotations: [:], generatorURL: String(repeating: "x", count: bytes))
    }

    private var invalidBody: AlertBody {
        AlertBody(bytes: body().bytes.dropLast(), detailsOffset: body().detailsOffset)
    }

    private func alerts(_ slots: Range<UInt32>, _ other: AlertBody? = nil) -> [Change] {
        let row = AlertRow(body: other ?? body(), times: times(start: 1), groups: [])
        return slots.map { .alert(slot: AlertSlot(rawValue: $0), row) }
    }

    private func group(_ number: UInt64, route: String = "{}") -> Change {
        .group(GroupRow(number: number, route: route, labels: [:], dueAt: .epoch, wasFlushed: true))
    }

    /// Changes the file as a faulty disk would: the journal does not see another program's write.
    private func damage(_ journal: SQLiteJournal, _ sql: String) throws {
        try journal.transact { () throws(SQLiteFailure) in try journal.database.run(sql) }
    }

    private func count(_ table: String, in journal: SQLiteJournal) throws -> Int64 {
        try #require(try journal.database.integer("SELECT count(*) FROM \(table)"))
    }

    /// The unpacked size of each record in the recent pages.
    private func recentSizes(_ journal: SQLiteJournal) throws -> [Int] {
        var sizes: [Int] = []
        _ = try journal.readRecentPages(sequence: 0) { _, packed in
            var row = RowReader(packed)
            sizes.append(Int(row.number()))
            return true
        }
        return sizes
    }

    // MARK: Nothing is lost

    @Test func `the latest commits are found without the node's row`() throws {
        var journal = try open(recentPages: 8)
        let batches = [alerts(0..<1), large, [.dropGroup(number: 1)]]
        for batch in batches { try journal.commit(batch) }
        journal.close()
        // After a restart, the journal goes on with a new page.
        journal = try open(recentPages: 8)
        try journal.commit(alerts(1..<2))
        journal.close()
        for sql in [
            "DELETE FROM node", "UPDATE node SET sequence = 1 << 40",
            "DELETE FROM node; UPDATE recent SET page = x'00' WHERE id = 0",
        ] {
            let copy = TestDirectory()
            directory.copyAll(to: copy)
            OpeningTests.sql(copy, sql)
            #expect(try copy.recovered() == JournalContents(alerts(0..<2) + large), "\(sql)")
        }
    }

    @Test func `each record of the recent pages moves to its own partition`() throws {
        let journal = try open(recentPages: 8)
        let batches = [alerts(0..<64), alerts(2048..<2049), alerts(1024..<1088), large]
        for batch in batches { try journal.commit(batch) }
        #expect(try journal.load() == JournalContents(batches.flatMap { $0 }))
    }

    @Test func `starting over forgets the earlier changes of its commit, and the folds that were due`() throws
    {
        let journal = try open(recentPages: 0)
        try journal.commit(alerts(0..<1) + [.dropAlert(slot: 0)])
        #expect(journal.isUpkeepDue)
        try journal.commit(alerts(0..<1) + [group(1), .startOver, group(2)])
        #expect(!journal.isUpkeepDue)
        try journal.commit([group(3), .startOver, group(4)])
        #expect(try journal.load() == JournalContents([group(4)]))
    }

    @Test func `an invalid entry puts only the alerts before it in doubt`() throws {
        let journal = try open(recentPages: 0)
        let again = { (slot: AlertSlot) in Change.refresh([.init(slot: slot, times: times(start: 5))]) }
        for batch in [alerts(0..<2), alerts(0..<1, invalidBody), alerts(2..<3) + [again(0), again(2)]] {
            try journal.commit(batch)
        }
        #expect(try journal.load() == JournalContents(alerts(1..<3) + [again(2)]))
        #expect(journal.damagedFiles == 1)
    }

    @Test func `an alert that a patch makes invalid is left out, and reported`() throws {
        let journal = try open(recentPages: 0)
        let patch = DetailsPatch(from: body(), to: invalidBody)
        try journal.commit(alerts(0..<2) + [.details(slot: 0, patch, times(start: 1))])
        #expect(throws: JournalFailure.self) { try journal.fold(0) }
        journal.close()
        let restarted = try directory.start()
        #expect(try restarted.load() == JournalContents(alerts(1..<2)))
        #expect(restarted.damagedFiles == 1)
    }

    /// The server still has the lost changes in memory, and writes a new file if it learns of the loss.
    @Test func `a loss while the journal is open asks for the whole state`() throws {
        let old = "UPDATE recent SET page = (SELECT page FROM old) WHERE id = 0"
        let cases: [(sql: String, restarts: Bool, isLoss: Bool)] = [
            ("SELECT 1", false, false), (old, false, true), ("DELETE FROM recent WHERE id = 1", true, true),
            ("DELETE FROM record WHERE id = 0", false, true),
            ("INSERT INTO record VALUES((5 << 24) - 1, x'00')", false, true),
        ]
        for (sql, restarts, isLoss) in cases {
            let place = TestDirectory()
            var journal = try open(recentPages: 8, in: place)
            try journal.commit([.startOver] + alerts(0..<1))
            try journal.commit(alerts(1..<2))
            try damage(journal, "CREATE TEMP TABLE old AS SELECT page FROM recent")
            // These fill the first page, and begin the second.
            for slots in [10..<14, 14..<18] as [Range<UInt32>] { try journal.commit(Change.alerts(slots)) }
            if restarts {
                journal.close()
                journal = try open(recentPages: 8, in: place)
            }
            // The first record may only go once it has a successor.
            let isOfRecord = sql.hasPrefix("DELETE FROM record")
            if isOfRecord { try journal.commit(large) }
            try damage(journal, sql)
            var needsWholeState = false
            do throws(JournalFailure) {
                try journal.commit(large)
                try journal.fold(0)
            } catch {
                needsWholeState = error.needsWholeState
            }
            #expect(needsWholeState == isLoss, "\(sql)")
        }
    }

    /// SQLite may have rolled the transaction back, so a later statement would be a commit of its own.
    @Test func `after a failed write of a row, nothing more is written`() throws {
        let journal = try directory.open()
        var writer = RecordTableWriter(journal.statements)
        try ([1] as [UInt8]).withUnsafeBytes { bytes in
            try journal.database.run("PRAGMA query_only = ON")
            writer.add(RowChange(key: .group(1), row: bytes))
            try journal.database.run("PRAGMA query_only = OFF")
            writer.add(RowChange(key: .group(2), row: bytes))
            writer.add(AlertEntry(kind: .drop, slot: 0))
            _ = writer.add(.alerts, packed: bytes, sorted: .init(partition: 1, tally: .init()))
        }
        #expect(throws: SQLiteFailure.self) { try writer.finish() }
        #expect(try [count("grp", in: journal), count("record", in: journal)] == [0, 0])
    }

    // MARK: Bounds

    @Test func `a commit is split into records, so that damage costs only a part of it`() throws {
        let journal = try directory.open()
        let refreshes = (0..<2500 as Range<UInt32>).map {
            Change.Refresh(slot: AlertSlot(rawValue: $0), times: times(start: 1))
        }
        let route = String(repeating: "x", count: 1000)
        let groups = (0..<50 as Range<UInt64>).map { group($0, route: route) }
        for batch in [[.refresh(refreshes)], alerts(0..<20, body(bytes: 10_000)), groups] {
            try journal.commit([.startOver])
            try journal.commit(batch)
            #expect((2...5).contains(try recentSizes(journal).count))
        }
    }

    @Test func `the recent pages never unpack to more than 2 MiB, also after a restart`() throws {
        var journal = try directory.open()
        let batch = alerts(0..<1, body(bytes: 750_000))
        for step in 0..<6 {
            if step == 5 {
                journal.close()
                journal = try directory.open()
            }
            try journal.commit(batch)
            #expect(try recentSizes(journal).reduce(0, +) <= 2 << 20)
        }
    }

    @Test func `a large commit is written in full records`() throws {
        let journal = try open(recentPages: 0)
        let changes = alerts(0..<150, body(bytes: 10_000))
        try journal.commit(changes)
        #expect(try count("record", in: journal) < 30)
        #expect(try journal.load() == JournalContents(changes))
    }

    @Test func `changes of many partitions do not all wait in memory`() throws {
        let journal = try directory.open()
        var writer = RecordTableWriter(journal.statements)
        let row = AlertRow(body: body(bytes: 60_000), times: times(start: 1), groups: [])
        for partition in 0..<20 as Range<UInt32> { writer.add(row, slot: partition * 1024) }
        #expect(try count("record", in: journal) > 0)
    }

    @Test func `the records of many deleted alerts go, without further commits`() throws {
        let journal = try directory.open()
        try journal.commit([.startOver] + alerts(0..<600))
        for slots in [0..<300, 300..<600] as [Range<UInt32>] {
            try journal.commit(slots.map { .dropAlert(slot: AlertSlot(rawValue: $0)) })
        }
        while journal.isUpkeepDue { try journal.upkeep() }
        #expect(try count("record", in: journal) == 0)
    }

    @Test func `the file shrinks when its silences are deleted`() throws {
        var options = JournalOptions()
        options.sparePages = 4
        let journal = try directory.open(options)
        let ids = (0..<300).map { "\($0)" }
        try journal.commit(ids.map { .silence(id: $0) })
        #expect(!journal.isUpkeepDue)
        let before = try #require(try journal.database.integer("PRAGMA page_count"))
        try journal.commit(ids.map { .dropSilence(id: $0) })
        while journal.isUpkeepDue { try journal.upkeep() }
        let after = try #require(try journal.database.integer("PRAGMA page_count"))
        #expect(after < before - 10)
    }

    @Test func `a fold is due when most of the stored alerts are deleted or overwritten`() {
        typealias Record = RecordTableWriter.WrittenRecord
        func whole(_ count: Int, size: Int) -> Record {
            Record(partition: 0, tally: .init(alerts: count, alertBytes: size, bytes: size), size: size)
        }
        func drops(_ count: Int) -> Record {
            Record(partition: 0, tally: .init(bytes: count, changes: count, drops: count), size: 20)
        }
        func isDue(_ records: [Record]) -> Bool {
            var planner = FoldPlanner(JournalOptions())
            for record in records { planner.note(record) }
            return planner.hasDue
        }
        #expect(isDue([whole(1000, size: 100_000), drops(900)]))
        #expect(!isDue([whole(1000, size: 100_000), drops(100)]))
        // These take little space, but startup must read each entry.
        #expect(isDue(Array(repeating: whole(1024, size: 500), count: 25)))
        #expect(!isDue(Array(repeating: whole(1024, size: 500), count: 5)))
    }
}
