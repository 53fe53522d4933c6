public import AMText

/// When an alert starts and ends, and how the client gave these times.
@usableFromInline
package struct AlertTimes: Sendable, Hashable {
    // The order of the properties saves memory: the small ones fill the padding after the timestamps.

    @usableFromInline package var startsAt: Timestamp
    /// The UTC offset that `startsAt` was posted with, in minutes east. The API shows it again.
    @usableFromInline package var startOffset: Int16
    /// Whether the sender has replaced an `endsAt` that the server chose by an earlier one. That is a
    /// resolution, even if the sender's clock is ahead.
    @usableFromInline package var shortensTimeout = false
    /// Whether a rule evaluator such as Prometheus has given `endsAt`. Only such an alert gets the
    /// resolve grace. Never set together with `isTimeout`.
    @usableFromInline package var isFromRuleEvaluator = false
    @usableFromInline package var endsAt: Timestamp
    @usableFromInline package var endOffset: Int16
    /// Whether `endsAt` was set by `resolve_timeout` and not by the sender.
    @usableFromInline package var isTimeout: Bool
    /// Set only for an alert from a journal that AMServer 0.3.0 wrote, if the alert was unconfirmed then.
    /// That version postponed the `endsAt` of such alerts at startup. The flag lets this version undo that.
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

    /// Whether the alert is resolved. An alert without `endsAt` never is.
    @inlinable
    package func isResolved(at moment: Timestamp) -> Bool { !endsAt.isZero && endsAt <= moment }

    /// Whether `endsAt` had already passed when the alert was posted.
    @inlinable
    package var isEndedBySender: Bool { endsAt <= updatedAt }

    /// Whether the alert has expired, been resolved by its sender, or started again, compared with `old`.
    @inlinable
    package func isOtherState(than old: AlertTimes, at moment: Timestamp) -> Bool {
        isResolved(at: moment) != old.isResolved(at: moment) || isEndedBySender != old.isEndedBySender
    }
}
