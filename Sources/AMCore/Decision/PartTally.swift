internal import AMText

/// Finds the reason to notify one integration, from how each alert of the group would appear in the message
/// (`AlertPart`). This implements the second table of `Decision`. An alert is *open* if the receiver was
/// paged for it and has got no resolved notification.
struct PartTally {
    private let knowledge: ReceiverKnowledge
    private let rules: DeliveryRules
    private let alerts: [AlertFacts]
    /// Whether the receiver was paged earlier but is no longer responsible, and so gets only the resolution
    /// of its open alerts.
    private let isFormer: Bool
    private(set) var parts: [AlertPart] = []

    private var (hasPaging, hasNewPaging, hasListed) = (false, false, false)
    /// `hasResolved`: some alert is listed as resolved. `hasNewResolved`: the receiver did not know that yet.
    /// `resolvesOpen`: such an alert is open. Muted alerts do not count.
    private var (hasResolved, resolvesOpen) = (false, false)
    private(set) var hasNewResolved = false
    /// For an integration that opens incidents: the indices of the alerts that have ended while they were muted.
    private var mutedEnds: [Int] = []
    /// Whether one of them was only acknowledged. No muted alert then holds the incident.
    /// Scene: `an acknowledged end closes the incident beside a silenced alert, as in Alertmanager`
    private var hasQuietEnd = false
    /// Whether an open alert is reported as resolved, muted or not, and whether one stays open.
    private var (closesOpen, leavesOpen) = (false, false)
    /// Whether an open alert has expired while it was muted. Alertmanager has forgotten it, so it keeps only a muted
    /// end from closing the incident.
    /// Scene: `an alert that expired while it was muted does not keep a step's incident open`
    private var omitsExpired = false
    private var (allowsRepeats, knowsLiftedAcknowledgement) = (false, false)
    /// The latest of these times among the alerts: when one was acknowledged, when an acknowledgement or a
    /// mute ended, and when an alert began to fire again after its acknowledgement.
    private var (acknowledgedAt, muteEndedAt, refiredAt) = (Timestamp.zero, Timestamp.zero, Timestamp.zero)

    init(_ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules) {
        (self.knowledge, self.alerts, self.rules) = (knowledge, alerts, rules)
        // With `notify_missed`, a receiver whose page was not delivered must still hear of the alerts. So it
        // does not count as former once all alerts are resolved or muted.
        isFormer =
            rules.role == .former
            && !(knowledge.hasMissedPage && alerts.allSatisfy { $0.mute == .muted || $0.standing.isResolved })
        parts.reserveCapacity(alerts.count)
        for alert in alerts { add(alert) }
    }

