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
        // Add a resolved alert to `endedEarly`, so that it can be kept for longer. A peer that missed the
        // resolution has a copy that fires until the alert's previous `endsAt`, and the resolved alert is
        // needed to override that copy. The journal does not store that `endsAt`, so assume that it is far
        // ahead.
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

    /// Returns whether an alert that is posted to a node without peers can do without an entry. It can if it
    /// has no entry yet, or only a withheld one, which is removed here. `completeEntries` creates the entry
    /// when a peer appears.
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
        // Merging normally keeps the earliest `startsAt` of all registers. But a restored `startsAt` is
        // already the result of merging, so an older register with an earlier start belongs to a previous
        // incident. Setting `followsResolution` makes merging ignore the start of such a register.
        let own = AlertRegister(
            origin: OriginTable.own, stamp: stamp, details: hash, times: times, followsResolution: isRestored)
        _ = entry.registers.put(own, origins)
        entry.detailsAt = stamp
        entry.updateMarkAndEnd(origins)
        return entry
    }
}
