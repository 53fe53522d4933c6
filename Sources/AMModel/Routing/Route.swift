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
