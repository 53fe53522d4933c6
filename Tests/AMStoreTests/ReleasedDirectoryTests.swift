import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// The directory that 0.15.0 wrote. A change of a row's meaning shows here, even without a new format.
@Suite(.exclusive) struct ReleasedDirectoryTests {
    private let directory: TestDirectory = TestDirectory()
    private let writtenAt: Timestamp = Timestamp(seconds: 1_799_157_856)

    init() throws {
        for name in ["amserver.db", "history.db", "silences", "nflog"] {
            directory.write(name, try VectorFile.read("storage/release-0.15.0/\(name)"))
        }
    }

    private func alert(_ instance: String, in contents: JournalContents) throws -> AlertRow {
        try #require(contents.alerts.values.first { $0.body.labelSet["instance"] == instance })
    }

    @Test func `the alerts keep their ends, and have neither meaning of flag 64`() throws {
        let contents = try directory.recovered()
        let (given, timeout) = (try alert("db1", in: contents).times, try alert("db2", in: contents).times)
        #expect("\(given.startsAt) \(given.endsAt)" == "2027-01-01T00:00:00Z 2099-01-01T00:00:00Z")
        #expect(!given.isTimeout && timeout.isTimeout && timeout.endsAt == timeout.updatedAt + .minutes(5))
        #expect([given, timeout].allSatisfy { !$0.hasFormat6Flag && !$0.isFromRuleEvaluator })
    }

    @Test func `the group, its notification and the silences are read`() throws {
        let contents = try directory.recovered()
        #expect(contents.alerts.values.map(\.groups) == [[1], [1]] && contents.groups[1]?.watch != nil)
        #expect(contents.logEntries.values.contains { $0.firing.count == 2 })
        #expect(
            Set(contents.silences.values.map(\.annotations)) == [
                ["ticket": "42"], ["amserver_override": "two"],
            ])
        let files = try #require(
            SnapshotFiles(directory: directory.path).read(known: SnapshotFileStamps(), at: writtenAt))
        #expect(files.state.silences.count == 2 && files.state.entries.count == contents.logEntries.count)
    }

    @Test func `a marked alert is stored beside the others`() throws {
        let journal = try directory.open()
        var contents = try journal.load()
        var row = try alert("db1", in: contents)
        row.body = AlertBody(labels: ["instance": "db3"], annotations: [:], generatorURL: "")
        row.times.isFromRuleEvaluator = true
        let change = Change.alert(slot: 2, row)
        try journal.commit([change])
        journal.close()
        contents.apply(change)
        #expect(try directory.recovered() == contents && contents.alerts.count == 3)
    }

    @Test func `the history is read`() throws {
        let file = try HistoryFile(directory: directory.path, node: "node", HistoryOptions())
        let summaries = try file.page(HistoryQuery(), at: writtenAt) { false }.records.map {
            record -> String in
            switch record.content {
            case .notification(let sent): sent.attempt?.failure == nil ? "delivered" : "failed"
            case .alert(let alert, _, _): alert.labels["instance"] ?? ""
            case .silence(let change): "\(change.action)"
            case .config(let action, _): action.rawValue
            default: "other"
            }
        }
        #expect(summaries.sorted() == ["created", "created", "db1", "db2", "delivered", "failed", "loaded"])
    }
}
