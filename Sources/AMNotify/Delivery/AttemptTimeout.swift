internal import AMModel
internal import AMText

/// The key `timeout`: ends an attempt, with all its requests, before the flush ends.
struct AttemptTimeout: Sendable {
    private let text: String
    /// What is left of the flush, now and when the attempt must end. Unit: milliseconds.
    private let leftOfFlush: @Sendable () -> Int
    private let leftAtEnd: Int

    /// Clocks and timers round, so that a wait may end this much too early. Unit: milliseconds.
    private static let rounding = 5

    /// Starts the time. Nil: the integration has no limit, or the flush ends first.
    init?(of notification: Notification, over context: IntegrationContext) {
        let limit = notification.integration.timeout
        guard limit > .zero else { return nil }
        leftOfFlush = { [left = context.millisecondsLeft] in left(notification) }
        leftAtEnd = leftOfFlush() - max(1, Int(limit.nanoseconds / 1_000_000))
        text = "configured \(notification.integration.kind) timeout reached (\(limit))"
        guard leftAtEnd > 0 else { return nil }
    }

    var millisecondsLeft: Int { max(1, leftOfFlush() - leftAtEnd) }

    /// Makes the requests of a context, and its reads of files, end with this time.
    func limit(_ context: inout IntegrationContext) {
        context.millisecondsLeft = { _ in millisecondsLeft }
        context.readFile = { [read = context.readFile, pause = context.machine.pause] path in
            await withTaskGroup(of: Result<[UInt8], TextFailure>?.self) { group in
                group.addTask { await read(path) }
                group.addTask {
                    await pause(millisecondsLeft)
                    return nil
                }
                // The first to end cancels the other. A read that is cancelled fails with its file's name.
                for await content in group {
                    group.cancelAll()
                    if let content { return content }
                }
                preconditionFailure("A read must have a result.")
            }
        }
    }

    /// If the time is over, a failure that says so and is retried; otherwise the same one.
    func explaining(_ failure: DeliveryFailure) -> DeliveryFailure {
        guard millisecondsLeft <= Self.rounding, failure.reason != .contextCanceled else { return failure }
        var explained = failure.prefixed(text + ": ")
        explained.mayRetry = true
        // As for Alertmanager's own timeouts: in the metrics, a deadline is that of the flush.
        if failure.reason == .contextDeadlineExceeded { explained.reason = .other }
        return explained
    }
}
