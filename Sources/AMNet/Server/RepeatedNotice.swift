/// Limits the notices about an event that may happen thousands of times a second: one notice a minute, with
/// the number of events.
struct RepeatedNotice {
    /// The time between two notices.
    static let interval = Duration.seconds(60)

    private var unreported = 0
    private var nextAt: ContinuousClock.Instant?

    /// Counts an event.
    /// - Returns: The number of events since the last notice, or nil if no notice is due.
    mutating func recordEvent(at now: ContinuousClock.Instant) -> Int? {
        unreported += 1
        if let nextAt, now < nextAt { return nil }
        nextAt = now + Self.interval
        defer { unreported = 0 }
        return unreported
    }
}
