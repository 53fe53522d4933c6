internal import AMText

/// The stages at which a flush waits for the other nodes of the cluster, and what happens when it
/// continues.
extension Alertmanager {
    /// Whether the node has peers, including configured peers that it has not reached yet.
    var hasPeers: Bool { cluster.map { $0.peers.count > 1 || !$0.settings.peers.isEmpty } ?? false }

    /// Delays a flush until the cluster has settled and, after a standstill, the node has caught up. Before
    /// that it does not know which notifications the others sent.
    func waitForCluster(_ flush: inout Flush) -> StageResult {
        cluster?.isDelayingNotifications == true ? .wait(until: nil) : .pass
    }

    /// How long this node waits for the nodes before it to notify first.
    var positionWait: GoDuration {
        guard let cluster else { return .zero }
        return cluster.settings.peerTimeout * Int64(cluster.position)
    }

    /// Delays a delivery until the nodes before this one have had time to notify.
    mutating func waitForPosition(_ flush: inout Flush, _ i: Int) -> StageResult {
        if cluster?.catchUp != nil {
            postponed.append(flush.retryTimer(of: i, timers.nextToken()))
            return .wait(until: nil)
        }
        guard let cluster, !flush.deliveries[i].hasWaitedForPosition else { return .pass }
        flush.deliveries[i].hasWaitedForPosition = true
        var sendAt = now.steady + positionWait
        flush.deliveries[i].peersMaySendFrom =
            cluster.position == 0 ? sendAt + cluster.settings.peerTimeout : sendAt
        // If the last flush failed, all nodes will try again. So wait for this node's time slot
        // (`Limits.retrySlot`), or several nodes could succeed at once.
        if tables.groups[flush.group].hasFailed {
            let slot = ownSlot(from: sendAt, notBefore: sendAt)
            if slot + options.limits.retryWindow < flush.deadline { sendAt = slot }
        }
        guard sendAt > now.steady else { return .pass }
        flush.deliveries[i].resolvedBeforeWait = tables.notificationLog[flush.logKey(of: i)]?.resolved ?? []
        return .wait(until: sendAt)
    }

    /// Returns the first time from `moment` on that is in one of this node's time slots. The nodes take turns
    /// (`Limits.retrySlot`), so that no two of them retry at once.
    /// - Parameter others: The time from which other nodes may send too. Before that, no slot is needed.
    mutating func ownSlot(from moment: SteadyTime, notBefore others: SteadyTime) -> SteadyTime {
        guard let cluster, cluster.peers.count > 1, moment >= others else { return moment }
        let length = options.limits.retrySlot.nanoseconds / 1_000_000_000
        let wall = now.wall + (moment - now.steady)
        let count = Int64(cluster.peers.count)
        let slot = wall.seconds.floored(by: length)
        let begin = Timestamp(seconds: slot * length)
        let owner = slot - slot.floored(by: count) * count
        let ahead = (Int64(cluster.position) - owner + count) % count
        if ahead == 0, wall - begin < options.limits.retryWindow { return moment }
        let next = begin + .seconds(length) * (ahead == 0 ? count : ahead)
        // Add jitter, so that the groups do not all retry at once.
        let scatter = Double(options.limits.retryWindow.nanoseconds) * randomSource.fraction()
        return moment + (next - wall) + GoDuration(nanoseconds: Int64(scatter))
    }

    /// Resumes the flushes and attempts that were waiting for the cluster.
    mutating func resumeNotifications() {
        for item in postponed { timers.add(item, at: now.steady) }
        postponed = []
        guard !isStopping else { return }
        // any order, it is sorted right here
        let waiting = tables.flushes.values.filter(\.awaitsCluster).map(\.number).sorted()
        for number in waiting {
            guard var flush = tables.flushes.removeValue(forKey: number) else { continue }
            flush.resume(tables, at: now, positionWait: positionWait)
            passGroupStages(&flush)
            settle(flush)
        }
    }
}

extension Int64 {
    /// The quotient, rounded down.
    fileprivate func floored(by divisor: Int64) -> Int64 {
        let (quotient, rest) = quotientAndRemainder(dividingBy: divisor)
        return rest < 0 ? quotient - 1 : quotient
    }
}

extension Cluster {
    /// The deadline for sending a notification that is decided now, or nil if there are no peers. If this
    /// node is suspended beyond that deadline, another node may have sent it.
    func sendDeadline(after now: SteadyTime, _ limits: Limits) -> SteadyTime? {
        guard peers.count > 1 else { return nil }
        return now + max(limits.standstill, min(limits.sendDeadline, settings.peerTimeout))
    }
}
