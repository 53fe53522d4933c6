import AMCore
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Sends notifications: one task, one attempt and one outcome for each.
final class NotificationSender: Sendable {
    private struct State {
        var tasks: [DeliveryID: Task<Void, Never>] = [:]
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
            state.tasks[notification.id] = Task { await self.send(notification) }
        }
    }

    /// Cancels a notification. Its outcome is no longer reported.
    func cancel(_ id: DeliveryID) {
        state.withLock { state in
            if let task = state.tasks.removeValue(forKey: id) {
                task.cancel()
            } else if state.newest.map({ id > $0 }) ?? true {
                state.cancelled.insert(id)
            }
        }
    }

    /// The number of notifications that are being sent.
    var count: Int { state.withLock { $0.tasks.count } }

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
        let isExpected = state.withLock { $0.tasks.removeValue(forKey: notification.id) != nil }
        if let outcome, isExpected { report(outcome) }
    }
}
