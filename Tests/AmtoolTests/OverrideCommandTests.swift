import AMText
import Testing

struct OverrideCommandTests {
    private static let silences = """
        [{"id":"1","status":{"state":"active"},"endsAt":"2099-01-01T00:00:00Z",
        "matchers":[{"name":"job","value":"db","isRegex":false}],"annotations":{"amserver_override":"b"}},
        {"id":"2","status":{"state":"active"},"startsAt":"2020-01-01T00:00:00Z","endsAt":"2099-01-01T00:00:00Z",
        "matchers":[{"name":"amserver_member","value":"a","isRegex":false}],"annotations":{"amserver_override":"b"}}]
        """

    private static func server(onCall: String = #"[{"receiver":"r","shifts":[],"members":["a"]}]"#)
        -> FakeMachine
    {
        FakeMachine { method, _, _ in (200, method == "POST" ? #"{"silenceID":"7"}"# : onCall) }
    }

    @Test func `a server that would ignore an override gets none`() async {
        let machine = FakeMachine { _, _, _ in (404, "404 page not found") }
        let outcome = await machine.run("oncall", "override", "b", "--for=a", "-d", "1h")
        #expect(outcome.errors.contains("on-call API"))
        #expect(machine.requests.count == 1)
    }

    @Test(arguments: [
        #""amserver_override":"b""#, #""name":"amserver_on_call","value":"r""#,
        #""name":"amserver_member","value":"a""#,
        #""startsAt":"2099-05-04T00:00:00.000Z""#, #""endsAt":"2099-05-18T00:00:00.000Z""#,
    ])
    func `an override is posted as a silence, without a comment`(part: String) async {
        let machine = Self.server()
        let outcome = await machine.run(
            "oncall", "override", "b", "--receiver=r", "--for=a", "--start=2099-05-04", "-d", "14d")
        #expect(outcome.out == "7\n")
        #expect(machine.requests.last?.contains(part) == true, "\(machine.requests)")
    }

    @Test(arguments: ["2099-05-05 09:00", "2099-05-05T10:00:00+01:00", "09:00", "15h"])
    func `overrides and silences take the same forms of time`(end: String) async {
        let (machine, times) = (Self.server(), ["--start=2099-05-04 18:00", "--end=" + end])
        let outcome = await machine.run(["oncall", "override", "b", "--for=a"] + times)
        #expect(outcome.errors.contains("from 2099-05-04 18:00:00 UTC until 2099-05-05 09:00:00 UTC."))
        #expect(await machine.run(["silence", "add", "a=b", "-c", "x"] + times).out == "7\n")
        #expect(machine.requests.last?.contains(#""endsAt":"2099-05-05T"#) == true)
    }

    @Test(arguments: [
        (["b", "-d", "1h"], "--receiver, --for or both"), (["b", "--for=a"], "--end or --duration"),
        (["b", "--for=a", "--start=2099-01-02", "--end=2099-01-01"], "must end after its start"),
        (["--for=a", "-d", "1h"], "'member' not provided"),
    ])
    func `an incomplete override is not posted`(arguments: [String], error: String) async {
        let machine = Self.server()
        #expect(await machine.run(["oncall", "override"] + arguments).errors.contains(error))
        #expect(machine.requests == [])
    }

    @Test(arguments: [
        ([], #""member":"b","receiver":"r","startsAt":"2099-05-04T"#),
        (
            ["--other-receiver=s", "--other-start=2099-06-01", "--other-end=7d"],
            #""endsAt":"2099-06-08T00:00:00.000Z","member":"b","receiver":"s""#
        ),
    ])
    func `a swap has one range for both people, or one for each`(flags: [String], part: String) async {
        let machine = FakeMachine { _, _, _ in (200, #"{"id":"7","shifts":[],"warnings":[]}"#) }
        let outcome = await machine.run(
            ["oncall", "swap", "a", "b", "-r", "r", "--start=2099-05-04", "--end=14d"] + flags)
        #expect(outcome.out == "7\n")
        #expect(machine.requests.last?.contains(part) == true, "\(machine.requests)")
    }

    @Test(arguments: [
        (["--end=1d"], "--receiver"), (["-r", "r"], "--end"),
        (["-r", "r", "--end=1d", "--other-end=2d"], "together"),
    ])
    func `an incomplete swap is not posted`(flags: [String], error: String) async {
        let machine = Self.server()
        #expect(await machine.run(["oncall", "swap", "a", "b"] + flags).errors.contains(error))
        #expect(machine.requests == [])
    }

    @Test(arguments: [["override", "b", "--for=a", "-d", "1h"], ["calendar"]])
    func `another Alertmanager is refused`(arguments: [String]) async {
        let other = FakeMachine { _, _, _ in (404, "") }
        #expect(await other.run(["oncall"] + arguments).errors.contains("on-call API"))
    }

    @Test(arguments: [
        (["silence", "query"], "1\n"), (["silence", "query", "--overrides"], "1\n2\n"),
        (["silence", "query", "--id=2"], "2\n"), (["oncall", "overrides"], "2\n"),
    ])
    func `overrides are listed only for who asks`(arguments: [String], ids: String) async {
        #expect(await FakeMachine { _, _, _ in (200, Self.silences) }.run(arguments + ["-q"]).out == ids)
    }

    @Test func `an export has the overrides`() async {
        let outcome = await FakeMachine { _, _, _ in (200, Self.silences) }.run("silence", "export")
        #expect(outcome.out.contains("amserver_member"))
    }

    @Test func `the shifts say whom a participant stands in for`() async {
        let json = """
            [{"receiver":"r","shifts":[{"member":"b","startsAt":null,"endsAt":null,\
            "override":{"id":"2","replaces":"a","createdBy":"me","comment":""}}],"members":["a","b"]}]

            """
        let machine = FakeMachine { _, _, _ in (200, json) }
        #expect(
            await machine.run("oncall").out.split(whereSeparator: \.isWhitespace).suffix(7) == [
                "Instead", "Of", "r", "b", "-", "-", "a",
            ])
        #expect(await machine.run("oncall", "-o", "json").out == json)
    }

    @Test(arguments: [
        ("{member: b, for: a, active: 10m to 20m}", "1 test"),
        ("{member: c, receiver: r, active: 10m to 20m}", "\"c\" is not a receiver"),
        ("{member: b, active: 10m to 20m}", "needs receiver, for or both"),
        ("{receiver: r, active: 10m to 20m}", "needs member"),
    ])
    func `a suite plays overrides`(entry: String, text: String) async {
        let suite = """
            config:
              route: {receiver: r}
              receivers:
              - {name: r, on_call: [{receivers: [a, b], start: 2026-01-05 00:00}]}
              - {name: a, webhook_configs: &hook [{url: 'http://127.0.0.1/'}]}
              - {name: b, webhook_configs: *hook}
            start: 2026-01-05T09:00
            tests:
            - name: t
              alerts: [{labels: {a: b}, fires: from 0s}]
              overrides: [\(entry)]
              expect: [{at: 30s, receiver: a}, {at: 10m, receiver: b}, {at: 20m, receiver: a}]
            """
        let outcome = await FakeMachine(files: ["suite.yml": suite]).run("config", "test", "suite.yml")
        #expect((outcome.out + outcome.errors).contains(text), "\(outcome.out)\(outcome.errors)")
        #expect((outcome.code == 0) == (text == "1 test"))
    }
}
