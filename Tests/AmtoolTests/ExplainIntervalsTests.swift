import Testing

@testable import amtool

@Suite struct ExplainIntervalsTests {
    /// A route's intervals, the names that a server reports for it, and the line that explains them.
    private static let table: [(intervals: String, mutedBy: [String], line: String?)] = [
        ("active_time_intervals: [never]", ["never"], "outside never"),
        ("active_time_intervals: [never, past]", ["never", "past"], "outside never, past"),
        ("active_time_intervals: [never], mute_time_intervals: [always]", ["never"], "outside never"),
        ("active_time_intervals: [never], mute_time_intervals: [never]", ["never"], "outside never"),
        ("mute_time_intervals: [always]", ["always"], "muted by always"),
        ("active_time_intervals: [always], mute_time_intervals: [always]", ["always"], "muted by always"),
        (
            "active_time_intervals: [always, past], mute_time_intervals: [always]", ["always"],
            "muted by always"
        ),
        ("active_time_intervals: [always, never]", [], nil),
        ("mute_time_intervals: [never]", [], nil),
    ]

    private static let alert = """
        {"annotations":{},"endsAt":"2099-01-01T00:00:00.000Z","fingerprint":"f","receivers":[],\
        "startsAt":"2001-01-02T00:00:00.000Z","updatedAt":"2026-01-01T10:00:00.000Z","labels":{"alertname":"Slow"},\
        "status":{"inhibitedBy":[],"mutedBy":[],"silencedBy":[],"state":"active"}}
        """

    /// A server on which the alert takes one route for each of `intervals`, all to the same receiver.
    /// - Parameter mutedBy: What the server reports for each group, or nil if it is an Alertmanager.
    private static func machine(intervals: [String], mutedBy: [[String]]?) -> FakeMachine {
        let routes = intervals.map { "{continue: true, \($0)}" }.joined(separator: ", ")
        let configuration = """
            {route: {receiver: all, routes: [\(routes)]}, receivers: [{name: all}], time_intervals: [\
            {name: always, time_intervals: [{years: ['2000:2100']}]}, \
            {name: never, time_intervals: [{years: ['2200']}]}, {name: past, time_intervals: [{years: ['1999']}]}]}
            """
        let groups = mutedBy?.map { names in
            """
            {"alerts":1,"key":"{}/{}:{}","labels":{},"mutedBy":\(names),"receiver":"all","state":"active",\
            "integrations":[]}
            """
        }
        return FakeMachine { _, target, _ in
            switch target.prefix(while: { $0 != "?" }) {
            case "/status": return (200, "{\"config\":{\"original\":\"\(configuration)\"}}")
            case "/alerts": return (200, "[\(alert)]")
            case "http://localhost:9093/api/amserver/v1/explain":
                guard let groups else { return (404, "404 page not found") }
                return (200, "[{\"alert\":\(alert),\"groups\":[\(groups.joined(separator: ","))]}]")
            default: return (500, "")
            }
        }
    }

    private static func intervalLines(of machine: FakeMachine) async -> [String] {
        let run = await machine.run("alert", "explain", "Slow")
        #expect(run.errors == "")
        return run.out.split(separator: "\n").map { String($0.dropFirst(3)) }
            .filter { $0.hasPrefix("outside") || $0.hasPrefix("muted") }
    }

    @Test(arguments: [true, false])
    func `each route is outside its active intervals or muted by its mute intervals`(isAMServer: Bool) async {
        let machine = Self.machine(
            intervals: Self.table.map(\.intervals), mutedBy: isAMServer ? Self.table.map(\.mutedBy) : nil)
        #expect(await Self.intervalLines(of: machine) == Self.table.compactMap(\.line))
        let json = await machine.run("alert", "explain", "Slow", "-o", "json").out
        #expect(json.contains(#""mutedBy":["never","past"]"#) && !json.lowercased().contains("outside"))
    }

    @Test func `the server decides whether an active interval applies, not this machine's clock`() async {
        let machine = Self.machine(intervals: ["active_time_intervals: [always]"], mutedBy: [["always"]])
        #expect(await Self.intervalLines(of: machine) == ["outside always"])
    }
}
