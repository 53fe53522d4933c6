import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// What a startup returns of a damaged journal, and what it leaves on disk.
@Suite(.exclusive) struct SalvagedRowsTests {
    private let directory = TestDirectory()

    /// Loads a journal that must be found damaged. The new file must hold what was loaded.
    private func salvage() throws -> (changes: [Change], state: JournalContents, notices: [LogLine]) {
        let journal = try directory.start()
        defer { journal.close() }
        var changes: [Change] = []
        try journal.load { changes.append($0) }
        #expect(journal.failure == nil)
        #expect(journal.damagedFiles == 1)
        #expect(try journal.load() == JournalContents(changes))
        let notices = journal.takeNotices()
        #expect(journal.takeNotices() == [])
        return (changes, JournalContents(changes), notices)
    }

    /// Commits each batch as a record of its own, and then one to the recent pages.
    private func write(records: [[Change]], recent: [Change] = []) throws {
        var options = JournalOptions()
        options.recentPages = 0
        var journal = try directory.open(options)
        for batch in records { try journal.commit(batch) }
        journal.close()
        journal = try directory.open()
        try journal.commit(recent)
        journal.close()
    }

    @Test func `recent changes replace older rows, and each alert is returned once`() throws {
        let older = Change.alerts(0..<2) + [StoredSample.entry(0), StoredSample.entry(1)]
        let newer =
            Change.alerts(1..<3) + Change.alerts(2000..<2001) + [.dropLogEntry(key: StoredSample.key(0))]
        try write(records: [older], recent: newer)
        let journal = try directory.open()
        var slots: [AlertSlot] = []
        try journal.load { if case .alert(let slot, _) = $0 { slots.append(slot) } }
        #expect(slots == [0, 1, 2, 2000])
        #expect(try journal.load() == JournalContents(older + newer))
    }

    @Test(arguments: ["group", "log entry", "alert", "patch"])
    func `an invalid row in an intact recent page is damage`(kind: String) throws {
        try StoredSample.write(to: directory)
        let journal = try directory.open()
        var row = try #require(StoredSample.contents.alerts[0])
        let (old, invalid) = (row.body, [9, 9, 9] as [UInt8])
        row.body.bytes = old.bytes.prefix(old.detailsOffset) + invalid
        switch kind {
        case "alert": try journal.commit([.alert(slot: 9, row)])
        case "patch":
            try journal.commit([.details(slot: 0, DetailsPatch(from: old, to: row.body), row.times)])
        default:
            try journal.transact { () throws(SQLiteFailure) in
                invalid.withUnsafeBytes { bytes in
                    let key: RowChange.Key = kind == "group" ? .group(9) : .logEntry(bytes)
                    journal.pending.add(RowChange(key: key, row: bytes))
                }
                try journal.flush()
            }
        }
        journal.close()
        var expected = StoredSample.salvaged
        if kind == "patch" { expected.alerts[0] = nil }
        #expect(try salvage().state == expected)
    }

    @Test func `a group with a damaged number does not disturb the order of the others`() throws {
        try write(records: [[2, 4, 6].map(StoredSample.group)], recent: [5, 9].map(StoredSample.group))
        var pages = try TablePages("grp", in: directory)
        pages.bytes[pages.keyOffset(ofRow: 1)] = 100
        pages.save()
        #expect(try salvage().changes == [2, 5, 6, 9].map(StoredSample.group))
    }

    @Test func `a record with a damaged key does not hide the later ones, and counts as one loss`() throws {
        try write(records: [Change.alerts(0..<1), Change.alerts(1..<2), Change.alerts(2..<3)])
        var pages = try TablePages("record", in: directory)
        pages.bytes[pages.keyOffset(ofRow: 1)] = 100
        pages.save()
        let found = try salvage()
        #expect(found.changes == Change.alerts(0..<1) + Change.alerts(2..<3))
        #expect(found.notices.first?.fields.last == LogField("lost", .int(1)))
    }

    @Test func `a record that is out of order does not bring a dropped alert back`() throws {
        try write(records: [Change.alerts(0..<1), [.dropAlert(slot: 0)]])
        var pages = try TablePages("record", in: directory)
        for offset in [8, 9] { pages.bytes.swapAt(pages.leaves[0] + offset, pages.leaves[0] + offset + 2) }
        pages.save()
        #expect(try salvage().changes == [])
    }

