internal import AMText

/// The news that a participant has taken over an on-call receiver, or the reminder that they will.
struct HandoverNotice: Sendable, Equatable {
    var onCall: String
    var participant: String
    var previous: String
    /// When the shift begins.
    var since: Timestamp
    var isReminder = false

    /// Several coming shifts may be owed a reminder at once, so each has a key of its own.
    var groupKey: String {
        LogKey.groupKey(ofHandover: onCall) + (isReminder ? "/" + since.rfc3339Nano() : "")
    }
    var groupLabels: LabelSet {
        ["alertname": isReminder ? "OnCallReminder" : "OnCallHandover", "on_call": onCall]
    }
    private var labels: LabelSet {
        LabelSet(groupLabels.labels + [Label("member", participant), Label("previous", previous)])
    }

    /// Its one alert, which spans the shift.
    /// - Parameter end: nil: no handover follows within `Schedule.horizon`, or it is not known.
    func alert(annotations: LabelSet = LabelSet(), until end: Timestamp? = nil) -> NotifiedAlert {
        var alert = NotifiedAlert(
            fingerprint: Fingerprint(of: labels), labels: labels, annotations: annotations, generatorURL: "",
            times: AlertTimes(startsAt: since, endsAt: .zero, updatedAt: since), isResolved: false)
        alert.endsAt = end ?? .zero
        return alert
    }

    var alertHash: UInt64 { AlertHash.hash(of: labels) }

    /// Whether an integration has got it, or the notice of a later shift, from any node.
    func hasReached(_ id: IntegrationID, _ log: NotificationLog) -> Bool {
        if case .handover(let sent, _) = log.record(LogKey(groupKey, id)) {
            since <= sent.since
        } else {
            false
        }
    }
}
