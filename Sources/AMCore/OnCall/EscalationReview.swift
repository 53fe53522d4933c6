internal import AMText

/// Brings the escalation of a group up to date with its alerts, the notification log and its running flush.
/// It goes by the times of events wherever they are recorded, so that all nodes reach the same result.
struct EscalationReview {
    /// An alert that fires and is neither muted nor held.
    struct FreeAlert {
        var hash: UInt64
        /// The latest end of an acknowledgement or a mute that causes a notification, or zero.
        var freedAt: Timestamp
        /// The latest event that causes a notification even if the receiver knows the alert, or zero.
        var isNewsSince: Timestamp
        /// Since when it is free, as far as its start and its silences say, or zero if it is not known.
        var freeSince: Timestamp
        /// Whether an escalation request freed it. That starts the escalation timer without a page to the
        /// receiver.
        var isEscalated: Bool
    }

    /// An attempt to notify the receiver that has begun and has delivered nothing.
    struct Attempt {
        var integration: IntegrationID
        var hashes: [UInt64]
        /// When the attempt began, and when it counts as failed. Nil if it has ended.
        var unanswered: (since: Timestamp, failsAt: Timestamp)?
    }

    /// An entry of the notification log about the group.
    struct Sent {
        var entry: LogEntry
        /// The escalation in the entry, or nil if it has none or belongs to another route.
        var escalation: LoggedEscalation?
    }

    var freeAlerts: [FreeAlert]
    /// Hashes of the alerts that fire and are muted or held.
    var otherAlerts: [UInt64]
    /// When the latest silence or acknowledgement of these began.
    var mutedAt: Timestamp
    /// Whether an inhibition or a time interval mutes alerts. Their ends leave no record.
    var hasUnrecordedMute: Bool
    /// The route's receiver, or the participant who is on call for it.
    var receiver: Receiver
    var schedule: Schedule?
    var sent: [Sent]
    var attempts: [Attempt]
    /// Hashes of the alerts of the last flush, if the receiver has a failure or the group waits in a queue.
    var failedAlerts: [UInt64]
    /// Older notifications that carry no escalation begin none: the route may have had no steps then.
    var configuredAt: Timestamp
    /// Whether this node reviews the group for the first time.
    var isFirst: Bool
    /// The gaps in which this node may have missed both a resolution and its repeat.
    var longGaps: [Gap]
    var now: Timestamp

    /// When an attempt will count as failed next.
    var nextFailure: Timestamp? { attempts.compactMap { $0.unanswered?.failsAt }.filter { $0 > now }.min() }

    func update(_ escalation: inout Escalation) {
        guard let firstFreed = freeAlerts.map(\.freedAt).min(),
            let lastFreed = freeAlerts.map(\.freedAt).max()
        else { return stop(&escalation) }
        // A node that was away learns of an acknowledgement only after its end.
        if let since = escalation.unacknowledgedSince, max(since, escalation.interruptedAt) < firstFreed {
            escalation.end()
        }
        if let since = escalation.unacknowledgedSince, isAnswered(since: since) { return stop(&escalation) }
        follow(&escalation)
        guard let since = escalation.unacknowledgedSince ?? beginning(after: escalation) else { return }
        // A clock that was set back must not postpone the steps.
        escalation.unacknowledgedSince = min(since, now)
        if since < lastFreed { escalation.interruptedAt = min(max(escalation.interruptedAt, lastFreed), now) }
        updateFailures(&escalation)
    }

    /// Ends the escalation. After a mute whose end is not recorded, earlier notifications must not restart
    /// it.
    private func stop(_ escalation: inout Escalation) {
        if escalation.unacknowledgedSince != nil { escalation.end() }
        // After a reload or a restart, the entry alone would no longer start an escalation.
        if sent.contains(where: { $0.escalation == nil && !$0.entry.firing.isEmpty && hadSteps($0) }) {
            escalation.hasPaged = true
        }
        guard hasUnrecordedMute, escalation.hasPaged, let latest = sent.map(\.entry.timestamp).max() else {
            return
        }
        escalation.interruptedAt = latest
    }

    /// Whether all firing alerts that were notified in this escalation are acknowledged or muted by now.
    private func isAnswered(since: Timestamp) -> Bool {
        guard !otherAlerts.isEmpty else { return false }
        var entries = sent.filter { $0.entry.timestamp >= since && ($0.escalation != nil || isOwn($0)) }
        // The escalation began without a notification, for an alert that the receiver still knew.
        if entries.isEmpty, mutedAt > since, attempts.isEmpty, failedAlerts.isEmpty {
            entries = sent.filter(isOwn)
        }
        let notified = Set(entries.flatMap(\.entry.openAlerts))
        guard otherAlerts.contains(where: notified.contains) else { return false }
        // A free alert that is only still open waits for its first page if it has begun anew. Otherwise a peer
        // that lacked it has written the entry.
        let paged = Set(entries.flatMap(\.entry.firing) + attempts.flatMap(\.hashes) + failedAlerts)
        return !freeAlerts.contains {
            paged.contains($0.hash) || notified.contains($0.hash) && $0.freeSince <= since
        }
    }

