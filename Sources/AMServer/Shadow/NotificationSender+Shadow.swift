import AMCore
import AMNotify
import AMText

extension NotificationSender {
    /// Returns a shadow's delivery attempt, which renders a notification without sending it. The attempt
    /// succeeds even if a template is broken. Otherwise each retry would report the template again, and the
    /// failure could trigger an escalation.
    static func rehearsal(reportingTo inbox: Inbox) -> Attempt {
        { configuration, notification, context in
            let failure = await configuration.rehearse(notification, in: context)
            inbox.submit(.rehearsed(notification, failure: failure))
            return DeliveryAttempt.Ending(result: .delivered(keep: nil), retryAfter: .zero)
        }
    }
}
