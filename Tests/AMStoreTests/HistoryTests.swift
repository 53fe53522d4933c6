import AMCore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

@Suite(.exclusive) struct HistoryTests {
    let directory = TestDirectory()
    let now = Timestamp(seconds: SystemClock.wall().seconds)

    func file(_ options: HistoryOptions = HistoryOptions()) throws -> HistoryFile {
        try HistoryFile(directory: directory.path, node: "node", options)
    }

    func history() -> History { History(directory: directory.path, node: "", HistoryOptions()) { _ in } }

    var times: AlertTimes { AlertTimes(startsAt: now, endsAt: now + .hours(1), updatedAt: now) }

    func alert(_ labels: LabelSet) -> Event {
        let body = AlertBody(labels: labels, annotations: ["not": "kept"], generatorURL: "")
        return .alertCreated(EventAlert(body.fingerprint, body, times))
    }

    func notification(
        _ receiver: String, _ alerts: [LabelSet] = [], failure: String? = nil, peerAt: Timestamp? = nil,
        unreached: String? = nil
    ) -> Event {
        var attempt = NotificationAttempt(number: 2, reason: "why", seconds: 0.25, failure: failure)
        attempt.unreached = unreached
        let sent = alerts.map {
            NotifiedAlert(
                fingerprint: Fingerprint(of: $0), labels: $0, annotations: [:], generatorURL: "",
                times: times, isResolved: false)
        }
        return .notification(
            NotificationEvent(
                group: EventGroup(key: "key of " + receiver, labels: ["g": "é"], receiver: receiver),
                integration: ("sns", 1), alerts: sent,
                origin: peerAt.map { .peer(at: $0, firing: 1, resolved: 0, reason: .notAcknowledged) }
                    ?? .own(attempt)))
    }

    /// One word for each record of all pages.
    func names(
        _ file: HistoryFile, isHurried: Bool = false, _ change: (inout HistoryQuery) throws -> Void = { _ in }
    ) throws -> [String] {
        var query = HistoryQuery()
        try change(&query)
        var names: [String] = []
        while true {
            let page = try file.page(query, at: now) { isHurried }
            #expect(page.records.count <= (isHurried ? 1 : query.limit))
            for record in page.records {
                switch record.content {
                case .notification(let sent): names.append(sent.group.receiver)
                case .alert(let alert, _, _): names.append(alert.labels["n"] ?? "")
                case .silence(let change): names.append(change.silence.id)
                case .config(let action, _): names.append(action.rawValue)
                case .node(let node): names.append(node.name)
                case .mute(let alert, _, _): names.append("muted " + (alert.labels["n"] ?? ""))
                case .shift(let shift): names.append(shift.participant)
                }
            }
            guard let next = page.next else { return names }
            try #require(next < query.end && HistoryPosition(next.description) == next)
            query.end = next
        }
    }

