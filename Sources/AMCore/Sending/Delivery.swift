internal import AMText

/// The progress of one notification to one integration, for a flush or a handover notice.
struct Delivery: Sendable {
    /// Why its receiver takes part.
    enum Role: Sendable, Equatable {
        /// It is the route's receiver, or the participant who is on call for it.
        case own
        /// An escalation step is due, or the delay of an integration with the setting `after` is over.
        /// `named` is the receiver as the step or the route names it, which may be a schedule. `since` is
        /// when the escalation began.
        indirect case step(named: String, since: Timestamp, dueAt: Timestamp, NotifyReason)
        /// It had one of the other roles earlier. Now it gets only the resolution of the alerts that it was
        /// paged for, or whose page it has missed.
        case former

        var dueAt: Timestamp? { if case .step(_, _, let dueAt, _) = self { dueAt } else { nil } }

        /// Whether the delivery goes to the route's own receiver, and not to the receiver of an escalation
        /// step.
        func isOfReceiver(of route: RouteTable.Entry) -> Bool {
            guard case .step(let name, _, _, _) = self else { return self == .own }
            return name.sameBytes(as: route.receiver.name)
        }
    }

    /// The alerts of one attempt. `alerts` are those in the message, and `positions` are their indices in the
    /// flush. `flushAlerts` has all alerts of the flush if a label of the route is a template, and is
    /// otherwise empty.
    struct SentAlerts: Sendable {
        var positions: [Int]
        var alerts: [NotifiedAlert]
        var flushAlerts: [NotifiedAlert]
    }

    enum State: Sendable, Equatable {
        /// A stage delays it, or it waits for the time of another attempt.
        case waiting
        case delivering(AttemptInFlight)
        /// It notified, or had nothing to send.
        case done
        case failed(String)
        /// Another flush decides and sends for it, at once or when the queue of its destination is due.
        case deferred
    }

    private(set) var receiver: Receiver
    var role: Role
    private(set) var integration: IntegrationRef
    var state = State.waiting
    /// When the current attempt began.
    var startedAt: Now
    /// How many attempts have ended, and the last of them.
    private(set) var attempts = 0
    private(set) var lastAttempt: DeliveryID?
    /// The error message of the last failure.
    private(set) var lastFailure = ""
    private(set) var lastReason = FailureReason.contextDeadlineExceeded
    /// What the last attempt's failure is attributed to, or nil if none has failed.
    private(set) var lastFault: DeliveryFault?
    /// Whether it has waited for the nodes before this one.
    var hasWaitedForPosition = false
    /// The resolved alerts of the log entry when that wait began. They are saved because a peer may replace
    /// the entry meanwhile with one that no longer lists them.
    var resolvedBeforeWait: [UInt64] = []
    /// Whether its next attempt has already waited in `Backlog` for the integration to have capacity.
    var wasInBacklog = false
    /// Whether a notification missed its `sendDeadline` and was decided again. Later ones have no such
    /// deadline.
    private(set) var wasLate = false
    /// Whether it waits only for the minimum time between two notices of an acknowledgement or a silence.
    var isBetweenNotices = false
    /// From this time on other nodes may try to send the same notification.
    var peersMaySendFrom = SteadyTime(nanoseconds: .min)
    /// The alerts at the delivery's last check, or nil if they are as in the flush's snapshot.
    var currentSnapshot: [Flush.FlushAlert]?
    /// The alerts that an attempt was paging for when a reload cancelled it.
    var interruptedPages: [Flush.FlushAlert] = []
    /// Whether its message has the news that a withheld resolution went before, when the attempt began if it has
    /// sent that resolution itself, and whether it has waited after it.
    private(set) var followsWithheld = false
    var withheldSentAt: SteadyTime?
    var hasPausedAfterWithheld = false
    /// See `Decision.Message.endedEarly`.
    private(set) var endedEarly: [Int] = []
    /// Whether it began when an outdated attempt ended, and so not at the group's timer. After a success it is
    /// the delivery of a partial flush (`catchUp`). After a final failure it starts over within its flush
    /// (`continueAfterLateFailure`). Both may run out of time before their first attempt without failing.
    var followsOutdatedAttempt: Bool = false
    /// How many attempts in a row had failed when it started over. Integrations see the total, because an
    /// email waits longer for the greeting after each failure.
    var earlierAttempts: Int = 0
    /// The only timer that may resume it.
    var timer: TimerQueue.Token?
    /// Why it notifies.
    private(set) var reason = NotifyReason.unknown
    /// The indices of the alerts in its message, or nil for all that remain in the flush.
    private(set) var selected: [Int]?
    /// What its log entry says after a success.
    private(set) var nextEntry = NextEntry()
    /// Whether its message has an alert that can page.
    private(set) var hasPagingAlert = false
    /// The time of the log entry that the alerts were compared with.
    private(set) var comparedWith = Timestamp.zero
    /// What the integration stored at its last success.
    private(set) var receiverValues: [LogEntry.ReceiverPair] = []
    /// When the first flush for this notification began. In a queue, each attempt belongs to another flush.
    private(set) var firstFlushedAt: Timestamp?
    /// The alerts of the latest attempt, for its event and for the next attempt.
    var sent: SentAlerts?

