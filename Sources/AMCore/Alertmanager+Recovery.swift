internal import AMText

/// Rebuilds the state from the journal at a start.
extension Alertmanager {
    /// Restores everything that the journal held.
    mutating func restore(_ contents: JournalContents) {
        let indexes = restoreAllButAlerts(contents)
        for slot in contents.alerts.keys.sorted() {
            guard let row = contents.alerts[slot] else { continue }
            restore(row, slot: slot, indexes, aliveAt: contents.aliveAt)
        }
        endRestoring()
    }

    /// Restores silences, the notification log and groups. Returns the index of each group by its number.
    mutating func restoreAllButAlerts(_ contents: JournalContents) -> [UInt64: UInt32] {
        for silence in contents.silences.values.sorted(by: { $0.updatedAt }, thenBy: { $0.id }) {
            guard !SilenceTable.isPastRetention(silence, now: now.wall, retention: options.retention) else {
                silences.insertHidden(silence)
                continue
            }
            if silence.isBroken { counters.silenceCompileErrors += 1 }
            _ = silences.insert(silence, &labels)
            silenceChanged(silence)
        }
        for entry in contents.logEntries.values.sorted(by: { $0.timestamp }, thenBy: { $0.key.text }) {
            _ = notificationLog.put(entry)
        }
        stateFiles = contents.stateFiles
        if let aliveAt = contents.aliveAt, now.wall - aliveAt > options.limits.senderGrace {
            downtime = (aliveAt, now.steady)
        }
        var indexes: [UInt64: UInt32] = Dictionary(minimumCapacity: contents.groups.count)
        let positions = routes.positions
        for number in contents.groups.keys.sorted() {
            guard let row = contents.groups[number] else { continue }
            groups.nextNumber = max(groups.nextNumber, number + 1)
            guard let route = positions[ByteKey(row.route)] else {
                out.changes.append(.dropGroup(number: number))
                continue
            }
            indexes[number] = restore(row, route: route)
        }
        return indexes
    }

    /// Call after all alerts are restored: drops the groups that hold none.
    mutating func endRestoring() {
        for at in 0..<groups.slots.count where groups.slots[at]?.alerts.isEmpty == true {
            dropGroup(UInt32(at))
        }
    }

    private mutating func restore(_ row: GroupRow, route: Int) -> UInt32 {
        let options = routes.entries[route].route
        let run = labels.retain(row.labels)
        let at = groups.insert(
            Group(
                number: row.number, route: route, labels: run, alerts: [], states: [], dueAt: now.steady,
                dueWall: row.dueAt, wasFlushed: row.wasFlushed, flush: nil, isOverdue: false, mutedBy: [],
                timer: 0))
        // A flush that was under way begins again at once. The wall clock may have jumped while the node was
        // down, so no group waits longer than its route allows.
        let longest = max(options.groupWait, options.groupInterval)
        let left = row.flush != nil ? .zero : min(max(row.dueAt - now.wall, .zero), longest)
        groups[at].missed = row.missed
        let key = GroupKey.text(routeKey: routes.entries[route].key, labels: row.labels)
        groups[at].keyHash = NotificationLog.hash(key)
        groups[at].lastNotifications = notificationLog.lastNotifications(
            of: key, to: routes.entries[route].recipients)
        schedule(at, in: left)
        if let stored = row.watch {
            watch(at, from: stored)
            scheduleReview(at, in: .zero)
        }
        return at
    }

    /// Restores an alert.
    /// Shape: call with ascending slots.
    mutating func restore(
        _ row: AlertRow, slot: UInt32, _ indexes: [UInt64: UInt32], aliveAt: Timestamp?
    ) {
        var times = row.times
        // The journal may lack the last refresh. So an end shortly before the node died counts as an end
        // after it, unless the sender itself resolved the alert, or the end was already reported.
        let slack = row.groups.isEmpty ? .zero : options.limits.refreshLag
        let expiredMeanwhile = aliveAt.map { times.endsAt + slack > $0 } ?? false
        let wasResolvedBySender = times.endsAt <= times.updatedAt
        let getsGrace = expiredMeanwhile && !wasResolvedBySender && times.isResolved(at: now.wall)
        if getsGrace {
            // The alert expired only because this node was down and missed its refreshes. Give the sender
            // time to post again.
            times.endsAt = now.wall + settings.resolveTimeout
            times.isTimeout = true
        }
        var alert = Alert(fingerprint: row.body.fingerprint, content: intern(row.body), times: times)
        probe.load(alert.labels)
        let matched = router.match(probe, labels)
        alert.routeSet = routeSets.number(matched)
        alert.silences = silences.matching(alert.labels, labels)
        alerts.restore(alert, at: slot)
        sharing?.restore(alerts[slot], at: slot, written: row.times)
        inhibition.add(&alerts[slot], slot: slot, probe, labels)
        labels.addSlot(slot: slot, run: alert.labels)
        _ = nameLimit.admits(
            alert.fingerprint, name: labels.texts.value(of: "alertname", in: alert.labels),
            endsAt: times.endsAt,
            now: now.wall)
        // If a resolved alert is in no group, its end was already reported.
        let needsNotification = !row.groups.isEmpty || !times.isResolved(at: now.wall)
        for route in matched {
            let run = router.groupLabels(of: route, run: alert.labels, probe)
            let known = groups.find(route: route, labels: run)
            let wasHeld = known.map { at in row.groups.contains { indexes[$0] == at } } ?? false
            if wasHeld, let known {
                groups[known].alerts.append(slot)
                groups[known].states.append(.unprocessed)
                alerts[slot].groups.append(known)
            } else if needsNotification {
                join(slot, route)
            }
        }
        if alerts[slot].groups.map({ groups[$0].number }).sorted() != row.groups {
            out.changes.append(.membership(slot: slot, groups: groupNumbers(slot)))
        }
        if getsGrace { writeLater(slot) }
    }
}

extension Collection {
    /// Sorts large values by a time and a text. Each key is made once, and only positions are moved.
    fileprivate func sorted(by time: (Element) -> Timestamp, thenBy text: (Element) -> String) -> [Element] {
        let values = Array(self)
        let (times, texts) = (values.map(time), values.map(text))
        let order = values.indices.sorted { a, b in
            times[a] == times[b] ? compareTexts(texts[a], texts[b]) < 0 : times[a] < times[b]
        }
        return order.map { values[$0] }
    }
}
