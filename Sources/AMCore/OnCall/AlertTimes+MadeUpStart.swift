internal import AMText

/// An alert that is posted without a start gets one from the server: its end if it has one, otherwise the
/// time of the post. Such a start says nothing about whether the alert is new.
extension AlertTimes {
    /// Whether the start was made up from the end, so that it lies ahead and moves with each post.
    var hasMovingStart: Bool { startsAt == endsAt }

    /// Whether these times of a post have a start that the server made up.
    var hasMadeUpStart: Bool { hasMovingStart || isTimeout && startsAt == updatedAt }

    /// The start that is compared with acknowledgements.
    var beganAt: Timestamp { hasMovingStart ? min(startsAt, updatedAt) : startsAt }

    /// Replaces the made-up start of a post by the time since which the alert is known to fire.
    mutating func settleStart(after known: AlertTimes, now: Timestamp) {
        startsAt = known.isResolved(at: now) ? beganAt : min(known.beganAt, beganAt)
    }
}
