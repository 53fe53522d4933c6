import AMCore
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Sends notifications. Each call of `deliver` starts a task that makes one attempt and reports its outcome.
/// The engine's `Backlog` limits how many attempts run at a time.
final class NotificationSender: Sendable {
    typealias Attempt =
        @Sendable (LoadedConfiguration, Notification, IntegrationContext) async -> DeliveryAttempt.Ending

    private struct State {
        /// The attempts whose outcome is expected. A value is nil while its task is being started.
        var tasks: [DeliveryID: Task<Void, Never>?] = [:]
        /// A task queue for each integration with attempts in flight. The queues take turns on the threads,
        /// so slow templates delay only their own integration.
        var queues: [IntegrationID: (tasks: TaskQueue, attempts: Int)] = [:]
        /// The highest notification ID so far. IDs arrive in ascending order.
        var newest: DeliveryID?
        /// The IDs for which `cancel` was called before `deliver`.
        var cancelled: Set<DeliveryID> = []
    }

    private let state = Mutex(State())
    private let configurations: ConfigurationStore
    private let context: IntegrationContext
    private let spans: SpanExporter?
    private let attempt: Attempt
    private let follow: @Sendable (StatusRequest, Notification) -> Void
    private let report: @Sendable (DeliveryOutcome) -> Void

    /// - Parameter follow: Called with each accepted notification whose service can report a delivery status.
    init(
        _ configurations: ConfigurationStore, in context: IntegrationContext, spans: SpanExporter? = nil,
        attempt: Attempt? = nil,
        follow: @escaping @Sendable (StatusRequest, Notification) -> Void = { _, _ in },
        report: @escaping @Sendable (DeliveryOutcome) -> Void
    ) {
        self.configurations = configurations
        self.context = context
        self.spans = spans
        // With `??`, each call would pass through two thunks, each with an async frame.
        if let attempt { self.attempt = attempt } else { self.attempt = { await $0.deliver($1, in: $2) } }
        self.follow = follow
        self.report = report
    }

    func deliver(_ notification: Notification) {
        let (id, integration) = (notification.id, IntegrationID(notification))
        let queue = state.withLock { state -> TaskQueue? in
            state.newest = max(state.newest ?? id, id)
            if state.cancelled.remove(id) != nil { return nil }
            let queue = state.queues[integration] ?? (TaskQueue(), 0)
            state.queues[integration] = (queue.tasks, queue.attempts + 1)
            state.tasks.updateValue(nil, forKey: id)
            return queue.tasks
        }
        guard let queue else { return }
        // Start the task outside the lock: it wakes a thread, and finishing attempts would spin on the lock.
        let task = Tasks.start(in: queue) { await self.send(notification) }
        let isExpected = state.withLock { state in
            state.tasks[id] != nil && state.tasks.updateValue(task, forKey: id) != nil
        }
        if !isExpected { task.cancel() }
    }

    /// Cancels a notification. Its outcome is no longer reported.
    func cancel(_ id: DeliveryID) {
        state.withLock { state in
            if let task = state.tasks.removeValue(forKey: id) {
                task?.cancel()
            } else if state.newest.map({ id > $0 }) ?? true {
                state.cancelled.insert(id)
            }
        }
    }

    /// The number of notifications that are being sent.
    var count: Int { state.withLock { $0.tasks.count } }

    /// Its frame stays allocated while the attempt waits, so other functions do all that they can.
    private func send(_ notification: Notification) async {
        let begun: SteadyTime = SystemClock.now().steady
        guard let configuration = configurationOrFinish(notification, begun: begun) else { return }
        if let spans, notification.trace != nil {
            return await sendTraced(notification, configuration, begun: begun, to: spans)
        }
        finish(notification, begun: begun, await attempt(configuration, notification, context))
    }

    /// Returns the notification's configuration, or reports that it is too late or no longer configured.
    @inline(never)
    private func configurationOrFinish(_ notification: Notification, begun: SteadyTime)
        -> LoadedConfiguration?
    {
        if let late = notification.outcome(ifTooLateAt: begun) {
            finish(notification, with: late)
            return nil
        }
        if let configuration = configurations.configuration(of: notification.generation) {
            return configuration
        }
        let ending: DeliveryAttempt.Ending = .notConfigured(notification)
        spans.flatMap { DeliveryTrace(notification, $0) }?.finish(ending.result)
        finish(notification, begun: begun, ending)
        return nil
    }

    @inline(never)
    private func sendTraced(
        _ notification: Notification, _ configuration: LoadedConfiguration, begun: SteadyTime,
        to spans: SpanExporter
    ) async {
        let trace: DeliveryTrace? = DeliveryTrace(notification, spans)
        let ending: DeliveryAttempt.Ending = await attempt(
            configuration, notification, trace?.traced(context) ?? context)
        trace?.finish(ending.result)
        finish(notification, begun: begun, ending)
    }

    @inline(never)
    private func finish(_ notification: Notification, begun: SteadyTime, _ ending: DeliveryAttempt.Ending) {
        if let statusRequest = ending.statusRequest { follow(statusRequest, notification) }
        var outcome = DeliveryOutcome(
            id: notification.id, result: ending.result,
            seconds: (SystemClock.now().steady - begun).inSeconds, retryAfter: ending.retryAfter)
        outcome.unreached = ending.unreached
        outcome.hasReachedSome = ending.hasReachedSome
        finish(notification, with: outcome)
    }

    @inline(never)
    private func finish(_ notification: Notification, with outcome: DeliveryOutcome) {
        let integration = IntegrationID(notification)
        let isExpected = state.withLock { state in
            if let queue = state.queues.removeValue(forKey: integration), queue.attempts > 1 {
                state.queues[integration] = (queue.tasks, queue.attempts - 1)
            }
            return state.tasks.removeValue(forKey: notification.id) != nil
        }
        if isExpected { report(outcome) }
    }
}
