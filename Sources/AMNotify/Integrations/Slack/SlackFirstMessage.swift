internal import AMModel

/// The message with which an incident began in Slack, as the notification log keeps it.
struct SlackFirstMessage {
    let id: SlackResponse.Message
    /// The rendered `channel` for which it was posted, or nil if it is not known.
    private let destination: String?
    /// Earlier first messages of the incident that still show it as firing. The oldest comes first.
    var outdated: [SlackResponse.Message] = []
    /// The text of a first message that could not be copied to its thread. The next reply quotes it.
    var unsavedWords: String?

    /// Alertmanager uses the first two keys for `update_message`.
    private static let channelKey = "channelId"
    private static let timestampKey = "threadTs"
    private static let destinationKey = "amserver_channel"
    private static let outdatedKey = "amserver_outdated"
    private static let wordsKey = "amserver_words"

    init(_ id: SlackResponse.Message, meantFor destination: String?) {
        (self.id, self.destination) = (id, destination)
    }

    /// Returns nil if the group has no stored first message.
    init?(_ notification: Notification) {
        guard let timestamp = notification.keptText(Self.timestampKey), !timestamp.isEmpty else { return nil }
        id = SlackResponse.Message(
            timestamp: timestamp, channel: notification.keptText(Self.channelKey) ?? "")
        destination = notification.keptText(Self.destinationKey)
        unsavedWords = notification.keptText(Self.wordsKey)
        outdated = (notification.keptText(Self.outdatedKey) ?? "").split(separator: " ").compactMap {
            let parts = $0.split(separator: "/").map(String.init)
            return parts.count == 2 ? SlackResponse.Message(timestamp: parts[1], channel: parts[0]) : nil
        }
    }

    /// Sorted by key.
    var values: [LogEntry.ReceiverPair] {
        let list = outdated.map { $0.channel + "/" + $0.timestamp }.joined(separator: " ")
        return [
            (Self.destinationKey, destination), (Self.outdatedKey, list.isEmpty ? nil : list),
            (Self.wordsKey, unsavedWords), (Self.channelKey, id.channel),
            (Self.timestampKey, id.timestamp),
        ]
        .compactMap { key, text in text.map { LogEntry.ReceiverPair(key: key, value: .text($0)) } }
    }

    /// Whether this message was posted for `channel`. A reload or a template may select another channel,
    /// whose readers would not see the thread.
    func isMeant(for channel: String) -> Bool { (destination ?? channel) == channel }
}
