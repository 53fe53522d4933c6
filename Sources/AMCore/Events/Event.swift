package import AMText

/// Which events the engine reports.
package enum EventScope: Sendable {
    case off
    /// The events that the history keeps.
    case changes
    /// Also the events that recur with every alert update and every flush, for the event recorder.
    case all
}

/// The events of one turn. They leave the engine when the changes of the turn are on disk.
package struct EventBatch: Sendable {
    package var events: [Event]
    package var time: Timestamp
    /// The position of this node in the cluster.
    package var position: Int

    package init(_ events: [Event], at time: Timestamp, position: Int = 0) {
        self.events = events
        self.time = time
        self.position = position
    }
}

/// Something that happened in the engine. Events share memory with the engine's values; their consumers
/// encode them.
package enum Event: Sendable {
    /// A new alert was stored. It may already be resolved.
    case alertCreated(EventAlert)
    case alertEnded(EventAlert)
    case alertFiredAgain(EventAlert)
    indirect case notification(NotificationEvent)
    indirect case silence(SilenceEvent)
    /// With the user who asked for the reload, if one is known.
    case configuration(ConfigurationEvent, user: String? = nil)
    case node(NodeEvent)
    /// The cause that mutes a firing alert has changed since the previous flush. It is nil if the alert is no
    /// longer muted.
    indirect case muteChanged(EventAlert, receiver: String, MuteCause?)
    indirect case shift(ShiftRecord)

    // Only with `EventScope.all`.

    /// An alert was received and is in this group.
    indirect case alertGrouped(EventAlert, EventGroup)
    /// A group removed a resolved alert after it had sent the resolved notification.
    indirect case alertReleased(EventAlert, EventGroup)
    /// A flush left an alert out.
    indirect case alertSilenced(LabelSet, by: Silence)
    indirect case alertInhibited(LabelSet, by: Fingerprint, InhibitRule)
}

package struct EventAlert: Sendable {
    package var fingerprint: Fingerprint
    package var body: AlertBody
    package var times: AlertTimes

    package init(_ fingerprint: Fingerprint, _ body: AlertBody, _ times: AlertTimes) {
        self.fingerprint = fingerprint
        self.body = body
        self.times = times
    }
}

package struct EventGroup: Sendable, Equatable {
    package var key: String
    package var labels: LabelSet
    package var receiver: String

    package init(key: String, labels: LabelSet, receiver: String) {
        self.key = key
        self.labels = labels
        self.receiver = receiver
    }
}

/// An attempt of this node to notify.
package struct NotificationAttempt: Sendable, Equatable {
    /// Counted from 1.
    package var number: Int
    /// The text of a `NotifyReason`.
    package var reason: String
    package var seconds: Double
    /// Why it failed, or nil if the notification was delivered.
    package var failure: String?
    /// Whom a delivered notification did not reach, and why. Nil if it reached everybody.
    package var unreached: String?

    package init(number: Int, reason: String, seconds: Double, failure: String? = nil) {
        self.number = number
        self.reason = reason
        self.seconds = seconds
        self.failure = failure
    }
}

/// An attempt to notify ended, or a peer reported a notification.
package struct NotificationEvent: Sendable {
    package enum Origin: Sendable {
        case own(NotificationAttempt)
        /// A peer sent the notification. `firing` and `resolved` count the alerts in the peer's log entry.
        /// The event's `alerts` may be fewer, because this node may not have them all.
        case peer(at: Timestamp, firing: Int, resolved: Int, reason: NotifyReason?)
    }

    /// The flush that made the notification.
    package struct FlushDetails: Sendable {
        package var groupNumber: UInt64
        /// Counts the flushes of the group since the start of the process, from 1.
        package var number: UInt64
        /// The matchers of the group's route.
        package var matchers: [Matcher]
        package var repeatInterval: GoDuration
        /// Hashes (`AlertHash`) of the group's alerts.
        package var firing: [UInt64]
        package var resolved: [UInt64]
        package var muted: [UInt64]
        /// The resolved alerts, if the integration does not send these.
        package var unsentAlerts: [NotifiedAlert] = []
        /// Sorted by hash.
        package var mutedAlerts: [NotifiedAlert] = []
    }

    package var group: EventGroup
    /// The integration's kind, and its index among those of its kind in the receiver.
    package var integration: (kind: String, index: Int)
    /// What the integration sends, such as `call` (a phone call) or `text message`. Empty if the kind of the
    /// integration already says that.
    package var medium = ""
    package var alerts: [NotifiedAlert]
    package var origin: Origin
    /// Set only with `EventScope.all`, and only for notifications that this node has delivered.
    package var flush: FlushDetails?

    package init(
        group: EventGroup, integration: (kind: String, index: Int), alerts: [NotifiedAlert], origin: Origin
    ) {
        self.group = group
        self.integration = integration
        self.alerts = alerts
        self.origin = origin
    }
}

package struct SilenceEvent: Sendable, Equatable {
    package enum Action: String, Sendable {
        case created, updated
        /// The silence was expired before its `endsAt`.
        case expired
    }

    /// Who made the change.
    package enum Actor: Sendable, Equatable {
        /// A request without a user, or a peer.
        case unknown
        case user(String)
        /// The server ended, changed or restored the silence automatically, following the silence's rules.
        case server

        package init(user: String?) { self = user.map { .user($0) } ?? .unknown }
    }

    package var action: Action
    package var silence: Silence
    package var isByPeer: Bool
    package var actor: Actor

    package init(_ action: Action, _ silence: Silence, isByPeer: Bool = false, by actor: Actor = .unknown) {
        self.actor = actor
        self.action = action
        self.silence = silence
        self.isByPeer = isByPeer
    }
}

package enum ConfigurationEvent: String, Sendable {
    /// The server started.
    case loaded
    case reloaded
    /// A reload was rejected.
    case failed
}

/// Another node joined the cluster, or left it or failed.
package struct NodeEvent: Sendable, Equatable {
    package var hasJoined: Bool
    package var name: String
    package var address: String

    package init(hasJoined: Bool, name: String, address: String) {
        self.hasJoined = hasJoined
        self.name = name
        self.address = address
    }
}
