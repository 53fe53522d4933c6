package import AMText

/// The ID that a service returns for a message that keeps ringing until somebody presses the service's own
/// button, like a Pushover message of priority 2. The service reports the press only when it is polled with
/// this ID. The first node of the cluster polls, whichever node sent the message, so the receipt is stored in
/// the notification log, which all nodes share.
package struct ButtonReceipt: Sendable, Hashable {
    /// How long a receipt is polled at most. No message sounds for more than three hours.
    package static let lifetime = GoDuration.minutes(190)

    package let id: String
    package let key: LogKey
    package let sentAt: Timestamp
    /// The latest start among the message's firing alerts. With `key` and `sentAt`, it gives the `AckLink`
    /// that a press acknowledges.
    package let latestStart: Timestamp

    package static let valueKey = "amserver_receipt"
    /// The key under which a log entry keeps the receipt of the previous message. This lets the polling node
    /// cancel that message, even if the receipt was replaced before the node saw it.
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
        // A press skips alerts that were acknowledged or silenced after the stored time, so that time must
        // not be before the flush. `now` can be before `flushedAt`, which comes from the cluster's clock,
        // because that clock may be ahead of this node's.
        let text = "\(id) \(max(now, sent.flushedAt).rfc3339Nano()) \(link.latestStart.rfc3339Nano())"
        let replaced = sent.receiverValues.filter { $0.key == valueKey }.prefix(1)
        return [.init(key: valueKey, value: .text(text))]
            + replaced.map { .init(key: replacedKey, value: $0.value) }
    }

    /// Reads the receipt that an entry has under `valueKey`. Returns nil if there is no valid one.
    package init?(_ entry: LogEntry, _ valueKey: String) {
        guard case .text(let text) = entry.receiverValues.first(where: { $0.key == valueKey })?.value else {
            return nil
        }
        let fields = text.split(separator: " ", maxSplits: 3).map(String.init)
        guard fields.count >= 3, Self.isValid(fields[0]), let sentAt = Timestamp(rfc3339: fields[1]),
            let latestStart = Timestamp(rfc3339: fields[2])
        else { return nil }
        (id, key, self.sentAt, self.latestStart) = (fields[0], entry.key, sentAt, latestStart)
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
