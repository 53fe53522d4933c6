internal import AMText

/// The state of an escalation, as a log entry stores it. The entry reaches all nodes, including those that
/// join later, so they all count the steps from the same time.
struct LoggedEscalation: Sendable, Equatable {
    /// Distinguishes routes with equal matchers. See `RouteTable.Entry.escalationNumber`.
    var route: Int
    /// When the notification was delivered. The entry's own timestamp can be earlier, because it may be the
    /// time at which a slow attempt began.
    var deliveredAt: Timestamp
    var since: Timestamp
    /// The failure from which the steps with `if: failed` are counted.
    var failure: Escalation.Failure?
}

extension LoggedEscalation {
    /// Has the form `ROUTE DELIVERED SINCE`, followed by `SINCE KIND INDEX RECEIVER` of the failure if there
    /// is one.
    fileprivate var text: String {
        let count = "\(route) \(deliveredAt.rfc3339Nano()) \(since.rfc3339Nano())"
        guard let failure else { return count }
        let id = failure.integration
        return "\(count) \(failure.since.rfc3339Nano()) \(id.kind) \(id.index) \(id.receiver)"
    }

    fileprivate init?(_ text: String) {
        let fields = text.utf8.split(
            separator: UInt8(ascii: " "), maxSplits: 6, omittingEmptySubsequences: false
        )
        .map { String(decoding: $0, as: UTF8.self) }
        guard fields.count >= 3, let route = Int(fields[0]), let deliveredAt = Timestamp(rfc3339: fields[1]),
            let since = Timestamp(rfc3339: fields[2])
        else { return nil }
        self.init(route: route, deliveredAt: deliveredAt, since: since)
        guard fields.count == 7, let failedAt = Timestamp(rfc3339: fields[3]), let index = Int(fields[5])
        else { return }
        failure = Escalation.Failure(
            integration: IntegrationID(receiver: fields[6], kind: fields[4], index: index), since: failedAt)
    }
}

/// On-call data in a log entry. It is stored in `receiverValues`, among the values that the integration keeps
/// there.
extension LogEntry {
    private static let reasonKey = "amserver_reason"
    private static let escalationKey = "amserver_escalation"
    private static let stepKey = "amserver_step"
    private static let newKey = "amserver_new"
    private static let sparedKey = "amserver_spared"

    /// Why the notification was sent, so that every node can show it, or nil if it is not known.
    package var reason: NotifyReason? {
        get { self[bound: Self.reasonKey].flatMap(NotifyReason.init) }
        set { self[bound: Self.reasonKey] = newValue?.rawValue }
    }

    /// Nil if no escalation was running, or the node that wrote the entry does not record escalations.
    var escalation: LoggedEscalation? {
        get { self[bound: Self.escalationKey].flatMap { LoggedEscalation($0) } }
        set { self[bound: Self.escalationKey] = newValue?.text }
    }

    /// Moves the start of the entry's escalation back to `since`, if it is later and belongs to this route.
    mutating func backdateEscalation(to since: Timestamp, route: Int) {
        guard var logged = escalation, logged.route == route, since < logged.since else { return }
        logged.since = since
        escalation = logged
    }

    /// When the integration was last notified because an escalation step was due. The time is copied into
    /// later entries, because a notice or another route's notification may overwrite the step's entry.
    var stepSentAt: Timestamp? {
        get {
            reason?.escalation != nil ? timestamp : self[text: Self.stepKey].flatMap(Timestamp.init(rfc3339:))
        }
        set { self[text: Self.stepKey] = newValue?.rfc3339Nano() }
    }

    /// The earliest start of the alerts that were new in the notification, if any. The web page of its link
    /// needs it.
    var newSince: Timestamp? {
        get { self[bound: Self.newKey].flatMap(Timestamp.init(rfc3339:)) }
        set { self[bound: Self.newKey] = newValue?.rfc3339Nano() }
    }

    /// The time of the latest request to escalate that must not page this receiver, because the receiver
    /// already had the alert (see `Sparing`). Normally the entry shows this by being older than the request.
    /// A later notice replaces that entry, so the new entry stores the request's time.
    var sparedFor: Timestamp? {
        get { self[bound: Self.sparedKey].flatMap(Timestamp.init(rfc3339:)) }
        set { self[bound: Self.sparedKey] = newValue?.rfc3339Nano() }
    }

    /// A value that is valid only for this entry. It is prefixed with the entry's timestamp, because
    /// Alertmanager copies the values of an entry into the next one.
    subscript(bound key: String) -> String? {
        get {
            guard let text = self[text: key], let space = text.firstIndex(of: " "),
                Timestamp(rfc3339: String(text[..<space])) == timestamp
            else { return nil }
            return String(text[space...].dropFirst())
        }
        set {
            let stamp = timestamp
            self[text: key] = newValue.map { "\(stamp.rfc3339Nano()) \($0)" }
        }
    }

    subscript(text key: String) -> String? {
        get {
            guard case .text(let text) = receiverValues.first(where: { $0.key == key })?.value else {
                return nil
            }
            return text
        }
        set {
            receiverValues.removeAll { $0.key == key }
            guard let newValue else { return }
            receiverValues.append(ReceiverPair(key: key, value: .text(newValue)))
            receiverValues.sort { $0.key.precedesByBytes($1.key) }
        }
    }
}
