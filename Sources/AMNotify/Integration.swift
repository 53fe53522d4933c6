internal import AMBytes
package import AMModel
internal import AMText

/// Sends notifications to one kind of service. Most are a `SingleRequestIntegration`.
///
/// An *entry* is one item of a receiver's list such as `slack_configs`, and configures one integration. It is
/// decoded into a *section* type such as `SlackSection`, inherits from `global:` and is validated. The
/// configuration loads or fails as a whole.
///
/// `deliver` is then called once for each attempt, concurrently for different groups, until the integration
/// is released with its configuration. The caller of `deliver` handles metrics, retries, the flush's deadline
/// and logging.
package protocol Integration: Sendable {
    /// Sends a notification once.
    /// - Throws: `DeliveryFailure`, which indicates whether to retry.
    func deliver(_ notification: Notification, over context: IntegrationContext) async throws(DeliveryFailure)
        -> Receipt
}

/// The result of a successful delivery.
package struct Receipt: Sendable {
    /// Values to store in the notification log and pass to the integration with the group's next
    /// notification. Nil keeps the stored values.
    package var keep: [LogEntry.ReceiverPair]?
    /// The recipients that the notification did not reach, and why. Nil if it reached all of them.
    package var unreached: String?
    /// How to query the delivery status, or nil if the service does not report one.
    @Indirect var statusRequest: StatusRequest? = nil

    package init(keep: [LogEntry.ReceiverPair]? = nil, unreached: String? = nil) {
        self.keep = keep
        self.unreached = unreached
    }
}

package struct DeliveryFailure: Error, Sendable, Equatable {
    /// The error message for the log. It never contains a secret.
    package var text: String
    package var mayRetry: Bool
    package var reason: FailureReason
    /// Whether a template failed. `reason` mostly does not say so, because it follows Alertmanager's metrics.
    var isFromTemplate: Bool
    /// Whether some recipients got the notification despite the failure.
    package var hasReachedSome = false
    /// Whether the service may have carried out a request that must not be repeated. `timeout` then causes no retry.
    var forbidsRetry: Bool = false
    /// The delay before the next attempt, unless a response header sets one. Zero means the usual backoff.
    var retryAfter = GoDuration.zero
    /// The length, in Unicode scalars, to which `text` is truncated after redaction. Nil means no limit.
    var maxTextLength: Int?
    /// Whether a template has exceeded a limit, so that it may succeed with fewer alerts.
    var exceedsTemplateLimit: Bool = false

    package init(
        _ text: String, mayRetry: Bool, reason: FailureReason = .other, isFromTemplate: Bool = false
    ) {
        self.isFromTemplate = isFromTemplate || reason == .templateError
        self.text = text
        self.mayRetry = mayRetry
        self.reason = reason
    }

    /// Returns a copy with a prefix added to the error message.
    func prefixed(_ prefix: String) -> DeliveryFailure {
        var copy = self
        copy.text = prefix + text
        return copy
    }
}

/// An error that consists of a message.
package struct TextFailure: Error, Sendable, Equatable {
    package var text: String
    /// Whether the operation timed out, so that a retry may succeed.
    package var isTimeout: Bool
    /// Whether a file does not exist, rather than being unreadable.
    package var isMissing: Bool
    package init(_ text: String, isTimeout: Bool = false, isMissing: Bool = false) {
        (self.text, self.isTimeout, self.isMissing) = (text, isTimeout, isMissing)
    }
}
