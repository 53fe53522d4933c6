package import AMText

/// When an alert starts and ends, and how the client gave these times.
package struct AlertTimes: Sendable, Hashable {
    // In this order the small fields fill the gaps behind the times.

    package var startsAt: Timestamp
    /// The UTC offset that the time was posted with, shown again by the API. Unit: minutes east.
    package var startOffset: Int16
    package var endsAt: Timestamp
    package var endOffset: Int16
    /// Whether the end was set by `resolve_timeout` and not by the sender.
    package var isTimeout: Bool
    /// When it was last received.
    package var updatedAt: Timestamp

    package init(
        startsAt: Timestamp, endsAt: Timestamp, updatedAt: Timestamp, startOffset: Int16 = 0,
        endOffset: Int16 = 0,
        isTimeout: Bool = false
    ) {
        self.startsAt = startsAt
        self.endsAt = endsAt
        self.updatedAt = updatedAt
        self.startOffset = startOffset
        self.endOffset = endOffset
        self.isTimeout = isTimeout
    }

    /// Whether the alert has ended; without an end it never does.
    @inlinable
    package func isResolved(at moment: Timestamp) -> Bool { !endsAt.isZero && endsAt <= moment }
}
