import AMCore
import AMNotify
import Synchronization

/// Counts and logs message fields whose template failed. The message is sent anyway.
final class TemplateFallbacks: Sendable {
    private let counted = Mutex<[String: UInt64]>([:])
    private let log: @Sendable (LogLine) -> Void

    init(log: @escaping @Sendable (LogLine) -> Void) { self.log = log }

    /// Keyed by kind of integration.
    var counts: [String: UInt64] { counted.withLock { $0 } }

    func note(_ notification: Notification, _ failure: TemplateFailure) {
        let integration = notification.integration
        counted.withLock { $0[integration.kind, default: 0] += 1 }
        log(
            LogLine(
                .warn, Self.message(about: failure), component: "dispatcher",
                [
                    LogField("receiver", notification.receiver),
                    LogField("integration", "\(integration.kind)[\(integration.index)]"),
                    LogField("aggrGroup", notification.groupKey), LogField("field", failure.field),
                    LogField("err", failure.error),
                ]))
    }

    private static func message(about failure: TemplateFailure) -> String {
        if failure.isBlocksFallback { return "Slack blocks failed; sending the ordinary message instead" }
        return failure.isReplaced
            ? "Message template failed; sending the alerts' labels and annotations instead"
            : "Field template failed; sending the message without this field"
    }
}
