import Testing

/// All commands of AMServer's own API recognise another server by the same rule.
struct MissingRouteTests {
    private static let commands: [[String]] = [
        ["history"], ["heartbeat"], ["heartbeat", "a"], ["inbound", "url", "a"], ["oncall"],
        ["oncall", "--me"], ["oncall", "calendar"],
        ["oncall", "swap", "a", "b", "--receiver=r", "--end=14d"],
        ["alert", "escalate", "A"], ["page", "db", "--summary=Help"], ["shadow"],
    ]

    @Test(
        arguments: commands,
        [
            (404, "404 page not found"), (404, ""), (404, "<html>Not Found</html>"),
            (404, #"{"code":404,"message":"path was not found"}"#), (405, "Method Not Allowed"),
        ])
    func `a response of a router or a proxy means that this is no AMServer`(
        command: [String], response: (Int, String)
    ) async {
        let outcome = await FakeMachine { _, _, _ in response }.run(command)
        #expect(outcome.code != 0 && outcome.errors.contains("AMServer"), "\(outcome.errors)")
    }

    @Test(arguments: commands.dropLast())
    func `AMServer's own 404 is shown, whatever its words`(command: [String]) async {
        let outcome = await FakeMachine { _, _, _ in (404, #""404 is unknown""#) }.run(command)
        #expect(outcome.errors.contains("404 is unknown") && !outcome.errors.contains("AMServer"))
    }
}