    private mutating func add(_ alert: AlertFacts) {
        // The last message omitted an unseen alert only because its node lacked it, so list it again.
        // Scene: `a message of a node that lacks an unconfirmed alert keeps that alert open`
        let isUnseen = alert.standing == .unconfirmed && knowledge.unseen.contains(alert.hash)
        var known = isUnseen ? .firing : knowledge[alert.hash]
        // Only the alerts of its last message hold a former receiver's incident, and not their next failures.
        // Otherwise the next step would join it.
        // Scene: `an alert's next failure does not keep a step's incident open`
        if isFormer, rules.integration.opensIncidents, known == .stillOpen, !alert.standing.isResolved,
            !knowledge.wasListed(alert.hash) || alert.beganAt > knowledge.notifiedAt
        {
            known = .notNotified
        }
        let standing = alert.standing.trusted(known, knowledge, awaitsSenders: rules.awaitsSenders)
        // An acknowledged end that the receiver does not wait for is in no message, but closes the incident as in
        // Alertmanager. An end that the group only keeps for another integration counts as muted.
        // Scene: `an incident closes when the acknowledged alert that held it ends`
        let isQuietEnd = alert.endsQuietly && !known.isOpen && alert.mute != .muted
        let isKeptEnd = alert.isKept && known == .stillOpen && rules.role == .own
        if rules.integration.opensIncidents, standing?.isResolved == true,
            isQuietEnd || rules.integration.notifyResolvedWhenMuted && (alert.mute == .muted || isKeptEnd)
        {
            if isQuietEnd, !alert.isKept { hasQuietEnd = true }
            // In a page, it would empty `.CommonLabels`, from which templates take the priority.
            // Scene: `an end while muted is in no page`
            mutedEnds.append(parts.count)
            return parts.append(.omitted)
        }
        // Scene: `another alert's end goes with the withheld resolution, and not with the page`
        if known == .resolved, standing?.isResolved == true, knowledge.entry?.precedesPage == true {
            return parts.append(.omitted)
        }
        let part = AlertPart(
            known, standing, alert.mute,
            onlyIfOpen: isFormer || alert.standing.isResolved && alert.endsQuietly,
            reportsMuted: rules.integration.notifyResolvedWhenMuted)
        parts.append(part)
        if known.isOpen, standing?.isResolved != true {
            if alert.expiredAt != nil, part == .omitted { omitsExpired = true } else { leavesOpen = true }
        }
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
            (muteEndedAt, refiredAt) = (max(muteEndedAt, alert.muteEndedAt), max(refiredAt, alert.refiredAt))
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
        if let closing = closingForMutedEnds { return closing }
        let reason = reason
        let silenced = reason == nil ? newlySilenced : []
        guard reason != nil || !silenced.isEmpty else { return nil }
        var message = Decision.Message(
            reason: reason ?? .silenced, hasPagingAlert: hasPaging && reason != nil, hasNewAlert: hasNewAlert)
        message.positions.reserveCapacity(alerts.count)
        for i in alerts.indices where parts[i] != .omitted || silenced.contains(i) {
            message.positions.append(i)
            if alerts[i].standing.isResolved {
                message.entry.resolved.append(alerts[i].hash)
            } else {
                message.entry.firing.append(alerts[i].hash)
            }
        }
        return message
    }

    /// Whether an alert pages that the receiver does not have as firing.
    var hasNewAlert: Bool { hasNewPaging && !isFormer }

    /// The resolution of an incident whose last alerts have ended while they were muted.
    private var closingForMutedEnds: Decision.Message? {
        guard !mutedEnds.isEmpty, !hasResolved, let entry = knowledge.entry, entry.timestamp <= rules.now,
            entry.isIncidentOpen
        else { return nil }
        let open = mutedEnds.filter { knowledge[alerts[$0].hash].isOpen }
        // On a muted route any alert holds the incident, because the route for the other hours may share it.
        // Scene: `a muted route does not close an incident while any alert of the group fires`
        let isHeld =
            !hasQuietEnd
            && alerts.contains {
                !$0.standing.isResolved
                    && (rules.isRouteMuted || !isFormer && knowledge.isIncidentHeld(by: $0))
            }
        guard !isHeld, isFormer ? !open.isEmpty && !leavesOpen && !omitsExpired : !hasPaging && !hasListed
        else { return nil }
        var message = Decision.Message(reason: .allAlertsResolved, positions: open.isEmpty ? mutedEnds : open)
        message.entry.resolved = message.positions.map { alerts[$0].hash }
        return message
    }

    private var reason: NotifyReason? {
        if !isFormer, let reason = hasPaging ? eventReason ?? pageReason : resolvedReason { return reason }
        if closesOpen, !leavesOpen, resolvesOpen || !omitsExpired {
            if !hasListed { return .allAlertsResolved }
            if reportsEndsBesideListed { return .someAlertsResolved }
        }
        if rules.integration.notifyAcknowledged {
            if knowsLiftedAcknowledgement { return .noLongerMuted }
            if acknowledgedAt > knowledge.notifiedAt { return .acknowledged }
        }
        return allowsRepeats && !isFormer && isRepeatDue ? .repeatIntervalElapsed : nil
    }

