import AMConfig
import AMCore
import AMText

// Parsing of tests.
extension TestSuite.Test {
    private static let keys = [
        "name", "start", "until", "alerts", "silences", "acks", "presses", "overrides", "outages", "calls",
        "beats",
        "ignore",
        "expect",
    ]
    /// How long a test without `until` continues after the latest time that it mentions.
    private static let defaultTrailingTime = GoDuration.hours(1)

    static func read(
        _ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader
    ) -> TestSuite.Test? {
        guard let keys = reader.keys(node, "a test", Self.keys) else { return nil }
        guard let name = reader.text(keys["name"]), !name.isEmpty else {
            reader.addError(node.location, "a test needs a name")
            return nil
        }
        if keys["expect"] == nil {
            reader.addError(
                node.location, "expect is missing; write expect: [] if no notification is expected")
        }
        let start = TestSuite.start(keys["start"], clock.zone, &reader) ?? clock.start
        let clock = SuiteClock(start: start, zone: clock.zone)
        var end: Timestamp?
        if let member = keys["until"], let text = reader.text(member) {
            end = reader.read(member.value.location) { () throws(SuiteClock.InvalidTime) in
                try clock.time(text)
            }
        }
        var test = TestSuite.Test(
            name: name, location: node.location, start: start, end: end ?? start, alerts: [], silences: [],
            ignored: reader.names(keys["ignore"]), expected: [])
        for node in reader.list(keys["alerts"]) {
            if let alert = TestSuite.Alert.read(node, clock, &reader) { test.alerts.append(alert) }
        }
        for node in reader.list(keys["silences"]) {
            if let silence = TestSuite.Silence.read(node, "a silence", clock, &reader) {
                test.silences.append(silence)
            }
        }
        for node in reader.list(keys["acks"]) {
            guard var ack = TestSuite.Silence.read(node, "an acknowledgement", clock, &reader) else {
                continue
            }
            ack.annotations = [SilenceAnnotation.acknowledgement: "true"]
            test.silences.append(ack)
        }
        for node in reader.list(keys["overrides"]) {
            if let silence = TestSuite.Silence.readOverride(node, clock, &reader) {
                test.silences.append(silence)
            }
        }
        for node in reader.list(keys["presses"]) {
            if let press = TestSuite.Press.read(node, clock, &reader) { test.presses.append(press) }
        }
        for node in reader.list(keys["outages"]) {
            test.outages += TestSuite.Outage.read(node, clock, &reader)
        }
        test.beats = reader.list(keys["beats"]).compactMap { TestSuite.Beats.read($0, clock, &reader) }
        for node in reader.list(keys["calls"]) { test.calls += TestSuite.Call.read(node, clock, &reader) }
        for node in reader.list(keys["expect"]) {
            test.expected += TestSuite.Expectation.read(node, clock, &reader)
        }
        if end == nil { test.end = test.lastMoment + defaultTrailingTime }
        for expected in test.expected where expected.window.from > test.end {
            reader.addError(expected.location, "expected after the test's end, \(clock.offset(test.end))")
        }
        return test
    }

    /// The latest time that the test mentions.
    private var lastMoment: Timestamp {
        var last = start
        for alert in alerts {
            for window in alert.fires { last = max(last, window.to) }
            for post in alert.posts { last = max(last, max(post.at, post.endsAt ?? post.at)) }
        }
        for window in silences.map(\.window) + outages.map(\.window) + calls.map(\.window) {
            last = max(last, window.from, window.to)
        }
        for press in presses { last = max(last, press.at) }
        for time in beats.flatMap({ $0.times ?? [] }) { last = max(last, time) }
        for expected in expected { last = max(last, expected.window.to) }
        return last
    }
}

extension TestSuite.Alert {
    private static let keys = [
        "labels", "annotations", "generator_url", "fires", "posted", "starts_at", "ends_at",
    ]

    static func read(
        _ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader
    ) -> TestSuite.Alert? {
        guard let keys = reader.keys(node, "an alert", Self.keys) else { return nil }
        guard let labels = reader.labels(keys["labels"]), !labels.isEmpty else {
            reader.addError(node.location, "an alert needs labels")
            return nil
        }
        var alert = TestSuite.Alert(
            location: node.location, labels: labels,
            annotations: reader.labels(keys["annotations"]) ?? LabelSet(),
            generatorURL: reader.text(keys["generator_url"]) ?? "", fires: [], posts: [])
        if let posted = keys["posted"] {
            if let fires = keys["fires"] { reader.addError(fires.location, "an alert has fires or posted") }
            alert.posts = posts(posted, keys, clock, &reader)
            return alert
        }
        for name in ["starts_at", "ends_at"] {
            guard let member = keys[name] else { continue }
            reader.addError(member.location, "\(name) goes with posted; with fires the times follow from it")
        }
        alert.fires = windows(keys["fires"], clock, &reader)
        return alert
    }

