internal import AMCore

/// A time in which the service behind some receivers accepts nothing.
struct Outage: Sendable {
    enum Kind: CaseIterable {
        /// It answers with an error that allows another attempt.
        case fails
        /// It answers with an error that allows none.
        case refuses
        /// It does not answer, and resets its connections when it is back.
        case hangs
    }

    var receivers: [String]
    var kind: Kind
    /// Unit: seconds of the run.
    var span: Range<Double>
    /// The one integration of each receiver that it concerns; nil: all.
    var index: Int?
    /// The one group that it concerns; nil: all.
    var alertName: String?

    func hits(_ notification: Notification, at second: Double) -> Bool {
        span.contains(second) && receivers.contains(notification.receiver)
            && index.map { $0 == notification.integration.index } ?? true
            && alertName.map { $0 == notification.groupLabels["alertname"] } ?? true
    }
}
