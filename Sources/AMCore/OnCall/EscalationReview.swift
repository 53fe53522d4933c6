internal import AMText

/// Brings the escalation of a group up to date with its alerts, the notification log and its running flush.
/// It goes by the times of events wherever they are recorded, so that all nodes reach the same result.
struct EscalationReview {
    /// An alert that is *free*: it fires, and is neither muted nor acknowledged.
    struct FreeAlert {
        var hash: UInt64
        /// When the alert's last acknowledgement ended or was escalated. On a route with `pagesWhenUnmuted`,
        /// the end of a silence counts too. Zero if never.
        var muteEndedAt: Timestamp
        /// The time of the latest event after which the alert is notified again even if the receiver knows
        /// it, such as the end of an acknowledgement. Zero if there is none.
        var renotifyAfter: Timestamp
        /// Since when the alert has been free: its start, or the end of its last silence or acknowledgement.
        /// Zero if that is not known.
        var freeSince: Timestamp
        /// When the alert's last silence ended, even if that was before its start. Zero if never.
        var silenceEndedAt: Timestamp
        /// Whether the alert is free because somebody has escalated it while it was acknowledged. That starts
        /// the escalation timer without a page to the route's receiver.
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
    /// The alerts that are not resolved and not free, for example because they are muted or acknowledged.
    var otherAlerts: [(hash: UInt64, beganAt: Timestamp)]
    /// When the latest silence or acknowledgement of `otherAlerts` began.
    var mutedAt: Timestamp
    /// Whether an inhibition or a time interval mutes alerts. Their ends leave no record.
    var hasUnrecordedMute: Bool
    /// The route's receiver, or the participant who is on call for it.
    var receiver: Receiver
    var schedule: Schedule?
    var sent: [Sent]
    var attempts: [Attempt]
    /// Hashes of the alerts that the last flush may not have delivered. Empty unless an integration of the
    /// receiver is failing, or the group's notification waits in a queue.
    var failedAlerts: [UInt64]
    /// When the configuration was loaded. An older log entry that records no escalation does not start one,
    /// because the route may have had no steps then.
    var configuredAt: Timestamp
    /// Whether this node reviews the group for the first time.
    var isFirst: Bool
    /// The periods in which this node was down or paused for so long that it may have missed both a
    /// resolution and the sender's repeat of it.
    var longGaps: [Gap]
    var now: Timestamp

    /// When an attempt will count as failed next.
    var nextFailure: Timestamp? { attempts.compactMap { $0.unanswered?.failsAt }.filter { $0 > now }.min() }

    /// The entries of the receiver's integrations without `after`. The entry of a delayed integration may still
    /// list an alert as firing that the others reported as resolved long ago.
    var undelayed: [Sent] { sent.filter { receiver.integration($0.entry.key.integrationID)?.after == .zero } }

    func update(_ escalation: inout Escalation) {
        guard let firstFreed = freeAlerts.map(\.muteEndedAt).min(),
            let lastFreed = freeAlerts.map(\.muteEndedAt).max()
        else { return stop(&escalation) }
        // An acknowledgement normally stops the escalation at once. But a node that was down may learn of it
        // only after it has ended. So if every free alert was acknowledged during this escalation, end the
        // escalation now, and a new one begins.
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

    /// Ends the escalation. If an inhibition or a time interval is the cause, also sets `interruptedAt`, so
    /// that the steps are not counted from earlier notifications when that mute ends.
    private func stop(_ escalation: inout Escalation) {
        if escalation.unacknowledgedSince != nil { escalation.end() }
        // Remember that the receiver was paged while the route had steps. If the log entry records no
        // escalation, `hadSteps` may no longer know that after a reload or a restart. The entry could then
        // not start an escalation when its alerts become free again.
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
        // An escalation can begin without a notification, if the receiver still knew the alert as firing.
        // Then use the receiver's earlier entries.
        if entries.isEmpty, mutedAt > since, attempts.isEmpty, failedAlerts.isEmpty {
            entries = sent.filter(isOwn)
        }
        let notified = Set(entries.flatMap(\.entry.openAlerts))
        // An alert may be still open from an earlier failure, of which this escalation has said nothing.
        // Scene: `a muted alert that is open from an earlier failure does not delay the step`
        let (firing, latest) = (
            Set(entries.flatMap(\.entry.firing)), entries.map(\.entry.timestamp).max() ?? .zero
        )
        guard
            otherAlerts.contains(where: {
                firing.contains($0.hash) || notified.contains($0.hash) && $0.beganAt <= latest
            })
        else { return false }
        // The escalation continues if a free alert was paged in it. An alert that the entries list as still
        // open, but not as firing, needs a closer look:
        // - If it became free after the escalation began, it has not been paged yet, and is ignored.
        // - Otherwise it counts as paged. A peer that lacked the alert wrote the entry.
        let paged = firing.union(attempts.flatMap(\.hashes) + failedAlerts)
        return !freeAlerts.contains {
            paged.contains($0.hash) || notified.contains($0.hash) && $0.freeSince <= since
        }
    }

    /// Adopts the earliest escalation start and failures from the log entries, so that all nodes count the
    /// steps from the same time. An entry counts only if it lists an alert that has been free ever since.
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

    /// Whether this node has missed the end of its escalation, which began at `own`, before a peer began a
    /// new one at `later`. That is so if all free alerts became free after `own`.
    ///
    /// It is also assumed if `later` is in one of `longGaps` that did not begin before `own`. An alert may
    /// have resolved and fired again during that gap. This node cannot detect that, because it keeps the
    /// alert's old start time.
    private func hasMissedEnd(ofCountSince own: Timestamp, before later: Timestamp) -> Bool {
        freeAlerts.allSatisfy { own < $0.freeSince }
            || longGaps.contains { own <= $0.begin && $0.begin < later && later <= $0.end }
    }

    /// Returns the start of an escalation that no log entry records, or nil if the receiver has not been
    /// notified yet. This is needed when an alert fires again after a short resolution or mute. The receiver
    /// still knows it as firing, so no notification starts an escalation, but the alert must escalate.
    private func beginning(after escalation: Escalation) -> Timestamp? {
        if let escalatedAt = freeAlerts.filter(\.isEscalated).map(\.muteEndedAt).min() { return escalatedAt }
        return undelayed.compactMap { one -> Timestamp? in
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

    /// Whether the entry records a notification that was sent to `receiver`.
    ///
    /// When a receiver is renamed, its acknowledged alerts are copied to an entry under the new name, and
    /// nothing is sent. Such a copy does not count. It is older than the configuration and has no `reason`.
    private func isOwn(_ one: Sent) -> Bool {
        one.entry.key.receiver.sameBytes(as: receiver.name)
            && (one.entry.timestamp >= configuredAt || one.entry.reason != nil)
    }

    /// The free alerts that an entry reports and that are not about to be notified again.
    private func alerts(of entry: LogEntry) -> [FreeAlert] {
        let (reported, withheld) = (Set(entry.firing), entry.withheld)
        // Scene: `only a return within the grace continues the escalation`
        return freeAlerts.filter {
            $0.renotifyAfter <= entry.timestamp && reported.contains($0.hash)
                && !withheld.pagesAgain($0.hash, since: $0.freeSince)
        }
    }
}
