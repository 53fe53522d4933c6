import AMText
import Glibc

@main struct Main {
    static func main() {
        Interruption.holdBack()
        raiseDescriptorLimit()
        let arguments = Array(ProgramArguments.all.dropFirst())
        do throws(BenchError) {
            try run(arguments)
        } catch {
            output("ambench: \(error.text)\n", to: 2)
            exit(1)
        }
    }

    private static func run(_ arguments: [String]) throws(BenchError) {
        let settings = try Settings(arguments)
        if settings.wantsHelp {
            output(Settings.help)
            return
        }
        if settings.wantsList {
            for scenario in Scenario.all { output(scenario.name + scenario.kind.rawValue + "\n") }
            return
        }
        guard !settings.servers.isEmpty else { throw BenchError("no --server given, try --help") }
        for name in settings.only where !Scenario.all.contains(where: { $0.name == name }) {
            throw BenchError("there is no scenario \(name), try --list")
        }
        let page = try settings.page.map { (path) throws(BenchError) in try BenchmarkPage(path) }
        let machine = Machine.text(settings)
        var report = Report(results: settings.servers.map { _ in [:] }, servers: settings.servers)
        var failures: [String] = []
        for scenario in Scenario.all {
            for (index, server) in settings.servers.enumerated()
            where isWanted(scenario, settings, server: index) {
                do throws(BenchError) {
                    let began = Clock.now()
                    var figures = try measure(scenario, settings, server)
                    figures["wall_s"] = Double(Clock.now() - began) / 1e9
                    report.results[index][scenario.name] = figures
                    output(figures.line(scenario: scenario.name, server: server.name), to: 2)
                } catch {
                    // The other scenarios still give their figures.
                    try Interruption.check()
                    failures.append("\(scenario.name), \(server.name)")
                    output("ambench: \(error.text)\n", to: 2)
                }
            }
        }
        let figures = machine + "\n" + report.table
        output(figures + "\n" + report.targets)
        if let path = settings.table { try ServerProcess.write(figures, to: path) }
        guard failures.isEmpty else { throw BenchError("failed: " + failures.joined(separator: "; ")) }
        try page?.write(figures)
    }

    private static func isWanted(_ scenario: Scenario, _ settings: Settings, server: Int) -> Bool {
        if !settings.only.isEmpty { return settings.only.contains(scenario.name) }
        guard scenario.kind == .long else { return scenario.kind == .usual }
        switch settings.long {
        case .none: return false
        case .first: return server == 0
        case .all: return true
        }
    }

    private static func measure(
        _ scenario: Scenario, _ settings: Settings, _ server: Settings.Server
    ) throws(BenchError) -> Figures {
        var runs: [Figures] = []
        let deadline = settings.repetitions == nil ? Clock.now() + Scenario.repetitionTime : .max
        for _ in 0..<(settings.repetitions ?? scenario.repetitions) where Clock.now() < deadline {
            do throws(BenchError) {
                runs.append(try scenario.run(settings, server.command))
            } catch {
                throw BenchError("\(scenario.name), \(server.name): \(error.text)")
            }
        }
        return Figures.medians(runs)
    }

    /// Ten thousand notifications may arrive on as many connections.
    private static func raiseDescriptorLimit() {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return }
        limit.rlim_cur = limit.rlim_max
        setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    }

    private static func output(_ text: String, to descriptor: Int32 = 1) {
        var rest = Array(text.utf8)[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            guard count > 0 else { return }
            rest = rest.dropFirst(count)
        }
    }
}