    init(receiver: Receiver, role: Role, integration: IntegrationRef, startedAt: Now) {
        self.receiver = receiver
        self.role = role
        self.integration = integration
        self.startedAt = startedAt
    }

    var id: IntegrationID { IntegrationID(integration, of: receiver) }
    /// Whether its receiver still has the integration. A reload may have removed it during an attempt.
    var isConfigured: Bool { receiver.integration(id) != nil }
    var inFlight: AttemptInFlight? { if case .delivering(let attempt) = state { attempt } else { nil } }
    var isDelivering: Bool { if case .delivering = state { true } else { false } }
    /// Whether its message has only a withheld resolution, and another must follow.
    var precedesNews: Bool { nextEntry.precedesPage }
    var awaitsRetry: Bool { state == .waiting && attempts > 0 }
    /// Whether the attempt under way has the alerts of a flush that this one replaced.
    var isOutdated: Bool { inFlight?.origin != nil }

    var isOver: Bool {
        switch state {
        case .done, .failed, .deferred: true
        case .waiting, .delivering: false
        }
    }

    /// Records what its next attempt sends.
    mutating func prepare(_ message: Decision.Message, after previous: LogEntry?) {
        (reason, selected, hasPagingAlert) = (message.reason, message.positions, message.hasPagingAlert)
        if endedEarly != message.endedEarly { sent = nil }
        endedEarly = message.endedEarly
        followsWithheld = message.hasNewAlert && previous?.precedesPage == true
        nextEntry = message.entry
        comparedWith = previous?.timestamp ?? .zero
        let isFirst =
            reason == .firstNotification || reason != .allAlertsResolved && previous?.firing.isEmpty == true
        receiverValues = isFirst ? [] : previous?.receiverValues ?? []
    }

    /// Takes over the number of attempts and the last failure from `earlier`, the delivery that waits in the
    /// queue for the same notification. If `earlier` is nil, the notification begins with this flush.
    mutating func resume(_ earlier: Delivery?, at flushedAt: Timestamp) {
        firstFlushedAt = earlier?.firstFlushedAt ?? firstFlushedAt ?? flushedAt
        guard let earlier else { return }
        (attempts, wasLate) = (earlier.attempts, earlier.wasLate)
        earlierAttempts = earlier.earlierAttempts
        (lastFailure, lastReason, lastFault) = (earlier.lastFailure, earlier.lastReason, earlier.lastFault)
    }

