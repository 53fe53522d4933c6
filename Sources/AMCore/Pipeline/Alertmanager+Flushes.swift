internal import AMText

/// Flushes begin, pass their stages, and end.
extension Alertmanager {
    /// Starts a flush of a group whose timer fired. While a reload is still moving alerts between groups, the
    /// flush is postponed.
    /// - Parameter late: How long it has waited for a backlog. That does not move the next flush: other nodes
    ///   have no such wait, and their timers must keep their distance.
    mutating func beginFlush(_ at: UInt32, late: GoDuration = .zero) {
        guard regrouping == nil else { return schedule(at, in: options.limits.slicePause) }
        let route = tables.route(of: at)
        tables.groups[at].isOverdue = false
        tables.groups[at].wasFlushed = true
        schedule(at, in: max(.zero, route.route.groupInterval - late))
        runFlush(at, route, called: nil)
    }

    /// Starts a flush for the one integration whose queue is sending. The group's timer stays as it is.
    mutating func beginFlush(_ at: UInt32, for integration: IntegrationID) {
        if tables.groups[at].isOverdue { schedule(at, in: .zero) }
        runFlush(at, tables.route(of: at), called: integration)
    }

    private mutating func runFlush(_ at: UInt32, _ route: RouteTable.Entry, called: IntegrationID?) {
        guard !tables.groups[at].alerts.isEmpty else { return }
        var flush = makeFlush(of: at, route)
        flush.called = called
        if let running = tables.groups[at].flush.flatMap({ tables.flushes.removeValue(forKey: $0) }) {
            flush.takeOver(running)
        }
        tables.groups[at].flush = flush.number
        tables.groups[at].keyHash = NotificationLog.hash(flush.groupKey)
        if options.logLevel <= .debug { log(flush.beginning(tables)) }
        tracer.flushBegan(flush, tables, at: now.wall)
        events?.flushBegan(flush, tables, at: now.wall)
        passGroupStages(&flush)
        if !flush.isOver { timers.add(.deadline(flush: flush.number), at: flush.deadline) }
        settle(flush)
    }

    private mutating func makeFlush(of at: UInt32, _ route: RouteTable.Entry) -> Flush {
        let group = tables.groups[at]
        let deadline = max(route.route.groupInterval, options.limits.shortestFlush) + positionWait
        tables.prefetchLabels(of: group.alerts)
        let snapshot = [Flush.FlushAlert](AlertOrder.sorted(group.alerts, tables), tables, at: now.wall)
        let groupLabels = tables.groupLabels(of: at)
        let number = nextFlush
        nextFlush += 1
        return Flush(
            number: number, group: at, groupNumber: group.number,
            groupKey: GroupKey.text(routeKey: route.key, labels: groupLabels),
            groupLabels: groupLabels, startedAt: now, deadline: now.steady + deadline,
            repeatInterval: route.route.repeatInterval,
            routeLabels: route.route.labels,
            muteTimeIntervals: route.route.muteTimeIntervals,
            activeTimeIntervals: route.route.activeTimeIntervals, snapshot: snapshot,
            remaining: Array(snapshot.indices))
    }

    /// Runs the group stages, starting at the one that held the flush. The last one begins the deliveries.
    mutating func passGroupStages(_ flush: inout Flush) {
        // Its stages rely on the actions that they cause.
        precondition(!workList.isBusy, "the action of a feature has begun a flush")
        var active = flush.remaining
        for stage in Pipeline.perGroup[flush.stage...] {
            if stage.suppresses == nil || !flush.remaining.isEmpty {
                let before = flush.remaining
                let result = stage.run(&self, &flush)
                if let reason = stage.suppresses {
                    tracer.stageEnded(reason, flush, before: before, tables, at: now.wall)
                }
                if case .hold = result {
                    flush.isHeld = true
                    return
                }
                if stage.decidesStates { active = flush.remaining }
                if case .drop = result, stage.suppresses == nil { break }
            }
            flush.stage += 1
        }
        events?.flushPassedMutes(flush, tables)
        shadow?.flushPassedMutes(flush)
        tables.groups[flush.group].noteStates(of: flush, unmuted: active)
    }

