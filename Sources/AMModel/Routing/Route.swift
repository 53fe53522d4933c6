package import AMText

/// The labels by which a route groups its alerts.
package enum GroupBy: Sendable, Hashable {
    /// These names, in the order of the file; an empty list makes one group for the whole route.
    case names([String])
    /// `['...']`: every distinct label set is its own group.
    case all
}

/// One route of the routing tree, with all inherited values filled in.
package struct Route: Sendable {
    package var receiver: String
    package var groupBy: GroupBy
    package var groupWait: GoDuration
    package var groupInterval: GoDuration
    package var repeatInterval: GoDuration
    /// Sorted by name, value, operator.
    package var matchers: [Matcher]
    /// Whether the siblings after this route are tried, too.
    package var continues: Bool
    /// Not inherited.
    package var muteTimeIntervals: [String]
    /// Not inherited.
    package var activeTimeIntervals: [String]
    /// Route labels, inherited ones included. Sorted by name.
    package var labels: LabelSet
    package var children: [Route]
    /// Not inherited.
    package var escalation: [EscalationStep] = []
    /// Whether alerts that still fire are notified as soon as their last mute ends.
    package var notifyWhenUnmuted = false

    /// Whether the route has an escalation step that is notified if nobody acknowledges.
    package var awaitsAcknowledgement: Bool { escalation.contains { $0.condition == .unacknowledged } }
    /// Whether the end of a mute causes a page. This is always so if the route escalates unacknowledged
    /// alerts, because the escalation restarts when a mute ends. Without the page, a step would wake its
    /// receiver before the person on call had been notified again.
    package var pagesWhenUnmuted: Bool { notifyWhenUnmuted || awaitsAcknowledgement }

    /// A route with the root's defaults.
    package init(receiver: String) {
        self.receiver = receiver
        groupBy = .names([])
        groupWait = .seconds(30)
        groupInterval = .minutes(5)
        repeatInterval = .hours(4)
        matchers = []
        continues = false
        muteTimeIntervals = []
        activeTimeIntervals = []
        labels = LabelSet()
        children = []
    }
}

/// Identifies an integration of a receiver. The engine does not know how it sends.
package struct IntegrationRef: Sendable, Hashable {
    /// The kind, e.g. `webhook`.
    package var kind: String
    /// Counted from 0 within its kind and receiver.
    package var index: Int
    /// A name for its messages, such as `call`. Empty if the kind is descriptive enough.
    package var medium = ""
    /// Whether it reports resolved alerts.
    package var sendResolved: Bool
    /// Whether it reports resolved alerts for which no firing notification could be sent.
    package var notifyMissed: Bool
    /// Whether it reports that somebody acknowledged alerts that it has reported as firing.
    package var notifyAcknowledged = false
    /// Whether it reports that somebody silenced alerts that it has reported as firing.
    package var notifySilenced = false
    /// Whether an alert that it has reported as firing is reported as resolved even if it is muted by then.
    package var notifyResolvedWhenMuted = false
    /// Whether it gets the notice of a handover.
    package var notifyHandover = false
    /// How long alerts must stay unacknowledged and unmuted, once the escalation has reached the receiver,
    /// before this integration is notified. Zero means immediately.
    package var after = GoDuration.zero
    /// The duration of an acknowledgement made with the button in a message, or nil if messages have no
    /// button.
    package var ackDuration: GoDuration?
    /// The timeout of one attempt. Zero if there is none, or if the integration applies it itself.
    package var timeout = GoDuration.zero
    /// The minimum time between the starts of two attempts, over all groups. Zero means no minimum.
    package var pause = GoDuration.zero
    /// A hash of the destination. Integrations of one kind that have a pause and the same hash share the
    /// pause. Nil if the pause is not shared.
    package var destination: UInt64?
    /// With a pause, queued messages with a higher priority are sent first. The service's default is 0.
    package var priority = 0
    /// A hash of the sending account, such as a Twilio account and number. If the integration has a pause,
    /// notifications in one queue with the same sender are combined into one message, up to a limit. Nil if
    /// they are never combined.
    package var sender: UInt64?
    /// A hash of all settings, which a reload uses to detect that a request in flight is outdated. Nil if the
    /// URL is in a file: an operator may have corrected that file, so every reload counts as a change.
    package var settingsHash: UInt64? = 0
    package init(kind: String, index: Int, sendResolved: Bool, notifyMissed: Bool = false) {
        self.kind = kind
        self.index = index
        self.sendResolved = sendResolved
        self.notifyMissed = notifyMissed
    }
}

