internal import AMText

/// Flushes begin, pass their stages, and end.
extension Alertmanager {
    /// Starts a flush of a group whose timer fired. While a reload is still moving alerts between groups, the
    /// flush is postponed.
    /// - Parameter late: How long the flush was delayed because its receiver was overloaded. The next flush
    ///   still keeps its original time. Other nodes had no such delay, so this node's timer would otherwise
    ///   drift away from theirs.
    mutating func beginFlush(_ group: GroupIndex, late: GoDuration = .zero) {
        guard regrouping == nil else { return schedule(group, in: options.limits.slicePause) }
        // A flush that waits for the cluster cannot take over attempts.
        if tables.groups[group].isFlushing, cluster?.isDelayingNotifications == true {
            return schedule(group, in: options.limits.reviewDelay)
        }
        tables.groups[group].isOverdue = false
        tables.groups[group].wasFlushed = true
        schedule(group, in: timeToNextFlush(of: group, late: late))
        if let flush = makeFlush(group) { settle(flush) }
    }

    /// Replaces the running flushes of a group by one that sees the group as it is now.
    mutating func renewFlush(_ group: GroupIndex) {
        guard tables.groups.slots[group]?.isFlushing == true else { return }
        guard regrouping == nil, cluster?.isDelayingNotifications != true else {
            return timers.add(.renewal(group: group), at: now.steady + options.limits.reviewDelay)
        }
        if let flush = makeFlush(group) { settle(flush) }
    }

    /// Starts a flush for all integrations, which replaces the group's running flushes, and runs it as far as it
    /// can go. The caller must pass it to `settle`.
    /// - Returns: The flush, or nil if the group is empty.
    mutating func makeFlush(_ group: GroupIndex) -> Flush? {
        // An empty group needs no flush, unless a reload has moved its alerts away while a flush waited for a
        // retry. Then a new flush must replace that one to end it.
        guard
            !tables.groups[group].alerts.isEmpty
                || tables.flushes(of: group).contains(where: \.predatesReload)
        else { return nil }
        endWaitingCatchUps(of: group)
        let running = tables.groups[group].flushes.compactMap { tables.flushes.removeValue(forKey: $0) }
        for replaced in running { retire(replaced) }
        var flush = newFlush(of: group)
        for replaced in running { flush.takeOver(replaced) }
        (tables.groups[group].flush, tables.groups[group].partialFlushes) = (flush.number, [])
        start(&flush)
        return flush
    }

    /// Call before another flush takes over the deliveries of a running one.
    private mutating func retire(_ running: Flush) {
        guard !running.isExpired else { return }
        if let failure = running.failure { log(running.failing(failure)) }
        tracer.flushEnded(running.number, at: now.wall)
        // An attempt keeps its deadline. Otherwise a reload every few minutes would keep a hung request alive
        // forever, and block the next notification.
        for attempt in running.deliveries.compactMap(\.inFlight) where attempt.origin == nil {
            timers.add(.attemptDeadline(group: running.group, attempt.id), at: running.deadline)
        }
        // If a flush passes on an attempt that it has taken over itself, no flush of the group may ever end.
        // Scene: `resolved alerts leave the group although reloads replace each flush before its deadline`
        if running.deliveries.contains(where: \.isOutdated) {
            releaseResolvedAlerts(after: running)
        } else {
            amendLog(after: .flushEnded(running))
        }
    }

    /// Returns a new flush with the alerts of a group as they are now.
    mutating func newFlush(of group: GroupIndex) -> Flush {
        defer { nextFlush += 1 }
        return Flush(nextFlush, of: group, tables, at: now, positionWait: positionWait, options.limits)
    }

    /// Reports the start of a new flush, and runs its stages.
    mutating func start(_ flush: inout Flush) {
        tables.groups[flush.group].keyHash = TextHash.of(flush.groupKey)
        if options.logLevel <= .debug { log(flush.beginning(tables)) }
        tracer.flushBegan(flush, tables, at: now.wall)
        events?.flushBegan(flush, tables, at: now.wall)
        passGroupStages(&flush)
    }

    /// Runs the group stages. The last one begins the deliveries. Only the first may wait, because a flush that
    /// resumes runs them all.
    mutating func passGroupStages(_ flush: inout Flush) {
        // The stages call features, such as on-call, and need the resulting actions to run at once. While the
        // engine is performing another action (`isBusy`), it would only queue them.
        precondition(!workList.isBusy, "the action of a feature has begun a flush")
        var active = flush.remaining
        for stage in Pipeline.perGroup {
            if stage.suppresses == nil || !flush.remaining.isEmpty {
                let before = flush.remaining
                let result = stage.run(&self, &flush)
                if let reason = stage.suppresses {
                    tracer.stageEnded(reason, flush, before: before, tables, at: now.wall)
                    if options.logLevel <= .debug, flush.remaining.count < before.count {
                        log(flush.suppressing(reason, before: before, tables))
                    }
                }
                if case .wait = result {
                    flush.awaitsCluster = true
                    return
                }
                if stage.decidesStates { active = flush.remaining }
                if case .drop = result, stage.suppresses == nil { break }
            }
        }
        if !flush.isOver { timers.add(.deadline(flush: flush.number), at: flush.deadline) }
        events?.flushPassedMutes(flush, tables)
        shadow?.flushPassedMutes(flush)
        tables.groups[flush.group].setStates(of: flush, unmuted: active)
    }

    /// Call after working on a flush that was taken out of `tables.flushes`. Ends the flush if all its
    /// deliveries are over. Otherwise puts it back, and writes the group's state to the journal.
    mutating func settle(_ flush: Flush) {
        if flush.isOver {
            endFlush(flush)
        } else {
            tables.flushes[flush.number] = flush
            writeGroup(flush.group, labels: flush.groupLabels)
        }
    }

    /// Logs the failures of a flush, and removes what its group no longer needs. Call when all deliveries are
    /// over, or at the deadline.
    mutating func conclude(_ flush: Flush) {
        let group = flush.group
        if let failure = flush.failure { log(flush.failing(failure)) }
        guard !flush.isExpired else { return }
        // The success of a partial flush says nothing about the other integrations.
        if flush.failure != nil || !flush.isPartial { tables.groups[group].hasFailed = flush.failure != nil }
        tracer.flushEnded(flush.number, hasFailed: flush.failure != nil, at: now.wall)
        for id in queues.idleIntegrations(after: flush, tables) { withdraw(id, of: group) }
        releaseResolvedAlerts(after: flush)
    }

    /// Ends a flush, and drops its group if no alert and no flush is left.
    private mutating func endFlush(_ flush: Flush) {
        let group = flush.group
        tables.groups[group].forgetFlush(flush.number)
        conclude(flush)
        if tables.groups[group].isSpent { return dropGroup(group) }
        awaitFirstPostIfDrained(group)
        writeGroup(group, labels: flush.groupLabels)
        if tables.groups[group].isOverdue, !flush.isPartial { beginFlush(group) }
    }
}

extension Group {
    /// Stores for each alert whether it is suppressed or active.
    /// - Parameter unmuted: The indices in the flush of the alerts that are neither silenced nor inhibited.
    fileprivate mutating func setStates(of flush: Flush, unmuted: [Int]) {
        let active = unmuted.lazy.filter { flush.plan.acknowledgedBy($0) == nil }
        guard active.count < flush.snapshot.count else {
            for i in states.indices { states[i] = .active }
            return
        }
        let slots = Set(active.map { flush.snapshot[$0].slot })
        for i in alerts.indices { states[i] = slots.contains(alerts[i]) ? .active : .suppressed }
    }
}
