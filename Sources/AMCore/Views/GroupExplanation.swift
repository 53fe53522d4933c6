package import AMText

/// The state of one group of an alert: when it is due, what mutes it, and what was sent.
package struct GroupExplanation: Sendable {
    package var index: GroupIndex
    /// The group's key in the notification log.
    package var key: String
    /// The name of the receiver.
    package var receiver: String
    /// The labels by which its alerts are grouped.
    package var labels: LabelSet
    package var alertCount: Int
    /// The state of the alert at the last flush, or nil if the caller asked about a group and not an alert.
    package var state: GroupedAlertState?
    /// Names of the time intervals that mute the group at the time of the query.
    package var mutedBy: [String]
    /// When the next flush is due, or nil if a flush is in progress.
    package var dueAt: Timestamp?
    /// The last notifications of the receiver's integrations, in the receiver's order, including integrations
    /// that sent nothing yet. The notifications of escalation steps and former participants follow.
    package var lastNotifications: [LastNotification]
    /// The participant who is on call, if the receiver is an on-call one.
    package var onCall: String?
    /// The time from which the delays of the escalation steps count, or nil if no escalation is running.
    package var escalatingSince: Timestamp?
    /// The receivers of the steps that have been taken. For a schedule, this is the participant on call.
    package var escalatedTo: [String]
    /// The group's queued notifications. Each of their integrations is in `lastNotifications`.
    package var waiting: [WaitingNotification]
    /// The integrations whose log entry lists the alert's current incident as firing, or nil if the caller
    /// asked about a group and not an alert.
    package var listingAlert: [IntegrationID]?
}

extension AlertmanagerView {
    /// Explains the state of all groups of the alert in a slot.
    /// - Parameter known: The log entries of at least these groups, if the caller has them already.
    package func explain(_ slot: AlertSlot, logEntries known: GroupLogEntries? = nil, at now: Timestamp)
        -> [GroupExplanation]
    {
        let log = known ?? GroupLogEntries(of: groups(of: slot), in: self)
        return groups(of: slot).compactMap { index in
            guard let group = groups[index] else { return nil }
            var explanation = explain(group, index: index, about: slot, log, at: now)
            explanation.state = zip(group.alerts, group.states).first { $0.0 == slot }?.1 ?? .unprocessed
            return explanation
        }
    }

    /// Explains the state of a group, with what the notification log says about one of its alerts, if given.
    package func explain(
        _ group: Group, index: GroupIndex, about slot: AlertSlot?, _ log: GroupLogEntries, at now: Timestamp
    ) -> GroupExplanation {
        guard let slot, let alert = alerts[slot] else { return explain(group, index: index, at: now) }
        let listing = log.listing(alert, in: group)
        var explanation = explain(log.addingPeerNotifications(listing, to: group), index: index, at: now)
        let current = listing.filter { isAboutCurrentIncident($0, of: alert, in: group, at: now) }
        explanation.listingAlert = current.map(\.key.integrationID)
        return explanation
    }

    /// Explains the state of a group.
    package func explain(_ group: Group, index: GroupIndex, at now: Timestamp) -> GroupExplanation {
        let entry = routes.entries[group.route]
        let set = labels.set(group.labels)
        let participant = settings.schedule(named: entry.receiver.name)?.participant(at: now)
        let own = participant.map(entry.recipient) ?? entry.receiver
        let waiting = waitingNotifications(of: index)
        let unnotified = waiting.map(\.integration).filter { id in
            !group.lastNotifications.contains { $0.integration == id }
        }
        let known = group.lastNotifications + unnotified.map { LastNotification(integration: $0) }
        return GroupExplanation(
            index: index, key: GroupKey.text(routeKey: entry.key, labels: set), receiver: entry.receiver.name,
            labels: set, alertCount: group.alerts.count,
            mutedBy: settings.intervals(muting: entry.route, at: now),
            dueAt: group.isFlushing ? nil : group.dueWall,
            lastNotifications: own.integrations.map { integration in
                let id = IntegrationID(integration, of: own)
                return group.lastNotifications.first { $0.integration == id }
                    ?? LastNotification(integration: id)
            } + known.filter { !$0.integration.receiver.sameBytes(as: own.name) },
            onCall: participant, escalatingSince: escalatingSince(index, entry),
            escalatedTo: escalatedTo(index, entry.route, at: now), waiting: waiting)
    }

    private func escalatedTo(_ group: GroupIndex, _ route: Route, at now: Timestamp) -> [String] {
        guard group < watches.endIndex, let escalation = watches[group]?.escalation else { return [] }
        return escalation.running(of: route, settings).filter { $0.dueAt <= now }.map { $0.person(at: now) }
    }

    private func escalatingSince(_ group: GroupIndex, _ route: RouteTable.Entry) -> Timestamp? {
        guard group < watches.endIndex, let escalation = watches[group]?.escalation else { return nil }
        return route.hasDelays
            ? escalation.unacknowledgedSince
            : escalation.running(of: route.route, settings).map(\.since).min()
    }
}
