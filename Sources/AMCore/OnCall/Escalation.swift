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

/// The times from which the escalation steps of a group are counted.
package struct Escalation: Sendable, Hashable {
    /// An integration of the route's receiver that has delivered nothing since it failed.
    package struct Failure: Sendable, Hashable {
        package var receiver: String
        package var integration: MissedNotification
        package var since: Timestamp

        package init(receiver: String, integration: MissedNotification, since: Timestamp) {
            self.receiver = receiver
            self.integration = integration
            self.since = since
        }
    }

    /// A step whose time is being counted, or has come.
    package struct RunningStep: Sendable {
        package var step: EscalationStep
        package var since: Timestamp
        var reason: NotifyReason

        package var dueAt: Timestamp { since + step.after }
    }

    package var unacknowledgedSince: Timestamp?
    /// Shape: the oldest first, each integration once.
    package var failures: [Failure] = []
    /// Whether an earlier escalation of the group has ended.
    package var hasEnded = false
    /// The latest end of an acknowledgement or a mute at which the count went on, because other alerts were
    /// free; zero: none.
    package var continuedAt = Timestamp.zero

    package init() {}

    mutating func end() {
        hasEnded = hasEnded || unacknowledgedSince != nil
        unacknowledgedSince = nil
        continuedAt = .zero
        failures = []
    }

    /// Shape: in the order in which they are due.
    func running(_ steps: [EscalationStep]) -> [RunningStep] {
        steps.compactMap { step -> RunningStep? in
            switch step.condition {
            case .unacknowledged:
                return unacknowledgedSince.map {
                    RunningStep(step: step, since: $0, reason: .notAcknowledged)
                }
            case .failed:
                guard let first = failures.first else { return nil }
                let name = "\(first.receiver)/\(first.integration.kind)[\(first.integration.index)]"
                return RunningStep(step: step, since: first.since, reason: .notificationFailed(name))
            }
        }.sorted { $0.dueAt < $1.dueAt }
    }
}

/// A running escalation, for readers.
package struct EscalationOutlook: Sendable {
    package var since: Timestamp
    /// The steps to come, each with the member who is on call then if it names an on-call receiver.
    package var coming: [(step: Escalation.RunningStep, member: String?)]
}

extension AlertmanagerView {
    func escalation(of group: UInt32, _ route: Route, at now: Timestamp) -> EscalationOutlook? {
        guard Int(group) < watches.count,
            let steps = watches[Int(group)]?.escalation.running(route.escalation),
            let since = steps.map(\.since).min()
        else { return nil }
        let coming = steps.filter { $0.dueAt > now }
        return EscalationOutlook(
            since: since,
            coming: coming.map { ($0, settings.rotation(named: $0.step.receiver)?.member(at: $0.dueAt)) })
    }
}

/// Escalations begin and end.
extension Alertmanager {
    /// Begins to count, because the route's receiver is being notified of free alerts.
    mutating func beginEscalation(_ at: UInt32) {
        guard !routes.entries[groups[at].route].route.escalation.isEmpty,
            watches[at]?.escalation.unacknowledgedSince == nil
        else { return }
        watches[at]?.escalation.unacknowledgedSince = now.wall
        scheduleReview(at, in: .zero)
    }

    /// Notes how an attempt ended, for the steps that follow a failure.
    mutating func noteForEscalation(_ flush: borrowing Flush, _ cursor: Int, hasFailed: Bool) {
        guard var escalation = watches[flush.group]?.escalation else { return }
        let state = flush.cursors[cursor]
        let failure = Escalation.Failure(
            receiver: state.receiver.name, integration: MissedNotification(state.integration), since: now.wall
        )
        let known = escalation.failures.firstIndex {
            $0.receiver.sameBytes(as: failure.receiver) && $0.integration == failure.integration
        }
        if !hasFailed {
            if let condition = state.reason.escalation { counters.escalations[condition, default: 0] += 1 }
            if let known { escalation.failures.remove(at: known) }
        } else if known == nil, state.role == .own, escalation.unacknowledgedSince != nil {
            escalation.failures.append(failure)
            scheduleReview(flush.group, in: .zero)
        }
        watches[flush.group]?.escalation = escalation
    }

    /// The escalation of a group after a look at its alerts and at the notification log.
    func escalation(of at: UInt32, _ watch: GroupWatch, _ survey: GroupSurvey) -> Escalation {
        let route = routes.entries[groups[at].route]
        guard !route.route.escalation.isEmpty else { return Escalation() }
        var escalation = watch.escalation
        let freedTimes = survey.freeAlerts.map(\.marks.freedAt)
        guard let firstFreed = freedTimes.min(), let lastFreed = freedTimes.max() else {
            escalation.end()
            return escalation
        }
        // A node that was away learns of an acknowledgement only after its end.
        if let since = escalation.unacknowledgedSince, max(since, escalation.continuedAt) < firstFreed {
            escalation.end()
        }
        let receiver = recipient(route.receiver.name, of: route, at: now.wall)
        let groupKey = key(of: groups[at])
        escalation.failures.removeAll { failure in
            guard failure.receiver.sameBytes(as: receiver.name),
                let integration = receiver.integrations.first(where: { failure.integration == .init($0) })
            else { return true }
            let sentAt = notificationLog[LogKey(groupKey, receiver, integration)]?.timestamp ?? .zero
            return failure.since < sentAt && sentAt <= now.wall
        }
        let beganAt =
            escalation.unacknowledgedSince
            ?? receiver.integrations.compactMap { notificationLog[LogKey(groupKey, receiver, $0)] }
            .filter { escalation.hasEnded || $0.timestamp >= watches.configuredAt }
            .compactMap { beginning(after: $0, watch, survey) }.min()
        // A clock that was set back must not postpone the steps.
        escalation.unacknowledgedSince = beganAt.map { min($0, now.wall) }
        if let beganAt, beganAt < lastFreed {
            escalation.continuedAt = min(max(escalation.continuedAt, lastFreed), now.wall)
        }
        for i in escalation.failures.indices {
            escalation.failures[i].since = min(escalation.failures[i].since, now.wall)
        }
        return escalation
    }

    /// When an escalation begins that follows from a log entry; nil: the receiver has yet to be notified.
    private func beginning(after entry: LogEntry, _ watch: GroupWatch, _ survey: GroupSurvey) -> Timestamp? {
        let reported = Set(entry.firing)
        let starts = survey.freeAlerts.filter {
            max($0.marks.freedAt, $0.marks.returnedAt, watch.unmutedAt) <= entry.timestamp
                && reported.contains(hash(of: $0.slot))
        }.map { alerts[$0.slot].times.startsAt }
        guard let first = starts.min() else { return nil }
        // A new entry is a peer's. An old one means that the alerts are back after a short end or mute, which
        // causes no notification; they must not escape the steps by that.
        return entry.timestamp >= max(first, watch.reviewedAt) ? entry.timestamp : now.wall
    }
}
