internal import AMText

/// A notice to the integrations with `notify_handover`.
struct HandoverNotice: Sendable, Equatable {
    enum Kind: Sendable, Equatable {
        /// The participant has taken over an on-call receiver.
        case handover
        /// The participant will take over.
        case reminder
        /// A request has changed the participant's shifts. The notification log does not keep the summary.
        case change(summary: String)
    }

    var onCall: String
    var participant: String
    /// Empty for a change.
    var previous: String
    /// When the shift begins, or when the change was made.
    var since: Timestamp
    var kind: Kind

    var isReminder: Bool { kind == .reminder }
    var isChange: Bool { if case .change = kind { true } else { false } }

    /// Several reminders and changes may be pending at once, so each has its own key.
    var groupKey: String {
        switch kind {
        case .handover: LogKey.groupKey(ofHandover: onCall)
        case .reminder: LogKey.groupKey(ofHandover: onCall) + "/" + since.rfc3339Nano()
        case .change: LogKey.groupKey(ofChange: onCall, at: since)
        }
    }
    var groupLabels: LabelSet {
        let name: String =
            switch kind {
            case .handover: NoticeName.handover
            case .reminder: NoticeName.reminder
            case .change: NoticeName.change
            }
        return ["alertname": name, "on_call": onCall]
    }
    private var labels: LabelSet {
        let people = [Label("member", participant), Label("previous", previous)]
        return LabelSet(groupLabels.labels + people.filter { !$0.value.isEmpty })
    }

    /// The notice's only alert, which spans the shift.
    /// - Parameter end: The end of the shift, or nil if it is unknown or beyond `Schedule.horizon`.
    func alert(annotations: LabelSet = LabelSet(), until end: Timestamp? = nil) -> NotifiedAlert {
        var alert = NotifiedAlert(
            fingerprint: Fingerprint(of: labels), labels: labels, annotations: annotations, generatorURL: "",
            times: AlertTimes(startsAt: since, endsAt: .zero, updatedAt: since), isResolved: false)
        alert.endsAt = end ?? .zero
        return alert
    }

    var alertHash: UInt64 { AlertHash.hash(of: labels) }

    /// Whether any node has delivered this notice, or one for a later shift, to an integration.
    func hasReached(_ id: IntegrationID, _ log: NotificationLog) -> Bool {
        if case .handover(let sent, _) = log.record(LogKey(groupKey, id)) {
            since <= sent.since
        } else {
            false
        }
    }
}
