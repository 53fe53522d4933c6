internal import AMCore
internal import AMText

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

    /// How many members the nodes may count at some moment of a time. A node that was killed and comes back
    /// empty has a new name, and its old one keeps its turn until it is declared dead: after at most two
    /// rounds of probes, the probe that fails, and four intervals of suspicion.
    func members(in time: ClosedRange<Double>) -> Int {
        let detection = Double(2 * plan.cluster.nodes + 1 + 4) * plan.cluster.probeInterval
        return plan.cluster.nodes
            + plan.restarts.count {
                $0.isKilled && $0.isEmpty
                    && time.overlaps($0.span.upperBound...$0.span.lowerBound + detection)
            }
    }

    /// The longest wait of a node for its slot, in which it retries while no other member does.
    func slots(at moment: Double) -> Double {
        plan.cluster.nodes > 1 ? Double(members(in: moment...moment)) * Limits().retrySlot.inSeconds : 0
    }

    func outage(of attempt: ReceivedNotification) -> Outage? {
        plan.outages.first { $0.hits(attempt.notification, at: attempt.second) }
    }

    /// By when a message that is due must have arrived: after the turns of all members, and after a node
    /// that restarts has joined and has its alerts.
    func deadline(_ due: Double) -> Double {
        func afterTurns(from start: Double) -> Double {
            start + Double(members(in: due...start) - 1) * plan.cluster.peerTimeout + 2
        }
        var latest = afterTurns(from: due)
        for restart in plan.restarts where restart.span.lowerBound < latest {
            let joined =
                restart.span.upperBound
                + (plan.cluster.nodes > 1 ? PagingPlan.resend + plan.cluster.peerTimeout : 0)
            if due < joined { latest = max(latest, afterTurns(from: joined)) }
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