    @Test func `after the loss of the last record, an alert does not get its successor's recent times`()
        throws
    {
        let times = AlertTimes(startsAt: Timestamp(seconds: 5), endsAt: .epoch, updatedAt: .epoch)
        try write(
            records: [Change.alerts(0..<2), [.dropAlert(slot: 0)]],
            recent: [.refresh([.init(slot: 0, times: times)])])
        OpeningTests.sql(directory, "UPDATE record SET entries = x'00' WHERE id = 1")
        #expect(try salvage().changes == Change.alerts(1..<2))
    }

    @Test func `a damaged time of the last run is found at once, and is not used`() throws {
        let (source, state) = (TestDirectory(), StoredSample.salvaged)
        try StoredSample.write(to: source)
        let journal = try source.open()
        try journal.database.run("UPDATE node SET alive = x'020000'")
        source.copy(to: directory)
        journal.close()
        let unloaded = try directory.start()
        #expect(throws: JournalFailure.self) { try unloaded.commit([.dropGroup(number: 2)]) }
        unloaded.close()
        let found = try salvage().state
        #expect(found.aliveAt == nil && found.silences == state.silences)
    }

    @Test func `a row with the highest key ends its table, and the log counts what was kept`() throws {
        try StoredSample.write(to: directory)
        OpeningTests.sql(directory, "INSERT INTO silence(id) VALUES(\(Int64.max))")
        let found = try salvage()
        #expect(found.state == StoredSample.salvaged)
        #expect(
            found.notices.first?.fields.suffix(5).map(\.value) == [4, 3, 80, 2, 1].map { LogValue.int($0) })
    }

    @Test func `the search behind a damaged page ends at the highest keys`() throws {
        try StoredSample.write(to: directory)
        OpeningTests.sql(directory, "UPDATE silence SET id = id + \(Int64.max - 1000)")
        var pages = try TablePages("silence", in: directory)
        let last = try #require(pages.leaves.last)
        let lost = pages.rows(in: last)
        pages.overwrite(last)
        pages.save()
        #expect(try salvage().state.silences.count == 80 - lost)
    }

    @Test func `pages that were written to the wrong place do not make the salvage go in circles`() throws {
        try StoredSample.write(to: directory)
        var pages = try TablePages("silence", in: directory)
        let leaves = pages.leaves
        let lost = leaves[1...3].reduce(0) { $0 + pages.rows(in: $1) }
        for leaf in leaves[1...2] { pages.overwrite(leaf, with: leaves[0]) }
        pages.overwrite(leaves[3])
        pages.save()
        #expect(try salvage().state.silences.count == 80 - lost)
    }

    @Test func `after a kill, damage that loading would not meet is found too`() throws {
        try StoredSample.write(to: directory, killed: true)
        var pages = try TablePages("sqlite_autoindex_silence_1", in: directory)
        pages.overwrite(pages.leaves[0])
        pages.save()
        #expect(try salvage().state == StoredSample.salvaged)
    }

    @Test func `after a kill, a row with a damaged header costs only itself`() throws {
        try StoredSample.write(to: directory, killed: true)
        var pages = try TablePages("grp", in: directory)
        pages.bytes[pages.keyOffset(ofRow: 2) + 1] = 0x7F
        pages.save()
        var expected = StoredSample.salvaged
        expected.groups[6] = nil
        #expect(try salvage().state == expected)
    }

    @Test func `a large salvage writes every row once`() throws {
        let row = AlertRow(
            body: AlertBody(labels: ["a": "b"], annotations: [:], generatorURL: ""),
            times: AlertTimes(startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch), groups: [])
        let alerts = (0..<1100 as Range<AlertSlot>).map { Change.alert(slot: $0, row) }
        try write(records: [alerts])
        OpeningTests.sql(directory, "INSERT INTO silence(id) VALUES(1)")
        let size = directory.read("amserver.db").count
        #expect(try salvage().changes == alerts)
        #expect(directory.read("amserver.db").count <= size)
    }

    @Test(arguments: ["DELETE FROM grp", "UPDATE gaps SET row = x'01'"])
    func `a salvage that copies other rows than it has loaded takes no commits`(change: String) throws {
        try StoredSample.write(to: directory)
        OpeningTests.sql(directory, "INSERT INTO silence(id) VALUES(1000)")
        let journal = try directory.start()
        try journal.load {
            if case .alert(let slot, _) = $0, slot == 0 { OpeningTests.sql(directory, change) }
        }
        #expect(throws: JournalFailure.self) { try journal.commit([.alive(.zero)]) }
        try journal.commit(StoredSample.changes)
        #expect(try journal.load() == StoredSample.contents)
    }
}
