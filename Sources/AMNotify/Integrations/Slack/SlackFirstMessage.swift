internal import AMModel

/// The message with which an incident began in Slack, as the notification log keeps it.
struct SlackFirstMessage {
    let id: SlackResponse.Message
    /// The rendered `channel` for which it was posted; nil: it is not known.
    private let destination: String?

    /// Alertmanager uses the first two keys for `update_message`.
    private static let channelKey = "channelId"
    private static let timestampKey = "threadTs"
    private static let destinationKey = "amserver_channel"

    init(_ id: SlackResponse.Message, meantFor destination: String?) {
        (self.id, self.destination) = (id, destination)
    }

    /// nil: the group has none.
    init?(_ notification: Notification) {
        guard let timestamp = notification.keptText(Self.timestampKey), !timestamp.isEmpty else { return nil }
        id = SlackResponse.Message(
            timestamp: timestamp, channel: notification.keptText(Self.channelKey) ?? "")
        destination = notification.keptText(Self.destinationKey)
    }

    /// Shape: sorted by key.
    var values: [LogEntry.ReceiverPair] {
        [
            (Self.destinationKey, destination), (Self.channelKey, id.channel),
            (Self.timestampKey, id.timestamp),
        ]
        .compactMap { key, text in text.map { LogEntry.ReceiverPair(key: key, value: .text($0)) } }
    }

    /// After a reload or by its template, `channel` may name one whose readers would not see the thread.
    func isMeant(for channel: String) -> Bool { (destination ?? channel) == channel }
}
