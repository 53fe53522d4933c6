import AMText

/// Records the alerts that are posted to this node, and decides when to send them to the peers.
/// `AlertSharing` defines the terms.
extension AlertSharing {
    /// Adds a posted alert that is new in the table.
    mutating func add(_ alert: Alert, in slot: AlertSlot) {
        if peers.isEmpty, staysWithoutEntry(slot) { return }
        let hash = AlertRegister.hash(details: alert.details)
        add(SharedAlert(alert.fingerprint, details: hash, at: now.steady), in: slot)
        _ = post(slot, alert.times, receivedAt: alert.times.updatedAt, details: nil)
        // Send it even if it is resolved: a peer may have it as firing, without this node knowing.
        sendSoon(slot, until: alert.times.endsAt, isNews: true)
    }

    /// Stores a posted update as this node's register (its version of the alert).
    /// - Parameters:
    ///   - merged: The posted times, merged with the alert's previous times.
    ///   - receivedAt: When the update was posted.
    ///   - details: The annotations and generator URL, or nil if they did not change.
    /// - Returns: The alert's times after merging the registers of all nodes.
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
        // Offer a firing alert's details even if they are unchanged here, because different ones may have
        // been posted to a peer since the last update.
        if !merged.isResolved(at: now.wall) { entry.needsBody = true }
        if !hadNewest { entry.updateMarkAndEnd(origins) }
        // If the alert was resolved before this update began, the update starts a new incident. Record that
        // in the register, because a peer may still have a firing register of the old incident. Merging with
        // that register would otherwise give the new incident the old `startsAt`.
        let followsResolution =
            entry.pending?.showsResolution(before: merged.startsAt) == true
            || entry.registers.all.contains { $0.showsResolution(before: merged.startsAt) }
        entry.pending = AlertRegister(
            origin: OriginTable.own, stamp: stamp, details: entry.details, times: times,
            followsResolution: followsResolution)
        entry.postedAt = SharedAlert.second(of: now.steady)
        entry.refreshes = 0
        let effective = entry.registers.effective(pending: entry.pending, origins)?.times ?? merged
        if peers.isEmpty { entry.sendPending(origins) }
        entries[slot] = consume entry
        return effective
    }

    /// Schedules sending an update to the peers. It is announced if the alert began or was resolved
    /// (`isNews`). Otherwise it is sent when a peer requests the new details or needs the new `endsAt`.
    mutating func sendSoon(_ slot: AlertSlot, until end: Timestamp, isNews: Bool, hasNewDetails: Bool = false)
    {
        guard !peers.isEmpty else { return }
        if !isNews, hasNewDetails || end > now.wall { offerSoon(slot) }
        sendRefresh(slot, until: end, isNews: isNews)
    }

    /// Sends this node's version of an alert: as an announcement if `isNews`, otherwise before the `endsAt`
    /// that the peers know.
    mutating func sendRefresh(_ slot: AlertSlot, until end: Timestamp, isNews: Bool) {
        guard isNews else { return refresh(slot, until: end, hasWaited: false) }
        // If the alert fires again, include its labels and details, because a peer may have deleted it while
        // it was resolved.
        if end > now.wall { entries[slot]?.needsBody = true }
        announce(slot)
    }

    /// Adds an alert to the next batch. If there are no peers, marks its last update as sent instead, so that
    /// a peer that joins later gets it when the two nodes compare their alerts.
    mutating func queue(_ slot: AlertSlot, asNews isNews: Bool) {
        guard entries[slot] != nil else { return }
        if peers.isEmpty { return entries[taken: slot].sendPending(origins) }
        if isNews { entries[taken: slot].isChanged = true }
        guard !entries[taken: slot].isQueued else { return }
        entries[taken: slot].isQueued = true
        outbox.append(slot)
    }

    // MARK: Refreshes that can wait

    /// Sends or schedules a refresh, which tells the peers the alert's new `endsAt` (`end`).
    ///
    /// The refresh can wait while the peers' `endsAt` is far away. If the new `endsAt` is 4 minutes away, it
    /// is due when theirs is 2 minutes away (half as far). It is always sent before theirs passes.
    ///
    /// Each node waits a little longer than the one before it (the *stagger*). So if all nodes get the same
    /// updates, only the first sends the refresh.
    private mutating func refresh(_ slot: AlertSlot, until end: Timestamp, hasWaited: Bool) {
        guard let shared = entries[slot]?.sharedEndsAt, end != shared,
            end > decisionTime || shared > decisionTime
        else { return }
        let left = shared - decisionTime
        // Do not wait if the alert now ends earlier than the peers think.
        let maxWait = end < shared ? .zero : left - limits.minRefreshLead
        let untilHalf = left - (end - shared)
        // If the details are new, the first node waits too, so that the sender has time to post them to the
        // peers. A refresh contains the hash of the details. So a peer that got the refresh first would find
        // its own details outdated, and fetch the new ones needlessly.
        let waitsForSender = entries[taken: slot].hasUnsharedDetails
        let stagger = limits.delayPerRank * (waitsForSender ? rank + 1 : rank)
        // If the refresh is already overdue when the update arrives, count the stagger from now. Otherwise
        // all nodes that got the update would send at once.
        let waitTime = min((hasWaited ? untilHalf : max(untilHalf, .zero)) + stagger, maxWait)
        if waitTime > limits.sweepSpacing {
            // If `isDelayed` is set, an earlier update has already scheduled a check of this refresh, which
            // is normally enough. But if only the stagger is left to wait, that check may come too late, so
            // schedule another.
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

    /// Removes the refreshes that were delayed until `moment` or earlier, and returns the slots that still
    /// have an unsent update. A slot may have none, because it now belongs to another alert or the refresh
    /// was sent with another change.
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
