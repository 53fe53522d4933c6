internal import AMModel

// Slack and Telegram can post a group's later notifications as replies to its first message, which makes a
// thread. These rules apply to both.

extension Notification {
    /// Whether this is the last message of its thread. The group's next notification starts a new thread.
    /// That is true even if it has only resolved alerts, which `notify_missed` makes possible.
    var endsThread: Bool { reason == .allAlertsResolved }

    /// Returns a string that the integration stored in the notification log at its last successful delivery.
    func storedString(_ key: String) -> String? {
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
