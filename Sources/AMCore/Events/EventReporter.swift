internal import AMText

/// Turns what the engine does into events. It only reads the tables, and never affects a decision about a
/// notification.
struct EventReporter: Sendable {
    /// Whether to also report the events that recur with every alert update and every flush.
    private let reportsAll: Bool
    /// A shadow only simulates its attempts, so they are not reported.
    private let isShadow: Bool
    /// The events of this turn.
    private var latest: [Event] = []
    /// For each alert that expired without a resolution from its sender, the `endsAt` of its `alertEnded`
    /// event. This prevents a second event while the alert is still in a group.
    private var reportedEnds: [AlertSlot: Timestamp] = [:]
    /// How often each group was flushed. A new group may reuse the index of a removed one, so `group` holds
    /// the `Group.number`, which is never reused.
    private var flushCounts: [GroupIndex: (group: UInt64, count: UInt64)] = [:]
    private var mutes = MuteReporter()
    private var shifts: ShiftReporter
    /// The medium of each integration that has one, such as `call` (a phone call) or `text message`. Nil from
    /// a configuration change until the next review.
    private var media: [IntegrationID: String]?
    /// The other nodes of the cluster.
    var nodes: [ClusterView.Peer] = []
    /// An index for finding the group of a peer's log entry. Nil until a peer first reports a notification.
    var groupsByKey: GroupKeyIndex?

    /// Returns nil if events are off.
    init?(_ scope: EventScope, _ limits: Limits, isShadow: Bool = false) {
        guard scope != .off else { return nil }
        self.isShadow = isShadow
        reportsAll = scope == .all
        shifts = ShiftReporter(limits)
    }

    mutating func add(_ event: Event) {
        if isShadow, case .notification(let sent) = event, case .own = sent.origin { return }
        guard case .notification(var sent) = event, let media, !media.isEmpty else {
            return latest.append(event)
        }
        let (kind, index) = sent.integration
        sent.medium = media[IntegrationID(receiver: sent.group.receiver, kind: kind, index: index)] ?? ""
        latest.append(.notification(sent))
    }

    /// Removes and returns the events since the last call, or nil if there are none.
    mutating func takeLatest() -> [Event]? {
        defer { latest = [] }
        return latest.isEmpty ? nil : latest
    }

    // MARK: The configuration and shifts

    /// When to call `reviewIfDue`.
    var wakeAt: SteadyTime? { shifts.wakeAt }

    /// Schedules an immediate review. Call when the configuration or an override has changed.
    mutating func reviewSoon(at now: Now) { (shifts.wakeAt, media) = (now.steady, nil) }

    mutating func reviewIfDue(_ tables: Tables, at now: Now) {
        guard let wakeAt, wakeAt <= now.steady else { return }
        latest += shifts.review(tables.settings.schedules, at: now).map(Event.shift)
        guard media == nil else { return }
        let all = tables.settings.receivers.flatMap { receiver in
            receiver.integrations.filter { !$0.medium.isEmpty }.map {
                (IntegrationID($0, of: receiver), $0.medium)
            }
        }
        media = Dictionary(all) { first, _ in first }
    }

    // MARK: Alerts

    /// Reports the groups of an alert that was received. Call only with `EventScope.all`.
    mutating func alertGrouped(_ slot: AlertSlot, _ tables: Tables) {
        let alert = tables.eventAlert(slot, tables.alerts[slot].times)
        for group in tables.alerts[slot].groups { add(.alertGrouped(alert, tables.eventGroup(group))) }
    }

    /// Call before an alert's times change, if it is resolved according to the old or the new times.
    mutating func alertWillChange(
        _ slot: AlertSlot, to times: AlertTimes, _ tables: Tables, at now: Timestamp
    ) {
        if !times.isResolved(at: now) {
            guard isEndReported(slot, tables, at: now) || tables.isResolved(slot, at: now) else { return }
            reportEnd(slot, tables.alerts[slot].times, tables, at: now)
            reportedEnds[slot] = nil
            add(.alertFiredAgain(tables.eventAlert(slot, times)))
        } else if times.isEndedBySender || isEndReported(slot, tables, at: now) {
            reportEnd(slot, times, tables, at: now)
        }
    }

    /// Puts an alert's new annotations into the event that was just reported for it. An update stores the
    /// times first, so that event still has the old annotations. The new ones describe the new incident, or
    /// say who or what resolved the alert.
    @inline(always)
    mutating func detailsChanged(_ slot: AlertSlot, _ tables: Tables) {
        switch latest.last {
        case .alertFiredAgain(let alert) where alert.fingerprint == tables.alerts[slot].fingerprint:
            latest[latest.count - 1] = .alertFiredAgain(tables.eventAlert(slot, alert.times))
        case .alertEnded(let alert) where alert.fingerprint == tables.alerts[slot].fingerprint:
            guard !tables.alerts[slot].annotationsAndURL.annotations.ownNames.isEmpty else { return }
            latest[latest.count - 1] = .alertEnded(tables.eventAlert(slot, alert.times))
        default: break
        }
    }

    /// Reports that a group removes a resolved alert. Call before the group is removed from the alert's
    /// `groups`.
    mutating func alertReleased(
        _ slot: AlertSlot, from group: GroupIndex, _ tables: Tables, at now: Timestamp
    ) {
        let times = tables.alerts[slot].times
        reportEnd(slot, times, tables, at: now)
        if tables.alerts[slot].groups.count == 1 { reportedEnds[slot] = nil }
        if reportsAll { add(.alertReleased(tables.eventAlert(slot, times), tables.eventGroup(group))) }
    }

