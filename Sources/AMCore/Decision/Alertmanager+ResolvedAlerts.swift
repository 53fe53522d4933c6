internal import AMText

/// Updates the notification log and the groups when alerts resolve.
///
/// If no notification reports a resolution, for example because it is muted, the log entry may be *amended*
/// (`IncidentEnd.applies`): it stops listing the alert as firing, so that the alert's next incident pages.
extension Alertmanager {
    mutating func amendLog(after event: IncidentEvent) {
        if case .flushEnded(let flush) = event {
            resolvedAlerts.updateMutes(after: flush, tables)
            for entry in flush.withholdExpiries(tables) { write(entry, isShared: false) }
            if !flush.isPartial, !flush.awaitsCluster {
                tables.groups[flush.group].returns = [:]
                tables.groups[flush.group].expiriesSeenAt =
                    flush.hasExpiredAlert ? flush.startedAt.wall : .zero
            }
        }
        for entry in event.amendedEntries(tables, at: now) { write(entry, isShared: false) }
    }

    /// Call for each group at startup.
    mutating func amendLog(ofRestored group: GroupIndex) {
        // Amend only if a flush was running at the shutdown, or is due now. If the node has restarted between
        // two flushes, an alert may resolve and fire again before the next one. That continues its incident,
        // as it would without a restart.
        // Scene: `a restart between two flushes makes no new incident of a flap`
        guard tables.groups[group].dueAt <= max(now.steady, options.dispatchAt) else { return }
        amendLog(after: .restored(group: group))
    }

    /// Call when a peer has sent a log entry that is no newer than this node's.
    mutating func amendLog(from copy: LogEntry) {
        // An Alertmanager in the peer's place would have reported the expiries that this node has missed.
        // Scene: `a node that was away learns what its peer has withheld`
        // Scene: `a node that was away learns what its peer has withheld since a repeat`
        if tables.gapTracker.awaitsSenders(at: now.wall), var known = tables.notificationLog[copy.key],
            known.timestamp == copy.timestamp, !copy.withheld.alerts.isSubset(of: known.withheld.alerts)
        {
            known.withheld = copy.withheld
            write(known, isShared: false)
        }
        // Accept other amendments only if this node started without a journal and is still joining. Any
        // other node has seen the alerts itself. A peer that has missed updates may wrongly consider an alert
        // ended, and its amendment would make this node page again.
        // Scene: `a running node does not take over the amendment of a peer`
        guard tables.gapTracker.startedEmpty, cluster?.isDelayingNotifications == true else { return }
        amendLog(after: .peerCopy(copy))
    }

    /// The stage that brings the log up to date before the deliveries compare their alerts with it.
    mutating func amendLog(before flush: inout Flush) -> StageResult {
        amendLog(after: .flushBegan(flush))
        flush.findPostdatedEntries(tables)
        return .pass
    }

    /// Removes the resolved alerts from the group of a flush that is over or is replaced. An alert stays while
    /// an integration has yet to report it, which is when:
    /// - the flush has failed, or has postponed the resolution until senders have repeated their alerts;
    /// - the notification waits in a queue, or its delivery continues in another flush;
    /// - its resolution is still withheld;
    /// - the flush is partial, and another one is running, which may be paging for the alert;
    /// - on-call keeps the alert for `notify_resolved_when_muted`, or for a receiver that gets a single
    ///   message when all its alerts are resolved.
    mutating func releaseResolvedAlerts(after flush: Flush) {
        let keepsAll = flush.keepsResolvedAlerts || flush.isPartial && tables.groups[flush.group].isFlushing
        let resolved = keepsAll ? [] : flush.releaseCandidates(tables)
        var reported = Set<AlertSlot>()
        if flush.failure == nil {
            reported = resolved
            onCall.keepOpenAlerts(of: &reported, after: flush, tables)
            queues.keepUnreported(of: &reported, after: flush, tables)
            flush.keepAlertsOfUnfinishedDeliveries(of: &reported, tables)
        }
        amendLog(after: .flushEnded(flush))
        if !reported.isEmpty { reported.subtract(flush.withheldSlots(tables)) }
        let abandoned = resolvedAlerts.abandoned(among: resolved.subtracting(reported), tables, at: now.wall)
        if !abandoned.isEmpty, let failure = flush.failure {
            let fields = [
                LogField("aggrGroup", flush.groupKey), LogField("num_alerts", .int(abandoned.count)),
                LogField("err", failure),
            ]
            let message = "Dropped a resolved notification that was not delivered within the retention period"
            log(LogLine(.warn, message, component: "dispatcher", fields))
        }
        releaseAlerts(reported.union(abandoned), from: flush.group)
    }

    /// Whether a resolved alert that is posted again rejoins its group on a route. `probe` must contain the
    /// alert's labels.
    mutating func returnsToGroup(_ slot: AlertSlot, on route: Int) -> Bool {
        let entry = tables.routes.entries[route]
        let labels = tables.labels.texts.set(
            router.withGroupLabels(of: route, probe, tables.labels) { LabelRun($0) })
        let key = GroupKey.text(routeKey: entry.key, labels: labels)
        return resolvedAlerts.returnsToGroup(slot, on: entry, groupKey: key, tables)
    }
}
