internal import AMBytes
internal import AMCore
internal import AMText

/// Translates the engine's events into the messages of Alertmanager's event recorder.
/// Source: eventrecorder/eventrecorderpb/eventrecorder.proto, proto/eventrecorder/events/v2/events.proto.
struct EventSchema: Sendable {
    enum Version {
        /// Up to Alertmanager 0.34: labels are lists, and a group refers to its alerts by their hashes.
        case one
        /// `events/v2`: labels are maps, and a group refers to its alerts by their fingerprints.
        case two
    }

    var version = Version.one
    /// The name of the machine.
    let instance: String
    /// The position of this node in the cluster.
    var position = 0
    /// Distinguishes the UUIDs of groups from those of other processes.
    private let seed: UInt64

    init(instance: String, seed: UInt64) {
        self.instance = instance
        self.seed = seed
    }

    func startup(at time: Timestamp) -> RecordedEvent {
        let context =
            "(amserver=\(ProgramVersion.own), revision=\(ProgramVersion.revision), "
            + "platform=linux/\(ProgramVersion.architecture))"
        let data = EventMessage(
            (1, "version", .text(ProgramVersion.compatible)), (2, "buildContext", .text(context)))
        return envelope(.alertmanagerStartupEvent, data, time)
    }

    func shutdown(at time: Timestamp) -> RecordedEvent {
        envelope(.alertmanagerShutdownEvent, EventMessage(), time)
    }

    /// Returns nil if the schema has no such event.
    func translate(_ event: Event, at time: Timestamp) -> RecordedEvent? {
        guard let kind = RecordedEvent.Kind(event), let data = data(of: event, time) else { return nil }
        return envelope(kind, data, time)
    }

    private func envelope(_ kind: RecordedEvent.Kind, _ data: EventMessage, _ time: Timestamp)
        -> RecordedEvent
    {
        let message = EventMessage(
            (1, "@timestamp", .time(time)), (2, "instance", .text(instance)),
            (3, "data", .message(EventMessage((kind.rawValue, kind.names.key, .message(data))))),
            (
                4, "clusterPosition",
                version == .one ? .uint32(UInt32(clamping: position)) : .uint64(UInt64(clamping: position))
            ))
        return RecordedEvent(kind: kind, message: message)
    }

    private func data(of event: Event, _ time: Timestamp) -> EventMessage? {
        switch event {
        case .alertCreated(let alert):
            EventMessage((1, "alert", .message(version.alert(alert.decoded(at: time)))))
        case .alertGrouped(let alert, let group), .alertReleased(let alert, let group):
            EventMessage(
                (1, "alert", .message(version.grouped(alert.decoded(at: time)))),
                (2, "groupInfo", .message(version.group(group))))
        case .notification(let sent): notification(sent)
        case .silence(let change): EventMessage((1, "silence", .message(version.silence(change.silence))))
        case .alertSilenced(let labels, let silence):
            EventMessage(
                (1, "silence", .message(version.silence(silence))),
                (2, "mutedAlert", .message(version.muted(labels))))
        case .alertInhibited(let labels, let source, let rule):
            EventMessage(
                (1, "inhibitRules", .messages([.rule(rule)])),
                (2, "mutedAlert", .message(version.muted(labels))),
                (3, "inhibitingFingerprints", .uint64s([source.rawValue])))
        case .alertEnded, .alertFiredAgain, .configuration, .node, .muteChanged, .shift: nil
        }
    }

    /// The reasons that the schema knows, in the order of their protobuf numbers, starting at 1. All others
    /// are sent as `NOTIFY_REASON_UNSPECIFIED`.
    private static let reasons: [(reason: NotifyReason, name: String)] = [
        (.firstNotification, "FIRST_NOTIFICATION"), (.newAlertsAdded, "NEW_ALERTS_IN_GROUP"),
        (.someAlertsResolved, "NEW_RESOLVED_ALERTS"), (.allAlertsResolved, "ALL_ALERTS_RESOLVED"),
        (.repeatIntervalElapsed, "REPEAT_INTERVAL_ELAPSED"),
    ]

    private func notification(_ sent: NotificationEvent) -> EventMessage? {
        guard let flush = sent.flush, case .own(let attempt) = sent.origin else { return nil }
        var group = version.group(sent.group)
        group.fields.append((5, "matchers", .matchers(flush.matchers.map { .matcher($0) })))
        group.fields.append((6, "groupUuid", .text(UUIDText.make(high: seed, low: flush.groupNumber))))
        let reason = Self.reasons.firstIndex { $0.reason.rawValue == attempt.reason }.map {
            EventMessage.Value.enumeration(UInt64($0 + 1), "NOTIFY_REASON_" + Self.reasons[$0].name)
        }
        let integration = EventMessage(
            (1, "name", .text(sent.integration.kind)), (2, "index", .uint64(UInt64(sent.integration.index))))
        var message = EventMessage(
            (5, "groupInfo", .message(group)), (6, "repeatInterval", .duration(flush.repeatInterval)),
            (7, "reason", reason ?? .enumeration(0, "NOTIFY_REASON_UNSPECIFIED")),
            (8, "flushId", .uint64(flush.number)), (9, "integration", .message(integration)))
        message.fields.insert(contentsOf: version.lists(of: sent.alerts, in: flush), at: 0)
        return message
    }
}

