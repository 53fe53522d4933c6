internal import AMText

/// What a standstill of this node means for alerts and notifications.
extension Alertmanager {
    /// Checks whether the node stood still before this turn.
    mutating func checkStandstill(_ moment: Now) {
        let usual = options.limits.standstill
        let tolerance = cluster?.standstillTolerance ?? usual
        let found = standstill.begin(moment, tolerance: tolerance, usual: usual)
        if let gap = standstill.gap, gap.noticedAt == moment.steady, found != .none {
            var absence = Absence(
                from: gap.begin + (now.wall - moment.wall), to: now,
                resolveTimeout: tables.settings.resolveTimeout, options.limits)
            absence.takeOver(from: tables.absence)
            tables.absence = absence
        }
        tables.absence?.advance(to: now.steady)
        if found != .none { pass(.standstill(found)) }
    }

    /// Whether the node stood still at some time after `moment`.
    func stoodStill(since moment: SteadyTime) -> Bool { standstill.resumedAt.map { $0 > moment } ?? false }

    /// Whether a flush had no time, because the node stood still, or was catching up, until its deadline.
    func hadNoTime(_ flush: borrowing Flush) -> Bool {
        guard let wentOnAt = standstill.resumedAt, wentOnAt > flush.startedAt.steady else { return false }
        return flush.deadline <= wentOnAt + options.limits.catchUp
    }
}
