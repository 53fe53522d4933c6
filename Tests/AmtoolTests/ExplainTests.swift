import Testing

@testable import amtool

@Suite struct ExplainTests {
    private static let configuration = """
        route: {receiver: all, group_by: [alertname], routes: [{matchers: [team=db], receiver: db, \
        mute_time_intervals: [always]}]}
        receivers: [{name: all}, {name: db, slack_configs: [{api_url: <secret>, app_token: <secret>}]}]
        time_intervals: [{name: always, time_intervals: [{years: ['2000:2100']}]}]
        inhibit_rules: [{source_matchers: [alertname=Down], target_matchers: [alertname=Slow], equal: [node]}]
        """

    private static func alert(_ labels: String, _ fingerprint: String, _ status: String) -> String {
        """
        {"annotations":{},"endsAt":"2099-01-01T00:00:00.000Z","fingerprint":"\(fingerprint)","receivers":[],\
        "startsAt":"2001-01-02T00:00:00.000Z","status":\(status),"updatedAt":"2026-01-01T10:00:00.000Z",\
        "labels":\(labels)}
        """
    }

    private static let active = """
        {"inhibitedBy":[],"mutedBy":[],"silencedBy":[],"state":"active"}
        """
    private static let muted = """
        {"inhibitedBy":["d"],"mutedBy":[],"silencedBy":["s","gone"],"state":"suppressed"}
        """
    private static let down = alert("{\"alertname\":\"Down\",\"node\":\"1\"}", "d", active)
    private static let slow = alert("{\"alertname\":\"Slow\",\"node\":\"1\",\"team\":\"db\"}", "f", muted)

    private static let silence = """
        {"id":"s","status":{"state":"active"},"updatedAt":"2026-01-01T10:00:00.000Z","comment":"a\\u001b[2Jb",\
        "createdBy":"ana","endsAt":"2026-01-01T14:00:00.000Z","matchers":[{"isEqual":true,"isRegex":true,\
        "name":"alertname","value":"Sl.*"}],"startsAt":"2026-01-01T10:00:00.000Z"}
        """

    private static let group = """
        {"alerts":2,"dueAt":"2026-01-01T12:05:00.000Z","key":"{}:{}","labels":{"alertname":"Slow"},\
        "mutedBy":["always"],"receiver":"db","state":"suppressed","integrations":[{"name":"webhook","index":0,\
        "told":{"at":"2026-01-01T11:00:00.000Z","firing":2,"resolved":0,"reason":"new alerts added"}},\
        {"name":"slack","index":1,"failed":{"at":"2026-01-01T11:00:01.000Z","error":"refused"}}]}
        """

    private static func machine(
        isAMServer: Bool, hasAlert: Bool = true, members: String = "", group: String = ExplainTests.group
    ) -> FakeMachine {
        FakeMachine { _, target, _ in
            switch target.prefix(while: { $0 != "?" }) {
            case "/status":
                return (200, "{\"config\":{\"original\":\(quoted(configuration))}}")
            case "/silences": return (200, "[\(silence)]")
            case "/alerts":
                return (200, !target.contains("filter") ? "[\(down),\(slow)]" : hasAlert ? "[\(slow)]" : "[]")
            case "http://localhost:9093/api/amserver/v1/explain":
                if isAMServer, !hasAlert { return (200, "[]") }
                return isAMServer
                    ? (200, "[{\"alert\":\(slow),\(members)\"groups\":[\(group)]}]")
                    : (404, "404 page not found")
            default: return (500, "")
            }
        }
    }

    private static func quoted(_ text: String) -> String {
        "\"" + text.replacing("\n", with: "\\n") + "\""
    }

    private static let suppressors = """
         - silenced by s of ana until 2026-01-01 14:00:00 UTC: a\\x1b[2Jb
         - silenced by gone
         - inhibited by {alertname="Down", node="1"}

        """
    private static let timing =
        "group_wait 30s, group_interval 5m, repeat_interval 4h; mute_time_intervals always"

    @Test func `an alert that the server only remembers is shown as unconfirmed`() async {
        let members: String = #""unconfirmed":true,"resolvesAt":"2026-01-01T12:20:00.000Z","#
        let machine = Self.machine(isAMServer: true, members: members)
        let line: String =
            "\n - unconfirmed: No longer sent. Resolves at 2026-01-01 12:20:00 UTC unless it is sent again.\n"
        #expect(await machine.run("alert", "explain", "Slow").out.contains(line))
        #expect(await machine.run("alert", "explain", "Slow", "-o", "json").out.contains(members))
    }

