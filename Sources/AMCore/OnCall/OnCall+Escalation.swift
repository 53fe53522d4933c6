internal import AMText

/// Starts escalations, records failed attempts, and collects the inputs of `EscalationReview`.
extension OnCall {
    /// Starts the escalation at the first attempt to notify the route's receiver of alerts that are neither
    /// muted nor acknowledged.
    mutating func pageBegins(_ group: GroupIndex, _ hashes: [UInt64], _ tables: Tables) {
        let route = tables.route(of: group)
        if route.escalatesOnFailure { scheduleReview(group, in: limits.responseTimeout) }
        guard route.tracksUnacknowledgedTime, watches[group]?.escalation.unacknowledgedSince == nil else {
            return
        }
        // If all alerts of the page are unconfirmed, or were muted or resolved since its flush began, only
        // remember the page. The escalation then starts when one of them fires unmuted again.
        let free = GroupSurvey(of: group, tables, at: now.wall).freeAlerts.map { tables.hash(of: $0.slot) }
        if Set(hashes).isDisjoint(with: free) {
            watches[group]?.escalation.hasPaged = true
        } else {
            beginEscalation(group, tables)
        }
    }

    mutating func beginEscalation(_ group: GroupIndex, _ tables: Tables) {
        guard tables.route(of: group).tracksUnacknowledgedTime,
            watches[group]?.escalation.unacknowledgedSince == nil
        else { return }
        watches[group]?.escalation.unacknowledgedSince = now.wall
        scheduleReview(group, in: .zero)
    }

    /// Records a failed attempt. The failure starts the timers of steps with `if: failed`. It can also end
    /// the wait of integrations that are delayed by their `after` setting.
    mutating func addFailure(of delivery: Delivery, in group: GroupIndex, _ tables: Tables) {
        guard delivery.role.isOfReceiver(of: tables.route(of: group)),
            let escalation = watches[group]?.escalation,
            escalation.unacknowledgedSince != nil,
            !escalation.failures.contains(where: { $0.integration == delivery.id })
        else { return }
        // Ignore the failure if the log entry has changed during the attempt: another node has delivered the
        // notification.
        let sentAt = tables.notificationLog[LogKey(tables.key(of: group), delivery.id)]?.timestamp
        guard sentAt ?? .zero == delivery.comparedWith else { return }
        let failure = Escalation.Failure(integration: delivery.id, since: now.wall)
        watches[group]?.escalation.add(failure)
        // The failure can make an integration with `after` due right now. If a review has already handled
        // this moment, move `handledUpTo` back so that the next review still sees that.
        if tables.route(of: group).hasDelays, watches[group]?.handledUpTo == now.wall {
            watches[group]?.handledUpTo = now.wall - GoDuration(nanoseconds: 1)
        }
        // A queue reports a failure outside a flush, and the review writes only what it changes itself.
        actions.append(.writeGroup(group))
        scheduleReview(group, in: .zero)
    }

    mutating func removeFailures(of integration: IntegrationID, in group: GroupIndex) {
        guard watches[group]?.escalation.failures.isEmpty == false else { return }
        watches[group]?.escalation.failures.removeAll { $0.integration == integration }
    }

