internal import AMText

/// Rebuilds the state from the journal at startup.
extension Alertmanager {
    /// Restores everything that the journal had.
    mutating func restore(_ contents: JournalContents) {
        if let aliveAt = contents.aliveAt { tables.gapTracker.restore(aliveAt: aliveAt) }
        tables.gapTracker.restore(contents.gaps)
        restore(silences: Array(contents.silences.values))
        for entry in contents.logEntries.values.sorted(by: { $0.timestamp }, thenBy: { $0.key.text }) {
            _ = tables.notificationLog.put(entry)
        }
        stateFiles = contents.stateFiles
        let positions = tables.routes.positions
        for row in contents.groups.values.sorted(by: { $0.number < $1.number }) { restore(row, positions) }
        for slot in contents.alerts.keys.sorted() {
            guard let row = contents.alerts[slot] else { continue }
            restore(row, slot: slot)
        }
        endRestoring()
    }

    /// Restores all silences, given in any order.
    mutating func restore(silences stored: [Silence]) {
        tables.silences.reserveCapacity(stored.count)
        for silence in stored.sorted(by: { $0.updatedAt }, thenBy: { $0.id }) {
            // A damaged file may have two rows with one id.
            if tables.silences.number(silence.id) != nil {
                _ = tables.silences.replace(silence, &tables.labels)
                continue
            }
            let isPast = SilenceTable.isPastRetention(silence, now: now.wall, retention: options.retention)
            guard !isPast, !silence.isIDOnly else {
                retire(silence)
                continue
            }
            if silence.isBroken { counters.silenceCompileErrors += 1 }
            _ = tables.silences.insert(silence, &tables.labels)
            sendToOnCall(.silenceChanged(silence))
        }
        collectExpiredSilenceIDs()
        tables.silences.markEnded(before: now.wall)
        overridesDidChange()
        logIgnoredOverrides()
    }

    /// Call after all alerts are restored. Resumes on-call and the queues, and drops the groups without
    /// alerts.
    mutating func endRestoring() {
        sendToOnCall(.regrouped)
        configureQueues()
        resolvedAlerts.restore(tables)
        restoreShadow()
        resumeAfterGap()
        writeRefreshes()
        for group in tables.groups.slots.indices where tables.groups.slots[group] != nil {
            if tables.groups[group].alerts.isEmpty {
                dropGroup(group)
            } else {
                tables.groups[group].awaitsFirstPost = true
                restoreExpiriesSeen(of: group)
                amendLog(ofRestored: group)
                if tables.lacksFirstNotification(group, at: now.wall) { schedule(group, in: .zero) }
            }
        }
    }

    /// The journal does not store `Group.expiriesSeenAt`, but the last flush was one interval before the next.
    private mutating func restoreExpiriesSeen(of index: GroupIndex) {
        let group = tables.groups[index]
        let flushedAt = min(
            group.dueWall - tables.route(of: index).route.groupInterval, tables.gapTracker.latest.begin)
        if group.alerts.contains(where: { tables.expiry(of: tables.alerts[$0].times, at: flushedAt) != nil })
        {
            tables.groups[index].expiriesSeenAt = flushedAt
        }
    }

    /// Restores a group. Call it after the silences and the notification log are restored.
    /// - Parameter positions: The index of each route in the route table, keyed by the route's identity.
    mutating func restore(_ row: GroupRow, _ positions: [ByteKey: Int]) {
        // Numbers ascend, unless a damaged file repeats a row.
        guard row.number >= tables.groups.nextNumber else { return }
        tables.groups.nextNumber = row.number + 1
        guard let route = positions[ByteKey(row.route)] else {
            if let watch = row.watch { sendToOnCall(.routeRemoved(row.route, row.labels, watch)) }
            return out.changes.append(.dropGroup(number: row.number))
        }
        let options = tables.routes.entries[route].route
        let run = tables.labels.retain(row.labels)
        let group = tables.groups.insert(
            Group(
                number: row.number, route: route, labels: run, alerts: [], states: [], dueAt: now.steady,
                dueWall: row.dueAt, wasFlushed: row.wasFlushed, flush: nil, isOverdue: false,
                timer: 0))
        // A flush that was in progress restarts at once. The wall clock may have jumped while the node was
        // down, so no group waits longer than its route allows.
        let maxWait = max(options.groupWait, options.groupInterval)
        let left = row.isFlushing ? .zero : min(max(row.dueAt - now.wall, .zero), maxWait)
        tables.groups[group].missed = tables.upgraded(row.missed, route: route, at: now.wall)
        let key = GroupKey.text(routeKey: tables.routes.entries[route].key, labels: row.labels)
        tables.groups[group].keyHash = TextHash.of(key)
        tables.groups[group].lastNotifications = tables.notificationLog.lastNotifications(
            of: key, to: tables.routes.entries[route].recipients)
        schedule(group, in: left)
        if let watch = row.watch { sendToOnCall(.groupRestored(group, watch)) }
    }

