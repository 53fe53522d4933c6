import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

@testable import AMConfig

struct OnCallKeysTests {
    private static func file(route: String = "", receiver: String = "on_call: [{receivers: [b]}]") -> String {
        """
        route: {receiver: a, \(route)}
        receivers: [{name: a, \(receiver)}, {name: b, webhook_configs: [{url: 'http://x/'}]}]
        time_intervals: [{name: day, time_intervals: [{weekdays: [monday]}]}]
        """
    }

    private static func findings(_ text: String) throws -> [String] {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        return try Loading.load(text).review(ReviewOptions(looksForFiles: false), files: files).map(\.code)
    }

    @Test func `the example uses all receivers, has no findings, and is printed so that it reads again`()
        throws
    {
        let text = try VectorFile.text("../../examples/on-call.yml")
        let loaded = try Loading.load(text)
        #expect(loaded.usedReceivers == loaded.receivers.map(\.name))
        #expect(
            Set(loaded.ownKeys.map(\.name)) == [
                "ack_button", "after", "announce", "escalate", "heartbeats", "notify_acknowledged",
                "notify_changes", "notify_handover", "notify_when_unmuted", "on_call",
                "slack_socket_token_file",
                "twilio_account_sid", "twilio_auth_token_file", "twilio_configs", "twilio_from",
            ])
        #expect(try Self.findings(text) == [])
        #expect(try Loading.load(loaded.original).original == loaded.original)
    }

    @Test func `notify_when_unmuted is inherited and escalate is not`() throws {
        let text = Self.file(
            route: "notify_when_unmuted: true, escalate: [{receiver: b, after: 1m}], "
                + "routes: [{matchers: [x=y]}, {notify_when_unmuted: false}]")
        let children = try Loading.load(text).settings.route.children
        #expect(children.map(\.notifyWhenUnmuted) == [true, false] && children.flatMap(\.escalation).isEmpty)
        #expect(try Self.findings(text).contains("escalation-not-inherited"))
    }

    @Test func `a rotation behind one that always counts is reported`() throws {
        let text = Self.file(receiver: "on_call: [{receivers: [b]}, {receivers: [b]}]")
        #expect(try Self.findings(text).contains("shift-unreachable"))
    }

    @Test(arguments: [
        ("on_call: []", "at least one rotation"), ("on_call: [null]", "missing receivers"),
        ("on_call: [{receivers: [c]}]", "undefined receiver \"c\""),
        ("on_call: [{receivers: [a]}]", "on-call receiver \"a\""),
        ("on_call: [{receivers: [b, b]}]", "missing start"),
        ("on_call: [{receivers: [b], start: 2026-02-30 09:00}]", "YYYY-MM-DD HH:MM"),
        ("on_call: [{receivers: [b], start: 2026-01-05}]", "YYYY-MM-DD HH:MM"),
        ("on_call: [{receivers: [b], start: '2026-01-05T09:00:00Z'}]", "goes into location"),
        ("on_call: [{receivers: [b], every: 59m}]", "at least 1h"),
        ("on_call: [{receivers: [b], every: 1h30s}]", "whole minutes"),
        ("on_call: [{receivers: [b], every: 0}]", "at least 1h"),
        ("on_call: [{receivers: [b], every: weekly}]", "not a valid duration"),
        ("on_call: [{receivers: [b], evry: 1d}]", "field evry not found"),
        ("on_call: [{receivers: b}]", "cannot unmarshal"), ("on_call: {receivers: [b]}", "cannot unmarshal"),
        ("on_call: [{receivers: [b], location: Mars}]", "unknown time zone"),
        ("on_call: [{receivers: [b], active_time_intervals: [day]}]", "the last rotation"),
        ("on_call: [{receivers: [b], active_time_intervals: [x]}]", "undefined time interval"),
        ("on_call: [{receivers: [b]}], webhook_configs: [{url: 'http://x/'}]", "both on_call and"),
    ])
    func `a wrong rotation is refused with its receiver and its line`(keys: String, cause: String) throws {
        let text = try #require(Loading.rejection(Self.file(receiver: keys))).text
        #expect(text.contains(cause))
        #expect(text.contains("on_call of receiver \"a\""))
        #expect(text.contains("line 2"))
    }

    @Test(arguments: [
        ("pagerduty_configs", "routing_key: k", true), ("opsgenie_configs", "api_key: k", true),
        ("victorops_configs", "api_key: k, routing_key: r", true),
        ("incidentio_configs", "url: 'http://x/', alert_source_token: t", true),
        ("jira_configs", "api_url: 'http://x/', project: P, issue_type: Bug", false),
        ("webhook_configs", "url: 'http://x/'", false), ("slack_configs", "api_url: 'http://x/'", false),
    ])
    func `only a pager gets muted resolutions by default`(
        kind: String, keys: String, isPager: Bool
    ) throws {
        func isOn(_ more: String) throws -> Bool? {
            let loaded = try Loading.load(Self.file(receiver: "\(kind): [{\(keys), \(more)}]"))
            return loaded.settings.receivers.first?.integrations.first?.notifyResolvedWhenMuted
        }
        #expect(try isOn("send_resolved: true") == isPager)
        #expect(try isOn("send_resolved: false") == false)
        #expect(try isOn("send_resolved: true, notify_resolved_when_muted: false") == false)
        #expect(try isOn("send_resolved: true, notify_resolved_when_muted: true") == true)
    }

    @Test func `an error beside a rotation names no rotation`() throws {
        let keys = "webhook_configs: [{url: 'http://x/', send_resolved: no, notify_resolved_when_muted: yes}]"
        #expect(
            Loading.rejection(Self.file(receiver: keys))?.text
                == "notify_resolved_when_muted needs send_resolved: true")
        let twice =
            "route: {receiver: b}\nreceivers: [{name: b}, {name: &b b}, {name: a, on_call: [{receivers: [*b]}]}]"
        #expect(Loading.rejection(twice)?.text == "notification config name \"b\" is not unique")
    }

    @Test(arguments: ["2026-01-05 09:00", "2026-01-05T09:00", "2026-01-05T09:00:00", "'2026-01-05 09:00:00'"])
    func `shifts of twelve hours begin at a start in any of its forms`(start: String) throws {
        let loaded = try Loading.load(
            Self.file(receiver: "on_call: [{receivers: [b, b], start: \(start), every: 12h}]"))
        let rotation = try #require(loaded.settings.schedules.first?.rotations.first)
        #expect(rotation.start.text == "2026-01-05 09:00")
        #expect(rotation.usualLength == 12 * 3600)
    }

    @Test(arguments: [
        ("null", "missing receiver"), ("{receiver: b}", "needs after"),
        ("{receiver: c, after: 1m}", "undefined receiver"),
        ("{receiver: a, after: 1m}", "own receiver"),
        ("{receiver: b, after: 1m, if: late}", "unacknowledged or failed"),
    ])
    func `a wrong step is refused`(step: String, cause: String) throws {
        let text = Self.file(route: "routes: [{escalate: [\(step)]}]")
        #expect(try #require(Loading.rejection(text)).text.contains(cause))
    }
}
