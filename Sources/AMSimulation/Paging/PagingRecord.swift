internal import AMCore

/// What happened in a `PagingRun`, and what its checks allow a cluster. Unit of all times: seconds of the run.
struct PagingRecord {
    /// The most that passes between a decision and the arrival of its message.
    static let travel = 0.3

    let plan: PagingPlan
    /// All that nodes sent, and what receivers accepted. Shape: in order.
    let attempts: [ReceivedNotification]
    let accepted: [ReceivedNotification]
    /// The time that another node needs to learn of a notification or a silence.
    let race: Double

    /// The time for which the last member waits for the others.
    var turns: Double { Double(plan.cluster.nodes - 1) * plan.cluster.peerTimeout }

    func outage(of attempt: ReceivedNotification) -> Outage? {
        plan.outages.first { $0.hits(attempt.notification, at: attempt.second) }
    }

    /// By when a message that is due must have arrived: after the turns of all members, and after a node
    /// that restarts has joined and has its alerts.
    func deadline(_ due: Double) -> Double {
        var latest = due + turns + 2
        for restart in plan.restarts where restart.span.lowerBound < latest {
            let joined =
                restart.span.upperBound
                + (plan.cluster.nodes > 1 ? PagingPlan.resend + plan.cluster.peerTimeout : 0)
            if due < joined { latest = max(latest, joined + turns + 2) }
        }
        return latest
    }

    /// Whether the second of two equal messages is excused: the node of the first stopped before it could
    /// record it or tell the others, or two nodes sent at once because a restart or an outage had put them out
    /// of their order.
    func mayRepeat(_ first: ReceivedNotification, _ second: ReceivedNotification, dueAt: Double) -> Bool {
        let wasLost = plan.restarts.contains {
            $0.machine == first.machine && abs($0.span.lowerBound - first.second) < race + Self.travel
        }
        let troubles =
            plan.restarts.map {
                $0.span.lowerBound..<$0.span.upperBound + PagingPlan.resend + plan.cluster.peerTimeout
            }
            + plan.outages.filter { $0.receivers.contains(first.notification.receiver) }.map(\.span)
        let hasCrossed = first.machine != second.machine && second.second - first.second < race
        return wasLost
            || hasCrossed && troubles.contains { $0.overlaps(min(dueAt, first.second) - 1..<second.second) }
    }
}
