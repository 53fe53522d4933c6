import AMSimulation
import AMSystem
import AMText
import Glibc

/// Runs simulations and prints their errors, or measures the engine.
enum Program {
    private static let usage = """
        usage: amsim SEED HOURS|on-call|FEATURE [COUNT [trace]] [nodes=N] [with=SWITCH,...]
               amsim bench
        features: \(Switch.features.map(\.rawValue).joined(separator: ", "))
        switches: \(Switch.allCases.map(\.rawValue).joined(separator: ", "))
        """

    static func run(_ arguments: [String]) -> Int32 {
        if arguments.dropFirst() == ["bench"] {
            var bench = EngineBenchmark(clock: nanoseconds, memory: residentBytes, say: say)
            bench.run()
            return 0
        }
        guard let request = Request(arguments.dropFirst()) else {
            say(usage)
            return 2
        }
        var failed: Int32 = 0
        for seed in request.seed..<(request.seed &+ request.count) {
            let (report, trace) = request.simulate(seed)
            for event in trace { say(event) }
            say(
                "seed \(seed): \(report.notified) notifications, \(report.crossed) crossed, "
                    + "\(report.turns) turns, \(report.messageBytes) bytes in messages, digest \(report.digest)"
            )
            if !report.faults.isEmpty {
                failed = 1
                let plans =
                    report.switches.map { ["on-call with=\($0.map(\.rawValue).joined(separator: ","))"] }
                    ?? ["\(report.faultPlan)", "\(report.network)"]
                for line in plans + ["\(report.cluster)"] + report.faults { say("  " + line) }
            }
        }
        return failed
    }

    private static func nanoseconds() -> Int64 { SystemClock.processorTime().nanoseconds }

    private static func residentBytes() -> Int {
        guard let file = fopen("/proc/self/statm", "r") else { return 0 }
        defer { fclose(file) }
        var line = [CChar](repeating: 0, count: 128)
        guard fgets(&line, 128, file) != nil else { return 0 }
        let text = String(
            decoding: line.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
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