    /// The alerts of the previous attempt, or nil if the selection or a state has changed. Reusing them gives
    /// a retry the same body, as in Alertmanager. Only an alert that was confirmed meanwhile loses its mark.
    func sentAlerts(among positions: [Int]) -> SentAlerts? {
        guard var sent, sent.positions == positions else { return nil }
        guard let currentSnapshot else { return sent }
        guard endedEarly.isEmpty else { return nil }
        for (index, position) in positions.enumerated() where sent.alerts[index].isUnconfirmed {
            sent.alerts[index].isUnconfirmed = currentSnapshot[position].life == .unconfirmed
        }
        return zip(positions, sent.alerts).allSatisfy { currentSnapshot[$0].isResolved == $1.isResolved }
            ? sent : nil
    }

    mutating func begin(_ attempt: AttemptInFlight, at now: Now) {
        (state, startedAt, wasInBacklog, timer) = (.delivering(attempt), now, false, nil)
    }

    /// Returns when the current attempt began, according to the wall clock of `now`.
    ///
    /// That is the stored time, unless the clock was set meanwhile. A time computed from the steady clock is
    /// slightly off, because the two clocks are read one after the other. It could fall just before the event
    /// that caused the attempt, such as a takeover, which would then be notified again.
    func start(by now: Now) -> Timestamp {
        let computed = now.wall + (startedAt.steady - now.steady)
        let wasClockSet = !ClusterTime.areNear(computed - startedAt.wall, .zero, ClusterTime.jitter)
        return wasClockSet ? computed : startedAt.wall
    }

    /// Counts the attempt in flight as ended. The caller decides what happens next.
    mutating func end(_ outcome: DeliveryOutcome) -> Attempt {
        attempts += 1
        (lastAttempt, lastFault) = (outcome.id, outcome.fault)
        return Attempt(
            integration: id, number: attempts, reason: reason, alerts: sent?.alerts ?? [], outcome: outcome)
    }

    /// The outcome of an attempt that the engine gives up.
    func cancellation(of id: DeliveryID, _ reason: FailureReason, at now: SteadyTime) -> DeliveryOutcome {
        DeliveryOutcome(
            id: id, result: .failed(text: "", retry: false, reason: reason),
            seconds: (now - startedAt.steady).inSeconds)
    }

    /// Call when the notification missed its `sendDeadline` and was not sent. That does not count as an
    /// attempt.
    mutating func revertAttempt() {
        if isOutdated { forgetAlerts() }
        (state, wasLate) = (.waiting, true)
    }

    mutating func awaitRetry(after failure: String, _ reason: FailureReason) {
        (state, lastFailure, lastReason) = (.waiting, failure, reason)
    }

    /// The error message if its retries end with this failure.
    func finalFailure(_ text: String, mayRetry: Bool) -> String {
        "notify retry canceled \(mayRetry ? "" : "due to unrecoverable error ")after \(attempts) attempts: \(text)"
    }

    mutating func fail(_ text: String) { state = .failed("\(id.name): \(text)") }

    /// Switches to the receiver of a new configuration. If it lacks the integration, no further attempt is
    /// made.
    mutating func reconfigure(_ new: Receiver) {
        receiver = new
        guard state == .waiting || reason == .handover else { return }
        if let same = new.integration(id) { integration = same } else { state = .done }
    }

    /// Call when its flush is replaced. An attempt in flight keeps the alerts and the deadline of `origin`,
    /// unless an earlier flush began it.
    mutating func leave(_ origin: @autoclosure () -> AttemptInFlight.Origin) {
        guard var attempt = inFlight else { return forgetAlerts() }
        attempt.origin = attempt.origin ?? origin()
        (state, currentSnapshot, selected, endedEarly) = (.delivering(attempt), nil, nil, [])
    }

    /// Drops the delivery's own copy of the alerts, so that it uses the flush's snapshot.
    mutating func forgetAlerts() { (currentSnapshot, selected, sent, endedEarly) = (nil, nil, nil, []) }
}

/// An attempt to notify that has ended.
struct Attempt: Sendable {
    var integration: IntegrationID
    /// Counted from 1.
    var number: Int
    var reason: NotifyReason
    var alerts: [NotifiedAlert]
    var outcome: DeliveryOutcome
}
