internal import AMText

/// What the notification log contains besides the notifications of groups. Because these records are log
/// entries, they are persisted and replicated, even through Alertmanager nodes. Only this file knows their
/// keys and values.
enum LogRecord: Sendable, Equatable {
    /// The last beat of a heartbeat. The entry's timestamp is the time of that beat.
    case beat(heartbeat: String)
    /// Since when the first beat has been awaited. The time is stored as a value and not as the entry's
    /// timestamp, because the earliest time must win, whereas a merge keeps the entry with the latest
    /// timestamp.
    case awaited(heartbeat: String, since: Timestamp)
    /// A delivered handover notice. It names its shift, because the entry's timestamp is not enough: the next
    /// shift may begin while a notice is in flight.
    case handover(HandoverNotice, to: IntegrationID)
    case status(LoggedStatus, groupKey: String, IntegrationID)
    case bundle(Bundle)
    /// The escalation steps of a group that users triggered early. Several routes can have the same group
    /// key, so `route` tells them apart (`RouteTable.Entry.escalationNumber`).
    case advances([Escalation.Advance], groupKey: String, route: Int)
    /// Hashes of the silenced alerts in the last notice of a silence.
    case silenced([UInt64], groupKey: String, IntegrationID)
    /// Messages may have buttons, such as Acknowledge, whose presses a node fetches from a service
    /// (`source`). This records whether the node has given up doing so.
    case fetching(hasFailed: Bool, source: String, node: String)
    case inboundAlert(Fingerprint, InboundOrigin)
    /// The last event that an inbound webhook received about one problem. The entry's timestamp is the time
    /// of the webhook request.
    case inboundState(InboundState)
}

/// The prefixes of the group keys, and the suffix of the integration kinds, that mark an entry as a
/// `LogRecord`. No real group key or integration kind has them.
private enum Name {
    static let heartbeat = "heartbeat/"
    static let handover = "oncall/"
    /// Stands between the schedule and the time in the key of a change's notice.
    static let change = "/change/"
    static let bundle = Bundle.keyPrefix
    static let fetching = "presses/"
    static let inbound = "inbound/"
    static let silenced = "silenced/"
    static let statusSuffix = "_status"
    /// The suffix is part of the stored key, although this record is not a status.
    static let advances = "steps" + statusSuffix
}

private enum Value {
    static let since = "amserver_since"
    static let handover = ["amserver_member", "amserver_previous", "amserver_turn"]
    static let reminder = "amserver_reminder"
    static let advance = "amserver_advance_"
    static let status = "amserver_status"
    static let groups = "amserver_groups"
    static let fetching = "amserver_fetching"
    static let webhook = "amserver_webhook"
    static let eventTime = "amserver_event_time"
    static let firing = "amserver_firing"
    static let labelPrefix = "amserver_label_"
}

extension LogKey {
    /// The receiver name in the keys of all `fetching` records.
    static let fetchingReceiver = "presses"

    static func groupKey(ofHeartbeat name: String) -> String { Name.heartbeat + name }
    static func groupKey(ofHandover onCall: String) -> String { Name.handover + onCall }
    static func groupKey(ofChange onCall: String, at time: Timestamp) -> String {
        groupKey(ofHandover: onCall) + Name.change + time.rfc3339Nano()
    }

    static func beat(of name: String) -> LogKey {
        LogKey(groupKey: groupKey(ofHeartbeat: name), receiver: "heartbeat", integration: "beat", index: 0)
    }

    static func awaited(_ name: String) -> LogKey {
        LogKey(groupKey: groupKey(ofHeartbeat: name), receiver: "heartbeat", integration: "start", index: 0)
    }

    static func status(_ groupKey: String, _ id: IntegrationID) -> LogKey {
        LogKey(
            groupKey: groupKey, receiver: id.receiver, integration: id.kind + Name.statusSuffix,
            index: id.index)
    }

    static func inbound(_ alert: Fingerprint) -> LogKey {
        LogKey(
            groupKey: Name.inbound + alert.description, receiver: "inbound", integration: "alert", index: 0)
    }

    var isInbound: Bool { groupKey.utf8.starts(with: Name.inbound.utf8) }

    /// The alert's fingerprint, if this is the key of an `inboundAlert` record.
    var inboundAlert: Fingerprint? { rest(after: Name.inbound).flatMap(Fingerprint.init(hex:)) }

    static func advances(_ groupKey: String, route: Int) -> LogKey {
        LogKey(groupKey: groupKey, receiver: "escalation", integration: Name.advances, index: route)
    }

    static func silenced(_ groupKey: String, _ id: IntegrationID) -> LogKey {
        LogKey(Name.silenced + groupKey, id)
    }

    /// The name of the heartbeat that its entry belongs to.
    var heartbeat: String? { rest(after: Name.heartbeat) }

    /// Whether this is the key of a group's last notification, rather than of a `LogRecord`.
    var isOfGroup: Bool {
        !integration.hasSuffix(Name.statusSuffix)
            && ![Name.heartbeat, Name.handover, Name.bundle, Name.fetching, Name.inbound, Name.silenced]
                .contains {
                    groupKey.utf8.starts(with: $0.utf8)
                }
    }

