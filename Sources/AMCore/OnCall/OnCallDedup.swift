internal import AMText

/// Decides for one integration of a watched group which alerts its message has and why it is sent.
///
/// | alert | in the message | a reason to send one |
/// | --- | --- | --- |
/// | fires, free | yes | as in `Dedup`, and after an event that is later than the last notification |
/// | fires, held | yes | once with `notify_acknowledged`, if it is open |
/// | fires, muted | no | no |
/// | resolved | yes; if it ends quietly, only if it is open | as in `Dedup` |
/// | resolved, muted | with `notify_resolved_when_muted`, if it is open | when no open alert fires |
///
/// An alert is open if it was reported as firing and not yet as resolved. A former receiver gets only its
/// open alerts, and no reasons but their acknowledgement and the end of the last one.
struct OnCallDedup {
    /// Positions in the flush of the alerts of the message.
    private(set) var selected: [Int] = []

    private let cursor: Flush.Cursor
    private let previous: LogEntry?
    private let now: Timestamp
    /// The last notification that counts as that of a step.
    private let reachedAt: Timestamp
    private var freeHashes: [UInt64] = []
    /// Without those of muted alerts.
    private var resolvedHashes: [UInt64] = []
    private var hasHeld = false
    private var hasOpenFiring = false
    private var hasOpenResolved = false
    /// The latest events of the alerts.
    private var events = AlertMarks()

    /// - Parameter isShared: Whether another route notifies the integration too, and writes the same log
    ///   entry.
    init(
        _ alerts: [Flush.FlushAlert], of flush: Flush, _ cursor: Flush.Cursor, previous: LogEntry?,
        isShared: Bool
    ) {
        reachedAt = (isShared ? previous?.stepSentAt : previous?.timestamp) ?? .zero
        self.cursor = cursor
        self.previous = previous
        now = flush.startedAt.wall
        let reported = Set(previous?.openAlerts ?? [])
        let unmuted = Set(flush.remaining)
        for (i, one) in alerts.enumerated() {
            let (marks, isOpen) = (flush.alertMarks[i], reported.contains(one.hash))
            if isOpen, !one.isResolved { hasOpenFiring = true }
            if !isOpen, cursor.role == .former || one.isResolved && marks.endsQuietly { continue }
            if !unmuted.contains(i) {
                guard isOpen, one.isResolved, cursor.integration.notifyResolvedWhenMuted else { continue }
            } else if one.isResolved {
                resolvedHashes.append(one.hash)
            } else if marks.acknowledgedBy != nil {
                hasHeld = true
                if isOpen { events.acknowledgedAt = max(events.acknowledgedAt, marks.acknowledgedAt) }
            } else {
                freeHashes.append(one.hash)
                events.freedAt = max(events.freedAt, marks.freedAt)
                events.returnedAt = max(events.returnedAt, marks.returnedAt)
            }
            if isOpen, one.isResolved { hasOpenResolved = true }
            selected.append(i)
        }
    }

    var hasFreeAlerts: Bool { !freeHashes.isEmpty }
    private var notifiedAt: Timestamp { previous?.timestamp ?? .zero }

    /// Whether the last notification is of a kind that a former receiver gets too. It does not replace a
    /// step.
    private var wasNoPage: Bool {
        [.acknowledged, .someAlertsResolved, .allAlertsResolved].contains(previous?.reason)
            && reachedAt == notifiedAt
    }

    /// The reason to notify; nil: there is none.
    /// - Parameter rotation: the on-call receiver for which the integration's receiver is notified.
    func reason(_ dedup: Dedup, rotation: Rotation?) -> NotifyReason? {
        if cursor.role != .former,
            let reason = hasFreeAlerts ? firingReason(dedup, rotation) : endReason(dedup)
        {
            return reason
        }
        if hasOpenResolved, !hasOpenFiring {
            if !hasHeld { return .allAlertsResolved }
            if dedup.sendResolved { return .someAlertsResolved }
        }
        return cursor.integration.notifyAcknowledged && events.acknowledgedAt > notifiedAt
            ? .acknowledged : nil
    }

    private func firingReason(_ dedup: Dedup, _ rotation: Rotation?) -> NotifyReason? {
        if case .step(_, let since, let dueAt, let reason) = cursor.role,
            reachedAt < since || wasNoPage && reachedAt < dueAt || !hasOpenFiring && !hasOpenResolved
        {
            return reason
        }
        let latest = max(notifiedAt, events.freedAt)
        if !latest.isZero, rotation?.handover(after: max(latest, now - Rotation.horizon), until: now) != nil {
            return .firstNotification
        }
        if events.freedAt > notifiedAt { return .noLongerMuted }
        let usual = dedup.reason(previous: previous, firing: freeHashes, resolved: resolvedHashes, now: now)
        return usual != .firstNotification && events.returnedAt > notifiedAt ? .newAlertsAdded : usual
    }

    private func endReason(_ dedup: Dedup) -> NotifyReason? {
        guard !resolvedHashes.isEmpty else { return nil }
        guard hasHeld else {
            return dedup.reason(previous: previous, firing: [], resolved: resolvedHashes, now: now)
        }
        let isNews = !Set(previous?.resolved ?? []).isSuperset(of: resolvedHashes)
        return dedup.sendResolved && hasOpenFiring && isNews ? .someAlertsResolved : nil
    }
}
