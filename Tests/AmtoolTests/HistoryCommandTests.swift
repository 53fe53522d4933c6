import AMText
import Testing

@testable import amtool

@Suite struct HistoryCommandTests {
    private static let alert = #""fingerprint":"f","labels":{"alertname":"Down","node":"a\nb"}"#
    private static let sent = #"""
        "kind":"notification","receiver":"db","integration":"sns[0]","firing":1,"alerts":[{\#(alert)}]
        """#
    private static let records = [
        #""kind":"alert","status":"resolved",\#(alert),"#
            + #""startsAt":"2026-01-01T10:00:00Z","endsAt":"2026-01-01T10:05:30Z""#,
        #"\#(sent),"outcome":"delivered","byPeer":true"#,
        #"\#(sent),"outcome":"failed","error":"refused","attempt":2"#,
        #""kind":"alert","status":"firing",\#(alert)"#,
    ].map { #"{"time":"2026-01-01T11:00:00.000Z",\#($0)}"# }

    /// It is 13:00 there. The second of the server's three pages is empty.
    private let machine = FakeMachine(
        zones: ZoneDatabase(local: Zone(fixed: "CET", offsetSeconds: 3600, abbreviation: "CET")) { _ in nil }
    ) { _, target, _ in
        if target.contains("cursor=c") {
            return (200, #"{"records":[\#(records[1...].joined(separator: ","))]}"#)
        }
        if target.contains("cursor=b") { return (200, #"{"records":[],"cursor":"c"}"#) }
        return (200, #"{"records":[\#(records[0])],"cursor":"b"}"#)
    }

    private func rows(_ arguments: String...) async -> [String] {
        await machine.run(["history", "--date.format=15:04"] + arguments).out.split(separator: "\n").map {
            $0.split(separator: " ").joined(separator: " ")
        }
    }

    @Test func `the table has one line for each record of all pages, the newest last`() async {
        let expected = [
            "Time Event Subject Details", #"12:00 firing Down node="a\nb""#,
            "12:00 not delivered Down db/sns[0], 1 firing, attempt 2, refused",
            "12:00 notified Down db/sns[0], 1 firing, by a peer",
            #"12:00 resolved Down node="a\nb" after 5m30s"#,
        ]
        #expect(await rows() == expected)
    }

    @Test func `the summary counts by alert name and by receiver`() async {
        let expected = [
            "Alertname Pages Notifications Escalations Fired Resolved Median Longest",
            "Down 0 1 0 1 1 5m30s 5m30s", "Receiver Pages Notifications Escalations Failed Attempts",
            "db 0 1 0 1",
        ]
        #expect(await rows("--summary") == expected)
    }

    @Test func `escalations and acknowledgements are counted, and a later start is shown`() async {
        let ack = #""kind":"silence","createdBy":"db","annotations":{"amserver_ack":"true"}"#
        let records = [
            #"\#(Self.sent),"outcome":"delivered","reason":"not acknowledged""#,
            #"\#(Self.sent),"outcome":"delivered","reason":"notification failed: a/sns[0]""#,
            #"\#(Self.sent),"outcome":"delivered","reason":"acknowledged""#,
            #"\#(Self.sent),"outcome":"failed","reason":"not acknowledged""#,
            #"\#(ack),"action":"created""#, #"\#(ack),"action":"expired""#,
            #""kind":"silence","action":"created","startsAt":"2026-01-05T11:00:00Z""#,
        ].map { #"{"time":"2026-01-01T11:00:00.000Z",\#($0)}"# }.joined(separator: ",")
        let machine = FakeMachine { _, _, _ in (200, #"{"records":[\#(records)]}"#) }
        let summary = await machine.run("history", "--summary", "-o", "json").out
        #expect(summary.contains(#""notifications":2,"escalations":2"#))
        #expect(summary.contains(#""delivered":2,"escalations":2,"failed":1"#))
        #expect(summary.contains(#""acknowledgements":[{"createdBy":"db","count":1}]"#))
        #expect(await machine.run("history").out.contains("from 2026-01-05"))
    }

    @Test(arguments: [
        (#""action":"expired","changedBy":"night""#, "by night, author day: work"),
        (#""action":"expired","byServer":true"#, "by the server, author day: work"),
        (#""action":"expired""#, "  author day: work"),
        (#""action":"updated","changedBy":"night""#, "by night, author day: work"),
        (#""action":"created","changedBy":"day""#, ", day: work"),
    ])
    func `who changed a silence is told from its author`(members: String, end: String) async {
        let record = #"""
            {"time":"2026-01-01T11:00:00Z","kind":"silence","createdBy":"day","comment":"work",\#(members)}
            """#
        let machine = FakeMachine { _, _, _ in (200, #"{"records":[\#(record)]}"#) }
        #expect(await machine.run("history").out.contains(end))
    }

    @Test(arguments: [
        (["amserver_on_call": "duty"], "duty"), (["amserver_member": "one"], "one"),
        (["amserver_on_call": "duty", "amserver_member": "one"], "one in duty"),
    ])
    func `an override says whose shifts it takes`(labels: [String: String], whose: String) async {
        let matchers = labels.map { #"{"name":"\#($0)","value":"\#($1)","isRegex":false}"# }.sorted()
        let record =
            #"{"time":"2026-01-01T11:00:00Z","kind":"silence","action":"created","#
            + #""matchers":[\#(matchers.joined(separator: ","))],"annotations":{"amserver_override":"two"}}"#
        let out = await FakeMachine { _, _, _ in (200, #"{"records":[\#(record)]}"#) }.run("history").out
        #expect(out.contains("two takes the shifts of \(whose)  "), "\(out)")
    }

    @Test func `a page by two channels counts once, and the watchdog and a handover not at all`() async {
        let records = [
            ("Down", "twilio[0]", "not acknowledged"), ("Down", "pushover[0]", "first notification"),
            ("Watchdog", "webhook[0]", "first notification"), ("OnCallHandover", "pushover[0]", "handover"),
        ].map { name, integration, reason in
            #"{"time":"2026-01-01T11:00:00Z","kind":"notification","receiver":"db","groupKey":"\#(name)","#
                + #""integration":"\#(integration)","reason":"\#(reason)","alerts":[{"labels":{"alertname":"\#(name)"}}]}"#
        }.joined(separator: ",")
        let summary = await FakeMachine { _, _, _ in (200, #"{"records":[\#(records)]}"#) }.run(
            "history", "--summary", "-o", "json"
        ).out
        #expect(
            summary.contains(
                #""alerts":[{"alertname":"Down","pages":0,"notifications":1,"escalations":0,"fired":0,"resolved":0}]"#
            ))
    }

    @Test(arguments: [
        (#""action":"muted","silence":{"createdBy":"db","comment":"work"}"#, "silenced", "by db: work"),
        (#""action":"muted","inhibitedBy":{"labels":{"alertname":"Off"}}"#, "inhibited", "by Off"),
        (#""action":"muted","timeIntervals":["night"]"#, "muted", "by the time interval night"),
        (#""action":"unmuted""#, "no longer muted", "for db"),
    ])
    func `a mute names its cause`(members: String, event: String, end: String) async {
        let record =
            #"{"time":"2026-01-01T11:00:00Z","kind":"mute","receiver":"db",\#(Self.alert),\#(members)}"#
        let out = await FakeMachine { _, _, _ in (200, #"{"records":[\#(record)]}"#) }.run("history").out
        #expect(out.contains(event + "  Down") && out.trimmingWhiteSpace().hasSuffix(end), "\(out)")
    }

    @Test func `a partial delivery and a damaged history are pointed out`() async {
        let record = #"{"time":"2026-01-01T11:00:00.000Z",\#(Self.sent),"unreached":"db@example.org"}"#
        let machine = FakeMachine { _, _, _ in (200, #"{"records":[\#(record)],"warning":"damaged"}"#) }
        let result = await machine.run("history")
        #expect(result.out.contains("partly notified"))
        #expect(result.out.contains("not reached: db@example.org"))
        #expect(result.errors == "Warning: damaged\n")
    }

    @Test func `a limit that cuts the list is pointed out`() async {
        let cut = await machine.run("history", "--limit=1", "-o", "json")
        #expect(
            cut
                == .init(
                    out: "[\(Self.records[0])]\n", errors: "There are earlier records; --limit=0 shows all.\n"
                ))
    }

    @Test(arguments: [
        ("18:00", "2025-12-31T17"), ("9:00", "2026-01-01T08"), ("7d", "2025-12-25T12"),
        ("2025-12-24", "2025-12-23T23"),
        ("2025-12-24 18:00", "2025-12-24T17"), ("2025-12-24T06:00:00Z", "2025-12-24T06"),
    ])
    func `times are read in the local zone`(text: String, start: String) async {
        _ = await rows("--since=" + text)
        #expect(machine.requests.last?.contains("start=\(start)%3A00") == true)
    }

    @Test func `errors name their cause`() async {
        #expect(
            await machine.run("history", "--since=soon").errors.contains("--since must be a time such as"))
        #expect(
            await FakeMachine { _, _, _ in (404, "") }.run("history").errors.contains(
                "only AMServer keeps one"))
        #expect(
            await FakeMachine { _, _, _ in (503, #""it is off""#) }.run("history").errors.contains(
                "it is off"))
    }
}
