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
    /// Whether one of its steps follows a failure.
    var hasFallback: Bool { escalation.contains { $0.condition == .failed } }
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

        func isOfSameIntegration(as other: Failure) -> Bool {
            receiver.sameBytes(as: other.receiver) && integration == other.integration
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
    /// Ends of acknowledgements and log entries up to this time no longer change the count; zero: none. It is
    /// the latest such end at which the count went on because other alerts were free, or the last entry
    /// before an inhibition or a time interval stopped it.
    package var interruptedAt = Timestamp.zero

    package init() {}

    mutating func end() {
        hasEnded = hasEnded || unacknowledgedSince != nil
        unacknowledgedSince = nil
        interruptedAt = .zero
        failures = []
    }

    /// Adds a failure, or keeps the earlier of two of one integration.
    mutating func add(_ failure: Failure) {
        let known = failures.firstIndex(where: failure.isOfSameIntegration)
        if let known {
            guard failure.since < failures[known].since else { return }
            failures.remove(at: known)
        }
        failures.insert(failure, at: failures.firstIndex { failure.since < $0.since } ?? failures.endIndex)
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
    /// Call when an attempt begins to notify the route's receiver of free alerts. The first one begins the
    /// count.
    mutating func beginEscalation(_ at: UInt32) {
        let route = routes.entries[groups[at].route].route
        if route.hasFallback { scheduleReview(at, in: options.limits.unansweredAttempt) }
        guard !route.escalation.isEmpty, watches[at]?.escalation.unacknowledgedSince == nil else { return }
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
        let known = escalation.failures.firstIndex(where: failure.isOfSameIntegration)
        if !hasFailed {
            if let condition = state.reason.escalation { counters.escalations[condition, default: 0] += 1 }
            if let known { escalation.failures.remove(at: known) }
        } else if known == nil, state.role == .own, escalation.unacknowledgedSince != nil {
            // Another node may have delivered during the attempt.
            let sentAt = notificationLog[LogKey(flush.groupKey, state.receiver, state.integration)]?.timestamp
            guard sentAt ?? .zero == state.comparedWith else { return }
            escalation.add(failure)
            scheduleReview(flush.group, in: .zero)
        }
        watches[flush.group]?.escalation = escalation
    }

    /// Collects what decides about the escalation of a group.
    /// - Parameter flush: The one that runs or begins, if any.
    func escalationReview(_ at: UInt32, _ watch: GroupWatch, _ survey: GroupSurvey, _ flush: Flush?)
        -> EscalationReview
    {
        let route = routes.entries[groups[at].route]
        let receiver = recipient(route.receiver.name, of: route, at: now.wall)
        let free = Set(survey.freeAlerts.map(\.slot))
        let others = groups[at].alerts.filter { !free.contains($0) && !isResolved($0, at: now.wall) }
        let freeAlerts = survey.freeAlerts.map { slot, known in
            let startsAt = alerts[slot].times.startsAt
            let unsilencedAt = marks(of: slot, notifiesUnmuted: true).freedAt
            return EscalationReview.FreeAlert(
                hash: hash(of: slot), freedAt: known.freedAt,
                isNewsSince: max(known.freedAt, known.returnedAt, watch.unmutedAt),
                freeSince: max(unsilencedAt, startsAt <= now.wall ? startsAt : .zero))
        }
        return EscalationReview(
            freeAlerts: freeAlerts, otherAlerts: others.map(hash),
            hasUnrecordedMute: survey.isInMuteTime || !survey.inhibitedAlerts.isEmpty, receiver: receiver,
            rotation: settings.rotation(named: route.receiver.name),
            sent: sent(about: at, to: receiver, searchesRemoved: watch.escalation.unacknowledgedSince == nil),
            attempts: flush.map { attempts(of: $0, to: receiver) } ?? [], failedAlerts: failedAlerts(of: at),
            configuredAt: watches.configuredAt,
            isFirst: watch.reviewedAt.isZero, now: now.wall)
    }

    private func failedAlerts(of at: UInt32) -> [UInt64] {
        guard groups[at].hasFailed else { return [] }
        return zip(groups[at].alerts, groups[at].states).filter { $1 == .active }.map { hash(of: $0.0) }
    }

    /// The log entries of a group.
    /// - Parameter searchesRemoved: Whether to add those that the receiver may have under a former name.
    private func sent(about at: UInt32, to own: Receiver, searchesRemoved: Bool) -> [EscalationReview.Sent] {
        let (route, groupKey) = (routes.entries[groups[at].route], key(of: groups[at]))
        var entries = route.recipients.flatMap { receiver in
            receiver.integrations.compactMap { notificationLog[LogKey(groupKey, receiver, $0)] }
        }
        for integration in own.integrations where searchesRemoved {
            entries += entriesUnderFormerNames(LogKey(groupKey, own, integration))
        }
        return entries.map { entry in
            let logged = entry.escalation
            return .init(entry: entry, escalation: logged?.route == route.escalationNumber ? logged : nil)
        }
    }

    private func attempts(of flush: Flush, to own: Receiver) -> [EscalationReview.Attempt] {
        flush.cursors.indices.compactMap { i in
            let cursor = flush.cursors[i]
            guard cursor.receiver.name.sameBytes(as: own.name) else { return nil }
            var unanswered: (since: Timestamp, failsAt: Timestamp)?
            switch cursor.state {
            case .delivering:
                let since = now.wall + (cursor.startedAt - now.steady)
                unanswered = (since, since + options.limits.unansweredAttempt)
            case .waiting, .failed: guard cursor.attempts > 0 else { return nil }
            case .done: return nil
            }
            return EscalationReview.Attempt(
                integration: MissedNotification(cursor.integration),
                hashes: flush.hashes(i, resolved: false), unanswered: unanswered)
        }
    }

    /// Adds to a new log entry of a watched group what the other nodes need to follow its escalation.
    func noteEscalation(in entry: inout LogEntry, of at: UInt32) {
        guard let escalation = watches[at]?.escalation, let since = escalation.unacknowledgedSince else {
            entry.escalation = nil
            return
        }
        let key = entry.key
        let failure = escalation.failures.first {
            !$0.receiver.sameBytes(as: key.receiver)
                || $0.integration != .init(kind: key.integration, index: key.index)
        }
        entry.escalation = LoggedEscalation(
            route: routes.entries[groups[at].route].escalationNumber, deliveredAt: now.wall, since: since,
            failure: failure)
    }
}
