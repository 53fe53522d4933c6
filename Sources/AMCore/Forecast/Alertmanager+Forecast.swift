internal import AMText

/// The private engine that a `Forecaster` fast-forwards to see which notifications it would send.
extension Alertmanager {
    private static let never = GoDuration.hours(10 * 365 * 24)

    /// An engine that reads the configuration, labels and silences of a view, and accepts no input.
    init(forecasting view: AlertmanagerView, at wall: Timestamp) {
        let now = Now(wall: wall, steady: view.takenAt.steady + (wall - view.takenAt.wall))
        var options = EngineOptions(dispatchAt: now.steady)
        (options.logLevel, options.limits.maxReviewInterval) = (.error, Self.never)
        let empty = Settings(route: Route(receiver: ""), receivers: [Receiver(name: "")])
        self.init(blank: options, settings: empty, randomSource: SeededRandom(seed: 0), now: now)
        timers = TimerQueue()
        (tables.settings, tables.routes, tables.routeSets) = (view.settings, view.routes, view.routeSets)
        tables.labels = LabelTable(reading: view.labels)
        tables.silences = SilenceTable(reading: view.silences)
        tables.gapTracker = view.gapTracker
        onCall.watches.configuredAt = view.configuredAt
    }

    /// Copies a group of the view into this engine.
    /// - Returns: The group's index in this engine, or nil if none of its alerts can page.
    mutating func load(
        _ original: Group, watch: GroupWatch?, entries: [LogEntry], from view: AlertmanagerView
    )
        -> GroupIndex?
    {
        var copy = original
        (copy.alerts, copy.states, copy.flush, copy.isOverdue, copy.queued) = ([], [], nil, false, [])
        copy.partialFlushes = []
        let group = tables.groups.insert(copy)
        for entry in entries { _ = tables.notificationLog.put(entry) }
        let notified = Set(tables.logEntries(of: group).max { $0.timestamp < $1.timestamp }?.firing ?? [])
        var hasFiring = false
        for (slot, state) in zip(original.alerts, original.states) {
            guard view.inhibition.cause(of: slot, among: view.alerts, view.gapTracker, at: now.wall) == nil
            else {
                continue
            }
            var alert = view.alerts[taken: slot]
            switch view.life(of: alert.times, at: now.wall) {
            case .firing:
                alert.times.startsAt = alert.times.beganAt
                // Senders extend their alerts, but nobody extends a manual page.
                if !view.labels.isManualPage(alert.labels) { alert.times.endsAt = now.wall + Self.never }
                hasFiring = true
            case .unconfirmed:
                // Skip an unconfirmed alert that the last notification did not list. Whether it would still
                // page depends on past mutes, which a view cannot look up.
                guard notified.contains(AlertHash.hash(of: alert.labels, view.labels)) else { continue }
            case .resolved: break
            }
            (alert.groups, alert.inhibitedAs, alert.inhibits) = ([group], 0, [])
            tables.groups[group].alerts.append(tables.alerts.insert(alert))
            tables.groups[group].states.append(state)
        }
        guard hasFiring else { return nil }
        schedule(group, in: original.dueAt - now.steady)
        if let watch { sendToOnCall(.groupRestored(group, watch)) }
        return group
    }

    /// Runs the timers until the route's receiver has been paged and no step is left.
    /// - Parameter isFlushing: Whether the real group has a flush in progress. The forecast then starts one
    ///   at once.
    mutating func runAhead(_ group: GroupIndex, isFlushing: Bool) -> Forecast {
        let start = now.wall
        let end =
            now.steady + min(tables.route(of: group).route.repeatInterval, Self.never) + Forecaster.horizon
        let failing = tables.groups[group].lastNotifications.filter { $0.failure?.isUnanswered == false }
        var forecast = Forecast()
        if isFlushing, let flush = makeFlush(group) { settle(flush) }
        for _ in 0..<Forecaster.maxRounds {
            let flushCount = nextFlush
            repeat {
                completeAttempts(of: group, failing: failing.map(\.integration), into: &forecast)
            } while runNextTimer()
            if tables.groups.slots[group] == nil || isComplete(forecast, of: group) { break }
            if nextFlush > flushCount { skipIdleFlushes(of: group, after: forecast, since: start) }
            guard let next = timers.first, next <= end else { break }
            now = Now(wall: now.wall + (next - now.steady), steady: next)
        }
        return forecast
    }

