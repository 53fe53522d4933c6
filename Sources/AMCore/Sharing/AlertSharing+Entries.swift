import AMText

/// Creates the entries (`SharedAlert`) of alerts that were restored from the journal, or posted while the
/// node had no peers.
///
/// While a node is alone, the alert table has everything that is known of an alert: the times and details of
/// its last update. So such an alert gets its entry only when another node appears.
extension AlertSharing {
    /// Adds an alert that was restored from the journal. Its register keeps the time at which the alert was
    /// last received, so all changes made while this node was down are newer.
    mutating func restore(_ alert: Alert, in slot: AlertSlot) {
        clock.receive(HybridStamp(min(alert.times.updatedAt, now.wall)), at: now.wall)
        lacksEntries = true
        restored.insert(slot)
        // A peer that missed the resolution treats the alert as firing until its previous `endsAt`. The
        // journal does not have that time, so assume that it is far ahead. Alerts in `endedEarly` are kept
        // for longer, so that they can still override such a peer's copy.
        if alert.times.isEndedBySender { endedEarly.insert(slot) }
    }

    /// Withholds an alert from the peers because its times may be outdated, and asks them for their copy.
    mutating func withhold(_ alert: Alert, in slot: AlertSlot, askingFor span: GoDuration) {
        forget(slot)
        var entry = SharedAlert(
            alert.fingerprint, details: AlertRegister.hash(details: alert.details), at: now.steady)
        entry.withhold(
            lastPost: HybridStamp(min(alert.times.updatedAt, now.wall)), askingUntil: now.wall + span)
        add(entry, in: slot)
    }

    /// Records an update on a node without peers. Returns whether the alert needs no entry.
    mutating func staysWithoutEntry(_ slot: AlertSlot) -> Bool {
        guard slot >= entries.endIndex || entries[slot]?.isWithheld != false else { return false }
        forget(slot)
        lacksEntries = true
        return true
    }

    /// Gives every alert an entry.
    mutating func completeEntries(_ reader: AlertReader) {
        guard lacksEntries else { return }
        reader.alerts.slots.forEach { slot, alert in
            guard let alert, slot >= entries.endIndex || entries[slot] == nil else { return }
            let entry = makeEntry(alert, isRestored: restored.contains(slot))
            add(entry, in: slot)
        }
        lacksEntries = false
        restored = SlotSet()
    }

    private mutating func makeEntry(_ alert: Alert, isRestored: Bool) -> SharedAlert {
        let times = alert.times
        let hash = AlertRegister.hash(details: alert.details)
        let stamp = HybridStamp(min(times.updatedAt, now.wall) + (isRestored ? .zero : clock.shift))
        var entry = SharedAlert(alert.fingerprint, details: hash, at: now.steady)
        // The `startsAt` in the journal was already merged with the peers' versions. So if a peer has an
        // older register with an earlier start, it belongs to a previous incident. `followsResolution` makes
        // merging ignore that start.
        let own = AlertRegister(
            origin: OriginTable.own, stamp: stamp, details: hash, times: times, followsResolution: isRestored)
        _ = entry.registers.put(own, origins)
        entry.detailsAt = stamp
        entry.isRestored = isRestored
        entry.updateMarkAndEnd(origins, makesOffers: makesOffers)
        return entry
    }
}
