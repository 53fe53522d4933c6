import AMText

/// Remembers since when each problem of the cluster exists, so that operators are warned once when it begins
/// and informed once when it ends, but not of problems that pass quickly.
struct ClusterHealth: Sendable {
    struct ClusterProblem: Sendable {
        /// Identifies the kind of problem and the node. The sentence may change while the key stays the same.
        var key: String
        var sentence: String
        /// How long the problem must last before it is reported.
        var minDuration: GoDuration
    }

    private struct Case: Sendable {
        var since: SteadyTime
        var sentence: String
        var isReported = false
    }

    private var cases: [String: Case] = [:]

    /// The problems that are reported now, sorted.
    var warnings: [String] { cases.values.filter(\.isReported).map(\.sentence).sorted() }

    /// Updates the state with all current problems.
    /// - Returns: The sentences of the newly reported problems and of the reported ones that ended, both
    ///   sorted.
    mutating func examine(_ problems: [ClusterProblem], at now: SteadyTime) -> (
        begun: [String], over: [String]
    ) {
        var result: (begun: [String], over: [String]) = ([], [])
        let current = Set(problems.map(\.key))
        for (key, known) in cases where !current.contains(key) {
            if known.isReported { result.over.append(known.sentence) }
            cases[key] = nil
        }
        for problem in problems {
            var known = cases[problem.key] ?? Case(since: now, sentence: problem.sentence)
            known.sentence = problem.sentence
            if !known.isReported, now - known.since >= problem.minDuration {
                known.isReported = true
                result.begun.append(problem.sentence)
            }
            cases[problem.key] = known
        }
        result.begun.sort()
        result.over.sort()
        return result
    }
}
