internal import AMText

/// An alert that is posted without `startsAt` gets one from the server: its `endsAt` if it has one, otherwise
/// the time of the request. Such a `startsAt` says nothing about whether the alert is new.
extension AlertTimes {
    /// Whether the start was made up from the end, so that it lies ahead and moves with each post.
    var hasMovingStart: Bool { startsAt == endsAt }

    /// Whether the server has filled in `startsAt` for these posted times.
    var hasMadeUpStart: Bool { hasMovingStart || isTimeout && startsAt == updatedAt }

    /// The start that is compared with acknowledgements.
    var beganAt: Timestamp { hasMovingStart ? min(startsAt, updatedAt) : startsAt }

    /// Replaces the made-up start of a post by the time since which the alert is known to fire.
    mutating func settleStart(after known: AlertTimes, now: Timestamp) {
        startsAt = known.isResolved(at: now) ? beganAt : min(known.beganAt, beganAt)
    }
}
