internal import AMText

/// What a standstill of this node means for alerts and notifications.
extension Alertmanager {
    /// Checks whether the node stood still before this turn.
    mutating func checkStandstill(_ moment: Now) {
        let usual = options.limits.standstill
        let tolerance = cluster?.standstillTolerance ?? usual
        let found = standstill.begin(moment, tolerance: tolerance, usual: usual)
        if found != .none { pass(.standstill(found)) }
    }

    /// Whether the node stood still at some time after `moment`.
    func stoodStill(since moment: SteadyTime) -> Bool { standstill.resumedAt.map { $0 > moment } ?? false }

    /// Whether a flush had no time, because the node stood still, or was catching up, until its deadline.
    func hadNoTime(_ flush: borrowing Flush) -> Bool {
        guard let wentOnAt = standstill.resumedAt, wentOnAt > flush.startedAt.steady else { return false }
        return flush.deadline <= wentOnAt + options.limits.catchUp
    }

    /// Whether a group has an alert that may be resolved only because the node missed posts. Its sender gets
    /// time to post again before that is reported.
    func waitsForSenders(_ at: UInt32) -> Bool { hasEndInStandstill(at) || hasEndBeforeDowntime(at) }

    /// The other members have reported such an end already, and the alert may be firing again.
    private func hasEndBeforeDowntime(_ at: UInt32) -> Bool {
        guard let downtime, now.steady - downtime.end < options.limits.senderGrace,
            let cluster, cluster.peers.count > 1
        else { return false }
        return tables.groups[at].alerts.contains { tables.alerts[$0].times.isResolved(at: downtime.begin) }
    }

    private func hasEndInStandstill(_ at: UInt32) -> Bool {
        guard let gap = standstill.gap, now.steady - gap.noticedAt < options.limits.senderGrace
        else { return false }
        return tables.groups[at].alerts.contains { slot in
            let times = tables.alerts[slot].times
            return times.endsAt > times.updatedAt && times.endsAt >= gap.begin
                && tables.isResolved(slot, at: now.wall)
        }
    }
}
