internal import AMModel

// The rules that the threads of Slack and Telegram share.

extension Notification {
    /// Whether it is the last message of its thread. What follows is about another incident, even if that is a
    /// resolved notification too, as with `notify_missed`.
    var endsThread: Bool { reason == .allAlertsResolved }

    /// A text that the integration stored at its last success.
    func keptText(_ key: String) -> String? {
        if case .text(let text)? = receiverValues.first(where: { $0.key == key })?.value { text } else { nil }
    }
}

extension NotifyReason {
    /// Whether a notification asks for nobody's attention anew, so that the channel need not show it.
    var staysInThread: Bool {
        switch self {
        case .repeatIntervalElapsed, .someAlertsResolved, .allAlertsResolved, .acknowledged, .silenced: true
        case .firstNotification, .newAlertsAdded, .noLongerMuted, .notAcknowledged, .notificationFailed,
            .escalated, .handover, .unknown:
            false
        }
    }
}