    /// Restores an alert.
    /// Call it in ascending order of slots.
    mutating func restore(_ row: AlertRow, slot: AlertSlot) {
        let gap = tables.gapTracker.latest
        var times = row.times.upgraded(after: gap)
        // Each commit of alerts records its time, so an update that is much later was dated by a wrong clock,
        // such as a peer's. The alert would seem to be resolved by its sender, or posted after the gap.
        // Scene: `an update that is dated after the stop does not resolve its alert`
        let isStopKnown = !gap.begin.isZero && gap.begin < gap.end
        if isStopKnown, times.updatedAt > gap.begin + options.limits.maxAliveRecordAge {
            times.updatedAt = gap.begin
        }
        let fingerprint = row.body.fingerprint
        // If the alert was already reported as resolved, a new or longer grace must not revive it.
        // Scene: `a start with a grace revives no alert that was reported as resolved`
        if tables.gapTracker.hasResolveGrace(times), row.groups.isEmpty, times.isResolved(at: gap.begin) {
            times.isFromRuleEvaluator = false
        }
        if let known = tables.alerts.find(fingerprint) {
            // The alert is stored twice, because a corrupt journal has lost the record that dropped one copy.
            // The newer copy wins.
            out.changes.append(.dropAlert(slot: slot))
            let (old, details) = (tables.alerts[known].times, row.body.details)
            guard times.updatedAt > old.updatedAt else { return }
            let joins = setTimes(known, times)
            if let patch = tables.alerts.patch(known, to: details) { setDetails(known, details, patch) }
            return writeTimes(known, old: old, joins: joins)
        }
        let matched = store(fingerprint, row.body, times, in: slot).routes
        let isUnconfirmed = tables.life(of: slot, at: now.wall) == .unconfirmed
        let stored: Alert = tables.alerts[slot]
        sharing?.restore(stored, in: slot)
        if isUnconfirmed {
            sharing?.withhold(stored, in: slot, askingFor: tables.gapTracker.resendWindow)
        }
        if options.perAlertnameLimit > 0, !isUnconfirmed {
            let name = tables.labels.texts.value(of: "alertname", in: probe.run)
            _ = nameLimit.admits(
                tables.alerts[slot].fingerprint, name: name, endsAt: times.endsAt, now: now.wall)
        }
        // If a resolved alert is in no group, its resolution was already reported.
        let needsNotification = !row.groups.isEmpty || !tables.isResolved(slot, at: now.wall)
        for route in matched {
            if let known = probedGroup(of: route), row.groups.contains(tables.groups[known].number) {
                insert(slot, known)
            } else if needsNotification {
                join(slot, route)
            }
        }
        if groupNumbers(slot) != row.groups {
            out.changes.append(.membership(slot: slot, groups: groupNumbers(slot)))
        }
        if times != row.times { writeLater(slot) }
    }
}

extension Collection {
    /// Sorts large values by a time and then by a string. Each key is computed once, and only indices are
    /// moved.
    fileprivate func sorted(by time: (Element) -> Timestamp, thenBy text: (Element) -> String)
        -> some Sequence<Element>
    {
        let values = Array(self)
        let (times, texts) = (values.map(time), values.map(text))
        let order = values.indices.sorted { a, b in
            times[a] == times[b] ? compareTexts(texts[a], texts[b]) < 0 : times[a] < times[b]
        }
        return order.lazy.map { values[$0] }
    }
}
