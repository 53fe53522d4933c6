internal import AMText

/// Replaces the configuration. Groups whose route still exists keep their timers, flushes and alerts.
extension Alertmanager {
    mutating func reload(_ new: Settings, generation: Int) {
        regroup(isWhole: true)
        let old = routes
        let keepsInhibition = settings.inhibitRules.elementsEqual(new.inhibitRules) { $0.isSame(as: $1) }
        self.generation = generation
        settings = new
        sharing?.configuration = new.contentHash
        routes = RouteTable(new)
        reviewAfterReload()
        if !keepsInhibition { replaceInhibition(new) }
        guard !routes.routesAlike(old) else {
            // Every alert keeps its route. Only receivers, intervals and templates can have changed.
            for at in 0..<groups.slots.count { refreshFlush(UInt32(at)) }
            return
        }
        replaceRouter()
        let moved = movedPositions(from: old)
        let wasHeld = (0..<alerts.slots.count).map { alerts.slots[$0]?.groups.isEmpty == false }
        for at in 0..<groups.slots.count {
            guard let group = groups.slots[at] else { continue }
            guard moved[group.route] == nil else { continue }
            if let watch = watches[UInt32(at)] {
                watches.handover.add(
                    watch, route: old.entries[group.route].identity, labels: labels.texts.set(group.labels))
            }
            abandon(UInt32(at))
        }
        groups.renumberRoutes { moved[$0] ?? 0 }
        for at in 0..<groups.slots.count { refreshFlush(UInt32(at)) }
        regrouping = Regrouping(moves: rerouteAlerts(wasHeld: wasHeld, known: Set(moved.values)))
        regroup()
    }

    private mutating func replaceRouter() {
        let before = router
        router = Router(routes, labels: &labels)
        before.release(&labels)
        routedAt = now.wall
    }

    private mutating func replaceInhibition(_ new: Settings) {
        let before = inhibition
        inhibition = InhibitionRules(new.inhibitRules, labels: &labels)
        before.release(&labels)
        for at in 0..<alerts.slots.count where alerts.slots[at] != nil {
            let slot = UInt32(at)
            alerts[slot].inhibits = []
            probe.load(alerts[slot].labels)
            inhibition.add(&alerts[slot], slot: slot, probe, labels)
        }
    }

    /// The position in the new table for each position in the old one; removed routes are missing.
    private func movedPositions(from old: RouteTable) -> [Int: Int] {
        let positions = routes.positions
        var moved: [Int: Int] = [:]
        for (i, entry) in old.entries.enumerated() { moved[i] = positions[ByteKey(entry.identity)] }
        return moved
    }

    /// Drops a group whose route is gone. The groups that take over its alerts send its open notifications,
    /// if any.
    private mutating func abandon(_ at: UInt32) {
        if let number = groups[at].flush, let flush = flushes.removeValue(forKey: number) {
            for i in flush.cursors.indices { cancel(flush, i) }
        }
        for slot in groups[at].alerts { alerts[slot].groups.removeAll { $0 == at } }
        groups[at].alerts = []
        dropGroup(at)
    }

    /// Cancels what an integration of an abandoned flush was doing.
    private mutating func cancel(_ flush: Flush, _ cursor: Int) {
        switch flush.cursors[cursor].state {
        case .done, .failed: return
        case .waiting: break
        case .delivering(let id):
            deliveries[id] = nil
            pending.add(.effect(.cancel(id)))
            let seconds = (now.steady - flush.cursors[cursor].startedAt).inSeconds
            let result = DeliveryOutcome.Result.failed(text: "", retry: false, reason: .contextCanceled)
            countAttempt(flush, cursor, DeliveryOutcome(id: id, result: result, seconds: seconds))
        }
        count(flush, cursor) { $0.failed[.contextCanceled, default: 0] += 1 }
    }

    /// Gives a running flush the receiver's new configuration; integrations that were removed are done.
    private mutating func refreshFlush(_ at: UInt32) {
        guard let number = groups.slots[Int(at)]?.flush, var flush = flushes[number] else { return }
        let entry = routes.entries[groups[at].route]
        flush.repeatInterval = entry.route.repeatInterval
        if flush.isHeld {
            flush.routeLabels = entry.route.labels
            flush.muteTimeIntervals = entry.route.muteTimeIntervals
            flush.activeTimeIntervals = entry.route.activeTimeIntervals
        }
        for i in flush.cursors.indices {
            flush.cursors[i].receiver = entry.recipient(named: flush.cursors[i].receiver.name)
            guard flush.cursors[i].state == .waiting else { continue }
            let integration = flush.cursors[i].integration
            let stays = flush.cursors[i].receiver.integrations.first {
                $0.kind == integration.kind && $0.index == integration.index
            }
            if let stays { flush.cursors[i].integration = stays } else { flush.cursors[i].state = .done }
        }
        flushes[number] = flush
        if flush.isOver { timers.add(.deadline(flush: number), at: now.steady) }
    }

    /// Matches every alert with the new routing tree. Returns the alerts that change groups.
    private mutating func rerouteAlerts(
        wasHeld: [Bool], known: Set<Int>
    ) -> ContiguousArray<Regrouping.Move> {
        routeSets = RouteSets()
        var moves: ContiguousArray<Regrouping.Move> = []
        for at in 0..<alerts.slots.count where alerts.slots[at] != nil {
            let slot = UInt32(at)
            probe.load(alerts[slot].labels)
            let matched = ContiguousArray(router.match(probe, labels))
            alerts[slot].routeSet = routeSets.number(Array(matched))
            let held = alerts[slot].groups.map { groups[$0].route }
            if held.contains(where: { !matched.hasSorted($0) }) {
                moves.append(Regrouping.Move(slot: slot, route: nil))
            }
            // If a resolved alert is in no group, its end was already reported. But a route that is new, or
            // back after a removal, may have reported it as firing only.
            let needsNotification = wasHeld[at] || !alerts[slot].times.isResolved(at: now.wall)
            for route in matched where !held.contains(route) && (needsNotification || !known.contains(route))
            {
                moves.append(Regrouping.Move(slot: slot, route: route))
            }
        }
        return moves
    }
}
