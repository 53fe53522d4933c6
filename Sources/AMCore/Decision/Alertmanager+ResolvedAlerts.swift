internal import AMText

/// Writes what follows from the end of an incident.
extension Alertmanager {
    mutating func amendLog(after event: IncidentEvent) {
        if case .flushEnded(let flush) = event { resolvedAlerts.updateMutes(after: flush, tables) }
        for entry in event.amendedEntries(tables, at: now) { write(entry, isShared: false) }
    }

    /// Call for each group at startup.
    mutating func amendLog(ofRestored group: GroupIndex) {
        // If no flush was running or has become due, an alert that fires again before the next one has only
        // flapped.
        // Scene: `a restart between two flushes makes no new incident of a flap`
        guard tables.groups[group].dueAt <= max(now.steady, options.dispatchAt) else { return }
        amendLog(after: .restored(group: group))
    }

    /// Call when a peer has sent a log entry that is no newer than this node's.
    mutating func amendLog(from copy: LogEntry) {
        // A node that did not start empty has seen the alerts itself. A peer that has missed their updates
        // must not make it page.
        // Scene: `a running node does not take over the amendment of a peer`
        guard tables.hearing.startedEmpty, cluster?.isDelayingNotifications == true else { return }
        amendLog(after: .peerCopy(copy))
    }

    /// The stage that brings the log up to date before the deliveries compare their alerts with it.
    mutating func amendLog(before flush: inout Flush) -> StageResult {
        amendLog(after: .flushBegan(flush))
        flush.findPostdatedEntries(tables)
        return .pass
    }

    /// Takes the resolved alerts of a flush that is over out of their group. An alert stays while an
    /// integration has yet to report it: the flush has failed or waits for the senders, the message is in a
    /// queue, or on-call keeps it for `notify_resolved_when_muted` or for a receiver that gets one message
    /// when all its alerts are resolved.
    mutating func releaseResolvedAlerts(after flush: Flush) {
        let resolved = flush.keepsResolvedAlerts ? [] : flush.releaseCandidates(tables)
        var reported = Set<AlertSlot>()
        if flush.failure == nil {
            reported = resolved
            onCall.keepOpenAlerts(of: &reported, after: flush, tables)
            queues.keepUnreported(of: &reported, after: flush, tables)
        }
        amendLog(after: .flushEnded(flush))
        let abandoned = resolvedAlerts.abandoned(among: resolved.subtracting(reported), tables, at: now.wall)
        if !abandoned.isEmpty, let failure = flush.failure {
            let fields = [
                LogField("aggrGroup", flush.groupKey), LogField("num_alerts", .int(abandoned.count)),
                LogField("err", failure),
            ]
            let message = "Resolved notification is given up after the retention"
            log(LogLine(.warn, message, component: "dispatcher", fields))
        }
        releaseAlerts(reported.union(abandoned), from: flush.group)
    }

    /// Whether a resolved alert that is posted again joins its group of a route. `probe` must have its
    /// labels.
    mutating func returnsToGroup(_ slot: AlertSlot, on route: Int) -> Bool {
        let entry = tables.routes.entries[route]
        let labels = tables.labels.texts.set(router.withGroupLabels(of: route, probe) { LabelRun($0) })
        let key = GroupKey.text(routeKey: entry.key, labels: labels)
        return resolvedAlerts.returnsToGroup(slot, on: entry, groupKey: key, tables)
    }
}
