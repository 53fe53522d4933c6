package import AMModel
internal import AMText

/// Sends notifications to one kind of service.
///
/// The life of a value: 1 its section is decoded, 2 the section inherits from `global:`, 3 it is checked, 4
/// the load succeeds as a whole or not at all, 5 `deliver` is called once for each attempt, concurrently for
/// different groups, 6 the value is dropped with its configuration. The caller of `deliver` handles metrics,
/// retries, the flush's deadline and log lines.
package protocol Integration: Sendable {
    /// Sends a notification once.
    /// Throws: `DeliveryFailure`, which says whether another attempt makes sense.
    func deliver(_ notification: Notification, over context: IntegrationContext) async throws(DeliveryFailure)
        -> Receipt
}

/// The result of a successful delivery.
package struct Receipt: Sendable {
    /// Values that the next notification of this group brings back to the integration; nil: they stay as they
    /// are.
    package var keep: [LogEntry.ReceiverPair]?
    /// Whom the notification did not reach, and why; nil: it reached everybody.
    package var unreached: String?
    /// How to ask whether it has arrived; nil: the service does not say.
    var question: StatusQuestion?

    package init(keep: [LogEntry.ReceiverPair]? = nil, unreached: String? = nil) {
        self.keep = keep
        self.unreached = unreached
    }
}

package struct DeliveryFailure: Error, Sendable, Equatable {
    /// For the log. It never contains a secret.
    package var text: String
    package var mayRetry: Bool
    package var reason: FailureReason
    /// Whether some recipients have the notification all the same.
    package var hasReachedSome = false
    /// How long to wait before the next attempt, unless the response has a header for that; zero: as usual.
    var retryAfter = GoDuration.zero
    /// The text is cut to this length after its secrets are hidden; nil: it stays whole. Unit: Unicode
    /// scalars.
    var longestText: Int?

    package init(_ text: String, mayRetry: Bool, reason: FailureReason = .other) {
        self.text = text
        self.mayRetry = mayRetry
        self.reason = reason
    }
}

/// A failure that is described by a text.
package struct TextFailure: Error, Sendable, Equatable {
    package var text: String
    /// Whether the time ran out, so that another attempt may succeed.
    package var isTimeout: Bool
    package init(_ text: String, isTimeout: Bool = false) {
        self.text = text
        self.isTimeout = isTimeout
    }
}