    @Test(arguments: [1, 7, 1000], [false, true])
    func `pages hold each record once and by time, whatever the order of writing`(limit: Int, isHurried: Bool)
        throws
    {
        var random = SeededRandom(seed: UInt64(limit))
        var written: [(time: Timestamp, number: Int)] = []
        for _ in 0..<3 {
            let file = try file()
            for _ in 0..<60 {
                let time = now - .minutes(10 * Int64.random(in: 0..<9, using: &random))
                let name = String(written.count)
                let batches = [
                    EventBatch([alert(["n": name])], at: time), EventBatch([notification(name)], at: time),
                    EventBatch([notification(name, peerAt: time)], at: now),
                ]
                try file.append([batches[Int.random(in: 0..<3, using: &random)]], at: now)
                written.append((time, written.count))
            }
        }
        let expected = written.sorted(by: >)
        #expect(
            try names(file(), isHurried: isHurried) { $0.limit = limit } == expected.map { "\($0.number)" })
        let range = (now - .minutes(60))..<(now - .minutes(20))
        let part = try names(file(), isHurried: isHurried) {
            ($0.start, $0.end, $0.limit) = (
                HistoryPosition(range.lowerBound), HistoryPosition(range.upperBound), limit
            )
        }
        #expect(part == expected.filter { range.contains($0.time) }.map { "\($0.number)" })
    }

    @Test func `each condition selects its records`() throws {
        let (a, b): (LabelSet, LabelSet) = (["n": "a", "team": "db"], ["n": "b"])
        let silence = Silence(
            id: "s", matcherSets: [[SilenceMatcher(name: "n", op: .regexp, value: "a|c")]], startsAt: now,
            endsAt: now, updatedAt: now, expiresAt: now)
        let events = [
            .node(NodeEvent(hasJoined: true, name: "m", address: "x")),
            .silence(SilenceEvent(.created, silence)),
            notification("chat", [b, a]), notification("pager", [b], failure: "no"), alert(b), alert(a),
        ]
        let file = try file()
        try file.append([EventBatch(events, at: now)], at: now)
        func matching(_ all: (String, MatchOperator, String)...) throws -> [String] {
            try names(file) { $0.matchers = try all.map { try Matcher(name: $0, op: $1, value: $2) } }
        }
        #expect(try matching(("n", .equal, "a")) == ["a", "chat", "s"])
        #expect(try matching(("n", .equal, "b"), ("team", .equal, "db")) == [])
        #expect(try matching(("n", .regexp, ".+"), ("team", .notEqual, "db")) == ["b", "pager", "chat"])
        #expect(try matching(("n", .regexp, ".+"), ("n", .notEqual, "b")) == ["a", "chat"])
        #expect(try names(file) { $0.fingerprint = Fingerprint(of: a) } == ["a", "chat"])
        #expect(try names(file) { $0.receiver = try Regexp("p.*") } == ["pager"])
        #expect(try names(file) { $0.groupKey = "key of chat" } == ["chat"])
        #expect(try names(file) { $0.isDelivered = false } == ["pager"])
        #expect(try names(file) { $0.isDelivered = true } == ["chat"])
        #expect(try names(file) { $0.isResolved = true } == ["pager", "chat", "s", "m"])
        #expect(try names(file) { ($0.kinds, $0.isResolved) = ([.alert], false) } == ["a", "b"])
        #expect(try names(file) { $0.kinds = [.node, .silence] } == ["s", "m"])
        #expect(try names(file) { ($0.kinds, $0.isDelivered) = ([.alert], true) } == [])
    }

    @Test(arguments: [("a", ["s"]), ("b", []), ("c", []), ("", [])])
    func `a silence of several alert names is found by one of them`(name: String, expected: [String]) throws {
        let set = [
            SilenceMatcher(name: "team", op: .equal, value: "db"),
            .init(name: "n", op: .regexp, value: "a|c"),
            .init(name: "n", op: .notEqual, value: "c"),
        ]
        let silence = Silence(
            id: "s", matcherSets: [set], startsAt: now, endsAt: now, updatedAt: now, expiresAt: now)
        let file = try file()
        try file.append([EventBatch([.silence(SilenceEvent(.created, silence))], at: now)], at: now)
        let matcher = try Matcher(name: "n", op: .equal, value: name)
        #expect(try names(file) { $0.matchers = [matcher] } == expected)
    }

    @Test func `the reason of a peer's notification is kept`() throws {
        let file = try file()
        try file.append([EventBatch([notification("pager", [], peerAt: now)], at: now)], at: now)
        let reasons = try file.page(HistoryQuery(), at: now) { false }.records.map { record -> String in
            if case .notification(let sent) = record.content { sent.peerReason } else { "" }
        }
        #expect(reasons == ["not acknowledged"])
    }

    @Test func `a name of a label is not confused with the same text elsewhere`() throws {
        let file = try file()
        let events = [notification("n", [["a": "n", "b": "c"]]), notification("same", [["n": "n"]])]
        try file.append([EventBatch(events, at: now)], at: now)
        for (value, expected) in [("b", []), ("key of n", []), ("n", ["same"]), ("", ["n"])] {
            let matcher = try Matcher(name: "n", op: .equal, value: value)
            #expect(try names(file) { $0.matchers = [matcher] } == expected)
        }
    }

    @Test func `a notification lists 100 alerts, is found by the others, and keeps no URL`() throws {
        let alerts: [LabelSet] = (0..<150).map { ["n": "\($0)"] }
        let file = try file()
        let failed = notification("y", alerts, failure: "Post \"https://example.org/key\": EOF")
        try file.append([EventBatch([notification("x", alerts), failed], at: now)], at: now)
        var expected = HistoryRecord.Notification(
            group: EventGroup(key: "key of y", labels: ["g": "é"], receiver: "y"), integration: "sns[1]")
        expected.attempt = NotificationAttempt(
            number: 2, reason: "why", seconds: 0.25, failure: "Post <url>: EOF")
        expected.firing = 150
        expected.alerts = alerts.prefix(100).map {
            .init(fingerprint: Fingerprint(of: $0), labels: $0, isResolved: false)
        }
        let page = try file.page(HistoryQuery(), at: now) { false }
        #expect(
            page.records.first == HistoryRecord(time: now, node: "node", content: .notification(expected)))
        #expect(try names(file) { $0.fingerprint = Fingerprint(of: alerts[149]) } == ["y", "x"])
    }

    @Test func `records past the retention are hidden, and then deleted`() throws {
        var options = HistoryOptions()
        options.retention = .hours(2)
        do {
            let file = try file(options)
            let batches = [300, 130, 110].map { EventBatch([notification("\($0)")], at: now - .minutes($0)) }
            try file.append(batches, at: now)
            #expect(try names(file) == ["110"])
        }
        #expect(try names(file()) == ["110", "130"])
    }

    @Test func `the file keeps its size, and alerts do not displace notifications`() throws {
        var options = HistoryOptions()
        options.maxBytes = HistoryOptions.minBytes
        let padding = String.noise(10_000, seed: 1)
        do {
            let file = try file(options)
            try file.append([EventBatch([notification("first")], at: now - .hours(2))], at: now)
            for n in 0..<300 {
                try file.append(
                    [EventBatch([alert(["n": "\(n)", "p": "\(n)\(padding)"])], at: now)], at: now)
            }
            let kept = try names(file)
            #expect(
                kept.count > 80 && kept == (301 - kept.count..<300).reversed().map { "\($0)" } + ["first"])
            try file.append(
                [EventBatch((0..<300).map { notification("\($0)", [["p": "\($0)\(padding)"]]) }, at: now)],
                at: now)
            #expect(try !names(file).contains("first"))
            try file.close()
        }
        #expect((options.maxBytes / 2...options.maxBytes).contains(directory.read("history.db").count))
    }

    @Test func `a queue that is full of alerts still takes notifications`() {
        var queue = HistoryQueue()
        let large = alert(["n": String(repeating: "x", count: HistoryQueue.room / 32)])
        #expect(queue.add(EventBatch(Array(repeating: large, count: 40), at: now)) == 8)
        #expect(queue.add(EventBatch([large, notification("x")], at: now)) == 1)
        #expect(queue.count == 33)
    }

    @Test func `a queue that is full of failed attempts still takes what was delivered`() {
        var queue = HistoryQueue()
        let failed = notification("down", (0..<4000).map { ["n": "\($0)"] }, failure: "no")
        #expect(queue.add(EventBatch(Array(repeating: failed, count: 40), at: now)) > 0)
        #expect(queue.add(EventBatch([notification("x"), .configuration(.reloaded)], at: now)) == 0)
    }

    @Test(arguments: [SilenceEvent.Actor.unknown, .user("the other"), .server])
    func `who changed a silence is kept`(actor: SilenceEvent.Actor) throws {
        let silence = Silence(
            id: "s", matcherSets: [[SilenceMatcher(name: "n", op: .equal, value: "a")]], startsAt: now,
            endsAt: now, updatedAt: now, expiresAt: now)
        let change = SilenceEvent(.expired, silence, by: actor)
        let file = try file()
        try file.append([EventBatch([.silence(change)], at: now)], at: now)
        #expect(try file.page(HistoryQuery(), at: now) { false }.records.map(\.content) == [.silence(change)])
    }

    @Test func `a partial delivery is delivered, and names whom it missed`() throws {
        let file = try file()
        let events = [
            notification("all"), notification("some", unreached: "db@example.org: 550"),
            notification("none", failure: "no"),
        ]
        try file.append([EventBatch(events, at: now)], at: now)
        let missed = try file.page(HistoryQuery(), at: now) { false }.records.map { record -> String? in
            if case .notification(let sent) = record.content { sent.attempt?.unreached } else { nil }
        }
        #expect(missed == [nil, "db@example.org: 550", nil])
        #expect(try names(file) { $0.isDelivered = true } == ["some", "all"])
        #expect(try names(file) { $0.isPartial = true } == ["some"])
    }

    @Test func `the start and the end of an alert keep what it is about`() throws {
        let long = String(repeating: "x", count: 5000)
        let body = AlertBody(
            labels: ["n": "a"],
            annotations: ["description": long, "other": "o", "runbook_url": "http://r", "summary": "é"],
            generatorURL: "http://g")
        let told = EventAlert(body.fingerprint, body, times)
        let file = try file()
        let events = [alert(["n": "b"]), .alertCreated(told), .alertEnded(told)]
        try file.append([EventBatch(events, at: now)], at: now)
        let annotations = try file.page(HistoryQuery(), at: now) { false }.records.compactMap { record in
            if case .alert(let alert, _, _) = record.content { alert.annotations } else { nil }
        }
        let kept: LabelSet = [
            "description": Truncate.bytes(long, 1000).text, "runbook_url": "http://r", "summary": "é",
        ]
        #expect(annotations == [kept, kept, [:]])
    }

    @Test(arguments: [
        ("storage/history-1", 1_798_241_400), ("storage/history-2", 1_798_254_175),
        ("storage/history-3", 1_798_266_876), ("storage/history-4", 1_798_300_140),
    ])
    func `a directory of an earlier format opens whole and takes new records`(saved: String, writtenAt: Int64)
        throws
    {
        for name in ["amserver.db", "history.db"] {
            directory.write(name, try VectorFile.read("\(saved)/\(name)"))
        }
        let then = Timestamp(seconds: writtenAt)
        let old = ["expired by ops", "created by ops", "db failed", "db delivered", "db1", "loaded"]
        func summaries(_ file: HistoryFile, _ query: HistoryQuery = HistoryQuery()) throws -> [String] {
            try file.page(query, at: then) { false }.records.map { record in
                switch record.content {
                case .notification(let sent):
                    sent.group.receiver + (sent.attempt?.failure == nil ? " delivered" : " failed")
                case .alert(let alert, _, _): alert.labels["instance"] ?? ""
                case .silence(let change): "\(change.action) by \(change.silence.createdBy)"
                case .config(let action, _): action.rawValue
                case .node(let node): node.name
                case .mute: "mute"
                case .shift(let shift): shift.participant
                }
            }
        }
        do {
            let file = try file()
            #expect(try summaries(file) == old)
            let failed = notification("new", [["instance": "db1"]], failure: "no")
            try file.append([EventBatch([failed, .shift(shift("one", at: then))], at: then)], at: then)
            try file.close()
        }
        var failures = HistoryQuery()
        failures.isDelivered = false
        failures.matchers = [try Matcher(name: "instance", op: .equal, value: "db1")]
        #expect(try summaries(file()) == ["one", "new failed"] + old)
        #expect(try summaries(file(), failures) == ["new failed", "db failed"])
        #expect(try directory.recovered().silences.count == 1)
    }

    @Test func `the file of a newer version is left as it is`() throws {
        try Database(path: directory.path + "/history.db").run("PRAGMA user_version = 6")
        let (bytes, history) = (directory.read("history.db"), history())
        #expect(throws: HistoryFailure(directory.path + "/history.db: a newer version wrote it, in format 6"))
        {
            try history.page(HistoryQuery()).get()
        }
        history.close()
        #expect(directory.read("history.db") == bytes)
    }

    @Test func `records are counted while the directory is gone, and written when it is back`() throws {
        let history = history()
        defer { history.close() }
        func write() -> Int? {
            history.submit(EventBatch([notification("x")], at: now))
            return try? history.page(HistoryQuery()).get().records.count
        }
        #expect(write() == 1)
        directory.removeAll()
        #expect(write() == nil && !history.stats.isHealthy)
        mkdir(directory.path, 0o700)
        #expect(write() == 1 && history.stats.isHealthy && history.stats.dropped == 1)
    }
}
