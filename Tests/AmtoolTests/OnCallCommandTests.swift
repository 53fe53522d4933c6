import AMMessages
import AMTesting
import AMText
import Testing

struct OnCallCommandTests {
    private static func example() throws -> FakeMachine {
        let files = try ["on-call.yml", "on-call_test.yml"].map {
            ($0, try VectorFile.text("../../examples/" + $0))
        }
        return FakeMachine(files: Dictionary(uniqueKeysWithValues: files), zones: SystemZones.database)
    }

    @Test func `the week of the example passes`() async throws {
        let outcome = try await Self.example().run("config", "test", "on-call_test.yml")
        #expect(outcome.code == 0 && outcome.out.contains(": 8 tests, "), "\(outcome.out)\(outcome.errors)")
    }

    @Test(arguments: [
        ["oncall", "--config.file=a.yml"], ["check-config", "a.yml"], ["config", "diff", "a.yml", "a.yml"],
        ["config", "test", "suite.yml"], ["config", "routes", "--config.file=a.yml"],
        ["alert", "explain", "--config.file=a.yml", "A"],
    ])
    func `each command names the receiver and the line of a wrong rotation`(arguments: [String]) async {
        let files = [
            "a.yml":
                "route: {receiver: a}\nreceivers:\n- on_call:\n  - {receivers: [b], start: soon}\n  name: a",
            "suite.yml": "config: a.yml\nroutes: [{labels: {a: b}, receivers: [a]}]",
        ]
        let outcome = await FakeMachine(files: files).run(arguments)
        #expect((outcome.out + outcome.errors).contains("HH:MM (on_call of receiver \"a\", line 4)"))
    }

    @Test func `a suite takes dates with a T`() async {
        let suite = """
            config: {route: {receiver: a}, receivers: [{name: a, webhook_configs: [{url: 'http://h/'}]}]}
            start: 2026-01-05T09:00
            tests:
            - {name: t, alerts: [{labels: {a: b}, fires: from 2026-01-05T09:10}], expect: [{at: 10m30s, receiver: a}]}
            """
        let outcome = await FakeMachine(files: ["suite.yml": suite]).run("config", "test", "suite.yml")
        #expect(outcome.code == 0, "\(outcome.out)\(outcome.errors)")
    }

    @Test(arguments: ["2026-01-05T12:00:00Z", "2026-01-05 12:00"])
    func `a file and a server give the same shifts`(start: String) async throws {
        let arguments = ["oncall", "--config.file=on-call.yml", "--start=" + start]
        let table = try await Self.example().run(arguments)
        let json = try await Self.example().run(arguments + ["-o", "json"]).out
        #expect(table.out.contains("on-call   engineer-1  2026-01-05 08:00:00 UTC  2026-01-12 08:00:00 UTC"))
        #expect(await FakeMachine { _, _, _ in (200, json) }.run("oncall") == table)
    }

