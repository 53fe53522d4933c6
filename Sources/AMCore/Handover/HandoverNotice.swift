internal import AMText

/// A notice that a participant has taken over an on-call receiver, or a reminder that they will.
struct HandoverNotice: Sendable, Equatable {
    var onCall: String
    var participant: String
    var previous: String
    /// When the shift begins.
    var since: Timestamp
    var isReminder = false

    /// Reminders for several upcoming shifts may be pending at once, so each has its own key.
    var groupKey: String {
        LogKey.groupKey(ofHandover: onCall) + (isReminder ? "/" + since.rfc3339Nano() : "")
    }
    var groupLabels: LabelSet {
        ["alertname": isReminder ? "OnCallReminder" : "OnCallHandover", "on_call": onCall]
    }
    private var labels: LabelSet {
        LabelSet(groupLabels.labels + [Label("member", participant), Label("previous", previous)])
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
