internal import AMText

/// What the engine does after a gap, which is a period in which the node could not receive alerts. Stored
/// alerts and log entries may be outdated then, until senders and peers correct them.
extension Alertmanager {
    /// Call when a gap is over.
    mutating func resumeAfterGap() {
        // Gaps only affect stored alerts, so an empty node skips the write.
        // Scene: `a node without alerts writes no gap`
        if tables.alerts.count > 0 { writeGaps() }
        logByAlert = LogByAlert()
        // A group normally gets the hash of its key at its first flush. Set it now: if the process was
        // suspended during `group_wait`, the peers' log entries arrive earlier, and find the group by it.
        // Scene: `a node that stood still during group_wait learns that a peer has resolved the alert`
        for group in tables.groups.slots.indices where tables.groups.slots[group]?.keyHash == 0 {
            tables.groups[group].keyHash = TextHash.of(tables.key(of: group))
        }
        endUnconfirmedPages()
    }

    /// Call when a new alert arrives from a peer. Writes the gaps to the journal if they are not there yet
    /// and the alert was last updated before the end of one. Otherwise a restarted node would not know that
    /// it may have missed an update, and would report the expired alert as resolved.
    /// Scene: `an alert that a new node got from a peer stays unconfirmed over its restart`
    mutating func writeGaps(ifTheyAffect times: AlertTimes) {
        if !tables.gapTracker.isWritten, tables.gapTracker.gap(after: times) != nil { writeGaps() }
    }

    private mutating func writeGaps() {
        out.changes.append(.gaps(tables.gapTracker.gaps))
        tables.gapTracker.isWritten = true
    }

    /// Corrects the merged times of an unconfirmed alert that is posted again. The merge treats the stored
    /// alert as resolved, but it has only expired, so the update continues or resolves the same incident.
    mutating func confirm(_ slot: AlertSlot, by posted: AlertTimes, _ merged: inout AlertTimes) {
        let old = tables.alerts[slot].times
        for group in tables.alerts[slot].groups where tables.groups[group].expiriesSeenAt != .zero {
            tables.groups[group].returns[slot] = posted.startsAt
        }
        // Use the posted `endsAt`, because the update may say that the alert resolved during the gap. If both
        // `endsAt` have passed, the merge keeps the later one. That may be the stored one, which only says
        // when the alert expired.
        // Scene: `an unconfirmed alert resolves with the endsAt of its sender`
        (merged.endsAt, merged.endOffset) = (posted.endsAt, posted.endOffset)
        // If the alert had no update for a long time, such as a weekend, keep the posted start: this is a new
        // incident, and its escalation restarts.
        // Scene: `an incident that begins after a long gap has its own start`
        let grace = tables.gapTracker.hasResolveGrace(old) ? options.resolveGrace : .zero
        guard now.wall <= max(old.updatedAt + options.limits.maxUnconfirmedTime, old.endsAt) + grace else {
            return
        }
        // A start after the end of a silence makes this a new incident (`IncidentEnd.init(hiddenBy:)`).
        let silences = tables.alerts[slot].silences.map { tables.silences.slots[taken: $0] }
        let begun = silences.filter { $0.purpose == .mute && $0.startsAt <= now.wall }
        let ended = begun.filter { $0.endsAt <= now.wall }
        // That is right for a job that has expired during the silence. With a grace, `Withheld.dropped` has that case.
        // Scene: `a job that expires under a silence after a restart pages again`
        if grace == .zero, ended.contains(where: { $0.startsAt <= old.endsAt && old.endsAt < $0.endsAt }) {
            return
        }
        // It is wrong for an alert that has outlasted all its silences.
        // Scene: `an earlier silence does not make a return a new incident`
        // Scene: `an earlier silence does not hide a failure that begins under a later one`
        let hasOutlastedSilence =
            grace > .zero && !begun.isEmpty && begun.allSatisfy { $0.endsAt <= old.endsAt }
        // Otherwise only on-call depends on `startsAt`. Without it, keep the sender's, as Alertmanager does.
        // Scene: `without on-call, a confirmed alert has the startsAt of its sender`
        guard hasOutlastedSilence || tables.alerts[slot].groups.contains(where: { onCall.watches[$0] != nil })
        else { return }
        // Go back to the stored start if it is earlier. A Prometheus that has restarted too posts a
        // later `startsAt`, which acknowledgements and escalation steps would treat as a new incident.
        // Scene: `a restart of sender and server together sends nothing`
        guard old.beganAt < merged.startsAt else { return }
        // But if the receiver has been told of its resolution, this is a new incident, which must page.
        // Scene: `an alert that returns after its resolution was sent loses its acknowledgement`
        if tables.hasResolvedExpiry(of: slot, at: now.wall) { return }
        // And if a peer notified the group during the gap, after the stored alert had expired, that peer has
        // the sender's `startsAt`. Then keep it here too, or the nodes would disagree about which
        // acknowledgements cover the alert.
        // Scene: `an alert has the start of its sender if a peer has notified since it expired`
        if let gap = tables.gapTracker.gap(after: old) {
            let expiredAt = max(old.endsAt + grace, gap.begin)
            let entries = tables.alerts[slot].groups.flatMap { tables.logEntries(of: $0) }
            if entries.contains(where: { expiredAt < $0.timestamp && $0.timestamp <= gap.end }) { return }
        }
        (merged.startsAt, merged.startOffset) = (old.beganAt, old.startOffset)
    }