/// A receiver as the engine sees it.
package struct Receiver: Sendable, Hashable {
    package var name: String
    /// Labels of the receiver, without the built-in `name`.
    package var labels: LabelSet
    /// In the order of the integration catalogue, then of the file.
    package var integrations: [IntegrationRef]
    package init(name: String, labels: LabelSet = LabelSet(), integrations: [IntegrationRef] = []) {
        self.name = name
        self.labels = labels
        self.integrations = integrations
    }
}

/// While a source alert fires, there are no notifications about the target alerts.
package struct InhibitRule: Sendable, Hashable {
    package var name: String
    package var source: [Matcher]
    package var target: [Matcher]
    /// Names whose values must be equal on both sides. In the order of the file, without duplicates.
    package var equal: [String]
    /// Whether both rules inhibit the same alerts. Compares strings by bytes.
    package func isSame(as other: InhibitRule) -> Bool {
        source == other.source && target == other.target
            && equal.elementsEqual(other.equal) { $0.sameBytes(as: $1) }
    }
    package init(name: String = "", source: [Matcher], target: [Matcher], equal: [String]) {
        self.name = name
        self.source = source
        self.target = target
        self.equal = equal
    }
}

/// A named time interval: active when any of its elements contains the moment.
package struct NamedTimeInterval: Sendable {
    package var name: String
    package var elements: [TimeInterval]
    package init(name: String, elements: [TimeInterval]) {
        self.name = name
        self.elements = elements
    }
}

/// The part of a loaded configuration that the engine needs. `Input.reload` carries it.
package struct Settings: Sendable {
    package var resolveTimeout: GoDuration
    package var route: Route
    package var inhibitRules: [InhibitRule]
    package var timeIntervals: [NamedTimeInterval]
    /// All receivers in file order.
    package var receivers: [Receiver]
    /// The schedules: those of `receivers` that have `on_call`, and therefore no integrations.
    package var schedules: [Schedule] = []
    /// The keys that sign links and buttons, or nil if there are none. They are loaded with the
    /// configuration.
    package var ackKeys: AckKeys?
    /// A hash of the file's content, which lets the nodes of a cluster detect that their files differ. 0 if
    /// unknown.
    package var contentHash: UInt64 = 0
    /// The share of flushes whose spans are recorded, or nil if tracing is off.
    package var tracedFraction: Double?
    /// If nil, every valid silence is allowed.
    package var silencePolicy: SilencePolicy?
    /// In file order, with unique names.
    package var heartbeats: [Heartbeat] = []
    /// The receiver of each user, by the bytes of the user's name.
    package var receiversByUser: [ByteKey: String] = [:]
    /// The receivers that have the setting `user`.
    package var receiversWithUser: Set<String> = []
    /// The setting `escalate` of the receivers that have one. The routes in the tree already contain these steps.
    package var stepsByReceiver: [String: [EscalationStep]] = [:]
    package init(
        resolveTimeout: GoDuration = .minutes(5), route: Route, inhibitRules: [InhibitRule] = [],
        timeIntervals: [NamedTimeInterval] = [], receivers: [Receiver]
    ) {
        self.resolveTimeout = resolveTimeout
        self.route = route
        self.inhibitRules = inhibitRules
        self.timeIntervals = timeIntervals
        self.receivers = receivers
    }
}