extension EventAlert {
    /// Decodes the alert. Unlike in a notification, a firing alert keeps its `endsAt`.
    fileprivate func decoded(at time: Timestamp) -> NotifiedAlert {
        body.bytes.withUnsafeBytes { bytes in
            var cursor = BodyCursor(bytes)
            var alert = NotifiedAlert(
                fingerprint: fingerprint, labels: LabelSet(&cursor) ?? LabelSet(),
                annotations: LabelSet(&cursor) ?? LabelSet(), generatorURL: "", times: times,
                isResolved: times.isResolved(at: time))
            alert.endsAt = times.endsAt
            return alert
        }
    }
}

/// The parts in which the versions differ.
extension EventSchema.Version {
    private func labels(_ set: LabelSet) -> EventMessage.Value {
        if self == .two { return .map(set.labels.map { ($0.name, $0.value) }) }
        let pairs = set.labels.map { EventMessage((1, "key", .text($0.name)), (2, "value", .text($0.value))) }
        return .message(EventMessage((1, "labels", .messages(pairs))))
    }

    private func reference(_ id: UInt64) -> EventMessage.Field {
        (1, self == .one ? "hash" : "fingerprint", .uint64(id))
    }

    /// The alerts of a notification. Version two also has the details of the alerts that were not sent.
    fileprivate func lists(of sent: [NotifiedAlert], in flush: NotificationEvent.FlushDetails)
        -> [EventMessage.Field]
    {
        var (alerts, firing, resolved, muted) = (sent, flush.firing, flush.resolved, flush.muted)
        if self == .two {
            alerts += flush.unsentAlerts
            firing = alerts.filter { !$0.isResolved }.map(\.fingerprint.rawValue)
            resolved = alerts.filter(\.isResolved).map(\.fingerprint.rawValue)
            let reported = Set(alerts.map(\.fingerprint))
            let others = flush.mutedAlerts.filter { !reported.contains($0.fingerprint) }
            muted = others.map(\.fingerprint.rawValue)
            alerts += others
        }
        func references(_ ids: [UInt64]) -> EventMessage.Value {
            .messages(ids.map { EventMessage(reference($0)) })
        }
        return [
            (1, "alerts", .messages(alerts.map(grouped))), (2, "firingAlerts", references(firing)),
            (3, "resolvedAlerts", references(resolved)), (4, "mutedAlerts", references(muted)),
        ]
    }

    fileprivate func alert(_ alert: NotifiedAlert) -> EventMessage {
        EventMessage(
            (1, "fingerprint", .uint64(alert.fingerprint.rawValue)),
            (2, "name", .text(alert.labels["alertname"] ?? "")),
            (3, "labels", labels(alert.labels)), (4, "annotations", labels(alert.annotations)),
            (5, "startsAt", .time(alert.startsAt)), (6, "endsAt", .time(alert.endsAt)),
            (7, "resolved", .bool(alert.isResolved)))
    }

    fileprivate func grouped(_ alert: NotifiedAlert) -> EventMessage {
        EventMessage(
            reference(self == .one ? AlertHash.hash(of: alert.labels) : alert.fingerprint.rawValue),
            (2, "details", .message(self.alert(alert))))
    }

    fileprivate func muted(_ labels: LabelSet) -> EventMessage {
        EventMessage(
            (1, "labels", self.labels(labels)), (2, "fingerprint", .uint64(Fingerprint(of: labels).rawValue)))
    }

    fileprivate func group(_ group: EventGroup) -> EventMessage {
        EventMessage(
            (1, "groupKey", .text(group.key)), (2, "groupLabels", labels(group.labels)),
            (3, "groupId", .text(Hex.encode(Digest.sha256(group.key)))),
            (4, "receiverName", .text(group.receiver)))
    }

    fileprivate func silence(_ silence: Silence) -> EventMessage {
        let sets = silence.matcherSets.map { EventMessage((1, "matchers", .matchers($0))) }
        return EventMessage(
            (1, "id", .text(silence.id)), (2, "matchers", .matchers(silence.matcherSets.first ?? [])),
            (3, "annotations", self == .one ? .map([]) : labels(silence.annotations)),
            (4, "startsAt", .time(silence.startsAt)), (5, "endsAt", .time(silence.endsAt)),
            (6, "updatedAt", .time(silence.updatedAt)), (7, "createdBy", .text(silence.createdBy)),
            (8, "comment", .text(silence.comment)), (9, "matcherSets", .messages(sets)))
    }
}

extension EventMessage {
    fileprivate static func rule(_ rule: InhibitRule) -> EventMessage {
        EventMessage(
            (1, "sourceMatchers", .matchers(rule.source.map { .matcher($0) })),
            (2, "targetMatchers", .matchers(rule.target.map { .matcher($0) })),
            (3, "equalLabels", .texts(rule.equal.sorted { $0.precedesByBytes($1) })),
            (4, "name", .text(rule.name)))
    }

    fileprivate static func matcher(_ matcher: SilenceMatcher) -> EventMessage {
        let type: Value =
            switch matcher.op {
            case .equal: .enumeration(1, "TYPE_EQUAL")
            case .regexp: .enumeration(2, "TYPE_REGEXP")
            case .notEqual: .enumeration(3, "TYPE_NOT_EQUAL")
            case .notRegexp: .enumeration(4, "TYPE_NOT_REGEXP")
            }
        let rendered = if case .matcher(let valid) = matcher { valid.description } else { "" }
        return EventMessage(
            (1, "type", type), (2, "name", .text(matcher.name)), (3, "pattern", .text(matcher.value)),
            (4, "rendered", .text(rendered)))
    }
}

extension EventMessage.Value {
    fileprivate static func matchers(_ all: [SilenceMatcher]) -> Self {
        .messages(all.map(EventMessage.matcher))
    }
}
