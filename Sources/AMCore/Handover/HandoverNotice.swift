internal import AMText

/// The news that a member has taken over an on-call receiver.
struct HandoverNotice: Sendable, Equatable {
    var onCall: String
    var member: String
    var previous: String
    /// When the turn began.
    var since: Timestamp

    private static let keyPrefix = "oncall/"

    var groupKey: String { Self.keyPrefix + onCall }
    var groupLabels: LabelSet { ["alertname": "OnCallHandover", "on_call": onCall] }
    private var labels: LabelSet {
        LabelSet(groupLabels.labels + [Label("member", member), Label("previous", previous)])
    }

    /// Its one alert, which spans the turn.
    /// - Parameter end: nil: no handover follows within `Rotation.horizon`, or it is not known.
    func alert(annotations: LabelSet = LabelSet(), until end: Timestamp? = nil) -> NotifiedAlert {
        var alert = NotifiedAlert(
            fingerprint: Fingerprint(of: labels), labels: labels, annotations: annotations, generatorURL: "",
            times: AlertTimes(startsAt: since, endsAt: .zero, updatedAt: since), isResolved: false)
        alert.endsAt = end ?? .zero
        return alert
    }
}

/// The entry of the notification log says which turn it is about. Its timestamp would not do: the next turn
/// may begin while a notice is under way.
extension HandoverNotice {
    private static let valueKeys = ["amserver_member", "amserver_previous", "amserver_turn"]

    /// nil: the entry is about something else.
    init?(_ entry: LogEntry) {
        guard entry.key.groupKey.hasPrefix(Self.keyPrefix) else { return nil }
        let texts = Self.valueKeys.compactMap { entry[text: $0] }
        guard texts.count == 3, let since = Timestamp(rfc3339: texts[2]) else { return nil }
        let name = String(decoding: entry.key.groupKey.utf8.dropFirst(Self.keyPrefix.count), as: UTF8.self)
        self.init(onCall: name, member: texts[0], previous: texts[1], since: since)
    }

    /// What the integration would keep is left out, so that no later notice updates this message.
    func entry(of id: IntegrationID, sentAt: Timestamp, expiresAt: Timestamp) -> LogEntry {
        var entry = LogEntry(
            key: LogKey(groupKey, id), timestamp: sentAt, firing: [AlertHash.hash(of: labels)], resolved: [],
            expiresAt: expiresAt)
        entry.reason = .handover
        for (key, text) in zip(Self.valueKeys, [member, previous, since.rfc3339Nano()]) {
            entry[text: key] = text
        }
        return entry
    }

    /// Whether an integration has got it, or the notice of a later turn, from any node.
    func hasReached(_ id: IntegrationID, _ log: NotificationLog) -> Bool {
        log[LogKey(groupKey, id)].flatMap(HandoverNotice.init).map { since <= $0.since } ?? false
    }
}
