internal import AMText

/// An alert that is posted without `startsAt` gets one from the server: its `endsAt` if it has one, otherwise
/// the time of the request. Such a `startsAt` says nothing about whether the alert is new.
extension AlertTimes {
    /// Whether `startsAt` was copied from `endsAt`, so that it is in the future and moves with each update.
    var hasMovingStart: Bool { startsAt == endsAt }

    /// Whether the server has filled in `startsAt` for these posted times.
    var hasMadeUpStart: Bool { hasMovingStart || isTimeout && startsAt == updatedAt }

    /// When the alert began, which decides whether an acknowledgement covers it. Normally this is `startsAt`.
    /// A `startsAt` that was copied from `endsAt` may be in the future, so it is limited to the time of the
    /// last update.
    var beganAt: Timestamp { hasMovingStart ? min(startsAt, updatedAt) : startsAt }

    /// Replaces a `startsAt` that the server has filled in by the earliest time at which the alert is known
    /// to have fired.
    /// - Parameter known: The stored times of the alert before this update.
    mutating func settleStart(after known: AlertTimes, now: Timestamp) {
        startsAt = known.isResolved(at: now) ? beganAt : min(known.beganAt, beganAt)
    }
}