    @Test(arguments: [
        (["ack", "A"], #""amserver_ack":"true""#),
        (["silence", "add", "A", "-c", "c", "--repeat=tue"], #""amserver_repeat":"tue""#),
        (["silence", "add", "A", "-c", "c", "--repeat=mon-wed"], #""amserver_repeat":"mon-wed""#),
        (["silence", "add", "A", "-c", "c", "--until-resolved=10m"], #""amserver_until_resolved":"10m""#),
    ])
    func `annotations are posted, but not to a server that would ignore them`(
        arguments: [String], posted: String
    ) async {
        let ours = FakeMachine { method, _, _ in (200, method == "POST" ? #"{"silenceID":"7"}"# : "[]") }
        #expect(await ours.run(arguments).out == "7\n")
        #expect(ours.requests.last?.contains(posted) == true)
        let other = FakeMachine { _, _, _ in (404, "") }
        #expect(await other.run(arguments).errors.contains("on-call API"))
        #expect(!other.requests.contains { $0.hasPrefix("POST") })
    }

    @Test(arguments: [
        ("America/Los_Angeles", ["--repeat=mon"], true), ("Europe/London", ["--repeat=mon, tue"], true),
        ("America/Los_Angeles", ["--repeat=mon UTC"], false), ("America/Los_Angeles", [], false),
        ("Europe/London", ["--repeat=daily Europe/London"], false), ("Etc/UTC", ["--repeat=mon"], false),
        ("Atlantic/Reykjavik", ["--repeat=mon"], false),
    ])
    func `days without a time zone are rejected where local time is not UTC`(
        local: String, flags: [String], isRejected: Bool
    ) async throws {
        let zones = ZoneDatabase(local: try SystemZones.database.zone(named: local)) { _ in nil }
        let machine = FakeMachine(zones: zones) { method, _, _ in
            (200, method == "POST" ? #"{"silenceID":"7"}"# : "[]")
        }
        let result = await machine.run(["silence", "add", "A", "-c", "c"] + flags)
        #expect(result.out == (isRejected ? "" : "7\n") && result.code == (isRejected ? 1 : 0))
        #expect(isRejected ? result.errors.contains("--repeat needs a time zone") : result.errors.isEmpty)
        #expect(machine.requests.isEmpty == isRejected)
    }

    /// A server that lets the user silence only alerts with `team=~"db|web"`.
    private static func confined(teams: [String]) -> FakeMachine {
        let alerts = teams.map { #"{"labels":{"alertname":"A","team":"\#($0)"}}"# }.joined(separator: ",")
        let rights =
            #"{"confinedTo":{"silence":[{"matchers":[{"name":"team","value":"db|web","isRegex":true}]}]}}"#
        return FakeMachine { method, url, body in
            if method == "POST" {
                return body.contains("team") ? (200, #"{"silenceID":"7"}"#) : (403, "confined")
            }
            return (
                200, url.contains("bootstrap") ? rights : url.hasPrefix("/alerts") ? "[\(alerts)]" : "[]"
            )
        }
    }

    @Test func `a confined user acknowledges their own alerts by name`() async {
        let machine = Self.confined(teams: ["db", "shop", "web", "db"])
        let outcome = await machine.run("ack", "A")
        #expect(outcome.out == "7\n7\n")
        #expect(outcome.errors.contains("left out 1 of 4 alerts"))
        let posted = machine.requests.suffix(2)
        #expect(
            zip(posted, ["db", "web"]).allSatisfy {
                $0.contains(#""value":"\#($1)""#) && $0.contains(#""A""#)
            })
    }

    @Test(arguments: [(["shop"], #"only alerts with {team=~"db|web"}"#), ([], "no firing alert matches")])
    func `a confined user without such an alert learns why`(teams: [String], cause: String) async {
        let outcome = await Self.confined(teams: teams).run("ack", "A")
        #expect(outcome.code == 1)
        #expect(outcome.errors.contains(cause))
    }

    @Test(arguments: [["ack", "A"], ["silence", "expire", "7"]])
    func `the server's warning is shown`(arguments: [String]) async {
        let machine = FakeMachine(headers: HTTPFields([.init("Warning", #"299 - "only in \"memory\"""#)])) {
            method, _, _ in (200, method == "POST" ? #"{"silenceID":"7"}"# : "[]")
        }
        let outcome = await machine.run(arguments)
        #expect(outcome.code == 0)
        #expect(outcome.errors.contains(#": only in "memory""#))
    }

    @Test func `hours are cut at the month, and what is not known stands apart`() async {
        let shifts = [
            ("", "null", #""2025-12-02T00:00:00Z""#, ""),
            ("one", #""2025-12-02T00:00:00Z""#, #""2025-12-10T00:00:00Z""#, ""),
            (
                "two", #""2025-12-10T00:00:00Z""#, #""2025-12-10T01:30:00Z""#,
                #","override":{"replaces":"one"}"#
            ),
            ("one", #""2025-12-10T01:30:00Z""#, #""2026-01-05T00:00:00Z""#, ""),
        ].map { #"{"member":"\#($0)","startsAt":\#($1),"endsAt":\#($2)\#($3)}"# }.joined(separator: ",")
        let machine = FakeMachine { _, _, _ in (200, #"[{"receiver":"rota","shifts":[\#(shifts)]}]"#) }
        let outcome = await machine.run("oncall", "hours", "--month=2025-12")
        #expect(
            outcome.out.split(separator: "\n").dropFirst().map {
                $0.split(separator: " ").joined(separator: " ")
            }
                == ["one rota 718.50 0.00", "two rota 1.50 1.50", "(not known) rota 24.00 -"])
        #expect(outcome.errors.contains("no record"))
        #expect(await machine.run("oncall", "hours", "--month=May").errors.contains("like 2026-05"))
        #expect(await machine.run("oncall", "hours", "--month=2026-02").errors.contains("has not begun"))
    }

    @Test func `without matchers the running acknowledgements are listed`() async {
        let silences = """
            [{"id":"1","status":{"state":"active"}},
            {"id":"2","status":{"state":"active"},"annotations":{"amserver_ack":"true"}},
            {"id":"3","status":{"state":"expired"},"annotations":{"amserver_ack":"true"}}]
            """
        #expect(await FakeMachine { _, _, _ in (200, silences) }.run("ack", "-q").out == "2\n")
    }
}