    /// Collects what decides about the escalation of a group.
    /// - Parameter flush: The flush that is starting, if any.
    func escalationReview(
        _ group: GroupIndex, _ watch: GroupWatch, _ survey: GroupSurvey, _ flush: Flush?, _ tables: Tables
    ) -> EscalationReview {
        let route = tables.route(of: group)
        let receiver = tables.ownRecipient(of: route, at: now.wall)
        let free = Set(survey.freeAlerts.map(\.slot))
        // An expired alert is no sign that somebody has answered.
        // Scene: `an expired alert does not stop the steps for its successor`
        let others = tables.groups[group].alerts.filter {
            !free.contains($0) && !tables.isResolved($0, at: now.wall)
                && tables.expiry(of: tables.alerts[$0].times, at: now.wall) == nil
        }
        let freeAlerts = survey.freeAlerts.map { slot, known in
            let startsAt = tables.alerts[slot].times.startsAt
            let unsilencedAt = AlertMarks(of: slot, notifiesUnmuted: true, tables, at: now.wall).muteEndedAt
            return EscalationReview.FreeAlert(
                hash: tables.hash(of: slot), muteEndedAt: max(known.muteEndedAt, known.escalatedAt),
                renotifyAfter: max(known.muteEndedAt, known.refiredAt, watch.unmutedAt),
                freeSince: max(unsilencedAt, known.escalatedAt, startsAt <= now.wall ? startsAt : .zero),
                silenceEndedAt: known.silenceEndedAt,
                isEscalated: known.isEscalated && watch.unmutedAt < known.escalatedAt)
        }
        let flushes = tables.flushes(of: group) + [flush].compactMap(\.self)
        let mayBegin =
            watch.escalation.unacknowledgedSince == nil && route.tracksUnacknowledgedTime && !free.isEmpty
        return EscalationReview(
            freeAlerts: freeAlerts,
            otherAlerts: others.map { (tables.hash(of: $0), tables.alerts[$0].times.beganAt) },
            mutedAt: survey.mutedAt,
            hasUnrecordedMute: survey.isInMuteTime || !survey.inhibitedAlerts.isEmpty, receiver: receiver,
            schedule: tables.settings.schedule(named: route.receiver.name),
            sent: sent(about: group, to: receiver, searchesRemoved: mayBegin, tables),
            attempts: flushes.flatMap { attempts(of: $0, to: receiver, tables) },
            failedAlerts: watch.escalation.failures.isEmpty && tables.groups[group].queued.isEmpty
                ? [] : flushedAlerts(of: tables.groups[group], tables),
            configuredAt: watches.configuredAt,
            isFirst: watch.reviewedAt.isZero,
            longGaps: tables.gapTracker.gaps.filter { $0.begin + limits.resendWindow < $0.end }, now: now.wall
        )
    }

    /// The alerts of the last flush.
    private func flushedAlerts(of group: Group, _ tables: Tables) -> [UInt64] {
        // After a restart or a rename of the receiver, the alerts of the last flush are unknown, so assume
        // that it had all of them.
        if group.states.allSatisfy({ $0 == .unprocessed }) { return group.alerts.map(tables.hash) }
        return zip(group.alerts, group.states).filter { $1 == .active }.map { tables.hash(of: $0.0) }
    }

    /// The log entries of a group.
    /// - Parameter searchesRemoved: Whether to add those that the receiver may have under a former name.
    private func sent(about group: GroupIndex, to own: Receiver, searchesRemoved: Bool, _ tables: Tables)
        -> [EscalationReview.Sent]
    {
        let (route, groupKey) = (tables.route(of: group), tables.key(of: group))
        var entries = route.recipients.flatMap { receiver in
            receiver.integrations.compactMap { tables.notificationLog[LogKey(groupKey, receiver, $0)] }
        }
        for integration in own.integrations where searchesRemoved {
            entries += entriesUnderFormerNames(LogKey(groupKey, own, integration), tables)
        }
        return entries.map { entry in
            let logged = entry.escalation
            return .init(entry: entry, escalation: logged?.route == route.escalationNumber ? logged : nil)
        }
    }

    private func attempts(of flush: Flush, to own: Receiver, _ tables: Tables) -> [EscalationReview.Attempt] {
        flush.deliveries.indices.compactMap { i in
            let delivery = flush.deliveries[i]
            guard delivery.receiver.name.sameBytes(as: own.name) else { return nil }
            var unanswered: (since: Timestamp, failsAt: Timestamp)?
            switch delivery.state {
            case .delivering:
                let since = delivery.start(by: now)
                // A suspended node could not read the response, so the timeout restarts when it resumes.
                unanswered = (since, max(since, tables.gapTracker.resumedAt) + limits.responseTimeout)
            case .waiting, .failed: guard delivery.attempts > 0 else { return nil }
            case .done, .deferred: return nil
            }
            return EscalationReview.Attempt(
                integration: delivery.id, hashes: flush.hashes(i, resolved: false), unanswered: unanswered)
        }
    }
}
