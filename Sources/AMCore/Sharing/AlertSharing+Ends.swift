import AMText

/// Keeps resolved alerts for as long as a peer may bring back a copy that still fires.
extension AlertSharing {
    mutating func markPeerMissing() { peerMissingAt = now.steady }

    /// Updates `endedEarly` for an alert that was just resolved. `former` is its `endsAt` before the
    /// resolution, and a peer that missed the resolution treats the alert as firing until then. If that is
    /// more than `resolvedRetention` away, the alert is added, so that it can be kept for longer.
    mutating func updateEndedEarly(of slot: AlertSlot, insteadOf former: Timestamp) {
        if former > now.wall + limits.resolvedRetention {
            endedEarly.insert(slot)
        } else {
            endedEarly.remove(slot)
        }
    }

    /// Whether a resolved alert must be kept. It is always kept while its resolution waits for the next batch.
    /// After that it is kept for at most `retention`, and only if some node's version still fires, a peer went
    /// missing recently, or its times wait for a link. That wait needs the bound too, because a peer behind a
    /// firewall may never accept them.
    func isNeeded(_ slot: AlertSlot, _ times: AlertTimes, retention: GoDuration) -> Bool {
        if entry(slot)?.isQueued == true { return true }
        let firesAtPeer = entry(slot)?.registers.all.contains { $0.times.endsAt > now.wall } == true
        let span =
            firesAtPeer || endedEarly.contains(slot) ? retention : min(limits.resolvedRetention, retention)
        guard now.wall - max(times.endsAt, times.updatedAt) < span else { return false }
        return firesAtPeer || peerMissingAt.map { now.steady - $0 < span } == true
            || links.values.contains { $0.hasQueuedTimes(of: slot) }
    }
}
