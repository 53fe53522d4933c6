internal import AMGossip
internal import AMText

/// The invariants of alert sharing. The queues may name free or reused slots, because each slot is checked when
/// it leaves.
extension AlertSharing {
    func brokenInvariants(_ alerts: borrowing AlertTable) -> [String] {
        var faults: [String] = []
        for slot in alerts.slots.indices { check(slot, alerts, &faults) }
        if lacksEntries, !peers.isEmpty {
            faults.append("alerts lack their entries although there are peers")
        }
        if !outbox.isEmpty, sendAt == nil { faults.append("alerts wait to be shared and have no timer") }
        if firstDelayed != delayed.keys.min() || firstDelayed != nil && delayedCheckAt == nil {
            faults.append("refreshes are delayed and have no timer")
        }
        if offerAt == nil, !offers.isEmpty || !offers.owedReplies.isEmpty {
            faults.append("offers or their responses wait and have no timer")
        }
        if links.count != peers.count {
            faults.append("there are \(links.count) links to \(peers.count) peers")
        }
        for name in peers where links[name]?.isBalanced != true {
            faults.append("the link to \(name) is missing or miscounts its records")
        }
        // any order, the faults are sorted at the end
        for (name, peer) in known where peer.steps != nil && links[name] == nil {
            faults.append("a comparison is scheduled with \(name), which is no peer")
        }
        return faults
    }

    private func check(_ slot: AlertSlot, _ alerts: borrowing AlertTable, _ faults: inout [String]) {
        guard let alert = alerts.slots[slot] else {
            if entry(slot) != nil || restored.contains(slot) || endedEarly.contains(slot) {
                faults.append("the free slot \(slot) has sharing state")
            }
            return
        }
        guard let entry = entry(slot) else {
            if !lacksEntries { faults.append("alert \(slot) has no entry to share") }
            return
        }
        if entry.fingerprint != alert.fingerprint
            || entry.details != AlertRegister.hash(details: alert.details)
        {
            faults.append("alert \(slot) is shared with other labels or details")
        }
        if entry.isWithheld, !entry.registers.isEmpty || entry.pending != nil {
            faults.append("alert \(slot) is withheld and has registers")
        }
        if entry.isQueued, !outbox.contains(slot), !announcements.checks.contains(where: { $0.slot == slot })
        {
            faults.append("alert \(slot) is marked as queued and is in no queue")
        }
        if entry.isDelayed, !delayed.values.contains(where: { $0.contains(slot) }) {
            faults.append("the refresh of alert \(slot) is marked as delayed and is not scheduled")
        }
    }
}

extension PeerLink {
    /// Whether the counters agree with the messages in flight, and the queues with their sets. A counter that
    /// is too high would close the window forever.
    fileprivate var isBalanced: Bool {
        var (sent, unwritten, answers) = (0, 0, 0)
        // any order, these are sums
        for (_, flight) in flights {
            if flight.departure == nil { unwritten += flight.bytes } else { sent += flight.bytes }
            if flight.isAnswer { answers += 1 }
        }
        return (sent, unwritten, answers) == (sentBytes, unwrittenBytes, answersInFlight)
            && queues.allSatisfy {
                $0.order.isEmpty ? $0.members.isEmpty : $0.order.sorted() == $0.members.slots
            }
    }
}
