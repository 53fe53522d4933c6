internal import AMBytes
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
///
/// It is a single reference. Each async function on the way to the service keeps several copies in its frame
/// until the response arrives, and in a storm thousands of attempts wait at once.
package struct Notification: Sendable {
    private struct Fields: Sendable {
        var id: DeliveryID
        var generation: Int
        var receiver: String
        var receiverLabels: LabelSet
        var integration: IntegrationRef
        var groupKey: String
        var groupLabels: LabelSet
        var routeLabels: LabelSet
        var alerts: [NotifiedAlert]
        var flushAlerts: [NotifiedAlert] = []
        var reason: NotifyReason
        var ackURL: String = ""
        var ackToken: String = ""
        var nextReceivers: [String] = []
        var stepCause: StepCause?
        var groupingDelay: GoDuration = .zero
        var flushedAt: Timestamp
        var firstFlushedAt: Timestamp?
        var deadline: SteadyTime
        var sendDeadline: SteadyTime?
        var hasSkippedBacklog: Bool = false
        var trace: TraceContext?
        var attempt: Int
        var repeatInterval: GoDuration
        var receiverValues: [LogEntry.ReceiverPair]
        var bundled: [Notification] = []
    }

    @Indirect private var fields: Fields

    package var id: DeliveryID {
        get { fields.id }
        set { fields.id = newValue }
    }
    /// Identifies the loaded configuration in which the integration is looked up. Each reload has a new
    /// number.
    package var generation: Int {
        get { fields.generation }
        set { fields.generation = newValue }
    }
    package var receiver: String {
        get { fields.receiver }
        set { fields.receiver = newValue }
    }
    package var receiverLabels: LabelSet {
        get { fields.receiverLabels }
        set { fields.receiverLabels = newValue }
    }
    package var integration: IntegrationRef {
        get { fields.integration }
        set { fields.integration = newValue }
    }
    package var groupKey: String {
        get { fields.groupKey }
        set { fields.groupKey = newValue }
    }
    package var groupLabels: LabelSet {
        get { fields.groupLabels }
        set { fields.groupLabels = newValue }
    }
    package var routeLabels: LabelSet {
        get { fields.routeLabels }
        set { fields.routeLabels = newValue }
    }
    /// The alerts to send, in the order in which Alertmanager sorts a group's alerts.
    package var alerts: [NotifiedAlert] {
        get { fields.alerts }
        set { fields.alerts = newValue }
    }
    /// All alerts of the flush, including those that are not sent, in the same order as `alerts`. They are
    /// the data for templates in the route's labels. Empty if no label of the route is a template.
    package var flushAlerts: [NotifiedAlert] {
        get { fields.flushAlerts }
        set { fields.flushAlerts = newValue }
    }
    package var reason: NotifyReason {
        get { fields.reason }
        set { fields.reason = newValue }
    }
    /// The link that acknowledges the alerts. It is set when the notification is sent, and may be empty.
    package var ackURL: String {
        get { fields.ackURL }
        set { fields.ackURL = newValue }
    }
    /// The token of that link, for buttons. It is set even if the server offers no links, and may be empty.
    package var ackToken: String {
        get { fields.ackToken }
        set { fields.ackToken = newValue }
    }
    /// The receivers that would be paged if the recipient escalated.
    package var nextReceivers: [String] {
        get { fields.nextReceivers }
        set { fields.nextReceivers = newValue }
    }
    /// Why an escalation step is paged, or nil if this notification is not for a step.
    package var stepCause: StepCause? {
        get { fields.stepCause }
        set { fields.stepCause = newValue }
    }
    /// How long `group_wait` or `group_interval` may have held back its new alerts.
    package var groupingDelay: GoDuration {
        get { fields.groupingDelay }
        set { fields.groupingDelay = newValue }
    }
    /// When the group's timer fired.
    package var flushedAt: Timestamp {
        get { fields.flushedAt }
        set { fields.flushedAt = newValue }
    }
    /// If the integration has a minimum interval (`pause`), the time of the flush that first queued this
    /// notification. It stays the same across retries.
    package var firstFlushedAt: Timestamp? {
        get { fields.firstFlushedAt }
        set { fields.firstFlushedAt = newValue }
    }
    /// The attempt is cancelled at this time.
    package var deadline: SteadyTime {
        get { fields.deadline }
        set { fields.deadline = newValue }
    }
    /// If sending has not begun by this time, the notification is dropped, because another node may have sent
    /// it meanwhile. The engine then decides again whether to notify. Nil means no limit.
    package var sendDeadline: SteadyTime? {
        get { fields.sendDeadline }
        set { fields.sendDeadline = newValue }
    }
    /// Whether it has skipped the backlog, in which other notifications of its integration wait.
    package var hasSkippedBacklog: Bool {
        get { fields.hasSkippedBacklog }
        set { fields.hasSkippedBacklog = newValue }
    }
    /// The tracing span that covers all attempts, or nil if tracing is off.
    package var trace: TraceContext? {
        get { fields.trace }
        set { fields.trace = newValue }
    }
    /// The number of the attempt, from 1.
    package var attempt: Int {
        get { fields.attempt }
        set { fields.attempt = newValue }
    }
    package var repeatInterval: GoDuration {
        get { fields.repeatInterval }
        set { fields.repeatInterval = newValue }
    }
    /// What the integration stored at the last success, or empty for a first notification.
    package var receiverValues: [LogEntry.ReceiverPair] {
        get { fields.receiverValues }
        set { fields.receiverValues = newValue }
    }
    /// If this message combines several groups, the notification of each group. The message has the content
    /// of one of them, which is listed too. Empty for a single group.
    package var bundled: [Notification] {
        get { fields.bundled }
        set { fields.bundled = newValue }
    }

    package init(
        id: DeliveryID, generation: Int, receiver: String, receiverLabels: LabelSet,
        integration: IntegrationRef,
        groupKey: String, groupLabels: LabelSet, routeLabels: LabelSet, alerts: [NotifiedAlert],
        reason: NotifyReason, flushedAt: Timestamp, deadline: SteadyTime, attempt: Int,
        repeatInterval: GoDuration,
        receiverValues: [LogEntry.ReceiverPair]
    ) {
        fields = Fields(
            id: id, generation: generation, receiver: receiver, receiverLabels: receiverLabels,
            integration: integration, groupKey: groupKey, groupLabels: groupLabels, routeLabels: routeLabels,
            alerts: alerts, reason: reason, flushedAt: flushedAt, deadline: deadline, attempt: attempt,
            repeatInterval: repeatInterval, receiverValues: receiverValues)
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
