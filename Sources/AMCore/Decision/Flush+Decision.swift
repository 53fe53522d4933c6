internal import AMText

/// Collects the inputs of `Decision.make` from the engine's tables.
extension Flush {
    /// Decides what a delivery sends.
    /// - Parameter entry: The log entry of its integration.
    func decide(_ i: Int, after entry: LogEntry?, hasPeers: Bool, _ tables: Tables) -> Decision {
        let (alerts, delivery) = (states(of: i), deliveries[i])
        let wasPartlyNotified =
            !tables.groups[group].partlyNotified.isEmpty
            && tables.groups[group].partlyNotified[logKey(of: i)] == entry?.timestamp ?? .zero
        // Try the shortcut. A group with any on-call setting, of its route or of an integration, has
        // `plan.marks`, and needs the full decision.
        if let entry, plan.marks == nil, !wasPartlyNotified, !findsWithheld,
            remaining.allSatisfy({ alerts[$0].life == .firing }),
            Decision.isUnchanged(
                remaining.lazy.map { alerts[$0].hash }, since: entry, repeatInterval: repeatInterval,
                at: startedAt.wall)
        {
            return .nothing
        }
        var knowledge = ReceiverKnowledge(entry)
        // Scene: `the third node repeats nothing of the messages that it has waited for`
        knowledge.addResolved(self.alerts(reportedBy: tables.replacedResolutions[logKey(of: i)], tables))
        knowledge.wasPartlyNotified = wasPartlyNotified
        knowledge.hasMissedPage = tables.groups[group].missed.contains(delivery.id)
        if delivery.integration.notifySilenced {
            knowledge.lastSilenceNotice = tables.notificationLog[.silenced(groupKey, delivery.id)]
        }
        var beforeWait: Decision.BeforeWait?
        if delivery.currentSnapshot != nil || !delivery.resolvedBeforeWait.isEmpty {
            beforeWait = .init(
                alerts: facts(
                    of: snapshotWithInterruptedPages(of: i) ?? snapshot, for: delivery.receiver,
                    tables),
                reported: delivery.resolvedBeforeWait)
        }
        return Decision.make(
            knowledge, facts(of: alerts, for: delivery.receiver, tables),
            rules(of: delivery, after: entry, hasPeers: hasPeers, tables), beforeWait: beforeWait)
    }

    private func facts(of alerts: [FlushAlert], for receiver: Receiver, _ tables: Tables) -> [AlertFacts] {
        let (gapTracker, returns) = (tables.gapTracker, tables.groups[group].returns)
        var facts = alerts.map {
            AlertFacts(
                hash: $0.hash, standing: $0.isOwed ? .owed : gapTracker.standing(of: $0.times, life: $0.life),
                mute: .muted,
                isStoredResolution: gapTracker.mayHaveFiredAgain(of: $0.times, at: startedAt.wall),
                beganAt: $0.times.beganAt, expiredAt: $0.expiredAt,
                returnedAt: returns.isEmpty ? nil : returns[$0.slot])
        }
        for i in alerts.indices where alerts[i].expiredAt != nil {
            facts[i].graceEndsAt = gapTracker.confirmationDeadline(of: alerts[i].times)
            let deadline = gapTracker.confirmationDeadline(of: alerts[i].times, withGrace: false)
            // A node that started empty has the alert from its peers, and cannot tell whether they wait for it.
            // Scene: `a node that started empty does not resolve an alert with another one's end`
            let isFromPeer = gapTracker.startedEmpty(after: alerts[i].times, at: startedAt)
            facts[i].isInRestartWait = isFromPeer || startedAt.wall < deadline ?? .zero
        }
        for i in remaining { facts[i].mute = .none }
        guard let marks = plan.marks else { return facts }
        let reliefs = plan.sparing(of: receiver).reliefs
        for i in facts.indices { facts[i].add(marks[i], reliefs[i], at: startedAt.wall) }
        return facts
    }

    private func rules(of delivery: Delivery, after entry: LogEntry?, hasPeers: Bool, _ tables: Tables)
        -> DeliveryRules
    {
        var rules = DeliveryRules(
            integration: delivery.integration, repeatInterval: repeatInterval, now: startedAt.wall,
            role: delivery.role, awaitsSenders: tables.gapTracker.awaitsSenders(at: startedAt.wall),
            mayLackUnconfirmedAlerts: tables.gapTracker.mayLackUnconfirmedAlerts(at: startedAt.wall),
            isEntryForeign: entry.map { tables.gapTracker.wasAway(at: $0.timestamp) } ?? false,
            hasPeers: hasPeers)
        let route = tables.route(of: group)
        if !muteTimeIntervals.isEmpty || !activeTimeIntervals.isEmpty {
            let next = startedAt.wall + route.route.groupInterval
            rules.isRouteMuted = !tables.settings.intervals(muting: route.route, at: startedAt.wall).isEmpty
            rules.isRouteMutedSoon = !tables.settings.intervals(muting: route.route, at: next).isEmpty
        }
        (rules.expiriesSeenAt, rules.awaitsGroupWait) = (tables.groups[group].expiriesSeenAt, awaitsGroupWait)
        rules.sendsWithheldFirst =
            delivery.withheldSentAt == nil
            && !tables.groups[group].withheldFailures.contains {
                $0.integration == delivery.id && $0.isGivenUp
            }
        guard plan.marks != nil else { return rules }
        rules.followsEarlyReport =
            delivery.role == .former
            && deliveries.contains { $0.role == .own && (!$0.endedEarly.isEmpty || $0.withheldSentAt != nil) }
        rules.sharesLogEntry = route.sharedReceivers.contains(ByteKey(delivery.receiver.name))
        rules.schedule =
            switch delivery.role {
            case .own: tables.settings.schedule(named: route.receiver.name)
            case .step(let name, _, _, _):
                tables.settings.schedule(named: name) ?? plan.stepSchedule(of: delivery.receiver)
            case .former: nil
            }
        return rules
    }
}

extension AlertFacts {
    fileprivate mutating func add(_ marks: AlertMarks, _ relief: Sparing.Relief?, at now: Timestamp) {
        (endsQuietly, isKept, refiredAt) = (marks.endsQuietly, marks.isKept, marks.refiredAt)
        muteEndedAt = max(marks.muteEndedAt, relief?.until ?? .zero)
        silence = marks.silence.map { ($0.startsAt, marks.hasRecentSilence) }
        if marks.isEscalated, let since = marks.escalatedAckStartedAt {
            liftedAcknowledgement = (since, marks.escalatedAt)
        }
        guard mute == .none else { return }
        if marks.muting.acknowledgedBy != nil {
            mute = .acknowledged(since: marks.muting.acknowledgedAt)
        } else if let relief, now < relief.until {
            mute = .spared(allowsRepeats: relief.allowsRepeats)
        }
    }
}
