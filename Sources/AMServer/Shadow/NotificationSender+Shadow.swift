import AMCore
import AMNotify
import AMText

extension NotificationSender {
    /// Returns a shadow's delivery attempt, which renders a notification without sending it. It always
    /// succeeds, so that a broken template is reported once for each notification and triggers no escalation.
    static func rehearsal(reportingTo inbox: Inbox) -> Attempt {
        { configuration, notification, context in
            let failure = await configuration.rehearse(notification, in: context)
            inbox.submit(.rehearsed(notification, failure: failure))
            return DeliveryAttempt.Ending(result: .delivered(keep: nil), retryAfter: .zero)
        }
    }
}
