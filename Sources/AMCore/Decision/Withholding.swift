internal import AMText

/// Applies the resolve grace to one decision. The grace changes only *when* an expiry is reported:
///
/// 1. While expiries and the returns of the same alerts are the only news, an expired alert counts as firing, but
///    is in no page. `Flush.withholdExpiries` records what Alertmanager would have sent.
/// 2. With any other news, at the end of a grace, and before a time interval mutes the route, it counts as
///    resolved, as in Alertmanager.
/// 3. If Alertmanager would have reported it at an earlier flush, that report goes before a page, in a message of
///    its own. Otherwise a new alert would join the open incident, and page nobody.
struct Withholding {
    private var knowledge: ReceiverKnowledge
    private let alerts: [AlertFacts]
    private let rules: DeliveryRules
    /// Whether a step pages a receiver whose incident has no firing alert. All its expired alerts are then reported
    /// first, even muted ones, so that the step opens an incident.
    /// Scene: `a step closes an incident whose alert has expired while it was muted`
    private var isStepStale = false
    private var withheld: Withheld { knowledge.withheld }

    /// Returns the notification, or nil if there is no reason for one.
    static func message(
        _ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules
    ) -> Decision.Message? {
        guard !knowledge.withheld.resolved.isEmpty || alerts.contains(where: { $0.expiredAt != nil }) else {
            return PartTally(knowledge, alerts, rules).message
        }
        return Withholding(knowledge, alerts, rules).message
    }

    private init(_ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules) {
        (self.knowledge, self.alerts, self.rules) = (knowledge, alerts, rules)
        if case .step = rules.role, rules.integration.opensIncidents, knowledge.entry?.isIncidentOpen == true
        {
            isStepStale = alerts.allSatisfy {
                $0.standing.isResolved || $0.expiredAt != nil || !knowledge[$0.hash].isOpen
            }
        }
        for alert in alerts where hasReturned(alert) && withheld.pagesAgain(alert.hash, since: alert.beganAt)
        {
            self.knowledge.drop(alert.hash)
        }
    }

    private var message: Decision.Message? {
        // A former receiver gets no new alerts. If it kept its incident for longer than the route's own receiver, the
        // step of the next failure would join it.
        // Scene: `a step's incident closes with the team's, so that the next step pages`
        if rules.followsEarlyReport { return report(withReturned: closes, omitsNew: true, omitsEnds: false) }
        let waiting = PartTally(knowledge, alerts.map(whileWaiting), rules)
        // After a restart of the server, another alert's end says nothing about one whose updates were missed. Only a
        // page needs the incident closed.
        // Scene: `an alert that expired during a restart of the server holds no incident open`
        let hasEnd = waiting.hasNewResolved && !alerts.contains { $0.isInRestartWait && isUnreported($0) }
        let other = waiting.message
        guard waiting.hasNewAlert || hasEnd || isOver else { return other.map(keepingWithheld) }
        // An alert that is back loses its incident only to a new alert.
        // Scene: `another alert's end does not close the incident of an alert that is back`
        let reopens = closes && waiting.hasNewAlert
        if other?.hasPagingAlert == true, rules.integration.sendResolved, rules.sendsWithheldFirst,
            alerts.contains(where: {
                isUnreported($0) && !isFresh($0) || reopens && hasReturned($0)
            })
        {
            // Other ends stay out of a new alert's page, whose priority they could lower. Without a new alert, they are
            // the reason for the second message.
            guard var first = report(withReturned: reopens, omitsNew: true, omitsEnds: !waiting.hasNewAlert)
            else {
                return other
            }
            first.entry.precedesPage = true
            return first
        }
        // An alert that was acknowledged before its first notification must not keep the old incident open.
        // Scene: `an acknowledged new alert does not join a withheld resolution`
        return report(withReturned: false, omitsNew: closes && !waiting.hasNewAlert, omitsEnds: false)
    }

    /// Whether the report closes the incident.
    private var closes: Bool { withheld.closesIncident && !isReopened }

    /// Carries the withheld resolutions over to the entry of a message that is no report. Otherwise a new alert before
    /// the next flush could join the old incident.
    /// Scene: `a message that lists an expired alert keeps its resolution withheld`
    private func keepingWithheld(_ message: Decision.Message) -> Decision.Message {
        var message = message
        let unreported = message.positions.map { alerts[$0] }.filter(isUnreported)
        let hashes = Set(unreported.map(\.hash))
        message.entry.withheld = Withheld(
            resolved: hashes, closesIncident: hashes.isSuperset(of: message.entry.firing),
            until: unreported.compactMap(\.graceEndsAt).min() ?? .zero)
        guard message.hasPagingAlert else { return message }
        // A repeat leaves them out, as in Alertmanager. An expired warning would lower the priority of a critical page.
        // Scene: `a repeat ends no grace`
        message.positions.removeAll { hashes.contains(alerts[$0].hash) }
        // The receiver's latest message, or the ticket that it has rewritten, now lacks them, so their return is news.
        // Scene: `an alert that a repeat has left out is named when it returns`
        message.entry.withheld.dropped = hashes
        return message
    }

