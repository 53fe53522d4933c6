internal import AMText

/// Groups collect alerts and wait for their timers.
extension Alertmanager {
    /// Adds an alert to its group of a route, and creates the group if there is none. `probe` must hold the
    /// alert's labels.
    mutating func join(_ slot: UInt32, _ route: Int) {
        if let known = probedGroup(of: route) { return insert(slot, known) }
        let run = router.withGroupLabels(of: route, probe) { LabelRun($0) }
        let options = routes.entries[route].route
        labels.retain(run: run)
        let at = groups.insert(
            Group(
                number: groups.nextNumber, route: route, labels: run, alerts: [], states: [],
                dueAt: now.steady,
                dueWall: now.wall, wasFlushed: false, flush: nil, isOverdue: false, mutedBy: [], timer: 0))
        groups.nextNumber += 1
        indexNewGroup(at)
        takeOverWatch(at)
        insert(slot, at)
        // An alert that is older than `group_wait` has already waited, at its client.
        let isOld = alerts[slot].times.startsAt + options.groupWait < now.wall
        schedule(at, in: isOld ? .zero : options.groupWait)
        writeGroup(at)
    }

    /// The group of a route that the probed alert belongs in, if it exists.
    @inline(always)
    func probedGroup(of route: Int) -> UInt32? {
        router.withGroupLabels(of: route, probe) { [groups] in groups.find(route: route, labels: $0) }
    }

    /// Adds an alert to a group.
    mutating func insert(_ slot: UInt32, _ at: UInt32) {
        groups[at].alerts.append(slot)
        groups[at].states.append(.unprocessed)
        alerts[slot].groups.append(at)
    }

    /// Sets a group's timer.
    mutating func schedule(_ at: UInt32, in delay: GoDuration) {
        let due = max(now.steady + delay, options.dispatchAt)
        groups[at].timer &+= 1
        groups[at].dueAt = due
        groups[at].dueWall = now.wall + (due - now.steady)
        timers.add(.group(index: at, number: groups[at].number, timer: groups[at].timer), at: due)
    }

    /// Begins a flush when a group's timer fires. While another flush runs, it notes that the group is
    /// overdue, unless the new one is urgent.
    mutating func groupIsDue(_ at: UInt32, number: UInt64, timer: UInt32) {
        guard !isStopping, let group = groups.slots[Int(at)], group.number == number, group.timer == timer
        else {
            return
        }
        if group.flush != nil, !watches.urgentGroups.contains(at) {
            groups[at].isOverdue = true
        } else if group.flush != nil, cluster?.isHoldingNotifications == true {
            schedule(at, in: options.limits.reviewDelay)
        } else {
            beginFlush(at)
        }
    }

    /// Writes a group's row.
    /// - Parameter texts: Its labels, if the caller has them.
    mutating func writeGroup(_ at: UInt32, labels texts: LabelSet? = nil) {
        out.changes.append(.group(row(of: at, labels: texts)))
    }

    func row(of at: UInt32, labels texts: LabelSet? = nil) -> GroupRow {
        let group = groups[at]
        let flush = group.flush.flatMap { flushes[$0]?.row }
        return GroupRow(
            number: group.number, route: routes.entries[group.route].identity,
            labels: texts ?? labels.texts.set(group.labels), dueAt: group.dueWall,
            wasFlushed: group.wasFlushed, flush: flush, missed: group.missed, watch: watches[at])
    }

    /// The key of a group in the notification log and in messages.
    func key(of group: borrowing Group) -> String {
        GroupKey.text(routeKey: routes.entries[group.route].key, labels: labels.texts.set(group.labels))
    }

    /// Removes alerts from a group that has notified about their end.
    mutating func releaseAlerts(_ gone: Set<UInt32>, from at: UInt32) {
        guard !gone.isEmpty else { return }
        groups[at].release(gone)
        for slot in gone.sorted() {
            emitReleased(slot, from: at)
            alerts[slot].groups.removeAll { $0 == at }
            out.changes.append(.membership(slot: slot, groups: groupNumbers(slot)))
        }
    }

    /// Removes a group that holds no alerts.
    mutating func dropGroup(_ at: UInt32) {
        endTrace(of: at)
        let group = groups[at]
        groups.remove(at)
        watches.remove(at, keyHash: group.keyHash)
        labels.release(group.labels)
        out.changes.append(.dropGroup(number: group.number))
    }
}

extension Group {
    /// Removes alerts in one pass.
    mutating func release(_ gone: Set<UInt32>) {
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
