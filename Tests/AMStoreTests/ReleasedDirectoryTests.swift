import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// The directories that releases wrote. A change of a row's meaning shows here, even without a new format.
@Suite(.exclusive) struct ReleasedDirectoryTests {
    private static let releases: [String] = ["storage/release-0.15.0", "storage/release-0.16.0"]
    private let directory: TestDirectory = TestDirectory()

    /// Copies the files of a release, and returns when they were written.
    @discardableResult
    private func copy(_ release: String) throws -> Timestamp {
        for name in ["amserver.db", "history.db", "silences", "nflog"] {
            directory.write(name, try VectorFile.read("\(release)/\(name)"))
        }
        return Timestamp(seconds: release == Self.releases[0] ? 1_799_157_856 : 1_799_406_917)
    }

    private func alert(_ instance: String, in contents: JournalContents) throws -> AlertRow {
        try #require(contents.alerts.values.first { $0.body.labelSet["instance"] == instance })
    }

    @Test(arguments: releases)
    func `the alerts keep their ends and their senders`(release: String) throws {
        try copy(release)
        let contents = try directory.recovered()
        let (given, timeout) = (try alert("db1", in: contents).times, try alert("db2", in: contents).times)
        #expect("\(given.startsAt) \(given.endsAt)" == "2027-01-01T00:00:00Z 2099-01-01T00:00:00Z")
        #expect(!given.isTimeout && timeout.isTimeout && timeout.endsAt == timeout.updatedAt + .minutes(5))
        #expect([given, timeout].allSatisfy { !$0.hasFormat6Flag })
        #expect(given.isFromRuleEvaluator == (release != Self.releases[0]) && !timeout.isFromRuleEvaluator)
    }

    @Test(arguments: releases)
    func `the group, its notification and the silences are read`(release: String) throws {
        let writtenAt: Timestamp = try copy(release)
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

    @Test(arguments: releases)
    func `a rule evaluator's alert is stored beside the others`(release: String) throws {
        try copy(release)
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

    @Test(arguments: releases)
    func `the history is read`(release: String) throws {
        let writtenAt: Timestamp = try copy(release)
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