    private static func windows(
        _ member: SourceNode.Member?, _ clock: SuiteClock, _ reader: inout SuiteReader
    ) -> [SuiteClock.Window] {
        guard let member else { return [SuiteClock.Window(from: clock.start, to: SuiteClock.Window.open)] }
        var windows: [SuiteClock.Window] = []
        for node in reader.elements(member) {
            guard let text = reader.text(node, "fires") else { continue }
            let words = text.split(separator: " ")
            guard words.count > 1, words.contains(where: { ["from", "to", "for"].contains($0) }) else {
                reader.addError(
                    node.location, "\(Quote.quote(text)) has no end: write from 5m, 5m to 1h or 5m for 1h")
                continue
            }
            let found = reader.read(node.location) { () throws(SuiteClock.InvalidTime) in
                try clock.window(text, mayBeOpen: true)
            }
            guard let window = found else { continue }
            if let last = windows.last, last.isOpen || window.from <= last.to {
                reader.addError(node.location, "the alert still fires at \(clock.offset(window.from))")
            }
            windows.append(window)
        }
        return windows
    }

    private static func posts(
        _ member: SourceNode.Member, _ keys: [String: SourceNode.Member], _ clock: SuiteClock,
        _ reader: inout SuiteReader
    ) -> [TestSuite.Post] {
        func time(_ member: SourceNode.Member?) -> Timestamp? {
            guard let member, let text = reader.text(member) else { return nil }
            return reader.read(member.value.location) { () throws(SuiteClock.InvalidTime) in
                try clock.time(text)
            }
        }
        let (start, end) = (time(keys["starts_at"]), time(keys["ends_at"]))
        var posts: [TestSuite.Post] = []
        for node in reader.elements(member) {
            guard let text = reader.text(node, "posted") else { continue }
            let windows = reader.read(node.location) { () throws(SuiteClock.InvalidTime) in
                try clock.windows(text)
            }
            for window in windows ?? [] {
                if window.from != window.to {
                    reader.addError(
                        node.location, "posted must be one or more times: 1m, or every 1m from 0s to 1h")
                }
                posts.append(TestSuite.Post(at: window.from, startsAt: start, endsAt: end))
            }
        }
        return posts.sorted { $0.at < $1.at }
    }
}

extension TestSuite.Silence {
    private static let keys = ["matchers", "active", "comment", "created_by"]

    static func read(
        _ node: SourceNode, _ what: String, _ clock: SuiteClock, _ reader: inout SuiteReader
    ) -> TestSuite.Silence? {
        guard let keys = reader.keys(node, what, Self.keys) else { return nil }
        var matchers: [SilenceDraft.DraftMatcher] = []
        for node in reader.elements(keys["matchers"]) {
            guard let text = reader.text(node, "a matcher") else { continue }
            switch MatcherParser(dialect: .fallback).parseList(text, origin: .amtool).0 {
            case .success(let all):
                matchers += all.map {
                    SilenceDraft.DraftMatcher(name: $0.name, value: $0.value, op: $0.op)
                }
            case .failure(let error): reader.addError(node.location, error.text)
            }
        }
        if matchers.isEmpty { reader.addError(node.location, "\(what) needs matchers") }
        guard let window = reader.active(keys, of: node, clock) else { return nil }
        return TestSuite.Silence(
            location: node.location, matchers: matchers, window: window,
            comment: reader.text(keys["comment"]) ?? "a test",
            createdBy: reader.text(keys["created_by"]) ?? "amtool")
    }

    static func readOverride(_ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader)
        -> TestSuite.Silence?
    {
        guard let keys = reader.keys(node, "an override", ["member", "receiver", "for", "active"]) else {
            return nil
        }
        let matchers = [("receiver", Override.receiverLabel), ("for", Override.participantLabel)].compactMap {
            key, name in
            reader.text(keys[key]).map { SilenceDraft.DraftMatcher(name: name, value: $0, op: .equal) }
        }
        let member = reader.text(keys["member"])
        if member == nil {
            reader.addError(node.location, "an override needs member, the receiver that takes the shifts")
        }
        if matchers.isEmpty { reader.addError(node.location, "an override needs receiver, for or both") }
        guard let window = reader.active(keys, of: node, clock), let member else { return nil }
        return TestSuite.Silence(
            location: node.location, matchers: matchers, window: window, comment: "a test",
            createdBy: "amtool",
            annotations: [SilenceAnnotation.override: member])
    }
}

extension TestSuite.Outage {
    /// Parses an entry of `outages`, and returns one outage for each of its receivers.
    static func read(_ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader) -> [TestSuite
        .Outage]
    {
        guard let keys = reader.keys(node, "an outage", ["receivers", "integration", "active"]),
            let window = reader.active(keys, of: node, clock)
        else { return [] }
        let receivers = reader.names(keys["receivers"])
        if receivers.isEmpty { reader.addError(node.location, "an outage needs receivers") }
        let integration = reader.names(keys["integration"]).first
        return receivers.map { TestSuite.Outage(receiver: $0, integration: integration, window: window) }
    }
}

extension SuiteReader {
    /// Reads the required key `active`, whose period must not be empty.
    mutating func active(
        _ keys: [String: SourceNode.Member], of node: SourceNode, _ clock: SuiteClock
    ) -> SuiteClock.Window? {
        guard let active = keys["active"], let text = text(active) else {
            addError(node.location, "active is missing: 1h to 2h, or from 1h for 2h")
            return nil
        }
        let window = read(active.value.location) { () throws(SuiteClock.InvalidTime) in
            try clock.window(text, mayBeOpen: true)
        }
        guard let window else { return nil }
        if window.from == window.to {
            addError(active.value.location, "\(Quote.quote(text)) has no length: write 1h to 2h, or from 1h")
        }
        return window
    }
}
