internal import AMText

/// Passes inputs to the shadow and performs its actions, and promotes a shadow to a normal node.
extension Alertmanager {
    /// The notification log to write to the journal and the snapshot file. A shadow writes its peers' log
    /// instead of its own.
    var storedLog: NotificationLog { shadow?.peersLog ?? tables.notificationLog }

    mutating func reviewShadow() {
        let hasSettled = cluster?.settling.isReady == true
        guard let actions = shadow?.review(hasSettled: hasSettled, tables, at: now) else { return }
        runThroughWorkList(actions.map(FeatureAction.shadow))
    }

    mutating func applyShadowAction(_ action: ShadowAction) {
        switch action {
        case .askPeer: pass(.exchangeStates)
        case .save(let result): out.shadowResult = result
        case .log(let line): log(line)
        }
    }

    /// Stores a peer's entry in the peers' log. An entry that will not be compared also goes into the
    /// shadow's own log. That applies to entries that are not notifications, such as the beat of a heartbeat,
    /// and to entries from before the comparison began.
    /// - Returns: Whether the entry was new.
    mutating func observe(_ received: LogEntry) -> Bool {
        guard LogMerge.isNews(received, known: shadow?.peersLog[received.key], now: now.wall) else {
            return false
        }
        var entry = received
        entry.keepOpen()
        shadow?.addPeersEntry(entry, tables, at: now)
        out.changes.append(.logEntry(entry))
        events?.entryMerged(entry, tables)
        let isNotification = !entry.firing.isEmpty || entry.key.isOfGroup
        if !isNotification || shadow?.judges(entry.timestamp) == false { _ = adopt(&entry) }
        return true
    }

    /// Call after all alerts are restored.
    mutating func restoreShadow() {
        shadow?.peersLog = tables.notificationLog
        guard options.isPromoted else { return }
        // This node was a shadow until now. It has removed resolved alerts from their groups, although it
        // only simulated their resolved notifications. If the peers' log still lists such an alert as firing,
        // put it back into its groups, so that the notification is really sent.
        for slot in tables.alerts.slots.indices {
            guard let times = tables.alerts.slots[slot]?.times, times.isResolved(at: now.wall) else {
                continue
            }
            let joins = setTimes(slot, times)
            if joins { writeTimes(slot, old: times, joins: true) }
        }
    }
}

extension GroupRow {
    /// The row as a shadow stores it: without escalations that simulated pages began, and marked to be
    /// flushed at once on startup, because a real notification may still be due.
    var withoutSimulatedState: GroupRow {
        GroupRow(
            number: number, route: route, labels: labels, dueAt: dueAt, wasFlushed: wasFlushed,
            isFlushing: wasFlushed)
    }
}
