internal import AMText

/// Says which inbound webhook has posted an alert. The alert itself does not store this. It is a record in
/// the notification log (`LogRecord`), so it survives a restart and reaches the peers.
struct InboundOrigin: Sendable, Equatable {
    var webhook: String
    var eventTime: Timestamp?
}

/// The last event about one *identity*, which is the values of the labels that identify an alert
/// (`identified_by`). It is a `LogRecord` and so reaches the peers, which resolve their matching alerts even
/// if the node that received the event lacks them.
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
    /// Whether both events have an `event_time`, and this one's is earlier.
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

    /// Returns the stored state that has the same identity as `state`, if any.
    func state(before state: InboundState) -> InboundState? {
        if case .inboundState(let known) = record(LogRecord.inboundState(state).key) { known } else { nil }
    }
}