    /// Adopts the earliest times from the log entries that list an alert that has been free ever since.
    private func follow(_ escalation: inout Escalation) {
        let interruptedAt = escalation.interruptedAt
        let logged = sent.filter { one in
            one.escalation != nil && one.entry.timestamp > interruptedAt
                && alerts(of: one.entry).contains { $0.freeSince <= one.entry.timestamp }
        }.compactMap(\.escalation)
        let earliest = logged.map(\.since).min()
        let newest = sent.filter { $0.escalation != nil }.max { $0.entry.timestamp < $1.entry.timestamp }
        if let own = escalation.unacknowledgedSince, let later = earliest ?? newest?.escalation?.since,
            own < later, hasMissedEnd(ofCountSince: own, before: later)
        {
            escalation.end()
        }
        guard let earliest else { return }
        escalation.unacknowledgedSince = min(escalation.unacknowledgedSince ?? earliest, earliest)
        for failure in logged.compactMap(\.failure) where isStillFailing(failure) {
            let lookBack = max(failure.since, now - Schedule.horizon)
            if schedule?.handover(after: lookBack, until: now) == nil { escalation.add(failure) }
        }
    }

    /// Whether this node's escalation had ended before a peer began a later one. After a long gap the alerts'
    /// start times do not show that, because an unconfirmed alert keeps its old start when it is posted
    /// again.
    private func hasMissedEnd(ofCountSince own: Timestamp, before later: Timestamp) -> Bool {
        freeAlerts.allSatisfy { own < $0.freeSince }
            || longGaps.contains { own <= $0.begin && $0.begin < later && later <= $0.end }
    }

    /// The start of an escalation that no log entry records, or nil if the receiver has not been notified
    /// yet. Alerts that return after a short resolution or mute cause no notification, but must still
    /// escalate.
    private func beginning(after escalation: Escalation) -> Timestamp? {
        if let escalatedAt = freeAlerts.filter(\.isEscalated).map(\.freedAt).min() { return escalatedAt }
        // An integration with `after` may still list an alert whose end the others have long reported.
        return sent.filter { receiver.integration($0.entry.key.integrationID)?.after == .zero }.compactMap {
            one -> Timestamp? in
            let sentAt = one.entry.timestamp
            guard
                escalation.hasPaged || hadSteps(one),
                let freeSince = alerts(of: one.entry).map(\.freeSince).min()
            else { return nil }
            return sentAt <= escalation.interruptedAt ? now : max(sentAt, freeSince)
        }.min()
    }

    /// Whether the route had its steps when a notification was sent, as far as this node can tell.
    private func hadSteps(_ one: Sent) -> Bool {
        one.escalation != nil || one.entry.timestamp >= configuredAt || isFirst && one.entry.reason != nil
    }

    private func updateFailures(_ escalation: inout Escalation) {
        for attempt in attempts {
            guard let (begunAt, failsAt) = attempt.unanswered, failsAt <= now else { continue }
            var failure = Escalation.Failure(integration: attempt.integration, since: begunAt)
            // Another node may have delivered it meanwhile.
            guard isStillFailing(failure) else { continue }
            failure.since = max(failsAt, escalation.unacknowledgedSince ?? failsAt)
            escalation.add(failure)
        }
        escalation.failures.removeAll { !isStillFailing($0) }
        for i in escalation.failures.indices {
            escalation.failures[i].since = min(escalation.failures[i].since, now)
        }
    }

    /// Whether a failure is of an integration of the receiver that has delivered nothing since.
    private func isStillFailing(_ failure: Escalation.Failure) -> Bool {
        guard receiver.integration(failure.integration) != nil else { return false }
        return !sent.contains { one in
            let deliveredAt = one.escalation?.deliveredAt ?? one.entry.timestamp
            return one.entry.key.integrationID == failure.integration
                && failure.since < deliveredAt && deliveredAt <= now
        }
    }

    /// Whether the entry is a real notification to the receiver. An entry inherited from the receiver's
    /// former name is not, and lists only the held alerts.
    private func isOwn(_ one: Sent) -> Bool {
        one.entry.key.receiver.sameBytes(as: receiver.name)
            && (one.entry.timestamp >= configuredAt || one.entry.reason != nil)
    }

    /// The free alerts that an entry reports and that are not about to be notified again.
    private func alerts(of entry: LogEntry) -> [FreeAlert] {
        let reported = Set(entry.firing)
        return freeAlerts.filter { $0.isNewsSince <= entry.timestamp && reported.contains($0.hash) }
    }
}