    fileprivate func rest(after prefix: String) -> String? {
        guard groupKey.utf8.starts(with: prefix.utf8) else { return nil }
        return String(decoding: groupKey.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    }
}

extension LogRecord {
    var key: LogKey {
        switch self {
        case .beat(let name): .beat(of: name)
        case .awaited(let name, _): .awaited(name)
        case .handover(let notice, let id): LogKey(notice.groupKey, id)
        case .status(_, let groupKey, let id): .status(groupKey, id)
        case .advances(_, let groupKey, let route): .advances(groupKey, route: route)
        case .silenced(_, let groupKey, let id): .silenced(groupKey, id)
        case .bundle(let bundle):
            LogKey(groupKey: bundle.groupKey, receiver: "bundle", integration: "groups", index: 0)
        case .fetching(_, let source, let node):
            LogKey(
                groupKey: Name.fetching + source + "/" + node, receiver: LogKey.fetchingReceiver,
                integration: "node", index: 0)
        case .inboundAlert(let alert, _): .inbound(alert)
        case .inboundState(let state):
            LogKey(
                groupKey: "\(Name.inbound)\(state.origin.webhook)/\(Fingerprint(of: state.identity))",
                receiver: "inbound", integration: "state", index: 0)
        }
    }

    /// Returns nil if the entry is the notification of a group, or cannot be decoded.
    init?(_ entry: LogEntry) {
        let key = entry.key
        if let name = key.heartbeat {
            if case .int(let since) = entry.receiverValues.first(where: { $0.key == Value.since })?.value {
                self = .awaited(heartbeat: name, since: .epoch + GoDuration(nanoseconds: since))
            } else {
                self = .beat(heartbeat: name)
            }
        } else if key.integration == Name.advances {
            let advances = entry.receiverValues.compactMap(Escalation.Advance.init).sorted {
                $0.steps < $1.steps
            }
            self = .advances(advances, groupKey: key.groupKey, route: key.index)
        } else if let groupKey = key.rest(after: Name.silenced) {
            self = .silenced(entry.firing, groupKey: groupKey, key.integrationID)
        } else if key.integration.hasSuffix(Name.statusSuffix) {
            let fields = entry[text: Value.status]?.split(separator: " ", maxSplits: 3).map(String.init) ?? []
            guard fields.count >= 3, let flushedAt = Timestamp(rfc3339: fields[1]),
                let since = Timestamp(rfc3339: fields[2])
            else { return nil }
            var id = key.integrationID
            id.kind.removeLast(Name.statusSuffix.count)
            let status = LoggedStatus(flushedAt: flushedAt, hasFailed: fields[0] == "failed", since: since)
            self = .status(status, groupKey: key.groupKey, id)
        } else if let name = key.rest(after: Name.handover) {
            let texts = Value.handover.compactMap { entry[text: $0] }
            if texts.isEmpty, let notice = HandoverNotice(change: name, to: key.receiver) {
                self = .handover(notice, to: key.integrationID)
                return
            }
            guard texts.count == 3, let since = Timestamp(rfc3339: texts[2]) else { return nil }
            let reminded = entry[text: Value.reminder]
            let notice = HandoverNotice(
                onCall: reminded ?? name, participant: texts[0], previous: texts[1], since: since,
                kind: reminded == nil ? .handover : .reminder)
            self = .handover(notice, to: key.integrationID)
        } else if key.rest(after: Name.bundle) != nil, let text = entry[text: Value.groups] {
            self = .bundle(Bundle(text: text))
        } else if let rest = key.rest(after: Name.fetching), let text = entry[text: Value.fetching] {
            let fields = text.split(separator: " ", maxSplits: 1).map(String.init)
            guard fields.count == 2, rest.hasSuffix("/" + fields[1]) else { return nil }
            self = .fetching(
                hasFailed: fields[0] == "failed", source: String(rest.dropLast(fields[1].count + 1)),
                node: fields[1])
        } else if key.isInbound, let origin = entry.inboundOrigin {
            self =
                key.inboundAlert.map { .inboundAlert($0, origin) }
                ?? .inboundState(entry.inboundState(origin))
        } else {
            return nil
        }
    }

