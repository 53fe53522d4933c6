public import AMText

/// When an alert starts and ends, and how the client gave these times.
@usableFromInline
package struct AlertTimes: Sendable, Hashable {
    // In this order the small fields fill the gaps behind the times.

    @usableFromInline package var startsAt: Timestamp
    /// The UTC offset that the time was posted with, shown again by the API. Unit: minutes east.
    @usableFromInline package var startOffset: Int16
    @usableFromInline package var endsAt: Timestamp
    @usableFromInline package var endOffset: Int16
    /// Whether the end was set by `resolve_timeout` and not by the sender.
    @usableFromInline package var isTimeout: Bool
    /// Only in rows that version 0.3.0 wrote: a start had found it unconfirmed, and may have put off its end.
    @usableFromInline package var hasFormat6Flag = false
    /// When it was last received.
    @usableFromInline package var updatedAt: Timestamp

    @inlinable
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

    /// Whether the end had passed when it was posted.
    @inlinable
    package var isEndedBySender: Bool { endsAt <= updatedAt }

    /// Whether the alert has run out, been ended or begun again between other times and these.
    @inlinable
    package func isOtherState(than old: AlertTimes, at moment: Timestamp) -> Bool {
        isResolved(at: moment) != old.isResolved(at: moment) || isEndedBySender != old.isEndedBySender
    }
}
