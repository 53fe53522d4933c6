import AMCore
import AMText
import Testing

@Suite struct AlertBatchTests {
    private static let now = Timestamp(seconds: 1_700_000_000)

    private static func batch(_ alerts: [PlainAlert], _ dialect: MatcherDialect = .fallback) -> AlertBatch {
        AlertBatch(alerts: alerts, now: now, resolveTimeout: .minutes(5), dialect: dialect)
    }

    @Test func `missing times are filled in`() {
        let set: LabelSet = ["a": "b"]
        let early = Timestamp(seconds: 1_600_000_000)
        let late = Timestamp(seconds: 1_800_000_000)
        let cases: [(PlainAlert, Timestamp, Timestamp, Bool)] = [
            (PlainAlert(labels: set), Self.now, Self.now + .minutes(5), true),
            (PlainAlert(labels: set, endsAt: late), late, late, false),
            (PlainAlert(labels: set, startsAt: early), early, Self.now + .minutes(5), true),
            (PlainAlert(labels: set, startsAt: early, endsAt: late), early, late, false),
            (PlainAlert(labels: set, startsAt: .zero, endsAt: .zero), Self.now, Self.now + .minutes(5), true),
            (PlainAlert(labels: set, startsAt: .epoch, endsAt: .epoch), .epoch, .epoch, false),
        ]
        let wrong = cases.filter { alert, start, end, isTimeout in
            let times = Self.batch([alert]).alerts.first?.times
            return times?.startsAt != start || times?.endsAt != end || times?.isTimeout != isTimeout
                || times?.updatedAt != Self.now
        }
        #expect(wrong.isEmpty)
    }

    @Test func `invalid alerts get the error texts of Alertmanager`() {
        let late = Self.now + .hours(1)
        let cases: [(PlainAlert, MatcherDialect, String)] = [
            (PlainAlert(labels: [:]), .fallback, "at least one label pair required"),
            (PlainAlert(labels: ["a": ""]), .fallback, "at least one label pair required"),
            (PlainAlert(labels: ["": "x"]), .fallback, "invalid label set: invalid name \"\""),
            (PlainAlert(labels: ["a b": "x"]), .classic, "invalid label set: invalid name \"a b\""),
            (
                PlainAlert(labels: ["a": "x"], annotations: ["é": ""]), .classic,
                "invalid annotations: invalid name \"é\""
            ),
            (PlainAlert(labels: ["a": "x"], startsAt: late), .fallback, "start time must be before end time"),
            (PlainAlert(labels: [:], startsAt: late), .fallback, "start time must be before end time"),
        ]
        let wrong = cases.filter {
            Self.batch([$0], $1).errors != [$2] || !Self.batch([$0], $1).alerts.isEmpty
        }
        #expect(wrong.isEmpty, "\(wrong)")
    }

    @Test func `a body has sorted labels, and the last value of repeated ones`() {
        var builder = AlertBatchBuilder(dialect: .fallback)
        let text: [UInt8] = Array("zbyaxb2".utf8)
        func piece(_ at: Int) -> Range<Int> { at..<at + 1 }
        // z=b, y=a, b=x, b=2, and z again with an empty value, which removes it.
        builder.label(name: piece(0), value: piece(1))
        builder.label(name: piece(2), value: piece(3))
        builder.label(name: piece(5), value: piece(4))
        builder.label(name: piece(5), value: piece(6))
        builder.label(name: piece(0), value: 0..<0)
        builder.annotation(name: piece(1), value: 0..<0)
        builder.endAlert(startsAt: nil, endsAt: nil, generatorURL: piece(6), in: text.span)
        let batch = builder.finish(now: Self.now, localOffset: 60, resolveTimeout: .minutes(1))
        let labels: LabelSet = ["b": "2", "y": "a"]
        let body = AlertBody(labels: labels, annotations: ["b": ""], generatorURL: "2")
        let posted = batch.alerts.first.map { batch.body(of: $0) }
        let isSame =
            posted == body && batch.alerts.first?.fingerprint == Fingerprint(of: labels)
            && batch.alerts.first?.times.startOffset == 60
        #expect(isSame)
    }

    @Test func `many alerts of many sizes keep their bodies`() {
        let alerts = (0..<3000).map { i in
            PlainAlert(
                labels: ["n": String(i), "v": String(repeating: "v", count: i % 700)],
                annotations: ["t": String(repeating: "é", count: i % 300)], generatorURL: "http://h/\(i)")
        }
        let batch = Self.batch(alerts)
        let wrong = zip(alerts, batch.alerts).filter { alert, posted in
            let labels = LabelSet(alert.labels.labels.filter { !$0.value.isEmpty })
            let body = AlertBody(
                labels: labels, annotations: alert.annotations, generatorURL: alert.generatorURL)
            return batch.body(of: posted) != body || posted.fingerprint != Fingerprint(of: labels)
        }
        #expect(batch.alerts.count == 3000 && wrong.isEmpty)
    }

    @Test(arguments: [false, true])
    func `an alert has its own sorted annotations, and nothing of the alert before it`(isInvalid: Bool) {
        var builder = AlertBatchBuilder(dialect: .fallback)
        let text: [UInt8] = Array("abcd".utf8)
        builder.label(name: 3..<4, value: 3..<4)
        builder.annotation(name: 3..<4, value: 3..<4)
        if isInvalid {
            builder.endInvalidAlert(because: "wrong type")
        } else {
            builder.endAlert(startsAt: nil, endsAt: nil, generatorURL: 0..<0, in: text.span)
        }
        builder.label(name: 0..<1, value: 1..<2)
        for (name, value) in [(1, 0), (0, 1), (1, 2)] {
            builder.annotation(name: name..<name + 1, value: value..<value + 1)
        }
        builder.endAlert(startsAt: nil, endsAt: nil, generatorURL: 0..<0, in: text.span)
        let batch = builder.finish(now: Self.now, localOffset: 0, resolveTimeout: .minutes(1))
        let body = AlertBody(labels: ["a": "b"], annotations: ["a": "b", "b": "c"], generatorURL: "")
        #expect(batch.alerts.last.map { batch.body(of: $0).bytes } == body.bytes)
        #expect(batch.errors == (isInvalid ? ["wrong type"] : []))
    }

    @Test func `bodies that differ in one annotation are not equal`() {
        let bodies = ["1", "2"].map {
            AlertBody(labels: ["a": "b"], annotations: ["c": $0], generatorURL: "")
        }
        #expect(bodies[0] != bodies[1])
    }
}
