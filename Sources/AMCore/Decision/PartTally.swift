internal import AMText

/// Adds up the parts of a group's alerts, and finds the reason to notify: the second table of `Decision`.
struct PartTally {
    private let knowledge: ReceiverKnowledge
    private let rules: DeliveryRules
    private let alerts: [AlertFacts]
    /// Whether the receiver only waits for the resolution of its open alerts.
    private let isFormer: Bool
    private(set) var parts: [AlertPart] = []

    private var (hasPaging, hasNewPaging, hasListed) = (false, false, false)
    /// These three ignore muted alerts.
    private var (hasResolved, hasNewResolved, resolvesOpen) = (false, false, false)
    /// Whether an open alert is reported as resolved, muted or not, and whether one stays open.
    private var (closesOpen, leavesOpen) = (false, false)
    private var (allowsRepeats, knowsLiftedAcknowledgement) = (false, false)
    /// The latest events of the alerts.
    private var (acknowledgedAt, freedAt, returnedAt) = (Timestamp.zero, Timestamp.zero, Timestamp.zero)

    init(_ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules) {
        (self.knowledge, self.alerts, self.rules) = (knowledge, alerts, rules)
        // With `notify_missed`, a former receiver also gets the alerts that it has missed, once they are all over.
        isFormer =
            rules.role == .former
            && !(knowledge.hasMissedPage && alerts.allSatisfy { $0.mute == .muted || $0.standing.isResolved })
        parts.reserveCapacity(alerts.count)
        for alert in alerts { add(alert) }
    }

    private mutating func add(_ alert: AlertFacts) {
        let known = knowledge[alert.hash]
        let standing = alert.standing.trusted(known, knowledge, awaitsSenders: rules.awaitsSenders)
        let part = AlertPart(
            known, standing, alert.mute,
            onlyIfOpen: isFormer || alert.standing.isResolved && alert.endsQuietly,
            reportsMuted: rules.integration.notifyResolvedWhenMuted)
        parts.append(part)
        if known.isOpen, standing?.isResolved != true { leavesOpen = true }
        switch part {
        case .omitted: break
        case .resolvedWhileMuted: closesOpen = true
        case .resolved:
            hasResolved = true
            if known != .resolved { hasNewResolved = true }
            if known.isOpen { (resolvesOpen, closesOpen) = (true, true) }
        case .paging:
            hasPaging = true
            if known != .firing { hasNewPaging = true }
            (freedAt, returnedAt) = (max(freedAt, alert.freedAt), max(returnedAt, alert.returnedAt))
            if known.isOpen { addLiftedAcknowledgement(of: alert) }
        case .listed:
            hasListed = true
            guard known.isOpen else { break }
            if case .acknowledged(let since) = alert.mute { acknowledgedAt = max(acknowledgedAt, since) }
            if case .spared(let repeats) = alert.mute, alert.standing != .unconfirmed {
                if repeats { allowsRepeats = true }
                addLiftedAcknowledgement(of: alert)
            }
        }
    }

    private mutating func addLiftedAcknowledgement(of alert: AlertFacts) {
        guard let (since, until) = alert.liftedAcknowledgement else { return }
        if since <= knowledge.notifiedAt, knowledge.notifiedAt <= until { knowsLiftedAcknowledgement = true }
    }

    /// The notification, or nil if there is no reason for one.
    var message: Decision.Message? {
        let reason = reason
        let silenced = reason == nil ? newlySilenced : []
        guard reason != nil || !silenced.isEmpty else { return nil }
        var message = Decision.Message(
            reason: reason ?? .silenced, hasPagingAlert: hasPaging && reason != nil)
        message.positions.reserveCapacity(alerts.count)
        for i in alerts.indices where parts[i] != .omitted || silenced.contains(i) {
            message.positions.append(i)
            if alerts[i].standing.isResolved {
                message.resolved.append(alerts[i].hash)
            } else {
                message.firing.append(alerts[i].hash)
            }
        }
        return message
    }

