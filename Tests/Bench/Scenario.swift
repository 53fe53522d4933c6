/// A benchmark with a new server.
struct Scenario: Sendable {
    /// The name on the command line.
    let name: String
    /// The default number of runs. The medians are reported.
    var repetitions = 1
    /// Whether it takes minutes, and runs only with `--long`.
    var isLong = false
    let run: @Sendable (Settings, _ command: String) throws(BenchError) -> Figures

    /// After this time a scenario is not repeated, unless `--repeat` says so. Unit: nanoseconds.
    static let repetitionTime: UInt64 = 30_000_000_000

    /// Shape: in the order of execution.
    static let all: [Scenario] = [
        Scenario(name: "start", repetitions: 1, run: start),
        Scenario(name: "intake", repetitions: 3, run: intake),
        Scenario(name: "mixed", repetitions: 3, run: mixed),
        Scenario(name: "inhibition", repetitions: 3, run: inhibition),
        Scenario(name: "silences", run: silences),
        Scenario(name: "routes", repetitions: 3, run: routes),
        Scenario(name: "groups", repetitions: 3, run: groups),
        Scenario(name: "prompt", repetitions: 3, run: prompt),
        Scenario(name: "pages", run: pages),
        Scenario(name: "templates", repetitions: 5, run: templates),
        Scenario(name: "loading", repetitions: 5, run: loading),
        Scenario(name: "history", run: history),
        Scenario(name: "silencing", repetitions: 3, run: silencing),
        Scenario(name: "cluster", repetitions: 3, run: cluster),
        Scenario(name: "restart", run: restart),
        Scenario(name: "floors", run: floors),
        Scenario(name: "use", run: use),
        Scenario(name: "checking", run: checking),
        Scenario(name: "million", isLong: true, run: million),
    ]
}
