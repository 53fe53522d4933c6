internal import AMCore

/// A time in which the service behind some receivers accepts nothing.
struct Outage: Sendable {
    enum Kind: CaseIterable {
        /// The service responds with a retryable error.
        case fails
        /// The service responds with a permanent error.
        case refuses
        /// The service does not respond, and resets its connections when it is back.
        case hangs
    }

    var receivers: [String]
    var kind: Kind
    /// When the outage happens, in seconds of the run.
    var span: Range<Double>
    /// The index of the affected integration in each receiver, or nil for all.
    var index: Int?
    /// The name of the affected group, or nil for all.
    var alertName: String?

    func hits(_ notification: Notification, at second: Double) -> Bool {
        span.contains(second) && receivers.contains(notification.receiver)
            && index.map { $0 == notification.integration.index } ?? true
            && alertName.map { $0 == notification.groupLabels["alertname"] } ?? true
    }
}
