/// Counts how many notifications of a batch of on-call runs were really checked, to detect checks that skip
/// too much. A *judged* notification was compared with what really fired. A *timed* one also had its timing
/// checked.
package struct JudgedShare: Sendable {
    /// The minimum shares of judged and of timed notifications, in percent.
    package static let minJudged = 85
    package static let minTimed = 65
    /// The minimum number of runs for `isTooLow`. With fewer, one long trouble could decide the share.
    package static let minRuns = 100

    private var (runs, all, judged, timed) = (0, 0, 0, 0)

    package init() {}

    package mutating func add(judged: Int, unjudged: Int, timed: Int) {
        (runs, all) = (runs + 1, all + judged + unjudged)
        (self.judged, self.timed) = (self.judged + judged, self.timed + timed)
    }

    /// A line for the end of a batch, or nil if no message was counted.
    package var summary: String? {
        guard all > 0 else { return nil }
        return "judged \(judged) of \(all) messages against what fired (\(100 * judged / all) %), "
            + "and \(timed) by their times too (\(100 * timed / all) %)"
    }

    package var isTooLow: Bool {
        runs >= Self.minRuns && (100 * judged < Self.minJudged * all || 100 * timed < Self.minTimed * all)
    }
}
