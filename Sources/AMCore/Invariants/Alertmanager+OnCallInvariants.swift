internal import AMText

/// The invariants of on-call, handovers, heartbeats and inbound webhooks. Manual pages are ordinary alerts, and
/// have no state of their own.
extension Alertmanager {
    func brokenOnCallInvariants() -> [String] {
        var faults: [String] = []
        onCall.watches.check(tables.groups, timers, &faults)
        if regrouping == nil, !onCall.watches.handover.isEmpty {
            faults.append("the watches of removed routes are left after the regrouping")
        }
        // any order, the faults are sorted at the end
        for (number, watch) in onCall.silenceWatches {
            if number >= tables.silences.slots.endIndex || tables.silences.slots[number] == nil {
                faults.append("the free silence \(number) is watched")
            }
            if watch.reviewAt.map({ timers.contains(.reviewSilence(number: number), at: $0) }) != true {
                faults.append("silence \(number) is watched and has no timer")
            }
        }
        handovers.check(attempts, &faults)
        heartbeats.check(tables.settings.heartbeats, at: now.steady, &faults)
        inbound.reserve.check(tables.alerts, limit: options.limits.inbound.reserve, &faults)
        if tables.notificationLog.inboundCount != tables.notificationLog.stored.count(where: \.key.isInbound)
        {
            faults.append("the count of inbound records is wrong")
        }
        return faults
    }
}

extension WatchTable {
    /// Checks that each index has only the watched groups. A later group reuses the index of a dropped one, and
    /// would inherit what is left.
    fileprivate func check(_ groups: borrowing GroupTable, _ timers: TimerQueue, _ faults: inout [String]) {
        for index in slots.indices where slots[index] != nil {
            guard let group = groups.slots[index] else {
                faults.append("the free group \(index) is watched")
                continue
            }
            // The group's own hash is 0 until its first flush.
            guard let hash = keyHashes[index], group.keyHash == 0 || group.keyHash == hash,
                byKeyHash[hash]?.count(where: { $0 == index }) == 1
            else {
                faults.append("the watch of group \(index) is not found by its key")
                continue
            }
        }
        // any order, the faults are sorted at the end
        for (hash, listed) in byKeyHash
        where listed.isEmpty || listed.contains(where: { keyHashes[$0] != hash }) {
            faults.append("the groups \(listed) are listed under a key that they do not have")
        }
        let withState: Set<GroupIndex> = urgentGroups.union(keyHashes.keys).union(reviewTimes.keys)
        // any order, the faults are sorted at the end
        for index in withState.union(suspended.keys) where self[index] == nil {
            faults.append("group \(index) has on-call state and no watch")
        }
        // any order, the faults are sorted at the end
        for (index, due) in reviewTimes where !timers.contains(.reviewGroup(index: index), at: due) {
            faults.append("the review of group \(index) has no timer")
        }
    }
}

extension Handovers {
    fileprivate func check(_ attempts: AttemptTable, _ faults: inout [String]) {
        if !owed.isEmpty || !changes.waiting.isEmpty, wakeAt == nil {
            faults.append("notices are undelivered and have no timer")
        }
        if owed.count > 1, Set(owed.map(\.id)).count < owed.count { faults.append("a notice is owed twice") }
        // any order, the faults are sorted at the end
        for (id, attempt) in attempts.inFlight where attempt.owner == .handover && owed(by: id) == nil {
            faults.append("delivery \(id.number) belongs to no notice")
        }
    }
}

extension Heartbeats {
    fileprivate func check(_ configured: [Heartbeat], at now: SteadyTime, _ faults: inout [String]) {
        guard !watches.isEmpty || !configured.isEmpty else { return }
        if watches.map(\.heartbeat.name) != configured.map(\.name) {
            faults.append("the watched heartbeats are not the configured ones")
        }
        // After a standstill, a review may be overdue.
        for watch in watches where wakeAt.map({ $0 <= max(watch.reviewAt, now) }) != true {
            faults.append("the review of heartbeat \(watch.heartbeat.name) has no timer")
        }
    }
}

extension InboundReserve {
    fileprivate func check(_ alerts: borrowing AlertTable, limit: Int, _ faults: inout [String]) {
        var total: Int = left
        // any order, the faults are sorted at the end
        for (alert, weight) in weights {
            total += weight
            if alerts.find(alert) == nil {
                faults.append("the inbound reserve has the unknown alert \(alert)")
            }
        }
        if left < 0 || total != limit { faults.append("the inbound reserve has \(left) of \(total) left") }
    }
}
