internal import AMModel

/// The Slack message that a group's later notifications update or reply to. It is stored in the notification
/// log.
struct SlackFirstMessage {
    let id: SlackResponse.Message
    /// The rendered `channel` for which it was posted, or nil if it is not known.
    private let destination: String?
    /// The group's earlier first messages that still show it as firing, because updating them failed. They
    /// are updated when the group is resolved. The oldest comes first.
    var outdated: [SlackResponse.Message] = []
    /// Updates overwrite the first message, so a copy of it is posted in its thread. If that failed, this is
    /// the message's text, which the next reply quotes.
    var uncopiedText: String?

    /// The keys in the notification log. `channelId` and `threadTs` are the ones that Alertmanager uses for
    /// `update_message`.
    private static let channelKey = "channelId"
    private static let timestampKey = "threadTs"
    private static let destinationKey = "amserver_channel"
    private static let outdatedKey = "amserver_outdated"
    private static let uncopiedTextKey = "amserver_words"
    private static let blocksKey = "amserver_blocks"

    init(_ id: SlackResponse.Message, meantFor destination: String?) {
        (self.id, self.destination) = (id, destination)
    }

    /// Returns nil if the group has no stored first message.
    init?(_ notification: Notification) {
        guard let timestamp = notification.storedString(Self.timestampKey), !timestamp.isEmpty else {
            return nil
        }
        id = SlackResponse.Message(
            timestamp: timestamp, channel: notification.storedString(Self.channelKey) ?? "")
        destination = notification.storedString(Self.destinationKey)
        uncopiedText = notification.storedString(Self.uncopiedTextKey)
        outdated = (notification.storedString(Self.outdatedKey) ?? "").split(separator: " ").compactMap {
            let parts = $0.split(separator: "/").map(String.init)
            return parts.count == 2 ? SlackResponse.Message(timestamp: parts[1], channel: parts[0]) : nil
        }
    }

    /// The values to store in the notification log, sorted by key.
    var values: [LogEntry.ReceiverPair] {
        let list = outdated.map { $0.channel + "/" + $0.timestamp }.joined(separator: " ")
        return [
            (Self.destinationKey, destination), (Self.outdatedKey, list.isEmpty ? nil : list),
            (Self.uncopiedTextKey, uncopiedText), (Self.channelKey, id.channel),
            (Self.timestampKey, id.timestamp),
        ]
        .compactMap { key, text in text.map { LogEntry.ReceiverPair(key: key, value: .text($0)) } }
    }

    /// Whether the group's stored messages may have blocks. An update must remove them, even if a reload has
    /// removed the setting. Other updates stay exactly as Alertmanager sends them.
    static func mayHaveBlocks(_ notification: Notification) -> Bool {
        notification.storedString(blocksKey) != nil
    }

    /// Adds the mark for `mayHaveBlocks` to the values of a stored message, if there is one.
    static func markingBlocks(in values: [LogEntry.ReceiverPair]) -> [LogEntry.ReceiverPair] {
        if values.isEmpty { return [] }
        return [LogEntry.ReceiverPair(key: blocksKey, value: .text("true"))]
            + values.filter { $0.key != blocksKey }
    }

    /// Whether this message was posted for `channel`. A reload or a template may select another channel,
    /// whose readers would not see the thread.
    func isMeant(for channel: String) -> Bool { (destination ?? channel) == channel }
}
