package import AMText

/// Identifies one attempt to send a notification to one integration.
@usableFromInline
package struct DeliveryID: Sendable, Hashable, Comparable {
    @usableFromInline package var number: UInt64

    @inlinable
    package init(number: UInt64) { self.number = number }
    @inlinable
    package static func < (a: DeliveryID, b: DeliveryID) -> Bool { a.number < b.number }
}

/// Everything that an integration needs to send one notification.
package struct Notification: Sendable {
    package var id: DeliveryID
    /// Identifies the loaded configuration in which the integration is looked up. Each reload has a new
    /// number.
    package var generation: Int
    package var receiver: String
    package var receiverLabels: LabelSet
    package var integration: IntegrationRef
    package var groupKey: String
    package var groupLabels: LabelSet
    package var routeLabels: LabelSet
    /// The alerts to send, in the order in which Alertmanager sorts a group's alerts.
    package var alerts: [NotifiedAlert]
    /// All alerts of the flush, including those that are not sent, in the same order as `alerts`. They are
    /// the data for templates in the route's labels. Empty if no label of the route is a template.
    package var flushAlerts: [NotifiedAlert] = []
    package var reason: NotifyReason
    /// The link that acknowledges the alerts. It is set when the notification is sent, and may be empty.
    package var ackURL = ""
    /// The token of that link, for buttons. It is set even if the server offers no links, and may be empty.
    package var ackToken = ""
    /// The receivers that would be paged if the recipient escalated.
    package var nextReceivers: [String] = []
    /// Why an escalation step is paged, or nil if this notification is not for a step.
    package var stepCause: StepCause?
    /// How long `group_wait` or `group_interval` may have held back its new alerts.
    package var groupingDelay = GoDuration.zero
    /// When the group's timer fired.
    package var flushedAt: Timestamp
    /// If the integration has a minimum interval (`pause`), the time of the flush that first queued this
    /// notification. It stays the same across retries.
    package var firstFlushedAt: Timestamp?
    /// The attempt is cancelled at this time.
    package var deadline: SteadyTime
    /// If sending has not begun by this time, the notification is dropped, because another node may have sent
    /// it meanwhile. The engine then decides again whether to notify. Nil means no limit.
    package var sendDeadline: SteadyTime?
    /// Whether it has skipped the backlog, in which other notifications of its integration wait.
    package var hasSkippedBacklog: Bool = false
    /// The tracing span that covers all attempts, or nil if tracing is off.
    package var trace: TraceContext?
    /// The number of the attempt, from 1.
    package var attempt: Int
    package var repeatInterval: GoDuration
    /// What the integration stored at the last success, or empty for a first notification.
    package var receiverValues: [LogEntry.ReceiverPair]
    /// If this message combines several groups, the notification of each group. The message has the content
    /// of one of them, which is listed too. Empty for a single group.
    package var bundled: [Notification] = []

    package init(
        id: DeliveryID, generation: Int, receiver: String, receiverLabels: LabelSet,
        integration: IntegrationRef,
        groupKey: String, groupLabels: LabelSet, routeLabels: LabelSet, alerts: [NotifiedAlert],
        reason: NotifyReason, flushedAt: Timestamp, deadline: SteadyTime, attempt: Int,
        repeatInterval: GoDuration,
        receiverValues: [LogEntry.ReceiverPair]
    ) {
        self.id = id
        self.generation = generation
        self.receiver = receiver
        self.receiverLabels = receiverLabels
        self.integration = integration
        self.groupKey = groupKey
        self.groupLabels = groupLabels
        self.routeLabels = routeLabels
        self.alerts = alerts
        self.reason = reason
        self.flushedAt = flushedAt
        self.deadline = deadline
        self.attempt = attempt
        self.repeatInterval = repeatInterval
        self.receiverValues = receiverValues
    }
}

extension Notification {
    /// How much this notification counts toward the limits on attempts in flight: 1 for every 16 alerts, at
    /// least 1 and at most 32.
    package var weight: Int { min(max(1, alerts.count / 16), 32) }

    /// The outcome of a notification that is too late to be sent, or nil if it may be sent.
    package func outcome(ifTooLateAt now: SteadyTime) -> DeliveryOutcome? {
        guard let sendDeadline, now > sendDeadline else { return nil }
        let failure = DeliveryOutcome.Result.failed(text: "too late", retry: true, reason: .other)
        var outcome = DeliveryOutcome(id: id, result: failure, seconds: 0)
        outcome.wasTooLate = true
        return outcome
    }
}

package enum FailureReason: String, Sendable, Hashable, CaseIterable {
    case other, clientError, serverError, contextCanceled, contextDeadlineExceeded, authError, rateLimited
    /// As in Alertmanager, only the PagerDuty integration reports these reasons. The other integrations
    /// report `other` instead.
    case templateError, fileReadError, configError, requestError
    /// These never occur in AMServer. They exist because Alertmanager's metrics have them.
    case encodingError, missingContext
}

/// What is to blame for a failed attempt.
package enum DeliveryFault: Sendable {
    /// There was no connection or no response, or the service reported an internal error.
    case destination
    /// The service rejected this message, topic or key, or the message could not be built.
    case message
    /// The service rate limited AMServer. This is not a failure as long as the service keeps accepting other
    /// messages.
    case tooFast
}

extension DeliveryOutcome {
    package static let deadlineExceeded = "context deadline exceeded"

    /// The cause of the failure, or nil after a success or if neither message nor destination is to blame.
    package var fault: DeliveryFault? {
        guard !wasTooLate, case .failed(_, let mayRetry, let reason) = result else { return nil }
        switch reason {
        case .contextCanceled: return nil
        case .rateLimited: return .tooFast
        case .clientError, .authError: return .message
        case .serverError, .contextDeadlineExceeded: return .destination
        case .other, .templateError, .fileReadError, .configError, .requestError, .encodingError,
            .missingContext:
            return mayRetry ? .destination : .message
        }
    }
}

package struct DeliveryOutcome: Sendable {
    package enum Result: Sendable {
        /// Sent. `keep` is what the integration stores, if anything.
        case delivered(keep: [LogEntry.ReceiverPair]?)
        /// Not sent.
        case failed(text: String, retry: Bool, reason: FailureReason)
    }
    package var id: DeliveryID
    package var result: Result
    /// The duration of the attempt.
    package var seconds: Double
    /// How long the service asked to wait before the next attempt, or zero if it did not ask.
    package var retryAfter: GoDuration
    /// Whether no attempt was made, because `Notification.sendDeadline` had passed.
    package var wasTooLate = false
    /// The recipients that a delivered notification did not reach, and why. Nil if it reached everybody.
    package var unreached: String?
    /// Whether some recipients have the notification although the attempt failed.
    package var hasReachedSome = false

    package init(id: DeliveryID, result: Result, seconds: Double, retryAfter: GoDuration = .zero) {
        self.retryAfter = retryAfter
        self.id = id
        self.result = result
        self.seconds = seconds
    }
}
