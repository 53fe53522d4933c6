internal import AMText

/// Which inbound webhook has posted an alert. It is a `LogRecord`, so it outlasts a restart and reaches the peers,
/// and the alert itself is like any other.
struct InboundOrigin: Sendable, Equatable {
    var webhook: String
    var eventTime: Timestamp?
}

/// The last event of one identity, as a `LogRecord`. It lets a node that lacks an alert have its peers
/// resolve it.
struct InboundState: Sendable, Equatable {
    /// The maximum size of a record's labels in bytes, and the maximum number of alerts that it lists.
    private static let limit = (bytes: 2_048, firing: 100)

    var origin: InboundOrigin
    /// An empty value stands for a missing label.
    var identity: LabelSet
    /// The alerts of the identity that keep firing. Empty if the event is a recovery.
    var firing: [Fingerprint]

    var fitsRecord: Bool {
        firing.count <= Self.limit.firing
            && identity.labels.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count } <= Self.limit.bytes
    }
}

extension InboundOrigin {
    /// Whether the service has dated both events, and this one before the other.
    func precedes(_ other: InboundOrigin?) -> Bool {
        guard let eventTime, let otherTime = other?.eventTime else { return false }
        return eventTime < otherTime
    }
}

extension NotificationLog {
    /// Returns the origin of an alert, or nil if no inbound webhook has posted it.
    func origin(of alert: Fingerprint) -> InboundOrigin? {
        guard inboundCount > 0, case .inboundAlert(_, let origin) = record(.inbound(alert)) else {
            return nil
        }
        return origin
    }

    /// The known state of the same identity.
    func state(before state: InboundState) -> InboundState? {
        if case .inboundState(let known) = record(LogRecord.inboundState(state).key) { known } else { nil }
    }
}
