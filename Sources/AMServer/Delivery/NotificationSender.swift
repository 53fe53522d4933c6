import AMBytes
import AMCore
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Sends notifications: one task, one attempt and one outcome for each.
///
/// An attempt takes about 20 kB and its body, and only a few at a time get a connection. So in a burst, the notifications
/// of an integration wait for its earlier attempts, and reuse their memory.
final class NotificationSender: Sendable {
    typealias Attempt =
        @Sendable (LoadedConfiguration, Notification, IntegrationContext) async -> DeliveryAttempt.Ending

    /// Limit: the attempts of one integration before notifications wait; twice the requests to one host.
    /// Attempts count by their `weight`.
    static let mostAttempts = 128
    /// Limit: how long they wait for slow attempts. One integration may send to several hosts, of which only
    /// one hangs. Unit: milliseconds.
    static let longestWait = 1000
    /// If this many attempts end in that time, they are not slow, and the notifications go on waiting.
    static let steadyProgress = 1024

    /// The notifications of one integration.
    private struct Queue {
        /// Integrations share the threads round-robin, so that slow templates delay only their own.
        let tasks = TaskQueue()
        var attempts = 0
        var waiting = FIFOQueue<Indirect<Notification>>()
        var hasTimer = false
        /// The attempts that have ended since the timer was set.
        var ended = 0
    }

    private struct State {
        var tasks: [DeliveryID: Task<Void, Never>] = [:]
        var queues: [IntegrationID: Queue] = [:]
        /// The notifications in the queues that were not cancelled.
        var waiting: Set<DeliveryID> = []
        /// The highest number of a notification so far. None with a lower number follows.
        var newest: DeliveryID?
        /// Notifications that were cancelled before they arrived.
        var cancelled: Set<DeliveryID> = []
    }

    private let state = Mutex(State())
    private let configurations: ConfigurationStore
    private let context: IntegrationContext
    private let spans: SpanExporter?
    private let attempt: Attempt
    private let follow: @Sendable (StatusQuestion, Notification) -> Void
    private let report: @Sendable (DeliveryOutcome) -> Void

    /// - Parameter follow: Gets a notification that was accepted, if its service can say what became of it.
    init(
        _ configurations: ConfigurationStore, in context: IntegrationContext, spans: SpanExporter? = nil,
        attempt: Attempt? = nil,
        follow: @escaping @Sendable (StatusQuestion, Notification) -> Void = { _, _ in },
        report: @escaping @Sendable (DeliveryOutcome) -> Void
    ) {
        self.configurations = configurations
        self.context = context
        self.spans = spans
        self.attempt = attempt ?? { await $0.deliver($1, in: $2) }
        self.follow = follow
        self.report = report
    }

    /// Starts to send a notification.
    func deliver(_ notification: Notification) {
        let (id, integration) = (notification.id, IntegrationID(notification))
        let queued = Indirect(wrappedValue: notification)
        state.withLock { state in
            state.newest = max(state.newest ?? id, id)
            if state.cancelled.remove(id) != nil { return }
            state.waiting.insert(id)
            change(integration, &state) { queue in
                queue.waiting.append(queued)
                return Self.mostAttempts
            }
        }
    }

    /// Cancels a notification. Its outcome is no longer reported.
    func cancel(_ id: DeliveryID) {
        state.withLock { state in
            if let task = state.tasks.removeValue(forKey: id) {
                task.cancel()
            } else if state.newest.map({ id > $0 }) ?? true {
                state.cancelled.insert(id)
            } else {
                state.waiting.remove(id)
            }
        }
    }

    /// The number of notifications that are being sent.
    var count: Int { state.withLock { $0.tasks.count + $0.waiting.count } }

    /// Changes the queue of an integration, and starts attempts up to the number that `body` returns.
    private func change(_ integration: IntegrationID, _ state: inout State, _ body: (inout Queue) -> Int) {
        var queue = state.queues.removeValue(forKey: integration) ?? Queue()
        let limit = body(&queue)
        while queue.attempts < limit, let next = queue.waiting.popFirst() {
            guard let id = state.waiting.remove(next.wrappedValue.id) else { continue }
            queue.attempts += next.wrappedValue.weight
            state.tasks[id] = Tasks.start(in: queue.tasks) { await self.send(next.wrappedValue) }
        }
        if !queue.waiting.isEmpty, !queue.hasTimer {
            (queue.hasTimer, queue.ended) = (true, 0)
            Tasks.start { await self.endWait(of: integration) }
        }
        if queue.attempts > 0 || queue.hasTimer { state.queues[integration] = queue }
    }

    private func endWait(of integration: IntegrationID) async {
        await context.machine.pause(Self.longestWait)
        state.withLock { state in
            change(integration, &state) { queue in
                queue.hasTimer = false
                return queue.ended < Self.steadyProgress ? .max : Self.mostAttempts
            }
        }
    }

    private func send(_ notification: Notification) async {
        let begun = SystemClock.now().steady
        var outcome = notification.outcome(ifTooLateAt: begun)
        if outcome == nil {
            let configuration = configurations.configuration(of: notification.generation)
            let trace = spans.flatMap { DeliveryTrace(notification, $0) }
            let context = trace?.traced(context) ?? context
            let ending: DeliveryAttempt.Ending =
                if let configuration { await attempt(configuration, notification, context) } else {
                    .notConfigured(notification)
                }
            trace?.finish(ending.result)
            if let question = ending.question { follow(question, notification) }
            outcome = DeliveryOutcome(
                id: notification.id, result: ending.result,
                seconds: (SystemClock.now().steady - begun).inSeconds, retryAfter: ending.retryAfter)
            outcome?.unreached = ending.unreached
            outcome?.hasReachedSome = ending.hasReachedSome
        }
        let weight = notification.weight
        let isExpected = state.withLock { state in
            change(IntegrationID(notification), &state) { queue in
                (queue.attempts, queue.ended) = (queue.attempts - weight, queue.ended + weight)
                return Self.mostAttempts
            }
            return state.tasks.removeValue(forKey: notification.id) != nil
        }
        if let outcome, isExpected { report(outcome) }
    }
}