    /// Encodes the record into a log entry. Only the `handover` and `silenced` records fill `firing`. The
    /// others leave it empty, so that no node mistakes them for a notification.
    fileprivate func write(into entry: inout LogEntry) {
        switch self {
        case .beat: break
        case .awaited(_, let since):
            entry.receiverValues = [.init(key: Value.since, value: .int((since - .epoch).nanoseconds))]
        case .handover(let notice, _):
            // The values that the integration returned, such as a message ID, are not stored, so that no
            // later notice edits this message.
            (entry.firing, entry.reason) = ([notice.alertHash], .handover)
            // The values below mark a record as a handover, which a change is not.
            if notice.isChange { return }
            for (key, text) in zip(
                Value.handover, [notice.participant, notice.previous, notice.since.rfc3339Nano()])
            {
                entry[text: key] = text
            }
            entry[text: Value.reminder] = notice.isReminder ? notice.onCall : nil
        case .advances(let advances, _, _):
            for one in advances {
                entry[text: "\(Value.advance)\(one.steps)"] = "\(one.at.rfc3339Nano()) \(one.author)"
            }
        case .silenced(let hashes, _, _): (entry.firing, entry.reason) = (hashes, .silenced)
        case .status(let status, _, _):
            let times = "\(status.flushedAt.rfc3339Nano()) \(status.since.rfc3339Nano())"
            entry[text: Value.status] = (status.hasFailed ? "failed " : "ended ") + times
        case .bundle(let bundle): entry[text: Value.groups] = bundle.text
        case .fetching(let hasFailed, _, let node):
            entry[text: Value.fetching] = (hasFailed ? "failed " : "works ") + node
        case .inboundAlert(_, let origin): entry.inboundOrigin = origin
        case .inboundState(let state):
            entry.inboundOrigin = state.origin
            entry[text: Value.firing] = state.firing.map(\.description).joined(separator: " ")
            for label in state.identity.labels { entry[text: Value.labelPrefix + label.name] = label.value }
        }
    }
}

extension HandoverNotice {
    /// - Parameter key: `SCHEDULE/change/TIME`.
    fileprivate init?(change key: String, to person: String) {
        guard let time = key.split(separator: "/").last.map(String.init),
            let since = Timestamp(rfc3339: time),
            key.hasSuffix(Name.change + time)
        else { return nil }
        self.init(
            onCall: String(key.dropLast(Name.change.count + time.count)), participant: person, previous: "",
            since: since, kind: .change(summary: ""))
    }
}

extension Escalation.Advance {
    fileprivate init?(_ pair: LogEntry.ReceiverPair) {
        guard pair.key.hasPrefix(Value.advance), let steps = Int(pair.key.dropFirst(Value.advance.count)),
            case .text(let text) = pair.value,
            case let fields = text.unicodeScalars.split(separator: " ", maxSplits: 1).map({ String($0) }),
            fields.count == 2, let at = Timestamp(rfc3339: fields[0])
        else { return nil }
        self.init(steps: steps, at: at, author: fields[1])
    }
}

extension LogEntry {
    fileprivate var inboundOrigin: InboundOrigin? {
        get {
            self[text: Value.webhook].map {
                InboundOrigin(
                    webhook: $0, eventTime: self[text: Value.eventTime].flatMap(Timestamp.init(rfc3339:)))
            }
        }
        set {
            self[text: Value.webhook] = newValue?.webhook
            self[text: Value.eventTime] = newValue?.eventTime?.rfc3339Nano()
        }
    }

    fileprivate func inboundState(_ origin: InboundOrigin) -> InboundState {
        let labels = receiverValues.compactMap { pair -> Label? in
            guard pair.key.hasPrefix(Value.labelPrefix), case .text(let value) = pair.value else {
                return nil
            }
            return Label(String(pair.key.dropFirst(Value.labelPrefix.count)), value)
        }
        let firing = self[text: Value.firing]?.split(separator: " ").compactMap {
            Fingerprint(hex: String($0))
        }
        return InboundState(origin: origin, identity: LabelSet(labels), firing: firing ?? [])
    }

    /// Breaks a tie between two `awaited` records: the earlier time wins. Ties occur when several nodes
    /// replace the same entry dated in the future, because each adds one nanosecond to its timestamp.
    func winsTie(with other: LogEntry) -> Bool {
        guard key.heartbeat != nil, case .awaited(_, let since) = LogRecord(self),
            case .awaited(_, let otherSince) = LogRecord(other)
        else { return false }
        return since < otherSince
    }
}

extension NotificationLog {
    func record(_ key: LogKey) -> LogRecord? { self[key].flatMap(LogRecord.init) }

    /// Creates the entry for a record. Its timestamp is later than the stored entry's, even if a wrong clock
    /// dated the stored entry in the future.
    func entry(for record: LogRecord, at moment: Timestamp, life: GoDuration) -> LogEntry {
        let key = record.key
        let next = self[key].map { $0.timestamp + GoDuration(nanoseconds: 1) }
        var entry = LogEntry(
            key: key, timestamp: max(moment, next ?? moment), firing: [], resolved: [],
            expiresAt: moment + life)
        record.write(into: &entry)
        return entry
    }
}

extension Alertmanager {
    /// Puts an entry into the notification log and the journal, unless a newer one is known. The entries
    /// of a shadow stay in memory.
    /// - Parameter isShared: Whether it is sent to the peers.
    @discardableResult
    mutating func write(_ entry: LogEntry, isShared: Bool = true) -> Bool {
        if isShared { shadow?.addOwnEntry(entry, tables, at: now) }
        guard tables.notificationLog.put(entry) else { return false }
        guard shadow == nil else { return true }
        out.changes.append(.logEntry(entry))
        if isShared { publishWhenWritten(.entry(entry)) }
        return true
    }
}
