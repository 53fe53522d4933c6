import AMText

/// Alerts that are posted to this node.
extension AlertSharing {
    /// Adds a posted alert that is new in the table.
    mutating func add(_ alert: Alert, in slot: AlertSlot) {
        if peers.isEmpty, staysWithoutEntry(slot) { return }
        let hash = AlertRegister.hash(details: alert.details)
        add(SharedAlert(alert.fingerprint, details: hash, at: now.steady), in: slot)
        _ = post(slot, alert.times, receivedAt: alert.times.updatedAt, details: nil)
        // Send a resolved alert too: it may be firing at a peer from which this node has not heard.
        sendSoon(slot, until: alert.times.endsAt, isNews: true)
    }

    /// Puts a posted alert into the register of this node. Returns the resulting times.
    /// - Parameters:
    ///   - merged: the posted times merged with the times before.
    ///   - receivedAt: when it was posted.
    ///   - details: the details, if they changed.
    mutating func post(
        _ slot: AlertSlot, _ merged: AlertTimes, receivedAt: Timestamp, details: ArraySlice<UInt8>?
    ) -> AlertTimes {
        var times = merged
        times.updatedAt = receivedAt
        if peers.isEmpty, staysWithoutEntry(slot) { return times }
        guard var entry = entries[slot].take() else { return merged }
        let stamp = clock.stamp(at: now.wall, after: entry.newest)
        let hadNewest = entry.hasNewestDetails
        if entry.isWithheld { entry.confirm() }
        entry.updateDetails(details.map { AlertRegister.hash(details: $0) }, postedAt: stamp)
        // A peer may have received other details in between, so a firing alert's details are offered even if
        // unchanged.
        if makesOffers, !merged.isResolved(at: now.wall) { entry.needsBody = true }
        if makesOffers, !hadNewest { entry.settle(origins, makesOffers: true) }
        // Record an earlier resolution, so that it also applies to registers that this node lacks, as after a
        // restart.
        let followsEnd =
            entry.pending?.showsEnd(before: merged.startsAt) == true
            || entry.registers.all.contains { $0.showsEnd(before: merged.startsAt) }
        entry.pending = AlertRegister(
            origin: OriginTable.own, stamp: stamp, details: entry.details, times: times,
            followsEnd: followsEnd)
        entry.isRestored = false
        entry.postedAt = SharedAlert.second(of: now.steady)
        entry.refreshes = 0
        let effective = entry.registers.effective(pending: entry.pending, origins)?.times ?? merged
        if peers.isEmpty { entry.sendPending(origins, makesOffers: makesOffers) }
        entries[slot] = entry
        return effective
    }

    /// Schedules sending an update to the peers. A change of the alert's state is announced at once.
    /// Otherwise it is sent when the peers need the details or the refresh.
    mutating func sendSoon(_ slot: AlertSlot, until end: Timestamp, isNews: Bool, hasNewDetails: Bool = false)
    {
        guard !peers.isEmpty else { return }
        if makesOffers, !isNews, hasNewDetails || end > now.wall { offerSoon(slot) }
        sendRefresh(slot, until: end, isNews: isNews || hasNewDetails && !makesOffers)
    }

    /// Sends this node's register: as an announcement if `isNews`, otherwise when the peers need it.
    mutating func sendRefresh(_ slot: AlertSlot, until end: Timestamp, isNews: Bool) {
        guard isNews else { return refresh(slot, until: end, hasWaited: false) }
        // A peer may have dropped an alert that fires again.
        if end > now.wall { entries[slot]?.needsBody = true }
        announce(slot)
    }

    /// Adds an alert to the next batch. Without peers its last update is marked as sent, so that the next
    /// peer gets it through a comparison.
    mutating func queue(_ slot: AlertSlot, asNews isNews: Bool) {
        guard entries[slot] != nil else { return }
        if peers.isEmpty { return entries[taken: slot].sendPending(origins, makesOffers: makesOffers) }
        if isNews { entries[taken: slot].isChanged = true }
        guard !entries[taken: slot].isQueued else { return }
        entries[taken: slot].isQueued = true
        outbox.append(slot)
    }

    // MARK: Refreshes that can wait

    /// Sends a refresh when less than half of the time to the known `endsAt` is left, and in any case shortly
    /// before it. If all nodes receive the same updates, the first node sends the refresh and the others wait
    /// for it.
    private mutating func refresh(_ slot: AlertSlot, until end: Timestamp, hasWaited: Bool) {
        guard let shared = entries[slot]?.sharedEndsAt, end != shared,
            end > decisionTime || shared > decisionTime
        else { return }
        let left = shared - decisionTime
        // No wait if the alert ends earlier than the others know.
        let maxWait = end < shared ? .zero : left - limits.minRefreshLead
        let untilHalf = left - (end - shared)
        // With new details even the first node waits: a peer that the sender has not reached yet would fetch
        // them with its next comparison.
        let waitsForSender = makesOffers && entries[taken: slot].hasUnsharedDetails
        let stagger = limits.delayPerRank * (waitsForSender ? rank + 1 : rank)
        // If the update itself makes the refresh due, it does so on all nodes, so the stagger counts from the
        // update.
        let waitTime = min((hasWaited ? untilHalf : max(untilHalf, .zero)) + stagger, maxWait)
        if waitTime > limits.sweepSpacing {
            // An earlier update, which extended `endsAt` by less, may have scheduled the refresh for too
            // late.
            let isOvertaken = untilHalf <= limits.sweepSpacing
            if isOvertaken || !entries[taken: slot].isDelayed { delay(slot, by: waitTime) }
            return
        }
        queue(slot, asNews: false)
        scheduleBatch()
    }

    private mutating func delay(_ slot: AlertSlot, by span: GoDuration) {
        entries[taken: slot].isDelayed = true
        let second = (now.steady + span).nanoseconds / 1_000_000_000
        delayed[second, default: []].append(slot)
        firstDelayed = min(firstDelayed ?? second, second)
        scheduleDelayed()
    }

    /// Schedules the next check of refreshes that can wait.
    private mutating func scheduleDelayed() {
        guard let firstDelayed else { return }
        let at = max(SteadyTime(nanoseconds: firstDelayed * 1_000_000_000), now.steady)
        delayedCheckAt = min(delayedCheckAt ?? at, at)
    }

    /// Sends the refreshes that could wait until now.
    mutating func sendDelayed(_ reader: AlertReader) {
        delayedCheckAt = nil
        for slot in takeDelayed(until: now.steady) {
            refresh(slot, until: reader.alerts[slot].times.endsAt, hasWaited: true)
        }
        scheduleDelayed()
    }

    /// Adds all refreshes that can wait to the next batch.
    mutating func queueDelayed() {
        for slot in takeDelayed(until: SteadyTime(nanoseconds: .max)) { queue(slot, asNews: false) }
    }

    /// Removes the refreshes that could wait until `moment`, and returns the slots of those that the others
    /// do not know yet. The slot may belong to another alert by now, or the refresh may have been sent with
    /// another change.
    private mutating func takeDelayed(until moment: SteadyTime) -> [AlertSlot] {
        let second = moment.nanoseconds / 1_000_000_000
        var slots: [AlertSlot] = []
        for due in delayed.keys.filter({ $0 <= second }).sorted() {
            for slot in delayed.removeValue(forKey: due) ?? [] where entries[slot]?.isDelayed == true {
                entries[taken: slot].isDelayed = false
                let entry = entries[taken: slot]
                if entry.pending != nil, !entry.isQueued { slots.append(slot) }
            }
        }
        firstDelayed = delayed.keys.min()
        return slots
    }
}
