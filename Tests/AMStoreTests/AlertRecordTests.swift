import AMCore
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMStore

/// What changes of alerts cost, and what is left of them after damage.
@Suite(.exclusive) struct AlertRecordTests {
    private let directory = TestDirectory()

    /// The alerts of a Kubernetes cluster, and the changes that an engine writes for them.
    private struct Sender {
        private(set) var contents = JournalContents()
        private var random = RandomChanges(seed: 61)

        mutating func post(_ slots: some Sequence<UInt32>, start: Int64 = 1_795_262_468) -> [Change] {
            let now = Timestamp(
                seconds: 1_795_262_468 + Int64(random.number(0...9999)), nanoseconds: 123_456_789)
            let times = AlertTimes(
                startsAt: Timestamp(seconds: start), endsAt: now + .minutes(4), updatedAt: now)
            let changes = slots.map { slot -> Change in
                let body = body(slot)
                guard let old = contents.alerts[AlertSlot(rawValue: slot)] else {
                    return .alert(
                        slot: AlertSlot(rawValue: slot),
                        AlertRow(body: body, times: times, groups: [UInt64(slot % 5)]))
                }
                return .details(
                    slot: AlertSlot(rawValue: slot), DetailsPatch(from: old.body, to: body), times)
            }
            return (changes + [.alive(now)]).map { note($0) }
        }

        mutating func note(_ change: Change) -> Change {
            contents.apply(change)
            return change
        }

        private mutating func body(_ slot: UInt32) -> AlertBody {
            let (pod, value) = ("web-" + .noise(10, seed: UInt64(slot)), random.number(0...20_000) / 7)
            let labels: LabelSet = [
                "alertname": "MemoryHigh\(slot % 5)", "cluster": "eu-1", "container": "app", "job": "kubelet",
                "instance": "10.1.0.\(slot % 256):8080", "namespace": "shop", "pod": pod,
                "severity": "warning",
            ]
            let annotations: LabelSet = [
                "description":
                    "Pod shop/\(pod) uses \(value) MiB, which is close to the limit of its container.",
                "runbook_url": "https://runbooks.example.org/kubernetes/memory-high",
                "summary": "A container uses \(value) MiB.",
            ]
            return AlertBody(
                labels: labels, annotations: annotations, generatorURL: "http://prometheus:9090/graph")
        }
    }

    private func size(_ journal: SQLiteJournal, of table: String, _ column: String) throws -> Int {
        Int(try journal.database.integer("SELECT coalesce(sum(length(\(column))), 0) FROM \(table)") ?? 0)
    }

    @Test func `a request with changed values writes one page, and new alerts a fraction of their size`()
        throws
    {
        var options = JournalOptions()
        options.recentPages = 6
        let journal = try directory.open(options)
        var sender = Sender()
        try journal.commit(sender.post(0..<256))
        let whole = sender.contents.alerts.values.reduce(0) { $0 + $1.body.bytes.count }
        #expect((1..<whole / 5).contains(try size(journal, of: "record", "entries")))
        var pages: [Int] = []
        for _ in 0..<30 {
            let before = journal.logFrames
            try journal.commit(sender.post(stride(from: 0, to: 256, by: 4)))
            pages.append(journal.logFrames - before)
        }
        // The first round adds the pages to the file, and one commit in each round empties them.
        #expect(pages.suffix(15).count { $0 != 1 } <= 2, "\(pages)")
        #expect(try journal.load() == sender.contents)
    }

    @Test func `records of new alerts keep their position among the changes of their partition`() throws {
        var options = JournalOptions()
        options.recentPages = 8
        let journal = try directory.open(options)
        var sender = Sender()
        // The last ones lie in two partitions.
        for start in stride(from: 24, to: 1100, by: 64) as StrideTo<UInt32> {
            try journal.commit(
                sender.post([start]) + [sender.note(.dropAlert(slot: AlertSlot(rawValue: start)))])
            try journal.commit(sender.post(start..<start + 64))
            try journal.commit(sender.post([start + 1]))
        }
        #expect(try size(journal, of: "record", "entries") > 0)
        #expect(try journal.load() == sender.contents)
    }

    @Test func `the end of a flush writes one page, and groups are returned by number`() throws {
        let journal = try directory.open()
        var random = RandomChanges(seed: 62)
        func group(_ number: UInt64) -> Change {
            .group(
                GroupRow(number: number, route: "{}", labels: [:], dueAt: random.moment(), wasFlushed: true))
        }
        let filed: [Change] = [.startOver] + [2, 4, 6, 8].map(group)
        let recent: [Change] = [9, 4, 5, 1].map(group) + [.dropGroup(number: 6)]
        try journal.commit(filed)
        try journal.commit(recent)
        let entry = LogEntry(
            key: random.logKey(), timestamp: .epoch, firing: [1, 2], resolved: [], receiverValues: [],
            expiresAt: .epoch)
        let (before, end) = (journal.logFrames, [group(2), .logEntry(entry), .alive(.epoch)])
        try journal.commit(end)
        #expect(journal.logFrames == before + 1)
        var numbers: [UInt64] = []
        try journal.load { if case .group(let row) = $0 { numbers.append(row.number) } }
        #expect(numbers == [1, 2, 4, 5, 8, 9])
        #expect(try journal.load() == JournalContents(filed + recent + end))
    }

