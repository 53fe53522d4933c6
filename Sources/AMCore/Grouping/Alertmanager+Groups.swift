internal import AMText

/// Groups collect alerts and wait for their timers.
extension Alertmanager {
    /// Adds an alert to its group of a route, and creates the group if there is none.
    /// - Precondition: The alert's labels are loaded into `probe`, the engine's reusable buffer for label
    ///   lookups.
    mutating func join(_ slot: AlertSlot, _ route: Int) {
        let startsAt = tables.alerts[slot].times.startsAt
        if let known = probedGroup(of: route) {
            insert(slot, known)
            return restartTimerAtFirstPost(of: slot, startsAt: startsAt, in: known)
        }
        let run = router.withGroupLabels(of: route, probe, tables.labels) { LabelRun($0) }
        tables.labels.retain(run: run)
        let group = tables.groups.insert(
            Group(
                number: tables.groups.nextNumber, route: route, labels: run, alerts: [], states: [],
                dueAt: now.steady,
                dueWall: now.wall, wasFlushed: false, flush: nil, isOverdue: false, timer: 0))
        tables.groups.nextNumber += 1
        tables.groups[group].createdAt = now.wall
        tables.groups[group].awaitsFirstPost = !tables.isConfirmedSinceStartup(slot, at: now.wall)
        events?.groupCreated(group, groupCount: tables.groups.slots.count)
        sendToOnCall(.groupCreated(group))
        insert(slot, group)
        schedule(group, in: firstWait(of: group, forAlertSince: startsAt))
        writeGroup(group)
    }

    /// Returns the route's group for the alert whose labels are in `probe`, or nil if that group does not
    /// exist.
    @inline(always)
    func probedGroup(of route: Int) -> GroupIndex? {
        // A closure that captures `self` would copy the engine.
        router.withGroupLabels(of: route, probe, tables.labels) { [groups = tables.groups] in
            groups.find(route: route, labels: $0)
        }
    }

    /// Adds an alert to a group.
    mutating func insert(_ slot: AlertSlot, _ group: GroupIndex) {
        tables.groups[group].alerts.append(slot)
        tables.groups[group].states.append(.unprocessed)
        tables.alerts[slot].groups.append(group)
    }

    /// Sets a group's timer.
    mutating func schedule(_ group: GroupIndex, in delay: GoDuration) {
        let due = max(now.steady + delay, options.dispatchAt)
        tables.groups[group].timer &+= 1
        tables.groups[group].dueAt = due
        tables.groups[group].dueWall = now.wall + (due - now.steady)
        timers.add(
            .group(index: group, number: tables.groups[group].number, timer: tables.groups[group].timer),
            at: due)
    }

    /// Begins a flush when a group's timer fires. If the previous flush is still running, the group is
    /// normally only marked as overdue, and is flushed when that flush ends. The new flush does not wait if
    /// an on-call event makes it urgent, or if it may replace the running one.
    mutating func groupIsDue(_ index: GroupIndex, _ timer: TimerQueue.Item, hasWaited: Bool) {
        let group = tables.groups[index]
        let replaceAt = replacementTime(ofFlushIn: index)
        if tables.flush(of: index)?.isReplaceable == false, !onCall.isUrgent(group: index),
            replaceAt.map({ now.steady <= $0 }) ?? true
        {
            tables.groups[index].isOverdue = true
            if let replaceAt {
                schedule(index, in: (replaceAt - now.steady) + options.limits.reviewDelay)
            } else if now.steady < group.firstWaitEnd {
                // Scene: `a new alert keeps its group_wait while a flush retries another integration`
                schedule(index, in: group.firstWaitEnd - now.steady)
            }
        } else if hasWaited {
            beginFlush(index, late: now.steady - group.dueAt)
        } else if onCall.isUrgent(group: index) || tables.labels.texts.isManualPage(group.labels)
            || !backlog.postponeIfFull(timer, of: tables.routes.entries[group.route], at: now.steady)
        {
            beginFlush(index)
        }
    }

    /// Writes a group to the journal, if it has changed since it was last written.
    /// - Parameter texts: Its labels, if the caller has them.
    mutating func writeGroup(_ group: GroupIndex, labels texts: LabelSet? = nil) {
        let row = row(of: group, labels: texts)
        let hash = row.progressHash
        if exchange(&tables.groups[group].writtenHash, with: hash) != hash { out.changes.append(.group(row)) }
    }

    func row(of index: GroupIndex, labels texts: LabelSet? = nil) -> GroupRow {
        let group = tables.groups[index]
        // `isFlushing` makes the node repeat the flush after a restart. That is needed for a running flush
        // and for queued notifications, because the queues are not stored. A failed flush is repeated too,
        // because the restart may have fixed its receiver.
        let isFlushing = group.isFlushing || !group.queued.isEmpty || group.hasFailed
        let row = GroupRow(
            number: group.number, route: tables.routes.entries[group.route].identity,
            labels: texts ?? tables.labels.texts.set(group.labels), dueAt: group.dueWall,
            wasFlushed: group.wasFlushed, isFlushing: isFlushing, missed: group.missed,
            watch: onCall.watches[index])
        return shadow == nil ? row : row.withoutSimulatedState
    }

    /// Removes alerts from a group that has sent their resolved notification.
    mutating func releaseAlerts(_ gone: Set<AlertSlot>, from group: GroupIndex) {
        guard !gone.isEmpty else { return }
        tables.groups[group].release(gone)
        for slot in gone.sorted() {
            events?.alertReleased(slot, from: group, tables, at: now.wall)
            tables.alerts[slot].groups.removeAll { $0 == group }
            out.changes.append(.membership(slot: slot, groups: groupNumbers(slot)))
        }
    }

    /// Removes a group that contains no alerts.
    mutating func dropGroup(_ index: GroupIndex) {
        let group = tables.groups[index]
        for id in group.queued { queues.forget(group.itemID(id, in: index)) }
        tables.groups.remove(index)
        sendToOnCall(.groupDropped(index))
        tables.labels.release(group.labels)
        out.changes.append(.dropGroup(number: group.number))
    }
}

extension GroupRow {
    /// A hash of all that can change while the group exists.
    fileprivate var progressHash: Int {
        var progress = self
        (progress.route, progress.labels) = ("", LabelSet())
        return progress.hashValue
    }
}

extension Group {
    /// Removes alerts in one pass.
    mutating func release(_ gone: Set<AlertSlot>) {
        var kept = 0
        for i in alerts.indices where !gone.contains(alerts[i]) {
            alerts[kept] = alerts[i]
            states[kept] = states[i]
            kept += 1
        }
        alerts.removeSubrange(kept...)
        states.removeSubrange(kept...)
    }
}
