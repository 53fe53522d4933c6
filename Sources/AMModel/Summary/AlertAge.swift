package import AMText

/// Describes an alert's age, so that a repeat or a stand-in's first page is not mistaken for a new outage.
package struct AlertAge: Sendable {
    private let now: Timestamp
    private let reason: NotifyReason
    private let groupingDelay: GoDuration

    /// - Parameter groupingDelay: See `Notification.groupingDelay`.
    package init(at now: Timestamp, reason: NotifyReason, groupingDelay: GoDuration) {
        (self.now, self.reason, self.groupingDelay) = (now, reason, groupingDelay)
    }

    /// How long the alert has been firing, as in `3 hours`. Nil if the alert is new or no longer needs
    /// attention, or if the notification is not a page.
    package func text(for alert: NotifiedAlert) -> String? {
        guard alert.state == .firing, !alert.startsAt.isZero, !reason.isNotice, reason != .unknown else {
            return nil
        }
        let age = now - alert.startsAt
        // An alert counts as new for twice the grouping delay, because the sender and the queue delay its
        // first page further.
        let isNew = age < .minutes(1) || alert.isNew && age.inSeconds < 2 * groupingDelay.inSeconds
        return isNew ? nil : AckNotice.spoken(age)
    }
}

extension Route {
    /// How long grouping may hold back a new alert before a notification with this reason.
    package func groupingDelay(before reason: NotifyReason) -> GoDuration {
        switch reason {
        case .firstNotification: groupWait
        case .newAlertsAdded: groupInterval
        default: .zero
        }
    }
}
