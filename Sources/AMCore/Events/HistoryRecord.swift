package import AMText

package enum HistoryKind: String, Sendable, CaseIterable {
    case notification, alert, silence, config
    case node = "member"
    case mute
    case shift = "turn"
}

/// What the history keeps of an event.
package struct HistoryRecord: Sendable, Equatable {
    package struct Alert: Sendable, Equatable {
        package var fingerprint: Fingerprint
        package var labels: LabelSet
        package var isResolved: Bool
        /// The annotations that describe the alert. Only set in the records of its firing and its resolution.
        package var annotations: LabelSet = [:]

        package init(fingerprint: Fingerprint, labels: LabelSet, isResolved: Bool) {
            self.fingerprint = fingerprint
            self.labels = labels
            self.isResolved = isResolved
        }
    }

    package struct Notification: Sendable, Equatable {
        /// The maximum number of alerts per notification that are stored with their labels.
        package static let maxAlerts = 100

        package var group: EventGroup
        /// Has the form `KIND[INDEX]`.
        package var integration: String
        /// What the integration sends, such as `call` (a phone call) or `text message`. Empty if the kind of
        /// the integration already says that.
        package var medium = ""
        /// Nil if a peer delivered the notification.
        package var attempt: NotificationAttempt?
        /// Why a peer sent the notification, or empty if unknown.
        package var peerReason = ""
        /// How many firing and resolved alerts the notification had. `alerts` may list fewer.
        package var firing = 0
        package var resolved = 0
        package var alerts: [Alert] = []

        package init(group: EventGroup, integration: String) {
            self.group = group
            self.integration = integration
        }
    }

    package enum Content: Sendable, Equatable {
        case notification(Notification)
        /// `endsAt` is nil while the alert fires.
        case alert(Alert, startsAt: Timestamp, endsAt: Timestamp?)
        case silence(SilenceEvent)
        case config(ConfigurationEvent, user: String? = nil)
        case node(NodeEvent)
        /// The cause is nil when the alert is no longer muted.
        case mute(Alert, receiver: String, MuteCause?)
        case shift(ShiftRecord)
    }

    package var time: Timestamp
    /// The node's name in its cluster at that time. Empty if it ran alone, or if the record is about a peer's
    /// action.
    package var node: String
    package var content: Content

    package init(time: Timestamp, node: String, content: Content) {
        self.time = time
        self.node = node
        self.content = content
    }
}
