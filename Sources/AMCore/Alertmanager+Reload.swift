internal import AMText

/// Replaces the configuration. A group whose route still exists keeps its alerts, and its timer restarts as
/// if the group were new.
extension Alertmanager {
    mutating func prepareReload(_ new: Settings, generation: Int, part: Int) {
        if part == 0 {
            preparedRoutes?.release(&tables.labels)
            preparedRoutes = PreparedRoutes(
                new, generation: generation, &tables, fewAlerts: options.limits.slice)
        }
        preparedRoutes?.advance(&probe, tables)
    }

    mutating func reload(_ new: Settings, generation: Int) {
        let prepared = preparedRoutes.take()
        prepared?.release(&tables.labels)
        regroup(isWhole: true)
        defer { reloadHeartbeats() }
        let old = tables.routes
        let keepsInhibition = tables.settings.inhibitRules.elementsEqual(new.inhibitRules) {
            $0.isSame(as: $1)
        }
        self.generation = generation
        let schedules: [Schedule] = tables.settings.schedules
        tables.settings = new
        tables.settings.apply(tables.silences.overrides)
        logHandovers(byReloadOf: schedules)
        logIgnoredOverrides()
        sharing?.configuration = new.contentHash
        tables.routes = RouteTable(tables.settings)
        counters.forgetReceivers(except: tables.routes.receiverNames)
        localFailures.keepIntegrations(of: new.receivers)
        events?.reviewSoon(at: now)
        sendToOnCall(.reloaded)
        handovers.reviewSoon(at: now)
        defer { configureQueues() }
        if !keepsInhibition { replaceInhibition(new) }
        guard !tables.routes.routesAlike(old) else {
            // Every alert keeps its route. Only receivers, intervals and templates can have changed.
            refreshFlushes()
            return restartTimersAfterReload()
        }
        replaceRouter()
        let moved = movedPositions(from: old)
        let wasGrouped = IndexedArray(for: tables.alerts.slots) {
            tables.alerts.slots[$0]?.groups.isEmpty == false
        }
        for index in tables.groups.slots.indices {
            guard let group = tables.groups.slots[index] else { continue }
            guard moved[group.route] == nil else { continue }
            if let watch = onCall.watches[index] {
                let identity = old.entries[group.route].identity
                sendToOnCall(.routeRemoved(identity, tables.groupLabels(of: index), watch))
            }
            abandon(index)
        }
        tables.groups.renumberRoutes { moved[$0] ?? 0 }
        refreshFlushes()
        rerouteAlerts(prepared?.generation == generation ? prepared : nil)
        regrouping = Regrouping(moves: moves(wasGrouped: wasGrouped, known: Set(moved.values)))
        regroup()
    }

    private mutating func replaceRouter() {
        let before = router
        router = Router(tables.routes, labels: &tables.labels)
        before.release(&tables.labels)
        routedAt = now.wall
        logByAlert = LogByAlert()
    }

    private mutating func replaceInhibition(_ new: Settings) {
        let before = tables.inhibition
        tables.inhibition = InhibitionRules(new.inhibitRules, labels: &tables.labels)
        before.release(&tables.labels)
        for slot in tables.alerts.slots.indices where tables.alerts.slots[slot] != nil {
            tables.alerts[slot].inhibits = []
            probe.load(tables.alerts[slot].labels)
            tables.inhibition.add(&tables.alerts[slot], slot: slot, probe, tables.labels)
        }
    }

    /// Maps each index of the old route table to its index in the new one. Removed routes have no entry.
    private func movedPositions(from old: RouteTable) -> [Int: Int] {
        let positions = tables.routes.positions
        var moved: [Int: Int] = [:]
        for (i, entry) in old.entries.enumerated() { moved[i] = positions[ByteKey(entry.identity)] }
        return moved
    }

    /// Drops a group whose route is gone, and cancels its flush. Whatever was still to be sent is left to the
    /// groups that its alerts move to.
    private mutating func abandon(_ group: GroupIndex) {
        for var flush in tables.flushes(of: group) {
            tables.flushes[flush.number] = nil
            tracer.flushEnded(flush.number, at: now.wall)
            for i in flush.deliveries.indices where !flush.deliveries[i].isOver {
                cancelAttempt(&flush, i, .contextCanceled)
                counters[flush.deliveries[i].id].failed[.contextCanceled, default: 0] += 1
            }
        }
        for slot in tables.groups[group].alerts { tables.alerts[slot].groups.removeAll { $0 == group } }
        tables.groups[group].alerts = []
        dropGroup(group)
    }

