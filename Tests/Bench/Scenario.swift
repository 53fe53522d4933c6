/// A benchmark with a new server.
struct Scenario: Sendable {
    /// The name on the command line.
    let name: String
    /// The heading of its rows in the table.
    let heading: String
    /// The default number of runs. The medians are reported.
    var repetitions = 1
    var kind = Kind.usual
    let run: @Sendable (Settings, _ command: String) throws(BenchError) -> Figures

    /// When a scenario runs, unless `--only` names it.
    enum Kind: String {
        case usual = ""
        /// It takes minutes, and runs with `--long`.
        case long = " (long)"
        /// It measures the machine and not a server.
        case named = " (only by name)"
    }

    /// After this time a scenario is not repeated, unless `--repeat` says so. Unit: nanoseconds.
    static let repetitionTime: UInt64 = 8_000_000_000

    /// Shape: in the order of execution, and of the table.
    static let all: [Scenario] = [
        Scenario(name: "production", heading: "Production load", run: production),
        Scenario(name: "production-cluster", heading: "Production load", run: productionCluster),
        Scenario(name: "intake", heading: "Incoming alerts and reading", repetitions: 3, run: intake),
        Scenario(name: "mixed", heading: "Incoming alerts and reading", repetitions: 3, run: mixed),
        Scenario(name: "inhibition", heading: "Rules", repetitions: 3, run: inhibition),
        Scenario(name: "silences", heading: "Rules", run: silences),
        Scenario(name: "routes", heading: "Rules", repetitions: 3, run: routes),
        Scenario(name: "storm", heading: "Notifications", repetitions: 3, run: storm),
        Scenario(name: "groups", heading: "Notifications", repetitions: 3, run: groups),
        Scenario(name: "prompt", heading: "Notifications", repetitions: 3, run: prompt),
        Scenario(name: "templates", heading: "Notifications", repetitions: 5, run: templates),
        Scenario(name: "loading", heading: "Configuration", repetitions: 5, run: loading),
        Scenario(name: "mail", heading: "Configuration", repetitions: 3, run: mail),
        Scenario(name: "million", heading: "A million alerts", kind: .long, run: million),
        Scenario(name: "pages", heading: "Open pages", run: pages),
        Scenario(name: "start", heading: "Start and idle", run: start),
        Scenario(name: "use", heading: "Start and idle", run: use),
        Scenario(name: "restart", heading: "Start and idle", run: restart),
        Scenario(name: "checking", heading: "Start and idle", run: checking),
        Scenario(name: "silencing", heading: "Silences", repetitions: 3, run: silencing),
        Scenario(name: "cluster", heading: "Silences", repetitions: 3, run: cluster),
        Scenario(name: "history", heading: "History", run: history),
        Scenario(name: "floors", heading: "The machine", kind: .named, run: floors),
    ]
}
