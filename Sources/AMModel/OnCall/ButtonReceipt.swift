package import AMText

/// The receipt of a message that keeps sounding until somebody presses the service's own button, like a
/// Pushover message of priority 2. The service reports the press only when it is polled with the receipt. The
/// receipt is therefore stored in the notification log, where the first node finds it, whichever node sent
/// the message.
package struct ButtonReceipt: Sendable, Hashable {
    /// How long a receipt is polled at most. No message sounds for more than three hours.
    package static let lifetime = GoDuration.minutes(190)

    package let id: String
    package let key: LogKey
    package let sentAt: Timestamp
    /// With `key` and `sentAt`, the fields of the message's token.
    package let latestStart: Timestamp

    package static let valueKey = "amserver_receipt"
    /// The key of the previous receipt. It is kept so that it is cancelled even if the first node never saw
    /// it.
    package static let replacedKey = "amserver_replaced_receipt"

    package var integration: IntegrationID { key.integrationID }

    /// Whether a string is a valid receipt that is safe in a URL path. Pushover's have 30 letters and digits.
    package static func isValid(_ id: String) -> Bool {
        (1...64).contains(id.utf8.count) && id.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
    }

    /// The values for the log entry of a message, or nil if none of its alerts fires. They are sorted by key,
    /// and a receipt has the form `ID SENT LATEST-START`.
    package static func values(keeping id: String, of sent: Notification, at now: Timestamp)
        -> [LogEntry.ReceiverPair]?
    {
        guard let link = AckLink(sent, sentAt: now) else { return nil }
        // The alerts were unacknowledged at the flush. That time is by the cluster's clock, which may be
        // ahead of this node's.
        let text = "\(id) \(max(now, sent.flushedAt).rfc3339Nano()) \(link.latestStart.rfc3339Nano())"
        let replaced = sent.receiverValues.filter { $0.key == valueKey }.prefix(1)
        return [.init(key: valueKey, value: .text(text))]
            + replaced.map { .init(key: replacedKey, value: $0.value) }
    }

    /// Reads the latest receipt of an entry. Returns nil if the entry has no valid receipt.
    package init?(_ entry: LogEntry) { self.init(entry, Self.valueKey) }

    package init?(_ entry: LogEntry, _ valueKey: String) {
        guard case .text(let text) = entry.receiverValues.first(where: { $0.key == valueKey })?.value else {
            return nil
        }
        let words = text.split(separator: " ", maxSplits: 3).map(String.init)
        guard words.count >= 3, Self.isValid(words[0]), let sentAt = Timestamp(rfc3339: words[1]),
            let latestStart = Timestamp(rfc3339: words[2])
        else { return nil }
        (id, key, self.sentAt, self.latestStart) = (words[0], entry.key, sentAt, latestStart)
    }

    package func isTooOld(at now: Timestamp) -> Bool { now - sentAt > Self.lifetime }
}

/// A request that a node sends to the service about a receipt.
package enum ReceiptRequest: Sendable, Equatable {
    case read(ButtonReceipt)
    case cancel(ButtonReceipt)

    package var receipt: ButtonReceipt {
        switch self {
        case .read(let receipt), .cancel(let receipt): receipt
        }
    }
}
