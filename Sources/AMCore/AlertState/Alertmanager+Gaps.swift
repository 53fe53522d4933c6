internal import AMText

/// What the engine does after a gap, when it hears from senders and peers again.
extension Alertmanager {
    /// Call when a gap is over.
    mutating func resumeAfterGap() {
        // Gaps only affect stored alerts, so an empty node skips the write.
        // Scene: `a node without alerts writes no gap`
        if tables.alerts.count > 0 { writeGaps() }
        logByAlert = LogByAlert()
        // A group gets the hash of its key at its first flush. If the node stood still during `group_wait`,
        // the log entries of peers come before that, and must find the group.
        // Scene: `a node that stood still during group_wait learns that a peer has resolved the alert`
        for group in tables.groups.slots.indices where tables.groups.slots[group]?.keyHash == 0 {
            tables.groups[group].keyHash = TextHash.of(tables.key(of: group))
        }
        endUnconfirmedPages()
    }

    /// Call when a new alert arrives from a peer. If its last update is older than a gap that is not in the
    /// journal, the node would not know after a restart why the alert has expired, and would report it as
    /// resolved.
    /// Scene: `an alert that a new node got from a peer stays unconfirmed over its restart`
    mutating func writeGaps(ifTheyAffect times: AlertTimes) {
        if !tables.hearing.isWritten, tables.hearing.gap(after: times) != nil { writeGaps() }
    }

    private mutating func writeGaps() {
        out.changes.append(.gaps(tables.hearing.gaps))
        tables.hearing.isWritten = true
    }

    /// Corrects the merged times of an unconfirmed alert that is posted again. The merge treats the stored
    /// alert as resolved, but it has only expired, so the update continues or resolves the same incident.
    func confirm(_ slot: AlertSlot, by posted: AlertTimes, _ merged: inout AlertTimes) {
        let old = tables.alerts[slot].times
        // The update may say that the alert resolved during the gap. Of two past `endsAt` the merge keeps the
        // later, which here is only the time at which the stored alert expired.
        // Scene: `an unconfirmed alert resolves with the endsAt of its sender`
        (merged.endsAt, merged.endOffset) = (posted.endsAt, posted.endOffset)
        // After a long time without updates, such as a weekend, this is a new incident and its escalation
        // restarts.
        // Scene: `an incident that begins after a long gap has its own start`
        let grace = tables.hearing.hasResolveGrace(old) ? options.resolveGrace : .zero
        guard now.wall <= max(old.updatedAt + options.limits.maxUnconfirmedTime, old.endsAt) + grace else {
            return
        }
        // Without on-call nothing depends on `startsAt`, so it is the sender's, as in Alertmanager.
        // Scene: `without on-call, a confirmed alert has the startsAt of its sender`
        guard tables.alerts[slot].groups.contains(where: { onCall.watches[$0] != nil }) else { return }
        // A Prometheus that has restarted too posts a later `startsAt`. Acknowledgements and escalation steps
        // identify an incident by its start, and would page again.
        // Scene: `a restart of sender and server together sends nothing`
        guard old.beganAt < merged.startsAt else { return }
        // A peer was still notifying after the stored alert had expired, so it has the sender's `startsAt`.
        // If this node kept the old one, the nodes would disagree about which acknowledgements cover the
        // alert.
        // Scene: `an alert has the start of its sender if a peer has notified since it expired`
        if let gap = tables.hearing.gap(after: old) {
            let expiredAt = max(old.endsAt + grace, gap.begin)
            let entries = tables.alerts[slot].groups.flatMap { tables.logEntries(of: $0) }
            if entries.contains(where: { expiredAt < $0.timestamp && $0.timestamp <= gap.end }) { return }
        }
        (merged.startsAt, merged.startOffset) = (old.beganAt, old.startOffset)
    }

    /// Resolves the unheard alerts for which a peer has sent the resolved notification while this node was
    /// away, or during their resolve grace. The peer's entry no longer lists them as firing, so they would page as new ones.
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
                guard let gap = tables.hearing.gap(after: times) else {
                    // The peer has a shorter grace, or has got a resolving post that this node missed.
                    // Scene: `the resolved notification of a peer ends the grace, and the next post pages`
                    if tables.life(of: slot, at: now.wall) == .unconfirmed, times.updatedAt < reported {
                        resolve(slot, backdatedTo: times.endsAt)
                    }
                    continue
                }
                // A peer has shared an update from during the gap. It comes from the sender, so until it
                // expires it overrides any log entry.
                // Scene: `a shared post from during the gap counts more than a resolved notification`
                guard times.updatedAt <= gap.begin || times.isResolved(at: now.wall) else { continue }
                // A "resolved" from before the last contact belongs to the incident before this one.
                // Scene: `a resolved notification from before the last post resolves nothing`
                let lastContact = max(tables.hearing.lastContact(with: times), times.updatedAt)
                if lastContact < reported { resolve(slot, backdatedTo: lastContact) }
            }
        }
    }

    /// Call when a peer has reported resolutions in a group. The search visits all groups, so it runs once
    /// for all entries that arrive within `Limits.reviewDelay`.
    mutating func endGracesSoon(inGroup key: UInt64) {
        if groupsResolvedByPeers.isEmpty {
            timers.add(.endGraces, at: now.steady + options.limits.reviewDelay)
        }
        groupsResolvedByPeers.insert(key)
    }

    /// Resolves an alert on this node only. It is backdated to this node's last contact, so that any later
    /// update wins the merge.
    mutating func resolve(_ slot: AlertSlot, backdatedTo lastContact: Timestamp) {
        var times = tables.alerts[slot].times
        (times.startsAt, times.endsAt, times.updatedAt) = (
            min(times.startsAt, lastContact), lastContact, lastContact
        )
        _ = setTimes(slot, times)
        out.changes.append(.refresh([Change.Refresh(slot: slot, times: times)]))
        // Sharing still has the firing copy from before the gap, and would bring it back to the peers.
        // Scene: `a node passes on no firing copy of an alert that a peer has reported as resolved`
        sharing?.withhold(tables.alerts[slot], in: slot, askingFor: tables.hearing.senderGrace)
    }

    /// Drops this node's log entries that the peers have replaced and forgotten.
    ///
    /// The node was away for a day. A peer has sent the resolved notification, and its entry has expired. The
    /// entry here still says "firing", and would cause a second one.
    /// Scene: `a node with an old volume repeats no end that its peer has reported and forgotten`
    mutating func forgetEntries(outlivedBy others: [LogEntry]) {
        let hearing = tables.hearing
        let notified = others.filter { hearing.wasAway(at: $0.timestamp) }.map {
            ($0.key.receiver, $0.timestamp)
        }
        let notifiedAt = Dictionary(notified) { max($0, $1) }
        func isKept(_ entry: LogEntry) -> Bool {
            guard entry.key.isOfGroup else { return true }
            // It had expired before the gap, and stayed because its alerts are muted or acknowledged. Peers
            // keep such an entry too, without passing it on.
            // Scene: `an entry that had expired under a silence before the gap is kept for the resolved
            // notification`
            if entry.expiresAt < hearing.latest.begin { return true }
            // Only a later notification to the same receiver shows that a peer was running. If the whole
            // cluster was down, the resolved notification is still owed.
            // Scene: `an entry that expired while all nodes were down is kept for the resolved notification`
            return notifiedAt[entry.key.receiver] ?? .zero < entry.expiresAt
        }
        for key in tables.notificationLog.collect(now: hearing.resumedAt, except: [], keeping: isKept) {
            out.changes.append(.dropLogEntry(key: key))
        }
    }
}
