internal import AMText

/// The entries of watched groups say why their notification was sent, so that every node can show it.
extension LogEntry {
    private static let reasonKey = "amserver_reason"

    /// nil: it is not known. Shape: stored among the integration's values, after the entry's timestamp,
    /// because an Alertmanager copies the values of an entry into its next one.
    package var reason: NotifyReason? {
        get {
            guard case .text(let text) = receiverValues.first(where: { $0.key == Self.reasonKey })?.value,
                let space = text.firstIndex(of: " "), Timestamp(rfc3339: String(text[..<space])) == timestamp
            else { return nil }
            return NotifyReason(rawValue: String(text[space...].dropFirst()))
        }
        set {
            receiverValues.removeAll { $0.key == Self.reasonKey }
            guard let newValue else { return }
            let text = "\(timestamp.rfc3339Nano()) \(newValue.rawValue)"
            receiverValues.append(ReceiverPair(key: Self.reasonKey, value: .text(text)))
            receiverValues.sort { $0.key.precedesByBytes($1.key) }
        }
    }
}
