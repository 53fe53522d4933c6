internal import AMGossip
internal import AMText

/// Passes inputs to on-call and performs its actions.
extension Alertmanager {
    package static let nothingToAcknowledge = "no firing alert matches, so there is nothing to acknowledge"

    mutating func sendToOnCall(_ input: OnCallInput) {
        runThroughWorkList(onCall.handle(input, tables, at: now).map(FeatureAction.onCall))
    }

    mutating func applyOnCallAction(_ action: OnCallAction) {
        switch action {
        case .reviewGroup(let group, let due): timers.add(.reviewGroup(index: group), at: due)
        case .reviewSilence(let number, let due): timers.add(.reviewSilence(number: number), at: due)
        case .flush(let group): schedule(group, in: .zero)
        case .renewFlush(let group): timers.add(.renewal(group: group), at: now.steady)
        case .writeGroup(let group): writeGroup(group)
        case .record(let entry): write(entry, isShared: false)
        case .share(let entry): if write(entry) { sendToOnCall(.entryMerged(entry.key)) }
        case .update(var silence, let user):
            ensureUpdatedAtIncreases(&silence)
            replace(silence)
            publish(silence, .updated, by: .init(user: user))
        case .reportFailure(let failure, let status): report(failure, of: status)
        case .create(let silence):
            add(silence)
            publish(silence, .created)
        case .amend(let silence): amend(silence)
        case .expire(let silence): expire(silence)
        case .log(let line): log(line)
        }
    }

    /// Stores an automatic change of a silence. `updatedAt` advances by only one nanosecond, so that all
    /// nodes produce the same version, and any edit by a user is newer.
    mutating func amend(_ changed: Silence) {
        var silence = changed
        silence.updatedAt = silence.updatedAt + GoDuration(nanoseconds: 1)
        replace(silence)
        publish(silence, .updated)
    }

    /// Handles a request to escalate. Like an acknowledgement, it is accepted even while the journal cannot
    /// write.
    mutating func escalate(_ asked: EscalationRequest, _ request: RequestID) {
        sendToOnCall(.escalationRequested(asked, hasPeers: hasPeers))
        pending.add(.effect(.reply(request, .done)))
    }

    mutating func recordFinalStatus(_ whole: FinalStatus) {
        let statuses = whole.ofEachGroup(
            tables, at: now.wall, wasEscalated: onCall.wasEscalated(after: whole.sent))
        // One phone call can cover several groups. If it is unanswered, count it only once.
        if statuses.contains(where: \.isUnanswered) { counters[IntegrationID(whole.sent)].unanswered += 1 }
        for status in statuses { sendToOnCall(.finalStatus(status)) }
    }

    private mutating func report(_ failure: String, of status: FinalStatus) {
        let (id, keyHash) = (IntegrationID(status.sent), TextHash.of(status.sent.groupKey))
        if status.countsAsFailed { counters[id].failed[.other, default: 0] += 1 }
        for group in tables.groups.slots.indices where tables.groups.slots[group]?.keyHash == keyHash {
            tables.groups[group].setLastFailure(
                of: id, failure, at: now.wall, isUnanswered: status.isUnanswered)
        }
        events?.add(.notification(status.event))
        log(status.logLine(failure: failure))
    }

    mutating func announceFetching(_ source: String, hasFailed: Bool) {
        guard let node = cluster?.settings.gossip.name.description else { return }
        sendToOnCall(.fetchingChanged(source: source, node: node, hasFailed: hasFailed))
    }

    /// Applies the current overrides to the schedules. Call after an override has changed or was removed.
    mutating func overridesDidChange() {
        let changed = tables.applyOverrides()
        guard !changed.isEmpty else { return }
        events?.reviewSoon(at: now)
        handovers.reviewSoon(at: now)
        sendToOnCall(.overridesChanged(changed))
    }

    /// Call at startup, and with a new configuration.
    mutating func logIgnoredOverrides() {
        for line in IgnoredOverrides(tables.silences.slots, tables.settings, at: now.wall).logLines {
            log(line)
        }
    }

    /// Warns of each schedule for which a reload has put somebody else on call, because no notice tells them.
    /// - Parameter old: The schedules before the reload, with their overrides.
    mutating func logHandovers(byReloadOf old: [Schedule]) {
        for schedule in old {
            let previous: String = schedule.participant(at: now.wall)
            guard let member = tables.settings.schedule(named: schedule.name)?.participant(at: now.wall),
                !member.sameBytes(as: previous)
            else { continue }
            let fields: [LogField] = [
                LogField("receiver", schedule.name), LogField("member", member),
                LogField("previous", previous),
            ]
            log(
                LogLine(
                    .warn, "The reload has changed who is on call now", component: "configuration", fields))
        }
    }

    var nodeCondition: NodeCondition {
        NodeCondition(
            mayChangeSilences: journalFailure == nil && cluster?.isDelayingNotifications != true
                && shadow == nil,
            awaitsSenders: tables.gapTracker.awaitsSenders(at: now.wall) && !tables.gapTracker.startedEmpty,
            isAlone: cluster.map { $0.peers.count + $0.failed.count <= 1 } ?? true,
            hasFailedPeers: cluster?.failed.count ?? 0 > 0,
            hasAlertsOfPeers: sharing?.hasAlertsOfAllMembers(for: options.limits.resendWindow) == true
                && !tables.gapTracker.mayLackUnconfirmedAlerts(at: now.wall))
    }

    /// The pipeline stage for on-call: finds the acknowledged alerts of a flush, and chooses its recipients.
    mutating func planOnCall(_ flush: inout Flush) -> StageResult {
        let (plan, actions) = onCall.plan(flush, tables, at: now)
        flush.plan = plan
        runThroughWorkList(actions.map(FeatureAction.onCall))
        return .pass
    }
}