    /// Resolves the alerts that a peer has reported as resolved while this node was away, unless they
    /// have been posted since. The peer's log entry no longer lists them as firing, so this node would page for
    /// them as if they were new.
    /// Scene: `a node that stood still during group_wait learns that a peer has resolved the alert`
    /// - Parameter keys: Hashes of the group keys of new log entries.
    mutating func resolveAlertsReportedByPeers(inGroups keys: Set<UInt64>) {
        for group in tables.groups.slots.indices {
            guard let key = tables.groups.slots[group]?.keyHash, keys.contains(key) else { continue }
            var resolvedByPeerAt: [UInt64: Timestamp] = [:]
            for entry in tables.logEntries(of: group).sorted(by: { $0.timestamp < $1.timestamp }) {
                for hash in entry.resolved { resolvedByPeerAt[hash] = entry.timestamp }
                // Integrations may disagree, so the newest entry wins. For example, one has been failing
                // since its resolved notification, while another was notified that the alert fires again.
                // Scene: `the latest entry of any integration says whether an unheard alert fires`
                for hash in entry.firing { resolvedByPeerAt[hash] = nil }
            }
            for slot in tables.groups[group].alerts where !tables.isResolved(slot, at: now.wall) {
                let times = tables.alerts[slot].times
                guard let reported = resolvedByPeerAt[tables.hash(of: slot)] else { continue }
                // An expired alert keeps its grace, because the peer may have ended that only in this group.
                // Scene: `a peer's resolution in one group leaves the grace in the others`
                guard let gap = tables.gapTracker.gap(after: times),
                    tables.expiry(of: times, at: now.wall) == nil
                else { continue }
                // If a peer has shared an update from during the gap, trust that update until it expires. It
                // comes from the sender, so it overrides any log entry.
                // Scene: `a shared post from during the gap counts more than a resolved notification`
                guard times.updatedAt <= gap.begin || times.isResolved(at: now.wall) else { continue }
                // Ignore a resolved notification from before the last moment at which this node knew that the
                // alert was firing. That notification was about an earlier incident.
                // Scene: `a resolved notification from before the last post resolves nothing`
                let lastContact = max(tables.gapTracker.lastContact(with: times), times.updatedAt)
                if lastContact < reported { resolve(slot, backdatedTo: lastContact) }
            }
        }
    }

    /// Resolves an unconfirmed alert before its resolve grace is over.
    mutating func endGrace(of slot: AlertSlot) {
        let times = tables.alerts[slot].times
        // Report the end first, because the backdated times look like a sender's resolution.
        // Scene: `the history shows a grace that is cut short as an expiry`
        events?.reportEnd(slot, times, tables, at: now.wall)
        resolve(slot, backdatedTo: times.endsAt)
    }

    /// Resolves an alert on this node only. The resolution is backdated to `lastContact`, when the node last
    /// knew that the alert was firing, so that any later update wins the merge.
    private mutating func resolve(_ slot: AlertSlot, backdatedTo lastContact: Timestamp) {
        var times = tables.alerts[slot].times
        (times.startsAt, times.endsAt, times.updatedAt) = (
            min(times.startsAt, lastContact), lastContact, lastContact
        )
        _ = setTimes(slot, times)
        out.changes.append(.refresh([Change.Refresh(slot: slot, times: times)]))
        // Stop sharing the alert, because `AlertSharing` still has its old times, and would send it to the
        // peers as firing.
        // Scene: `a node passes on no firing copy of an alert that a peer has reported as resolved`
        let stored: Alert = tables.alerts[slot]
        sharing?.withhold(stored, in: slot, askingFor: tables.gapTracker.resendWindow)
    }

    /// Drops this node's expired log entries that must be outdated. A peer may have replaced such an entry
    /// while this node was away. If the peer's entry has expired too, this node never receives it.
    ///
    /// For example, this node was away for a day. A peer has sent the resolved notification, and the peer's
    /// entry has expired. This node's entry still says "firing", and would cause a second resolved
    /// notification.
    /// Scene: `an entry that expired while a peer was notifying causes no second resolved notification`
    mutating func forgetEntries(outlivedBy others: [LogEntry]) {
        let gapTracker = tables.gapTracker
        let notified = others.filter { gapTracker.wasAway(at: $0.timestamp) }.map {
            ($0.key.receiver, $0.timestamp)
        }
        let notifiedAt = Dictionary(notified) { max($0, $1) }
        func isKept(_ entry: LogEntry) -> Bool {
            guard entry.key.isOfGroup else { return true }
            // Keep an entry that had already expired before the gap. It was kept then because its alerts are
            // muted or acknowledged, and peers keep such an entry too, without passing it on.
            // Scene: `an entry that had expired under a silence before the gap is kept for the resolved
            // notification`
            if entry.expiresAt < gapTracker.latest.begin { return true }
            // Keep the entry unless a peer notified the same receiver after the entry expired, which shows
            // that a peer was running. If the whole cluster was down, the resolved notification is still due.
            // Scene: `an entry that expired while all nodes were down is kept for the resolved notification`
            return notifiedAt[entry.key.receiver] ?? .zero < entry.expiresAt
        }
        for key in tables.notificationLog.collect(now: gapTracker.resumedAt, except: [], keeping: isKept) {
            out.changes.append(.dropLogEntry(key: key))
        }
    }
}

extension Tables {
    /// Whether the receiver of one of an expired alert's routes no longer waits for its resolution.
    fileprivate func hasResolvedExpiry(of slot: AlertSlot, at now: Timestamp) -> Bool {
        guard let expiredAt = expiry(of: alerts[slot].times, at: now) else { return false }
        return alerts[slot].groups.contains { group in
            let own = ownRecipient(of: route(of: group), at: now)
            return own.integrations.contains {
                guard $0.sendResolved, let entry = notificationLog[LogKey(key(of: group), own, $0)] else {
                    return false
                }
                // An alert that was muted stays open in the entry that has closed its incident.
                return entry.timestamp >= expiredAt
                    && !(entry.isIncidentOpen && entry.openAlerts.contains(hash(of: slot)))
            }
        }
    }
}
