package import AMText

/// A receiver that a route notifies in addition, some time after its own.
package struct EscalationStep: Sendable, Hashable {
    /// From when the time is counted.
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
    /// Its receiver, and those of its steps.
    package var addressees: [String] { [receiver] + escalation.map(\.receiver) }
}
