internal import AMModel

/// The Telegram message that a group's later notifications reply to. It is stored in the notification log,
/// together with its chat, because a message ID is valid only within that chat.
struct TelegramFirstMessage {
    let id: Int64
    let chat: Int64
    /// The ID of the topic, or 0 if there is none.
    let topic: Int64

    private static let key = "amserver_thread"

    /// The value to store in the notification log, in the form `CHAT TOPIC ID`.
    var values: [LogEntry.ReceiverPair] { [.init(key: Self.key, value: .text("\(chat) \(topic) \(id)"))] }
}

extension TelegramFirstMessage {
    /// Returns nil if the group has no stored first message.
    init?(_ notification: Notification) {
        let numbers =
            notification.storedString(Self.key)?.split(separator: " ").compactMap { Int64($0) } ?? []
        guard numbers.count == 3 else { return nil }
        self.init(id: numbers[2], chat: numbers[0], topic: numbers[1])
    }
}
