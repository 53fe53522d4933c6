internal import AMText

/// An attempt to notify that has begun and has no outcome yet.
struct AttemptInFlight: Sendable, Equatable {
    /// What an attempt keeps of the flush that began it, when another flush takes it over.
    struct Origin: Sendable {
        /// The alerts as its delivery saw them, and the indices of those that it reports.
        let alerts: [Flush.FlushAlert]
        let positions: [Int]
        let deadline: SteadyTime
    }

    let id: DeliveryID
    /// No deadline ends it before this time. Nil if its integration has no `minAttemptTime`.
    let protectedUntil: SteadyTime?
    /// Whether it has a `protectedUntil`, and was still in flight at a deadline.
    var hasPassedDeadline: Bool = false
    /// Nil while the flush that began it is running.
    var origin: Origin?

    static func == (a: AttemptInFlight, b: AttemptInFlight) -> Bool { a.id == b.id }
}
