package import AMText

/// An additional receiver that a route notifies some time after the route's own receiver.
package struct EscalationStep: Sendable, Hashable {
    /// The event from which `after` is measured.
    package enum Condition: String, Sendable, CaseIterable {
        /// From the first notification of alerts that are still neither acknowledged nor muted.
        case unacknowledged
        /// From the first failed attempt of an integration that has delivered nothing since.
        case failed
    }

    package var receiver: String
    package var after: GoDuration
    package var condition: Condition

    package init(receiver: String, after: GoDuration, condition: Condition = .unacknowledged) {
        self.receiver = receiver
        self.after = after
        self.condition = condition
    }
}

extension Route {
    /// The route's receiver, followed by the receivers of its steps.
    package var addressees: [String] { [receiver] + escalation.map(\.receiver) }
}