    private mutating func completeAttempts(
        of group: GroupIndex, failing: [IntegrationID], into forecast: inout Forecast
    ) {
        for case .effect(.deliver(let sent)) in pending.releaseAll() {
            let id = IntegrationID(sent)
            let isPage =
                sent.needsAcknowledgement
                && (sent.reason.announcesFiring || sent.reason == .repeatIntervalElapsed)
            if isPage, tables.groups.slots[group] != nil,
                !forecast.pages.contains(where: { $0.integration == id }),
                let flush = tables.flushes(of: group).last(where: { $0.isFor(id) }),
                let role = flush.deliveries.first(where: { $0.id == id })?.role
            {
                let addressee =
                    if case .step(let name, _, _, _) = role { name } else {
                        tables.route(of: flush.group).receiver.name
                    }
                forecast.pages.append(
                    Forecast.Page(
                        dueAt: now.wall, integration: id, reason: sent.reason, addressee: addressee,
                        isDelayed: sent.integration.after > .zero, medium: sent.integration.medium,
                        isRetry: failing.contains(id),
                        alerts: Set(sent.alerts.lazy.filter { $0.state == .firing }.map(\.fingerprint))))
            }
            let result: DeliveryOutcome.Result =
                failing.contains(id) ? .failed(text: "", retry: false, reason: .other) : .delivered(keep: nil)
            settleAttempts(DeliveryOutcome(id: sent.id, result: result, seconds: 0))
        }
    }

    private func isComplete(_ forecast: Forecast, of group: GroupIndex) -> Bool {
        let route = tables.route(of: group)
        let own = tables.ownRecipient(of: route, at: now.wall)
        let isPaged = own.integrations.allSatisfy { integration in
            integration.after > .zero
                || forecast.pages.contains { $0.integration == IntegrationID(integration, of: own) }
        }
        guard isPaged, route.tracksUnacknowledgedTime else { return isPaged }
        guard let escalation = onCall.watches[group]?.escalation, escalation.unacknowledgedSince != nil else {
            return !own.integrations.isEmpty
        }
        let delayed = escalation.pagedReceivers(on: route, settings, at: now.wall).flatMap(\.delayed)
        return (escalation.running(of: route.route, settings).map(\.dueAt) + delayed.map(\.dueAt)).allSatisfy
        {
            $0 <= now.wall
        }
    }

    /// Skips the flushes that would find nothing new, by moving the group's timer ahead by a multiple of
    /// `group_interval`. This skips no escalation step or other on-call event, because those have their own
    /// timers.
    private mutating func skipIdleFlushes(
        of group: GroupIndex, after forecast: Forecast, since start: Timestamp
    ) {
        let route = tables.route(of: group).route
        let repeats = tables.logEntries(of: group)
            .filter { entry in !forecast.pages.contains { $0.integration == entry.key.integrationID } }
            .map { $0.timestamp + route.repeatInterval + GoDuration(nanoseconds: 1) }
        let handovers = settings.schedules(of: route).map { $0.boundary(after: now.wall) }
        let expiries = tables.groups[group].alerts.compactMap { slot in
            let times = tables.alerts[slot].times
            return times.isResolved(at: now.wall) ? tables.gapTracker.confirmationDeadline(of: times) : nil
        }
        let changes =
            GroupSurvey(of: group, tables, at: now.wall).changeTimes + [start + options.limits.advanceDelay]
        let next =
            (repeats + handovers + expiries + changes).filter { $0 > now.wall }.min() ?? now.wall + Self.never
        let wait = min(next - tables.groups[group].dueWall, Self.never).nanoseconds
        guard wait > 0 else { return }
        let interval = max(1, route.groupInterval.nanoseconds)
        let skipped = GoDuration(nanoseconds: ((wait - 1) / interval + 1) * interval)
        schedule(group, in: tables.groups[group].dueAt - now.steady + skipped)
    }
}