    /// Reports the resolution of an alert, once.
    mutating func reportEnd(
        _ slot: AlertSlot, _ times: AlertTimes, _ tables: Tables, at now: Timestamp
    ) {
        if !isEndReported(slot, tables, at: now) { add(.alertEnded(tables.endedAlert(slot, times))) }
        if !times.isEndedBySender { reportedEnds[slot] = times.endsAt }
    }

    /// Whether the alert's resolution has already been reported. A resolution from the sender is reported at
    /// once. A timeout is reported by the next flush, before the alert leaves its groups. The journal stores
    /// the alert's times and groups, so the result is usually the same after a restart.
    private func isEndReported(_ slot: AlertSlot, _ tables: Tables, at now: Timestamp) -> Bool {
        let times = tables.alerts[slot].times
        return times.isResolved(at: now)
            && (times.isEndedBySender || tables.alerts[slot].groups.isEmpty
                || reportedEnds[slot] == times.endsAt)
    }

    // MARK: Flushes

    /// Reports the alerts that have timed out since the last flush.
    mutating func flushBegan(_ flush: Flush, _ tables: Tables, at now: Timestamp) {
        for i in flush.snapshot.indices where flush.snapshot[i].isResolved {
            let slot = flush.snapshot[i].slot
            reportEnd(slot, tables.alerts[slot].times, tables, at: now)
        }
        guard reportsAll else { return }
        let before = flushCounts[flush.group].flatMap { $0.group == flush.groupNumber ? $0.count : nil }
        flushCounts[flush.group] = (flush.groupNumber, (before ?? 0) + 1)
    }

    /// Reports which silence or inhibiting alert mutes each alert that a stage is about to remove.
    mutating func alertsMuted(_ flush: Flush, kept: [Int], _ why: Counters.Suppression, _ tables: Tables) {
        guard reportsAll, why == .silence || why == .inhibition else { return }
        for i in Set(flush.remaining).subtracting(kept).sorted() {
            let alert = tables.alerts[flush.snapshot[i].slot]
            let labels = tables.labels.texts.set(alert.labels)
            if why == .silence {
                for silence in flush.silences(muting: i, tables) { add(.alertSilenced(labels, by: silence)) }
            } else if let cause = tables.inhibitionCause(of: flush.snapshot[i].slot, at: flush.startedAt.wall)
            {
                let rule = tables.settings.inhibitRules[Int(cause.rule)]
                add(.alertInhibited(labels, by: tables.alerts[cause.slot].fingerprint, rule))
            }
        }
    }

    /// Call when a flush has passed the stages that remove alerts.
    mutating func flushPassedMutes(_ flush: Flush, _ tables: Tables) {
        latest += mutes.changes(in: flush, tables)
    }

    mutating func attemptEnded(_ attempt: Attempt, of flush: Flush, _ i: Int, _ tables: Tables) {
        let (id, own) = (attempt.integration, NotificationAttempt(attempt))
        var event = NotificationEvent(
            group: EventGroup(key: flush.groupKey, labels: flush.groupLabels, receiver: id.receiver),
            integration: (id.kind, id.index), alerts: attempt.alerts, origin: .own(own))
        if reportsAll, own.failure == nil {
            let muted = Set(flush.snapshot.indices).subtracting(flush.remaining).sorted()
            // An attempt is outdated if its flush was replaced while it was in flight. The slots of its
            // alerts may have been reused since, so list no unsent alerts for it.
            let reported = flush.deliveries[i].isOutdated ? [] : flush.positions(of: i)
            let unsent = Set(reported).subtracting(flush.sentPositions(of: i)).sorted()
            event.flush = NotificationEvent.FlushDetails(
                groupNumber: flush.groupNumber, number: flushCounts[flush.group]?.count ?? 1,
                matchers: tables.route(of: flush.group).route.matchers, repeatInterval: flush.repeatInterval,
                firing: flush.hashes(i, resolved: false), resolved: flush.hashes(i, resolved: true),
                muted: muted.map { flush.snapshot[$0].hash },
                unsentAlerts: NotifiedAlert.list(unsent, of: flush.alerts(of: i), tables),
                mutedAlerts: NotifiedAlert.list(
                    muted.sorted { flush.snapshot[$0].hash < flush.snapshot[$1].hash }, of: flush.snapshot,
                    tables))
        }
        add(.notification(event))
    }
}

extension NotificationAttempt {
    init(_ attempt: Attempt) {
        self.init(number: attempt.number, reason: attempt.reason.rawValue, seconds: attempt.outcome.seconds)
        unreached = attempt.outcome.unreached
        if case .failed(let text, _, _) = attempt.outcome.result {
            failure = text.isEmpty ? DeliveryOutcome.deadlineExceeded : text
        }
    }
}

extension Tables {
    func eventAlert(_ slot: AlertSlot, _ times: AlertTimes) -> EventAlert {
        EventAlert(alerts[slot].fingerprint, body(of: slot), times)
    }

    fileprivate func eventGroup(_ group: GroupIndex) -> EventGroup {
        EventGroup(
            key: key(of: group), labels: groupLabels(of: group), receiver: route(of: group).receiver.name)
    }
}