    private var reason: NotifyReason? {
        if !isFormer, let reason = hasPaging ? eventReason ?? pageReason : resolvedReason { return reason }
        if closesOpen, !leavesOpen {
            if !hasListed { return .allAlertsResolved }
            if rules.integration.sendResolved { return .someAlertsResolved }
        }
        if rules.integration.notifyAcknowledged {
            if knowsLiftedAcknowledgement { return .noLongerMuted }
            if acknowledgedAt > knowledge.notifiedAt { return .acknowledged }
        }
        return allowsRepeats && !isFormer && isRepeatDue ? .repeatIntervalElapsed : nil
    }

    private var isRepeatDue: Bool { knowledge.notifiedAt < rules.now - rules.repeatInterval }

    /// The on-call events that page even for alerts that the receiver knows.
    private var eventReason: NotifyReason? {
        if case .step(_, let since, let dueAt, let reason) = rules.role, lacksStep(since: since, dueAt: dueAt)
        {
            return reason
        }
        let latest = max(knowledge.notifiedAt, freedAt)
        if !latest.isZero,
            rules.schedule?.handover(after: max(latest, rules.now - Schedule.horizon), until: rules.now)
                != nil
        {
            return .firstNotification
        }
        return freedAt > knowledge.notifiedAt ? .noLongerMuted : nil
    }

    /// Whether the receiver has yet to be paged by a step of the escalation that began at `since`.
    private func lacksStep(since: Timestamp, dueAt: Timestamp) -> Bool {
        guard leavesOpen || closesOpen, let entry = knowledge.entry else { return true }
        // The page of another route does not count as the step.
        let reachedAt = (rules.sharesLogEntry ? entry.stepSentAt : entry.timestamp) ?? .zero
        // Nor does a notice or a resolved notification, which former receivers get too.
        let wasNoPage =
            reachedAt == entry.timestamp
            && [.acknowledged, .someAlertsResolved, .allAlertsResolved].contains(entry.reason)
        return reachedAt < since || wasNoPage && reachedAt < dueAt
    }

    /// Alertmanager's reasons while alerts fire.
    private var pageReason: NotifyReason? {
        if hasNewPaging { return knowledge.hasFiring ? .newAlertsAdded : .firstNotification }
        if returnedAt > knowledge.notifiedAt { return .newAlertsAdded }
        if rules.integration.sendResolved, hasNewResolved { return .someAlertsResolved }
        if isRepeatDue { return .repeatIntervalElapsed }
        return knowledge.isAheadOfLog ? .newAlertsAdded : nil
    }

    /// The reason when no alert can page. An integration without `send_resolved` gets "all alerts resolved" too,
    /// because its log entry must record that.
    private var resolvedReason: NotifyReason? {
        guard hasResolved else { return nil }
        let sendsResolved = rules.integration.sendResolved
        if hasListed { return sendsResolved && leavesOpen && hasNewResolved ? .someAlertsResolved : nil }
        let isOwed = knowledge.isAheadOfLog || knowledge.hasMissedPage && hasNewResolved
        return resolvesOpen || sendsResolved && isOwed || hasGroupAsFiring ? .allAlertsResolved : nil
    }

    /// Whether the group is firing for the receiver, although none of the resolved alerts is open there.
    private var hasGroupAsFiring: Bool {
        // If a peer wrote the entry after this flush began, its firing alerts may be newer than the flush.
        // Scene: `a node that waited for its position does not resolve a group in which a peer has seen news`
        guard let entry = knowledge.entry, entry.timestamp <= rules.now else { return false }
        // Alertmanager's entry would list the still open alerts as firing, unless it had resolved the group.
        return knowledge.hasFiring
            || hasNewResolved && !entry.stillOpen.isEmpty && entry.reason != .allAlertsResolved
    }

    /// The positions of the open alerts that are silenced, if `notify_silenced` has yet to report one of them.
    private var newlySilenced: Set<Int> {
        guard rules.integration.notifySilenced else { return [] }
        let notice = knowledge.lastSilenceNotice
        let reported = Set(notice?.firing ?? [])
        var (positions, hasNews) = (Set<Int>(), false)
        for (i, alert) in alerts.enumerated() where !alert.standing.isResolved && knowledge[alert.hash].isOpen
        {
            guard let silence = alert.silence else { continue }
            positions.insert(i)
            let isReported = reported.contains(alert.hash) && silence.startsAt <= notice?.timestamp ?? .zero
            if silence.isRecent, !isReported { hasNews = true }
        }
        return hasNews ? positions : []
    }
}
