import AMSimulation

extension Program {
    /// Runs the pager's judge, and prints each row.
    static func judgePages(_ request: Request, into results: inout JUnitReport) {
        var (counts, failed) = ([PagerRow: Int](), 0)
        for seed in request.seeds {
            let run = PagerRun(seed: seed, isTraced: request.isTraced)
            counts.merge(run.counts, uniquingKeysWith: +)
            for line in run.trace + run.faults.map({ "  seed \(seed): \($0)" }) { say(line) }
            if !run.faults.isEmpty { failed += 1 }
        }
        for row in PagerRow.allCases { say("\(row.rawValue): \(counts[row] ?? 0)") }
        say("\(failed) of \(request.count) scenes have a fault")
        results.add("no scene has a fault", passed: failed == 0)
        // A few scenes say nothing about the share.
        guard let wrong = counts[.baselineFalseResolved], wrong >= 200 else { return }
        results.add(
            "eight in ten false resolutions are cured", passed: counts[.falseResolved] ?? 0 <= wrong / 5)
    }
}
