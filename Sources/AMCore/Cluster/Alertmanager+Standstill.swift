internal import AMText

/// What a standstill (a pause of this process) means for alerts and notifications.
extension Alertmanager {
    /// Checks whether the node stood still before this turn.
    mutating func checkStandstill(_ moment: Now) {
        let tolerance = cluster?.standstillTolerance ?? options.limits.standstill
        let found = standstill.begin(moment, tolerance: tolerance, options.limits)
        tables.gapTracker.keepGapsInPast(at: now.wall)
        if let length = standstill.gapLength {
            tables.gapTracker.add(
                Gap(begin: now.wall - length, end: now.wall, resolveTimeout: settings.resolveTimeout))
            resumeAfterGap()
        }
        if found != .none { pass(.standstill(found)) }
    }

    /// Whether the node stood still at some time after `moment`.
    func stoodStill(since moment: SteadyTime) -> Bool { standstill.resumedAt.map { $0 > moment } ?? false }

    /// Whether a standstill made a flush miss its deadline. That is the case if the process resumed after the
    /// flush began, and the deadline is no later than `Limits.catchUp` after that. The node may need this
    /// time to fetch the peers' state, and does not notify meanwhile.
    func missedDeadlineInStandstill(_ flush: borrowing Flush) -> Bool {
        guard let wentOnAt = standstill.resumedAt, wentOnAt > flush.startedAt.steady else { return false }
        return flush.deadline <= wentOnAt + options.limits.catchUp
    }
}