    /// Ends a flush at its deadline and cancels what is still under way.
    mutating func deadlinePassed(_ number: UInt64) {
        // A flush that took the place of another one has its number and a later deadline.
        guard tables.flushes[number].map({ $0.deadline <= now.steady || $0.isOver }) == true,
            var flush = tables.flushes.removeValue(forKey: number)
        else { return }
        if hadNoTime(flush), !flush.isDelivering {
            // Its alerts may have changed, so the flush begins again.
            tables.groups[flush.group].flush = nil
            tables.groups[flush.group].isOverdue = false
            return beginFlush(flush.group)
        }
        if flush.isHeld { (flush.isHeld, flush.heldFailure) = (false, DeliveryOutcome.deadlineExceeded) }
        for i in flush.deliveries.indices where !flush.deliveries[i].isOver { giveUp(&flush, i) }
        settle(flush)
    }

    /// Ends a flush that is not in `flushes` if all its deliveries are over. Otherwise puts it there, and
    /// writes its progress to the journal.
    mutating func settle(_ flush: Flush) {
        if flush.isOver {
            endFlush(flush)
        } else {
            tables.flushes[flush.number] = flush
            writeGroup(flush.group, labels: flush.groupLabels)
        }
    }

    /// Ends a flush. After a success the group releases the alerts whose end was reported; after a failure it
    /// keeps them for the next flush, but no longer than the retention.
    private mutating func endFlush(_ flush: Flush) {
        let at = flush.group
        tables.groups[at].flush = nil
        tables.groups[at].hasFailed = flush.failure != nil
        tracer.flushEnded(of: at, hasFailed: tables.groups[at].hasFailed, at: now.wall)
        for id in queues.idleIntegrations(after: flush, tables) { withdraw(id, of: at) }
        let ended = reportedAsResolved(flush).subtracting(flush.deferredEnds)
        var gone = ended
        if let failure = flush.failure {
            log(flush.failing(failure))
            gone = []
        } else {
            onCall.keepOpenAlerts(of: &gone, after: flush, tables)
            queues.keepUnreported(of: &gone, after: flush, tables)
        }
        noteEnds(ended, of: flush)
        releaseAlerts(gone.union(abandonedEnds(among: ended.subtracting(gone), of: flush)), from: at)
        if tables.groups[at].alerts.isEmpty {
            dropGroup(at)
            return
        }
        writeGroup(at, labels: flush.groupLabels)
        if tables.groups[at].isOverdue { beginFlush(at) }
    }

    /// The alerts that every delivery saw as resolved and that have not changed since.
    private func reportedAsResolved(_ flush: Flush) -> Set<UInt32> {
        var gone = Set<UInt32>()
        for i in flush.snapshot.indices where flush.everyView({ $0[i].isResolved }) {
            let slot = flush.snapshot[i].slot
            // A reload may have moved the alert to another group meanwhile.
            guard tables.alerts[slot].groups.contains(flush.group) else { continue }
            let times = tables.alerts[slot].times
            if flush.everyView({ $0[i].times == times }) { gone.insert(slot) }
        }
        return gone
    }
}

extension Group {
    /// Stores for each alert whether it is suppressed or active.
    /// - Parameter unmuted: Positions in the flush of those that are neither silenced nor inhibited.
    fileprivate mutating func noteStates(of flush: Flush, unmuted: [Int]) {
        let active = unmuted.lazy.filter { flush.plan.acknowledgedBy($0) == nil }
        guard active.count < flush.snapshot.count else {
            for i in states.indices { states[i] = .active }
            return
        }
        let slots = Set(active.map { flush.snapshot[$0].slot })
        for i in alerts.indices { states[i] = slots.contains(alerts[i]) ? .active : .suppressed }
    }
}