    /// The last message is newer than the alert's `endsAt`.
    @Test(arguments: [true, false]) func `a receiver that has got an early resolution is named`(lists: Bool)
        async
    {
        let group = Self.group.replacing(
            #""at":"2026-01-01T11:00:00.000Z""#,
            with: #""listsAlert":\#(lists),"at":"2099-01-02T00:00:00.000Z""#)
        let run = await Self.machine(isAMServer: true, group: group).run("alert", "explain", "Slow")
        #expect(run.out.contains("webhook[0]: no longer has this alert as firing;") == !lists)
    }

    @Test func `the forecast is printed without the pages that are for other alerts`() async {
        let forecast = """
            "forecast":[{"receiver":"duty","member":"phone","integration":"webhook[0]",\
            "at":"2026-01-01T16:00:00.000Z","reason":"repeat interval elapsed"},{"receiver":"db",\
            "integration":"slack[1]","at":"2026-01-01T17:00:00.000Z","reason":"new alerts added","forOtherAlerts":true}],
            """
        let group = "{" + forecast + Self.group.dropFirst()
        let run = await Self.machine(isAMServer: true, group: group).run("alert", "explain", "Slow")
        #expect(
            run.out.contains(
                "   phone/webhook[0]: next page 2026-01-01 16:00:00 UTC (repeat interval elapsed)\n"))
        #expect(!run.out.contains("17:00:00"))
    }

    @Test func `groups, notifications and the next flush come from an AMServer node`() async {
        let machine = Self.machine(isAMServer: true)
        let run = await machine.run("alert", "explain", "Slow")
        let json = await machine.run("alert", "explain", "Slow", "-o", "json")
        #expect(
            run.out == """
                {alertname="Slow", node="1", team="db"}: suppressed, firing since 2001-01-02 00:00:00 UTC
                \(Self.suppressors) - db: in the group {alertname="Slow"} of 2 alerts; \(Self.timing)
                   muted by always
                   webhook[0]: last message of the group 2026-01-01 11:00:00 UTC (new alerts added, \
                2 firing, 0 resolved)
                   slack[1]: failed 2026-01-01 11:00:01 UTC: refused
                   next flush 2026-01-01 12:05:00 UTC

                """)
        let labels = "\"labels\":{\"alertname\":\"Slow\",\"node\":\"1\",\"team\":\"db\"}"
        #expect(
            json.out
                == "[{\"alert\":\(Self.slow),\(labels),\"silences\":[\(Self.silence)],"
                + "\"inhibitors\":[\(Self.down)],\"groups\":[\(Self.group)]}]\n")
    }

    @Test func `notified is said only of an alert that was in the last message`() async {
        let sent = Self.group.replacing("suppressed", with: "active")
        let failure = #""failed":{"at":"2026-01-01T11:30:00.000Z","error":"refused"},"told""#
        let queue = #""place":{"position":1,"since":"2026-01-01T11:30:00.000Z"},"told""#
        let table: [(group: String, expected: String)] = [
            (sent, "notified 2026"),
            (
                sent.replacing("2026-01-01T11:00:00", with: "2001-01-01T00:00:00"),
                "this alert has not been sent;"
            ),
            (sent.replacing("active", with: "unprocessed"), "last message"),
            (sent.replacing(#""told""#, with: failure), "last message"),
            (sent.replacing(#""told""#, with: queue), "last message"),
            (sent.replacing(#""dueAt":"2026-01-01T12:05:00.000Z","#, with: ""), "last message"),
        ]
        for (group, expected) in table {
            let run = await Self.machine(isAMServer: true, group: group).run("alert", "explain", "Slow")
            #expect(run.out.contains("webhook[0]: \(expected)"), "\(run.out)")
        }
    }

    @Test func `a receiver without integrations is named, also if a step has some`() async {
        let group = Self.group.replacing(#""index""#, with: #""receiver":"backup","index""#)
        let run = await Self.machine(isAMServer: true, group: group).run("alert", "explain", "Slow")
        #expect(run.out.contains("\n   db has no integrations, so nothing is sent to it\n"))
    }

    @Test func `for another server, groups come from its configuration`() async {
        let run = await Self.machine(isAMServer: false).run("alert", "explain", "Slow")
        #expect(
            run.out == """
                {alertname="Slow", node="1", team="db"}: suppressed, firing since 2001-01-02 00:00:00 UTC
                \(Self.suppressors) - db: in the group {alertname="Slow"}; \(Self.timing)
                   muted by always

                """)
    }

    @Test func `an alert that does not exist is explained by its labels`() async {
        let machine = Self.machine(isAMServer: false, hasAlert: false)
        let run = await machine.run("alert", "explain", "Slow", "node=1")
        let none = await machine.run("alert", "explain", "node=~1")
        #expect(
            run.out == """
                {alertname="Slow", node="1"}: no such alert now; if it fired:
                 - silenced by s of ana until 2026-01-01 14:00:00 UTC: a\\x1b[2Jb
                 - inhibited by {alertname="Down", node="1"}
                 - all: in the group {alertname="Slow"}; group_wait 30s, group_interval 5m, \
                repeat_interval 4h

                """)
        #expect(none == .init(out: "", errors: "Warning: no alert matches now.\n"))
        #expect(run.errors == "")
    }

    @Test func `for an alert that is gone, AMServer's history is named`() async {
        let gone = await Self.machine(isAMServer: true, hasAlert: false).run("alert", "explain", "Slow")
        #expect(gone.errors.contains("`amtool history`"))
        #expect(await Self.machine(isAMServer: true).run("alert", "explain", "Slow").errors == "")
    }
}