    @Test func `the records of a journal that is never quiet stay bounded`() throws {
        var options = JournalOptions()
        (options.recentPages, options.foldBytes) = (2, 1000)
        let journal = try directory.open(options)
        var sender = Sender()
        try journal.commit(sender.post(0..<40))
        var (largest, folds) = (0, 0)
        for round in 0..<50 as Range<UInt32> {
            let drops = round % 8 == 0 ? [sender.note(.dropAlert(slot: AlertSlot(rawValue: round % 40)))] : []
            try journal.commit(drops + sender.post(0..<40))
            largest = max(largest, try size(journal, of: "record", "entries"))
            guard journal.isUpkeepOverdue else { continue }
            try journal.upkeep()
            folds += 1
        }
        #expect(largest < 24_000)
        #expect((2...6).contains(folds))
        #expect(try journal.load() == sender.contents)
    }

    @Test func `a start finds the later of the times in the node's row and in the recent pages`() throws {
        var journal = try directory.open()
        // The clock may have been set back.
        for (second, hasAlerts) in [(9, true), (8, false), (7, true), (6, true), (5, false)]
            as [(Int64, Bool)]
        {
            try journal.commit((hasAlerts ? Change.alerts(0..<1) : []) + [.alive(Timestamp(seconds: second))])
            journal.close()
            journal = try directory.open()
            try journal.probe()
            #expect(try journal.load().aliveAt == Timestamp(seconds: second))
        }
    }

    /// Commits each batch as a record of its own, and damages the second one.
    private func recovered(losingSecondOf batches: [[Change]], inRecentPages: Bool) throws -> JournalContents
    {
        var options = JournalOptions()
        if !inRecentPages { options.recentPages = 0 }
        for batch in batches {
            // After a restart, the journal goes on with a new page.
            let journal = try directory.open(options)
            try journal.commit(batch)
            journal.close()
        }
        let change = inRecentPages ? "recent SET page" : "record SET entries"
        OpeningTests.sql(directory, "UPDATE \(change) = x'00' WHERE id = 1")
        return try directory.recovered()
    }

    @Test(arguments: [false, true])
    func `a lost record costs its alerts only their newest texts`(inRecentPages: Bool) throws {
        var sender = Sender()
        let batches = [sender.post(0..<20), sender.post(0..<10), sender.post(0..<20)]
        let found = try recovered(losingSecondOf: batches, inRecentPages: inRecentPages)
        let first = JournalContents(batches[0])
        for (slot, newest) in sender.contents.alerts {
            let alert = try #require(found.alerts[slot])
            #expect(alert.times == newest.times)
            #expect(alert.body == newest.body || slot < 10 && alert.body == first.alerts[slot]?.body)
        }
    }

    @Test(arguments: [false, true])
    func `an alert whose drop is lost does not get the changes of its successor`(inRecentPages: Bool) throws {
        var sender = Sender()
        let batches = [
            sender.post([7]), [sender.note(.dropAlert(slot: 7))] + sender.post([7], start: 5),
            sender.post([7], start: 5),
        ]
        let found = try recovered(losingSecondOf: batches, inRecentPages: inRecentPages)
        #expect(found.alerts.isEmpty)
    }

    @Test(arguments: [false, true])
    func `an alert that fires again after a gap does not come back as ended`(inRecentPages: Bool) throws {
        var sender = Sender()
        let batches = [
            sender.post(0..<2), sender.post([1]),
            [.membership(slot: 0, groups: [9])] + sender.post([0], start: 5),
        ]
        let found = try recovered(losingSecondOf: batches, inRecentPages: inRecentPages)
        #expect(Array(found.alerts.keys) == [1])
    }

    @Test func `pages of an earlier round do not count when the first page is lost`() throws {
        var options = JournalOptions()
        options.recentPages = 8
        let journal = try directory.open(options)
        var sender = Sender()
        repeat { try journal.commit(sender.post(0..<40)) } while !journal.state.recent.isEmpty
        journal.close()
        OpeningTests.sql(directory, "UPDATE recent SET page = x'00' WHERE id = 0")
        #expect(try directory.recovered() == sender.contents)
    }

    @Test func `the estimate of a state is close to the size of its file`() throws {
        var sender = Sender()
        let changes = sender.post(0..<2500)
        let journal = try directory.open()
        try journal.rewrite { put in put(changes) }
        var random = RandomChanges(seed: 1)
        let empty = TestDirectory()
        try empty.open().close()
        let taken = directory.read("amserver.db").count - empty.read("amserver.db").count
        let estimate = StateSize.ofRecords(count: 2500) { take in
            for slot in 0..<2500 as Range<UInt32> {
                take(slot) { sender.contents.alerts[AlertSlot(rawValue: slot)] ?? random.row() }
            }
        }
        #expect((taken * 9 / 10...taken * 2).contains(estimate), "\(taken)")
    }
}
