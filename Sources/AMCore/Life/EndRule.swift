internal import AMText

/// Decides whether an alert counts as resolved in a notification. A node that shares alerts may be slower to
/// say so than the alert's times are.
struct EndRule: Sendable {
    /// How far the clock that decides is from this node's. Shape: never ahead.
    var behind = GoDuration.zero
    /// The time that an expired alert gets for a refresh. One that its sender resolved is over at once.
    var grace = GoDuration.zero

    func isResolved(_ times: AlertTimes, at moment: Timestamp) -> Bool {
        guard times.isResolved(at: moment) else { return false }
        let decisionTime = moment + behind
        guard times.isResolved(at: decisionTime) else { return false }
        return times.isEndedBySender || decisionTime - times.endsAt >= grace
    }
}