    private mutating func refreshFlushes() {
        for group in tables.groups.slots.indices {
            for number in tables.groups.slots[group]?.flushes ?? [] { refreshFlush(number, of: group) }
        }
    }

    /// Gives a running flush the new configuration, and ends its deliveries to removed integrations.
    private mutating func refreshFlush(_ number: UInt64, of group: GroupIndex) {
        guard var flush = tables.flushes[number] else { return }
        let entry = tables.routes.entries[tables.groups[group].route]
        flush.repeatInterval = entry.route.repeatInterval
        if flush.awaitsCluster {
            flush.routeLabels = entry.route.labels
            flush.muteTimeIntervals = entry.route.muteTimeIntervals
            flush.activeTimeIntervals = entry.route.activeTimeIntervals
        }
        for i in flush.deliveries.indices {
            let delivery = flush.deliveries[i]
            let receiver = entry.recipient(named: delivery.receiver.name)
            // Cancel the attempt if the integration's settings have changed, because the request may be
            // hanging on a URL that the operator has just replaced.
            let hash = receiver.integration(delivery.id)?.settingsHash
            if hash == nil || hash != delivery.integration.settingsHash,
                cancelAttempt(&flush, i, .contextCanceled)
            {
                tables.groups[group].markMissed(of: flush, i)
                flush.interrupt(i)
            }
            // The first flush after the reload replaces a delivery that waits for a retry. That delivery will
            // never succeed, so count it as failed in the metrics now.
            if flush.deliveries[i].awaitsRetry, !flush.predatesReload {
                counters[delivery.id].failed[flush.deliveries[i].lastReason, default: 0] += 1
            }
            flush.deliveries[i].reconfigure(receiver)
        }
        flush.predatesReload = !flush.awaitsCluster
        tables.flushes[number] = flush
        if flush.isOver { timers.add(.deadline(flush: number), at: now.steady) }
    }

    /// Gives every alert its routes in the new tree.
    private mutating func rerouteAlerts(_ prepared: PreparedRoutes?) {
        tables.routeSets = prepared?.routeSets ?? RouteSets()
        for slot in tables.alerts.slots.indices where tables.alerts.slots[slot] != nil {
            if let known = prepared?.routeSet(in: slot, of: tables.alerts[slot].fingerprint) {
                tables.alerts[slot].routeSet = known
            } else {
                probe.load(tables.alerts[slot].labels)
                tables.alerts[slot].routeSet = tables.routeSets.number(router.match(probe, tables.labels))
            }
        }
    }

    /// Returns the moves that take the alerts into the groups of their new routes.
    /// - Parameters:
    ///   - wasGrouped: Whether each alert was in a group before the reload.
    ///   - known: The indices of the routes that the old configuration had too.
    private func moves(wasGrouped: IndexedArray<AlertSlot, Bool>, known: Set<Int>) -> ContiguousArray<
        Regrouping.Move
    > {
        var moves: ContiguousArray<Regrouping.Move> = []
        let lists = tables.routeSets.lists.map(ContiguousArray.init)
        for slot in tables.alerts.slots.indices where tables.alerts.slots[slot] != nil {
            let matched = lists[Int(tables.alerts[slot].routeSet)]
            let joined = tables.alerts[slot].groups.map { tables.groups[$0].route }
            if joined.contains(where: { !matched.sortedContains($0) }) {
                moves.append(Regrouping.Move(slot: slot, route: nil))
            }
            // A resolved alert that was in no group has already been reported on the old routes, so it does
            // not join them again. It does join new routes. An earlier configuration may have had such a
            // route, whose receiver was paged and is still waiting for the resolution.
            let needsNotification = wasGrouped[slot] || !tables.alerts[slot].times.isResolved(at: now.wall)
            for route in matched
            where !joined.contains(route) && (needsNotification || !known.contains(route)) {
                moves.append(Regrouping.Move(slot: slot, route: route))
            }
        }
        return moves
    }
}
