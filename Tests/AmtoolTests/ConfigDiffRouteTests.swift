import Testing

@testable import AMConfig

/// `config diff` reports a change of any setting of a route.
@Suite struct ConfigDiffRouteTests {
    /// For each key of a route: a value that is not its default, and the line that reports it.
    private static let changes: [String: (value: String, line: String)] = [
        "receiver": ("pager", "receiver: team -> pager"),
        "group_by": ("[job]", "group_by: [] -> [job]"),
        "match": ("{job: db}", #"+ route {job="db"} added"#),
        "match_re": ("{job: db}", #"+ route {job=~"^(?:db)$"} added"#),
        "matchers": ("[job=db]", #"+ route {job="db"} added"#),
        "mute_time_intervals": ("[mondays]", "mute_time_intervals: [] -> [mondays]"),
        "active_time_intervals": ("[mondays]", "active_time_intervals: [] -> [mondays]"),
        "continue": ("true", "continue: false -> true"),
        "routes": ("[{matchers: [job=db]}]", #"+ route default-route > {job="db"} added"#),
        "group_wait": ("1s", "group_wait: 30s -> 1s"),
        "group_interval": ("1s", "group_interval: 5m -> 1s"),
        "repeat_interval": ("1h", "repeat_interval: 4h -> 1h"),
        "labels": ("{tier: gold}", #"labels: {} -> {tier="gold"}"#),
        "escalate": ("[{receiver: pager, after: 5m}]", "escalate: [] -> [pager after 5m if unacknowledged]"),
        "notify_when_unmuted": ("true", "notify_when_unmuted: false -> true"),
    ]

    private static func configuration(routeWith setting: String) -> String {
        """
        route: {receiver: team, routes: [{\(setting)}]}
        receivers: [{name: team}, {name: pager}]
        time_intervals: [{name: mondays, time_intervals: [{weekdays: [monday]}]}]
        """
    }

    // The keys come from the decoder, so a new setting fails here until `config diff` reports it.
    @Test(arguments: RouteSettings.section.fields.map(\.key))
    func `each setting of a route is compared`(key: String) async throws {
        let change: (value: String, line: String) = try #require(
            Self.changes[key], "Compare \(key) in Route.ownDifferences, and add it to `changes`.")
        let machine: FakeMachine = FakeMachine(files: [
            "old.yml": Self.configuration(routeWith: ""),
            "new.yml": Self.configuration(routeWith: "\(key): \(change.value)"),
        ])
        let run: FakeMachine.Outcome = await machine.run("config", "diff", "old.yml", "new.yml")
        #expect(run.code == 1, "\(run)")
        #expect(run.out.contains("  \(change.line)\n"))
    }
}
