internal import AMText

/// An escalation that stopped because its alerts were resolved or had expired. It is kept, in memory only, so
/// that it can continue if a sender repeats one of those alerts as firing.
struct SuspendedEscalation: Sendable {
    let escalation: Escalation
    private let stoppedAt: Timestamp
    /// The `endsAt` of each alert of the group that does not fire, by the alert's hash.
    private var ends: [UInt64: Timestamp] = [:]

    init(_ escalation: Escalation, of group: GroupIndex, _ tables: Tables, at now: Timestamp) {
        (self.escalation, stoppedAt) = (escalation, now)
        for slot in tables.groups[group].alerts where tables.life(of: slot, at: now) != .firing {
            ends[tables.hash(of: slot)] = tables.alerts[slot].times.endsAt
        }
    }

    /// Whether one of these alerts fires again with a start before its old `endsAt`, and the receiver has not
    /// been sent its resolution.
    func continues(by review: EscalationReview) -> Bool {
        review.freeAlerts.contains { alert in
            guard let end = ends[alert.hash], !alert.freeSince.isZero, alert.freeSince < end else {
                return false
            }
            return !review.sent.contains {
                $0.entry.key.receiver.sameBytes(as: review.receiver.name) && $0.entry.timestamp >= stoppedAt
                    && $0.entry.resolved.contains(alert.hash)
            }
        }
    }
}

extension OnCall {
    /// Brings an escalation up to date, and suspends or resumes it.
    mutating func update(
        _ escalation: inout Escalation, of group: GroupIndex, by review: EscalationReview, _ tables: Tables
    ) {
        if escalation.unacknowledgedSince == nil, let suspended = watches.suspended[group],
            suspended.continues(by: review)
        {
            escalation = suspended.escalation
        }
        let before = escalation
        review.update(&escalation)
        if escalation.unacknowledgedSince != nil {
            watches.suspended[group] = nil
        } else if before.unacknowledgedSince != nil {
            watches.suspended[group] = SuspendedEscalation(before, of: group, tables, at: now.wall)
        }
    }
}