    /// Whether a message may have resolved alerts and listed ones. If the incident is closed, it would open one for an
    /// acknowledged alert, and the next failure would join that.
    /// Scene: `another alert's end opens no incident for an acknowledged alert`
    private var reportsEndsBesideListed: Bool {
        rules.integration.sendResolved
            && !(rules.integration.opensIncidents && knowledge.entry?.isIncidentOpen == false)
    }

    private var isRepeatDue: Bool { knowledge.notifiedAt < rules.now - rules.repeatInterval }

    /// The reason if an escalation step, a handover or the end of a mute pages the receiver, even for alerts
    /// that it already knows.
    private var eventReason: NotifyReason? {
        if case .step(_, let since, let dueAt, let reason) = rules.role, lacksStep(since: since, dueAt: dueAt)
        {
            return reason
        }
        let latest = max(knowledge.notifiedAt, muteEndedAt)
        if !latest.isZero,
            rules.schedule?.handover(after: max(latest, rules.now - Schedule.horizon), until: rules.now)
                != nil
        {
            return .firstNotification
        }
        return muteEndedAt > knowledge.notifiedAt ? .noLongerMuted : nil
    }

    /// Whether the receiver has yet to be paged by a step of the escalation that began at `since`.
    private func lacksStep(since: Timestamp, dueAt: Timestamp) -> Bool {
        guard leavesOpen || closesOpen, let entry = knowledge.entry else { return true }
        // Find when the step last reached the receiver. If another route writes the same log entry, the
        // entry's timestamp may be from that route's page, so use `stepSentAt` instead.
        let reachedAt = (rules.sharesLogEntry ? entry.stepSentAt : entry.timestamp) ?? .zero
        // The last message may have been an acknowledgement notice or a resolved notification. Receivers get
        // those without being paged, so such a message does not count if it was sent before the step was due.
        let wasNoPage =
            reachedAt == entry.timestamp
            && [.acknowledged, .someAlertsResolved, .allAlertsResolved].contains(entry.reason)
        return reachedAt < since || wasNoPage && reachedAt < dueAt
    }

    /// The reason by Alertmanager's rules, if at least one alert can page.
    private var pageReason: NotifyReason? {
        if hasNewPaging { return knowledge.hasFiring ? .newAlertsAdded : .firstNotification }
        if refiredAt > knowledge.notifiedAt { return .newAlertsAdded }
        if rules.integration.sendResolved, hasNewResolved { return .someAlertsResolved }
        if isRepeatDue { return .repeatIntervalElapsed }
        // The withheld resolution has taken the reason of this page, such as a step, but may have had a lower priority.
        // Scene: `the end of an acknowledgement pages without an overdue resolution`
        if let entry = knowledge.entry, entry.precedesPage, entry.reason != .someAlertsResolved {
            return entry.reason
        }
        return knowledge.wasPartlyNotified ? .newAlertsAdded : nil
    }

    /// The reason when no alert can page. An integration without `send_resolved` gets "all alerts resolved" too,
    /// because its log entry must record that.
    private var resolvedReason: NotifyReason? {
        guard hasResolved else { return nil }
        if hasListed {
            return reportsEndsBesideListed && leavesOpen && hasNewResolved ? .someAlertsResolved : nil
        }
        let isOwed = knowledge.wasPartlyNotified || knowledge.hasMissedPage && hasNewResolved
        return resolvesOpen || rules.integration.sendResolved && isOwed || hasGroupAsFiring
            ? .allAlertsResolved : nil
    }

    /// Whether the receiver considers the group firing, even if it was paged for none of the alerts that are
    /// resolved now.
    private var hasGroupAsFiring: Bool {
        // Ignore an entry that a peer wrote after this flush began. It may list new firing alerts that this
        // flush lacks, and then the group must not be reported as resolved.
        // Scene: `a node that waited for its position does not resolve a group in which a peer has seen news`
        guard let entry = knowledge.entry, entry.timestamp <= rules.now else { return false }
        return knowledge.hasFiring || hasNewResolved && entry.isIncidentOpen
    }

    /// The indices of the open alerts that are silenced. Empty unless `notify_silenced` has yet to report at
    /// least one of them.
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
