/// The share of messages in a batch of on-call runs that was checked. It falls if the checks excuse too much.
package struct JudgedShare: Sendable {
    /// The minimum shares, in percent.
    package static let minJudged = 85
    package static let minTimed = 65
    /// With fewer runs, one long trouble decides the share.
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
