import AMCore
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Sends notifications: one task, one attempt and one outcome for each.
///
/// An attempt takes about 20 kB, and only a few at a time get a connection. So in a burst, the notifications
/// of an integration wait for its earlier attempts, and reuse their memory.
final class NotificationSender: Sendable {
    /// Limit: the attempts of one integration before notifications wait; twice the requests to one host.
    static let mostAttempts = 128
    /// Limit: how long they wait. One integration may send to several hosts, of which only one hangs.
    /// Unit: milliseconds.
    static let longestWait = 1000

    /// The notifications of one integration.
    private struct Queue {
        var attempts = 0
        var waiting = FIFOQueue<Notification>()
        var hasTimer = false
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
    private let report: @Sendable (DeliveryOutcome) -> Void

    init(
        _ configurations: ConfigurationStore, in context: IntegrationContext, spans: SpanExporter? = nil,
        report: @escaping @Sendable (DeliveryOutcome) -> Void
    ) {
        self.configurations = configurations
        self.context = context
        self.spans = spans
        self.report = report
    }

    /// Starts to send a notification.
    func deliver(_ notification: Notification) {
        state.withLock { state in
            state.newest = max(state.newest ?? notification.id, notification.id)
            if state.cancelled.remove(notification.id) != nil { return }
            let integration = IntegrationID(notification)
            state.waiting.insert(notification.id)
            state.queues[integration, default: Queue()].waiting.append(notification)
            startAttempts(of: integration, upTo: Self.mostAttempts, &state)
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

    private func startAttempts(of integration: IntegrationID, upTo limit: Int, _ state: inout State) {
        guard var queue = state.queues.removeValue(forKey: integration) else { return }
        while queue.attempts < limit, let notification = queue.waiting.popFirst() {
            guard state.waiting.remove(notification.id) != nil else { continue }
            queue.attempts += 1
            state.tasks[notification.id] = Tasks.start { await self.send(notification) }
        }
        if !queue.waiting.isEmpty, !queue.hasTimer {
            queue.hasTimer = true
            Tasks.start { await self.endWait(of: integration) }
        }
        if queue.attempts > 0 || queue.hasTimer { state.queues[integration] = queue }
    }

    private func endWait(of integration: IntegrationID) async {
        await context.machine.pause(Self.longestWait)
        state.withLock { state in
            state.queues[integration]?.hasTimer = false
            startAttempts(of: integration, upTo: .max, &state)
        }
    }

    private func send(_ notification: Notification) async {
        let begun = SystemClock.now().steady
        var outcome = notification.outcome(ifTooLateAt: begun)
        if outcome == nil {
            let configuration = configurations.configuration(of: notification.generation)
            let trace = spans.flatMap { DeliveryTrace(notification, $0) }
            let context = trace?.traced(context) ?? context
            let ending =
                await configuration?.deliver(notification, in: context) ?? .notConfigured(notification)
            trace?.finish(ending.result)
            outcome = DeliveryOutcome(
                id: notification.id, result: ending.result,
                seconds: (SystemClock.now().steady - begun).inSeconds, retryAfter: ending.retryAfter)
        }
        let isExpected = state.withLock { state in
            let integration = IntegrationID(notification)
            state.queues[integration]?.attempts -= 1
            startAttempts(of: integration, upTo: Self.mostAttempts, &state)
            return state.tasks.removeValue(forKey: notification.id) != nil
        }
        if let outcome, isExpected { report(outcome) }
    }
}
