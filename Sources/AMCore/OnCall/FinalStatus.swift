package import AMText

/// What became of a call or a message after its service had accepted it.
package struct FinalStatus: Sendable {
    /// Why it did not arrive; nil: nothing says so.
    package let failure: String?
    let group: EventGroup
    let integration: IntegrationID
    let alerts: [NotifiedAlert]
    let attempt: NotificationAttempt
    let flushedAt: Timestamp
    let repeatInterval: GoDuration

    /// - Parameter wait: The time from the end of the attempt to this status.
    package init(of sent: Notification, failure: String?, after wait: GoDuration) {
        self.failure = failure
        group = EventGroup(key: sent.groupKey, labels: sent.groupLabels, receiver: sent.receiver)
        integration = IntegrationID(sent)
        (alerts, flushedAt, repeatInterval) = (sent.alerts, sent.flushedAt, sent.repeatInterval)
        attempt = NotificationAttempt(
            number: sent.attempt, reason: sent.reason.rawValue, seconds: wait.inSeconds, failure: failure)
    }
}

/// The latest final status of an integration for a group. It is an entry of the notification log beside that
/// of the notification, so it is stored, reaches the peers, and outlasts the next accepted message.
struct LoggedStatus: Sendable, Equatable {
    /// Tells which of two messages is the later one.
    var flushedAt: Timestamp
    var hasFailed: Bool
    /// When the failure began that this status continues or ends; zero: there was none.
    var since: Timestamp

    fileprivate static let suffix = "_status"
    private static let valueKey = "amserver_status"

    /// The kind of integration is one that no configuration has, such as `twilio_status`.
    static func key(_ groupKey: String, _ id: IntegrationID) -> LogKey {
        LogKey(groupKey: groupKey, receiver: id.receiver, integration: id.kind + suffix, index: id.index)
    }

    /// Shape: `failed` or `ended`, `FLUSHED SINCE`.
    var values: [LogEntry.ReceiverPair] {
        let text = "\(hasFailed ? "failed" : "ended") \(flushedAt.rfc3339Nano()) \(since.rfc3339Nano())"
        return [LogEntry.ReceiverPair(key: Self.valueKey, value: .text(text))]
    }
}

extension LoggedStatus {
    /// nil: there is no entry, or it cannot be read.
    init?(_ entry: LogEntry?) {
        guard case .text(let text) = entry?.receiverValues.first(where: { $0.key == Self.valueKey })?.value
        else { return nil }
        let words = text.split(separator: " ", maxSplits: 3).map(String.init)
        guard words.count >= 3, let flushedAt = Timestamp(rfc3339: words[1]),
            let since = Timestamp(rfc3339: words[2])
        else { return nil }
        self.init(flushedAt: flushedAt, hasFailed: words[0] == "failed", since: since)
    }
}

extension LogKey {
    /// Whether its entry is a `LoggedStatus`, and stands for no notification.
    var isOfStatus: Bool { integration.hasSuffix(LoggedStatus.suffix) }
}
