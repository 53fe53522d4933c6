import AMText

/// Alerts that are posted to this node.
extension AlertSharing {
    /// Adds a posted alert that is new in the table.
    mutating func add(_ alert: Alert, at slot: UInt32) {
        let hash = AlertRegister.hash(details: alert.details)
        add(SharedAlert(alert.fingerprint, details: hash, at: now.steady), at: slot)
        _ = post(slot, alert.times, receivedAt: alert.times.updatedAt, details: nil)
        // A resolved alert that no node knew needs no update.
        guard !alert.times.isResolved(at: decisionTime) else { return }
        sendSoon(slot, until: alert.times.endsAt, isNews: true)
    }

    /// Adds an alert that was restored from the journal. Its register keeps the time at which the alert was
    /// last received, so all changes made while this node was down are newer. If its sender gets extra time
    /// after the restart, only this node knows that.
    mutating func restore(_ alert: Alert, at slot: UInt32, written: AlertTimes) {
        let hash = AlertRegister.hash(details: alert.details)
        var entry = SharedAlert(alert.fingerprint, details: hash, at: now.steady)
        let stamp = HybridStamp(min(written.updatedAt, now.wall))
        var own = AlertRegister(origin: OriginTable.own, stamp: stamp, details: hash, times: written)
        _ = entry.registers.put(own, origins)
        if alert.times != written {
            own.times = alert.times
            entry.pending = own
            entry.isGrace = true
        }
        entry.isRestored = true
        entry.settle(origins)
        clock.receive(stamp, at: now.wall)
        add(entry, at: slot)
    }

    /// Puts a posted alert into the register of this node. Returns the resulting times.
    /// - Parameters:
    ///   - merged: the posted times merged with the times before.
    ///   - receivedAt: when it was posted.
    ///   - details: the details, if they changed.
    mutating func post(
        _ slot: UInt32, _ merged: AlertTimes, receivedAt: Timestamp, details: ArraySlice<UInt8>?
    ) -> AlertTimes {
        guard var entry = entries[Int(slot)].take() else { return merged }
        if let details {
            entry.details = AlertRegister.hash(details: details)
            entry.needsBody = true
        }
        var times = merged
        times.updatedAt = receivedAt
        let stamp = clock.stamp(at: now.wall, after: entry.newest)
        // Without an end in between, merging would have given the post the start of such a register.
        let followsEnd = entry.registers.all.contains {
            $0.times.startsAt < merged.startsAt && merged.startsAt < $0.times.endsAt
        }
        entry.pending = AlertRegister(
            origin: OriginTable.own, stamp: stamp, details: entry.details, times: times,
            followsEnd: followsEnd)
        entry.isGrace = false
        entry.isRestored = false
        entry.postedAt = now.steady.nanoseconds / 1_000_000_000
        entry.refreshes = 0
        let held = entry.registers.effective(pending: entry.pending, origins)?.times ?? merged
        if peers.isEmpty { entry.sendPending(origins) }
        entries[Int(slot)] = entry
        return held
    }

    /// Sends a post to the others: at once if it changes the alert, otherwise when they need the refresh.
    mutating func sendSoon(_ slot: UInt32, until end: Timestamp, isNews: Bool) {
        guard !peers.isEmpty else { return }
        if isNews {
            queue(slot, asNews: true)
            scheduleBatch()
        } else if let patience = refreshDelay(slot, until: end) {
            if patience <= limits.sweepSpacing {
                queue(slot, asNews: false)
                scheduleBatch()
            } else {
                delay(slot, to: now.steady + patience)
                scheduleDelayed()
            }
        }
    }

    /// Adds an alert to the next batch.
    private mutating func queue(_ slot: UInt32, asNews isNews: Bool) {
        guard !peers.isEmpty, entries[Int(slot)] != nil else { return }
        if isNews { entries[taken: Int(slot)].isChanged = true }
        guard !entries[taken: Int(slot)].isQueued else { return }
        entries[taken: Int(slot)].isQueued = true
        outbox.append(slot)
    }

    // MARK: Refreshes that can wait

    /// How long a refresh can wait: until less than half of the time to the known end is left, and in any
    /// case until shortly before that end. If all nodes receive the same posts, the first one sends the
    /// refresh and the others wait for it. nil: there is nothing to send, because the others already know a
    /// later end.
    private func refreshDelay(_ slot: UInt32, until end: Timestamp) -> GoDuration? {
        guard let shared = entries[Int(slot)]?.sharedEnd, end > decisionTime || shared > decisionTime else {
            return nil
        }
        if end == shared { return nil }
        // The alert ends earlier than the others know.
        if end < shared { return .zero }
        let left = shared - decisionTime
        let rank = Int64(peers.firstIndex { own < $0 } ?? peers.count)
        return min(left - (end - shared) + limits.turn * rank, left - limits.shortestLead)
    }

    private mutating func delay(_ slot: UInt32, to moment: SteadyTime) {
        guard entries[Int(slot)]?.isDelayed == false else { return }
        entries[taken: Int(slot)].isDelayed = true
        let second = moment.nanoseconds / 1_000_000_000
        delayed[second, default: []].append(slot)
        firstDelayed = min(firstDelayed ?? second, second)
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
            sendSoon(slot, until: reader.alerts[slot].times.endsAt, isNews: false)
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
    private mutating func takeDelayed(until moment: SteadyTime) -> [UInt32] {
        let second = moment.nanoseconds / 1_000_000_000
        var slots: [UInt32] = []
        for due in delayed.keys.filter({ $0 <= second }).sorted() {
            for slot in delayed.removeValue(forKey: due) ?? [] where entries[Int(slot)]?.isDelayed == true {
                entries[taken: Int(slot)].isDelayed = false
                let entry = entries[taken: Int(slot)]
                if entry.pending != nil, !entry.isGrace, !entry.isQueued { slots.append(slot) }
            }
        }
        firstDelayed = delayed.keys.min()
        return slots
    }
}
