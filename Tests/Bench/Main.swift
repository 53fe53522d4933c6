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
            for scenario in Scenario.all {
                output(scenario.name + (scenario.hasRows ? "\n" : " (only by name)\n"))
            }
            return
        }
        guard !settings.servers.isEmpty else { throw BenchError("no --server given, try --help") }
        for name in settings.only where !Scenario.all.contains(where: { $0.name == name }) {
            throw BenchError("there is no scenario \(name), try --list")
        }
        let page = try settings.page.map { (path) throws(BenchError) in try BenchmarkPage(path) }
        let machine = Machine.text(settings)
        var report = Report()
        var regressions = Regressions()
        var failures: [String] = []
        for scenario in Scenario.all
        where settings.only.isEmpty ? scenario.hasRows : settings.only.contains(scenario.name) {
            do throws(BenchError) {
                report.runs[scenario.name] = try measure(scenario, settings, &regressions)
            } catch {
                // The other scenarios still give their figures.
                try Interruption.check()
                failures.append(scenario.name)
                output("ambench: \(error.text)\n", to: 2)
            }
        }
        let figures = machine + "\n" + report.table(of: Row.all)
        output(figures)
        if settings.previous != nil { output("\n" + regressions.table) }
        if let path = settings.table { try ServerProcess.write(figures, to: path) }
        guard failures.isEmpty else { throw BenchError("failed: " + failures.joined(separator: ", ")) }
        try page?.write(figures)
        guard regressions.worseRows.isEmpty else {
            output("ambench: the marked rows are worse than in the previous release\n", to: 2)
            exit(3)
        }
    }

    /// Runs the servers in turns, because the speed of a machine drifts. Returns the runs of each server.
    private static func measure(
        _ scenario: Scenario, _ settings: Settings, _ regressions: inout Regressions
    ) throws(BenchError) -> [[Figures]] {
        func measureBuilds() throws(BenchError) -> Figures {
            let current = try measure(scenario, settings, on: settings.servers[0])
            if let server = settings.previous {
                let previous = try measure(scenario, settings, on: server)
                regressions.pairs[scenario.name, default: []].append((current, previous))
            }
            return current
        }
        var runs: [[Figures]] = settings.servers.map { _ in [] }
        for _ in 0..<settings.repetitions {
            runs[0].append(try measureBuilds())
            for (index, server) in settings.servers.enumerated().dropFirst() {
                // Alertmanager falls behind the load when the machine is disturbed. AMServer must never fail.
                runs[index].append(try measure(scenario, settings, on: server, attempts: 3))
            }
        }
        while regressions.needsAnotherPair(of: scenario.name) { _ = try measureBuilds() }
        return runs
    }

    private static func measure(
        _ scenario: Scenario, _ settings: Settings, on server: Settings.Server, attempts: Int = 1
    ) throws(BenchError) -> Figures {
        do throws(BenchError) {
            let figures = try scenario.run(settings, server.command)
            output(figures.line(scenario: scenario.name, server: server.name), to: 2)
            return figures
        } catch {
            try Interruption.check()
            let text = "\(scenario.name), \(server.name): \(error.text)"
            guard attempts > 1 else { throw BenchError(text) }
            output("ambench: \(text); trying again\n", to: 2)
            return try measure(scenario, settings, on: server, attempts: attempts - 1)
        }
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
