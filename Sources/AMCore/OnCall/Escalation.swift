package import AMText

/// The times from which the escalation steps of a group are counted.
package struct Escalation: Sendable, Hashable {
    /// An integration of the route's receiver that has delivered nothing since it failed.
    package struct Failure: Sendable, Hashable {
        package var integration: IntegrationID
        package var since: Timestamp

        package init(integration: IntegrationID, since: Timestamp) {
            self.integration = integration
            self.since = since
        }
    }

    /// A step whose timer has started. It may already be due.
    package struct RunningStep: Sendable {
        package var step: EscalationStep
        package var since: Timestamp
        var reason: NotifyReason
        /// What decides whom the step pages, or nil if it pages its receiver itself.
        var schedule: Schedule?

        package var dueAt: Timestamp { since + step.after }

        /// The step's receiver, its stand-in, or the participant who is on call for it.
        func person(at moment: Timestamp) -> String { schedule?.participant(at: moment) ?? step.receiver }
    }

    /// A request to "escalate now", which makes steps with `if: unacknowledged` due early.
    package struct Advance: Sendable, Hashable {
        /// How many steps are due from `at` on. Two simultaneous requests have the same number, and so count
        /// as one.
        var steps: Int
        var at: Timestamp
        var author: String
    }

    package var unacknowledgedSince: Timestamp?
    /// Copied from the notification log at each review. In ascending order of `steps`.
    var advances: [Advance] = []
    /// At most one failure for each integration, oldest first.
    package var failures: [Failure] = []
    /// Whether the group's receiver has been paged while the route had escalation steps. If so, the group's
    /// log entries can start an escalation even if they are older than the last reload or restart.
    package var hasPaged = false
    /// Log entries and ends of acknowledgements up to this time no longer affect the escalation. Zero unless
    /// one of these has happened:
    /// - An acknowledgement ended while other alerts kept the escalation running. This is then its end.
    /// - An inhibition or a time interval stopped the escalation. This is then the time of the last log
    ///   entry.
    package var interruptedAt = Timestamp.zero

    package init() {}

    mutating func end() {
        hasPaged = hasPaged || unacknowledgedSince != nil
        unacknowledgedSince = nil
        interruptedAt = .zero
        failures = []
        advances = []
    }

    /// Adds a failure. If its integration already has one, the earlier of the two is kept.
    mutating func add(_ failure: Failure) {
        let known = failures.firstIndex { $0.integration == failure.integration }
        if let known {
            guard failure.since < failures[known].since else { return }
            failures.remove(at: known)
        }
        failures.insert(failure, at: failures.firstIndex { failure.since < $0.since } ?? failures.endIndex)
    }

    /// Returns the steps whose timers have started, in the order in which they are due.
    func running(_ steps: [EscalationStep]) -> [RunningStep] {
        var all = steps.compactMap { step -> RunningStep? in
            switch step.condition {
            case .unacknowledged:
                return unacknowledgedSince.map {
                    RunningStep(step: step, since: $0, reason: .notAcknowledged)
                }
            case .failed:
                guard let first = failures.first else { return nil }
                return RunningStep(
                    step: step, since: first.since, reason: .notificationFailed(first.integration.name))
            }
        }.sorted { $0.dueAt < $1.dueAt }
        guard !advances.isEmpty else { return all }
        for (number, i) in all.indices.filter({ all[$0].step.condition == .unacknowledged }).enumerated() {
            guard let advance = advances.first(where: { number < $0.steps }), advance.at < all[i].dueAt else {
                continue
            }
            all[i].step.after = advance.at - all[i].since
            all[i].reason = .escalated(by: advance.author)
        }
        return all.sorted { $0.dueAt < $1.dueAt }
    }
}
