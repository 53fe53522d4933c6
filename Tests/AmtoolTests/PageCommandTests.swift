import Testing

/// `amtool page` and `amtool oncall --me`.
struct PageCommandTests {
    private static let page = """
        {"id":"a-1","receiver":"db","state":"pending","onlyThisNode":true,"obstacles":[{"type":"inhibition"}],
        "forecast":[{"receiver":"db","member":"db-1","integration":"twilio[0]","medium":"call","at":"2026-01-01T12:05:00Z"}]}
        """

    @Test func `it prints the ID, and says who is notified and what stands in the way`() async {
        let outcome = await FakeMachine { _, _, _ in (200, Self.page) }.run("page", "db", "--summary=Help")
        #expect(outcome.out == "a-1\n")
        #expect(
            outcome.errors == """
                Page to db: not delivered yet.
                Notifies db-1 (call) at 2026-01-01 12:05:00 UTC
                Warning: another alert inhibits the page while it fires.
                Warning: this node does not share alerts, so only it holds the page.
                Follow it with: amtool page --status=a-1

                """)
    }

    @Test(arguments: [
        (#"{"forecast":[],"obstacles":[{"type":"inhibition"}]}"#, false),
        (page.replacing(#""inhibition""#, with: #""timeInterval","outlastsPage":true"#), false),
        (page.replacing("inhibition", with: "timeInterval"), true),
    ])
    func `only --require-recipient fails if nobody would be notified`(outlook: String, isSent: Bool) async {
        let machine = FakeMachine { _, _, _ in (200, outlook) }
        let outcome = await machine.run("page", "db", "--summary=Help", "--require-recipient")
        #expect(outcome.code == (isSent ? 0 : 1))
        #expect(outcome.errors.contains("nobody would be notified, because") != isSent)
        #expect(machine.requests.contains { $0.hasPrefix("POST") } == isSent)
        #expect(await machine.run("page", "db", "--summary=Help").code == 0)
    }

    @Test func `each run has a request ID of its own`() async {
        let machine = FakeMachine { _, _, _ in (200, Self.page) }
        for _ in 0..<2 { _ = await machine.run("page", "db", "--summary=Help") }
        #expect(Set(machine.requests.filter { $0.contains("requestID") }).count == 2)
    }

    @Test(arguments: [
        (429, #""too many pages""#, "not paged: too many pages"),
        (404, "404 page not found", "status 404"),
        (404, #""db is not a schedule""#, "not paged: db is not a schedule"),
        (502, "", "retry with --request-id="),
    ])
    func `a failure says what to do`(status: Int, body: String, error: String) async {
        #expect(
            await FakeMachine { _, _, _ in (status, body) }.run("page", "db", "--summary=Help").errors
                .contains(error))
    }

    @Test(arguments: [
        ["alert", "escalate", "A"], ["oncall", "--me"],
        ["oncall", "swap", "a", "b", "--receiver=r", "--end=14d"],
    ])
    func `a command of AMServer's own API recognises another server`(arguments: [String]) async {
        let outcome = await FakeMachine { _, _, _ in (404, "404 page not found") }.run(arguments)
        #expect(outcome.code == 1 && outcome.errors.contains("needs AMServer's API"))
        #expect(outcome.errors.contains("status 404"))
    }

    @Test(arguments: [
        ["db"], [], ["db", "--resolve=a-1"], ["--resolve=a-1", "--dry-run"],
        ["--status=a-1", "--require-recipient"],
    ])
    func `an unclear command sends nothing`(arguments: [String]) async {
        let machine = FakeMachine()
        #expect(await machine.run(["page"] + arguments).code == 1)
        #expect(machine.requests.isEmpty)
    }

    @Test(arguments: [
        ("a@example.org", "You are on call for db until 2026-01-05 09:00:00 UTC.\n"),
        ("b", "Your next shift begins on 2026-01-05 09:00:00 UTC, for db.\n"),
        ("c", "You have no shift in the next 90 days.\n"), ("d", #"no receiver belongs to "d""#),
    ])
    func `--me begins with the own shift`(author: String, text: String) async {
        let file = """
            route: {receiver: db}
            receivers:
            - {name: db, on_call: [{receivers: [a, b], start: 2025-12-29 09:00}]}
            - {name: a, user: a@example.org}
            - {name: b}
            - {name: c}
            """
        let outcome = await FakeMachine(files: ["am.yml": file]).run(
            "oncall", "--me", "--config.file=am.yml", "-a", author)
        #expect((outcome.out + outcome.errors).contains(text), "\(outcome)")
    }
}
