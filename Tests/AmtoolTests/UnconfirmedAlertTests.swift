import Testing

/// How amtool lists and resolves unconfirmed alerts. `test_amtool_terminal.py` has a real server and terminal.
struct UnconfirmedAlertTests {
    private static func alert(_ name: String, state: String = "active", _ members: String = "") -> String {
        #"{"fingerprint":"\#(name)","labels":{"alertname":"\#(name)"},"status":{"state":"\#(state)"}\#(members)}"#
    }

    /// `Live` fires. The other two are unconfirmed, and `Muted` is silenced too.
    /// - Parameter ownStatus: That of AMServer's list of alerts, which ignores its parameters.
    private static func machine(terminals: Set<Int32> = [], ownStatus: Int = 200, hasExpired: Bool = true)
        -> FakeMachine
    {
        let members: String =
            hasExpired ? #","unconfirmed":true,"resolvesAt":"2026-01-01T12:20:00.000Z""# : ""
        let all: String = [
            alert("Live"), alert("Muted", state: "suppressed", members), alert("Old", members),
        ]
        .joined(separator: ",")
        return FakeMachine(terminals: terminals, width: 200) { method, target, body in
            guard method == "POST" else {
                guard target.contains("/amserver/") else { return (200, "[\(all)]") }
                return (ownStatus, ownStatus == 200 ? #"{"alerts":[\#(all)]}"# : "404 page not found")
            }
            if !hasExpired { return (200, #"{"repeated":["Live","Muted","Old"]}"#) }
            return (
                200, #"{"resolved":["Muted","Old"],"repeated":[\#(body.contains("Live") ? "\"Live\"" : "")]}"#
            )
        }
    }

    private static let query: [String] = ["--color=never", "alert", "query", "-a", "-s", "-i"]

    private static func states(_ table: String) -> [String] {
        table.split(separator: "\n").dropFirst().compactMap { row in
            row.firstMatch(of: /((?:suppressed, )?\w+) *$/).map { String($0.1) }
        }
    }

    @Test(arguments: ["simple", "extended"])
    func `a terminal shows the state, and a note says when they resolve`(output: String) async {
        let run = await Self.machine(terminals: [1, 2]).run(Self.query + ["-o", output])
        #expect(Self.states(run.out) == ["active", "suppressed, unconfirmed", "unconfirmed"])
        #expect(
            run.errors.hasPrefix(
                "Note: 2 alerts are unconfirmed. No longer sent. They resolve by 2026-01-01 12:20:00 UTC unless"
            ))
    }

    @Test func `a pipe and JSON keep the states of Alertmanager`() async {
        let script: FakeMachine = Self.machine()
        let piped = await script.run(Self.query)
        #expect(Self.states(piped.out) == ["active", "suppressed", "active"])
        #expect(piped.errors == "" && script.requests.count == 1)
        #expect(await Self.machine(terminals: [2]).run(Self.query).out == piped.out)
        let json = await Self.machine(terminals: [1, 2]).run(Self.query + ["-o", "json"])
        #expect(!(json.out + json.errors).contains("unconfirmed"))
    }

    @Test func `firing alerts and an Alertmanager's get no mark`() async {
        for machine in [
            Self.machine(terminals: [1, 2], hasExpired: false),
            Self.machine(terminals: [1, 2], ownStatus: 404),
        ] {
            let run = await machine.run(Self.query)
            #expect(Self.states(run.out) == ["active", "suppressed", "active"])
            #expect(run.errors == "" && run.code == 0)
        }
    }

    @Test(arguments: [[], ["team=db"]]) func `the flag sends only unconfirmed alerts`(matchers: [String])
        async
    {
        let machine: FakeMachine = Self.machine()
        let run = await machine.run(["alert", "resolve", "--unconfirmed"] + matchers)
        #expect(run == .init(out: "Resolved {alertname=\"Muted\"}\nResolved {alertname=\"Old\"}\n"))
        #expect(machine.requests.last?.contains(#"["Muted","Old"]"#) == true)
        #expect(machine.requests.last?.contains(#""onlyUnconfirmed":true"#) == true)
    }

    @Test func `after a relabelling it succeeds without the flag, and advises no silence`() async {
        let run = await Self.machine().run("alert", "resolve", "team=db")
        #expect(run.code == 0 && run.errors.contains("left 1 of 3 firing") && !run.errors.contains("silence"))
    }

    @Test func `it fails if nothing has expired, or if the server is an Alertmanager`() async {
        let early: FakeMachine = Self.machine(hasExpired: false)
        let flagged = await early.run("alert", "resolve", "--unconfirmed", "team=db")
        #expect(flagged.code == 1 && flagged.errors.contains("no unconfirmed alert matches"))
        #expect(!early.requests.contains { $0.hasPrefix("POST") })
        let plain = await early.run("alert", "resolve", "team=db")
        #expect(plain.code == 1 && plain.errors.contains("use --unconfirmed in a few minutes"))
        let other = await Self.machine(ownStatus: 404).run("alert", "resolve", "--unconfirmed")
        #expect(other.code == 1 && other.errors.contains("needs AMServer's API"))
    }
}
