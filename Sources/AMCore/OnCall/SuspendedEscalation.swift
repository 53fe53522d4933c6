internal import AMText

/// An escalation that stopped because its alerts were resolved or had expired. It is kept, in memory only, so
/// that it can continue if one of those alerts returns before the receiver has been told of its end.
struct SuspendedEscalation: Sendable {
    let escalation: Escalation
    /// The watch's `handledUpTo` when the escalation stopped.
    let handledUpTo: Timestamp
    private let stoppedAt: Timestamp
    /// The `endsAt` of each alert of the group that does not fire, by the alert's hash.
    private var ends: [UInt64: Timestamp] = [:]

    init(_ watch: GroupWatch, of group: GroupIndex, _ tables: Tables, at now: Timestamp) {
        (escalation, handledUpTo, stoppedAt) = (watch.escalation, watch.handledUpTo, now)
        for slot in tables.groups[group].alerts where tables.life(of: slot, at: now) != .firing {
            ends[tables.hash(of: slot)] = tables.alerts[slot].times.endsAt
        }
    }

    /// Forgets the alerts that have returned muted or acknowledged. The end of that starts a new escalation.
    /// Scene: `an alert that returns while it is inhibited starts the timer again`
    mutating func forgetMutedAlerts(of group: GroupIndex, _ review: EscalationReview, _ tables: Tables) {
        let notFree: Set<UInt64> = Set(review.otherAlerts.map(\.hash))
        for slot in tables.groups[group].alerts where tables.life(of: slot, at: review.now) == .firing {
            let hash: UInt64 = tables.hash(of: slot)
            if notFree.contains(hash) { ends[hash] = nil }
        }
    }

    func continues(by review: EscalationReview) -> Bool {
        review.freeAlerts.contains { alert in
            guard let end = ends[alert.hash] else { return false }
            return isRepeated(alert, despite: end, review) || hasOnlyDipped(alert, at: end, review)
        }
    }

    /// Whether the alert fires again with a start before its old `endsAt`, as from a second sender, and the
    /// receiver has not been sent its resolution.
    private func isRepeated(
        _ alert: EscalationReview.FreeAlert, despite end: Timestamp, _ review: EscalationReview
    ) -> Bool {
        guard !alert.freeSince.isZero, alert.freeSince < end else { return false }
        return !review.sent.contains {
            $0.entry.key.receiver.sameBytes(as: review.receiver.name) && $0.entry.timestamp >= stoppedAt
                && $0.entry.resolved.contains(alert.hash)
        }
    }

    /// Whether the alert has begun again, but the receiver still has it as firing and gets no new page.
    private func hasOnlyDipped(
        _ alert: EscalationReview.FreeAlert, at end: Timestamp, _ review: EscalationReview
    ) -> Bool {
        // Across a long gap, the alert may have been over for days, or a peer may have reported its end.
        // Scene: `a node that was paused for long does not take a return for a dip`
        guard !review.longGaps.contains(where: { end < $0.end }) else { return false }
        return review.undelayed.map(\.entry).contains { entry in
            // An entry from after the return is a peer's page for a new incident.
            // Scene: `a peer's page for the next incident does not resume the timer`
            entry.firing.contains(alert.hash) && entry.timestamp < alert.freeSince
                && max(alert.renotifyAfter, alert.silenceEndedAt) <= entry.timestamp
                && !entry.withheld.pagesAgain(alert.hash, since: alert.freeSince)
        }
    }
}

extension OnCall {
    /// Brings the escalation of a watch up to date, and suspends or resumes it.
    mutating func updateEscalation(
        _ watch: inout GroupWatch, of group: GroupIndex, by review: EscalationReview, _ tables: Tables
    ) {
        if watch.escalation.unacknowledgedSince == nil, let suspended = watches.suspended[group],
            suspended.continues(by: review)
        {
            watch.escalation = suspended.escalation
            // A step that became due meanwhile is still an event, even if a later one has been handled.
            // Scene: `a step is sent at the return although another alert was acknowledged in the dip`
            watch.handledUpTo = min(watch.handledUpTo, suspended.handledUpTo)
        }
        let before: GroupWatch = watch
        review.update(&watch.escalation)
        if watch.escalation.unacknowledgedSince != nil {
            watches.suspended[group] = nil
        } else if before.escalation.unacknowledgedSince != nil {
            watches.suspended[group] = SuspendedEscalation(before, of: group, tables, at: now.wall)
        } else {
            watches.suspended[group]?.forgetMutedAlerts(of: group, review, tables)
        }
    }
}
