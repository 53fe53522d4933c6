import AMSimulation
import AMText
import Glibc

/// Runs simulations and prints their errors.
enum Program {
    private static let usage = """
        usage: amsim SEED HOURS|slow|queues|on-call|pager|FEATURE [COUNT [trace]] [nodes=N] [with=SWITCH,...] [junit=FILE]
        features: \(Switch.features.map(\.rawValue).joined(separator: ", "))
        switches: \(Switch.allCases.map(\.rawValue).joined(separator: ", "))
        """

    static func run(_ arguments: [String]) -> Int32 {
        guard let request = Request(arguments.dropFirst()) else {
            say(usage)
            return 2
        }
        var results = JUnitReport(suite: "amsim " + arguments.dropFirst(2).prefix(1).joined())
        if request.judgesPages {
            judgePages(request, into: &results)
        } else {
            simulate(request, into: &results)
        }
        if let path = request.junitPath, !results.write(to: path) {
            say("cannot write \(path): \(String(cString: strerror(errno)))")
            return 2
        }
        return results.hasFailures ? 1 : 0
    }

    private static func simulate(_ request: Request, into results: inout JUnitReport) {
        var share = JudgedShare()
        for seed in request.seeds {
            let (report, trace) = request.simulate(seed)
            share.add(judged: report.judged, unjudged: report.unjudged, timed: report.timed)
            for event in trace { say(event) }
            say(
                "seed \(seed): \(report.notified) notifications, \(report.crossed) crossed, "
                    + "\(report.turns) turns, \(report.messageBytes) bytes in messages, digest \(report.digest)"
            )
            results.add("seed \(seed)", passed: report.faults.isEmpty)
            if !report.faults.isEmpty {
                let plans =
                    report.switches.map { ["on-call with=\($0.map(\.rawValue).joined(separator: ","))"] }
                    ?? ["\(report.faultPlan)", "\(report.network)"]
                for line in plans + ["\(report.cluster)"] + report.faults { say("  " + line) }
            }
        }
        if let summary = share.summary { say(summary) }
        if share.isTooLow, request.drawsAllSwitches {
            say(
                "too few messages were judged: the floors are \(JudgedShare.minJudged) % and \(JudgedShare.minTimed) %"
            )
            results.add("enough messages are judged", passed: false)
        }
    }

    static func say(_ line: String) {
        var bytes = Array(line.utf8)
        bytes.append(0x0A)
        bytes.withUnsafeBytes { _ = write(1, $0.baseAddress, $0.count) }
    }
}

@main struct Main {
    static func main() { exit(Program.run(ProgramArguments.all)) }
}
