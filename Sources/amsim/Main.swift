import AMSimulation
import AMSystem
import AMText
import Glibc

/// `amsim SEED HOURS|on-call [COUNT [trace]] [nodes=N]`: runs simulations and prints their errors. `trace`
/// also prints all events, `nodes` sets the number of nodes. `amsim bench`: measures the engine.
enum Program {
    static func run(_ arguments: [String]) -> Int32 {
        var arguments = arguments
        var nodes: Int?
        if let last = arguments.last, last.hasPrefix("nodes="), let count = Int(last.dropFirst(6)), count > 0
        {
            nodes = count
            arguments.removeLast()
        }
        if arguments.count == 2, arguments[1] == "bench" {
            var bench = EngineBenchmark(clock: nanoseconds, memory: residentBytes, say: say)
            bench.run()
            return 0
        }
        guard arguments.count >= 3, let seed = UInt64(arguments[1]),
            Double(arguments[2]) != nil || arguments[2] == "on-call"
        else {
            say("usage: amsim SEED HOURS|on-call [COUNT [trace]] [nodes=N] | amsim bench")
            return 2
        }
        let count = arguments.count > 3 ? UInt64(arguments[3]) ?? 1 : 1
        var failed: Int32 = 0
        for seed in seed..<(seed &+ count) {
            let (report, trace) = simulate(
                seed, hours: Double(arguments[2]), nodes: nodes, isTraced: arguments.count > 4)
            for event in trace { say(event) }
            var line =
                "seed \(seed): \(report.notified) notifications, \(report.crossed) crossed, \(report.turns) turns, digest \(report.digest)"
            if !report.faults.isEmpty {
                failed = 1
                line +=
                    "\n  \(report.faultPlan)\n  \(report.network)\n  \(report.cluster)\n  "
                    + report.faults.joined(separator: "\n  ")
            }
            say(line)
        }
        return failed
    }

    /// - Parameter hours: nil: an on-call run, which has a length of its own.
    private static func simulate(_ seed: UInt64, hours: Double?, nodes: Int?, isTraced: Bool) -> (
        Report, [String]
    ) {
        guard let hours else {
            var run = OnCallRun(seed: seed, nodes: nodes)
            run.world.isTraced = isTraced
            return (run.run(), run.world.trace)
        }
        var world = World(seed: seed, hours: hours, nodes: nodes)
        world.isTraced = isTraced
        return (world.run(), world.trace)
    }

    private static func nanoseconds() -> Int64 { SystemClock.processorTime().nanoseconds }

    private static func residentBytes() -> Int {
        guard let file = fopen("/proc/self/statm", "r") else { return 0 }
        defer { fclose(file) }
        var line = [CChar](repeating: 0, count: 128)
        guard fgets(&line, 128, file) != nil else { return 0 }
        let text = String(decoding: line.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        let words = text.split(separator: " ")
        return words.count > 1 ? (Int(words[1]) ?? 0) * 4096 : 0
    }

    private static func say(_ line: String) {
        var bytes = Array(line.utf8)
        bytes.append(0x0A)
        bytes.withUnsafeBytes { _ = write(1, $0.baseAddress, $0.count) }
    }
}

@main struct Main {
    static func main() { exit(Program.run(ProgramArguments.all)) }
}
