internal import AMModel

// The rules that the threads of Slack and Telegram share.

extension Notification {
    /// Whether this is the last message of its thread. The next notification is about another incident, even
    /// if it is a resolved notification too, as with `notify_missed`.
    var endsThread: Bool { reason == .allAlertsResolved }

    /// Returns a string that the integration stored in the notification log at its last successful delivery.
    func keptText(_ key: String) -> String? {
        if case .text(let text)? = receiverValues.first(where: { $0.key == key })?.value { text } else { nil }
    }
}

extension NotifyReason {
    /// Whether the notification needs no new attention, so that its thread reply is not also shown in the
    /// channel.
    var staysInThread: Bool {
        switch self {
        case .repeatIntervalElapsed, .someAlertsResolved, .allAlertsResolved, .acknowledged, .silenced: true
        case .firstNotification, .newAlertsAdded, .noLongerMuted, .notAcknowledged, .notificationFailed,
            .escalated, .handover, .unknown:
            false
        }
    }
}