    /// Whether an alert has returned no later than the new ones began. They then join its incident, as they would
    /// have without the pause.
    /// Scene: `a new alert that comes with the return joins the incident`
    private var isReopened: Bool {
        let firing = alerts.filter { $0.standing == .firing && $0.mute != .muted }
        let (known, new) = (
            firing.filter { knowledge[$0.hash] == .firing }, firing.filter { knowledge[$0.hash] != .firing }
        )
        guard let returnedAt = known.filter(hasReturned).compactMap(\.returnedAt).min() else { return false }
        return new.allSatisfy { returnedAt <= ($0.returnedAt ?? $0.beganAt) }
    }

    private func hasReturned(_ alert: AlertFacts) -> Bool {
        withheld.resolved.contains(alert.hash) && alert.expiredAt == nil && !alert.standing.isResolved
    }

    private func isFresh(_ alert: AlertFacts) -> Bool {
        !withheld.resolved.contains(alert.hash)
            && knowledge.isFresh(expiryAt: alert.expiredAt, seenUpTo: rules.expiriesSeenAt)
    }

    /// Whether Alertmanager reports an alert as resolved, now or earlier, and the receiver has not got that. A
    /// silence or inhibition that begins later does not swallow the report.
    /// Scene: `a withheld resolution is sent although its alert is silenced by then`
    private func isUnreported(_ alert: AlertFacts) -> Bool {
        if withheld.resolved.contains(alert.hash) { return !hasReturned(alert) && !rules.isRouteMuted }
        guard alert.expiredAt != nil else { return false }
        if isStepStale, knowledge[alert.hash].isOpen, !isFresh(alert) { return true }
        return alert.mute != .muted && (isFresh(alert) || knowledge.lists(alert.hash))
    }

    /// Whether the report can wait no longer.
    private var isOver: Bool {
        let unreported = alerts.filter(isUnreported)
        // Scene: `the night route closes its incident before the day route takes over`
        guard unreported.contains(where: { $0.standing.isResolved || rules.isRouteMutedSoon }) else {
            return false
        }
        if withheld.closesIncident || unreported.contains(where: isFresh) { return true }
        // Alertmanager's report listed other alerts as firing. If they are muted now, ours would close their incident.
        // Scene: `a late report does not close the incident of an alert that was silenced meanwhile`
        let others = alerts.filter { !isUnreported($0) && !$0.standing.isResolved }
        return others.contains { $0.mute != .muted && $0.expiredAt == nil }
            || !others.contains(where: knowledge.isIncidentHeld)
    }

    /// An alert as a decision sees it while the report is withheld.
    private func whileWaiting(_ alert: AlertFacts) -> AlertFacts {
        var alert = alert
        if isUnreported(alert) {
            alert.standing = .unconfirmed
        } else if alert.expiredAt != nil, alert.standing.isResolved {
            // It was muted when it expired, or its end has been reported. Alertmanager has forgotten it.
            // Scene: `an alert that expired while it was muted stays out of later messages`
            (alert.standing, alert.mute) = (.resolved, .muted)
        }
        return alert
    }

    /// - Parameters:
    ///   - withReturned: Whether withheld alerts that fire again are reported as resolved too.
    ///   - omitsNew: Whether alerts that the receiver does not have as firing are left to a later message.
    ///   - omitsEnds: The same for other resolved alerts.
    private func report(withReturned: Bool, omitsNew: Bool, omitsEnds: Bool) -> Decision.Message? {
        var (ended, known) = (Set<Int>(), knowledge)
        let facts = alerts.indices.map { i in
            var alert = alerts[i]
            if isUnreported(alert) || withReturned && hasReturned(alert) {
                if !alert.standing.isResolved { ended.insert(i) }
                (alert.standing, alert.mute) = (.resolved, .none)
            } else if alert.standing.isResolved ? omitsEnds : omitsNew && knowledge[alert.hash] != .firing {
                // If an earlier failure of it is still open, the new one must not keep that incident open.
                if !alert.standing.isResolved, alert.beganAt > known.notifiedAt { known.forget(alert.hash) }
                (alert.standing, alert.mute) = (.unconfirmed, .muted)
            } else {
                alert = whileWaiting(alert)
            }
            return alert
        }
        guard var message = PartTally(known, facts, rules).message else { return nil }
        message.endedEarly = message.positions.filter(ended.contains)
        return message
    }
}
