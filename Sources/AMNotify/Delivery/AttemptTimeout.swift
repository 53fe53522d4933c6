internal import AMModel
internal import AMText

/// Implements the `timeout` setting, which ends an attempt and all its requests before the engine's deadline.
///
/// It has no clock of its own, and uses the time that remains until the engine's deadline. For example, if 60
/// seconds remain at the start, a timeout of 10 seconds expires when 50 seconds remain.
struct AttemptTimeout: Sendable {
    private let text: String
    /// Returns the milliseconds that remain until the engine's deadline.
    private let millisecondsUntilDeadline: @Sendable () -> Int
    private let millisecondsLeftAtTimeout: Int

    /// How many milliseconds too early a wait may end, because clocks and timers round.
    private static let rounding = 5

    /// Starts the timeout. Returns nil if the integration has none or the engine's deadline comes first.
    init?(of notification: Notification, over context: IntegrationContext) {
        let limit = notification.integration.timeout
        guard limit > .zero else { return nil }
        millisecondsUntilDeadline = { [left = context.millisecondsLeft] in left(notification) }
        millisecondsLeftAtTimeout = millisecondsUntilDeadline() - max(1, Int(limit.nanoseconds / 1_000_000))
        text = "configured \(notification.integration.kind) timeout reached (\(limit))"
        guard millisecondsLeftAtTimeout > 0 else { return nil }
    }

    var millisecondsLeft: Int { max(1, millisecondsUntilDeadline() - millisecondsLeftAtTimeout) }

    /// Applies this timeout to the requests and file reads of `context`.
    func limit(_ context: inout IntegrationContext) {
        context.millisecondsLeft = { _ in millisecondsLeft }
        context.readFile = { [read = context.readFile, pause = context.machine.pause] path in
            await withTaskGroup(of: Result<[UInt8], TextFailure>?.self) { group in
                group.addTask { await read(path) }
                group.addTask {
                    await pause(millisecondsLeft)
                    return nil
                }
                // The first task to finish cancels the other. A cancelled read fails with an error that names
                // the file.
                for await content in group {
                    group.cancelAll()
                    if let content { return content }
                }
                preconditionFailure("A read must have a result.")
            }
        }
    }

    /// Returns a timeout error if the timeout has expired, and otherwise `failure` unchanged.
    func explaining(_ failure: DeliveryFailure) -> DeliveryFailure {
        guard millisecondsLeft <= Self.rounding, failure.reason != .contextCanceled else { return failure }
        var explained = failure.prefixed(text + ": ")
        explained.mayRetry = !failure.forbidsRetry
        // As in Alertmanager, the metrics use the reason `contextDeadlineExceeded` only for the flush's
        // deadline, and not for the `timeout` setting.
        if failure.reason == .contextDeadlineExceeded { explained.reason = .other }
        return explained
    }
}
