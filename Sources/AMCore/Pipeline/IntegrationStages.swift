internal import AMText

/// The stages that each delivery passes on its own.
extension Alertmanager {
    /// Drops the notification if the notification log shows that nothing new has to be reported.
    mutating func deduplicate(_ flush: inout Flush, _ i: Int) -> StageResult {
        let key = flush.logKey(of: i)
        let previous = tables.notificationLog[key]
        flush.deliveries[i].isBetweenNotices = false
        counters.logQueries += 1
        if previous == nil { counters.logQueryMisses += 1 }
        var dedup = Dedup(
            repeatInterval: flush.repeatInterval, sendResolved: flush.deliveries[i].integration.sendResolved,
            owesMissed: tables.groups[flush.group].missed.contains(flush.deliveries[i].id))
        dedup.isLogBehind = tables.groups[flush.group].partlyNotified[key] == (previous?.timestamp ?? .zero)
        var message = flush.message(of: i, about: flush.alerts(of: i), dedup, after: previous, tables)
        if message == nil {
            if cluster != nil, let previous {
                tables.groups[flush.group].note(previous, of: flush.deliveries[i])
            }
        } else if flush.deliveries[i].seen != nil,
            flush.message(of: i, about: flush.snapshot, dedup, after: previous, tables) == nil
        {
            // A change during the wait is no reason by itself, because the members before this one had no
            // time to report it. The next flush reports it, so the group must keep an alert that has ended.
            message = nil
            flush.deliveries[i].seen = nil
        }
        tracer.deduplicated(flush, needsUpdate: message != nil, at: now.wall)
        guard let message else { return .drop }
        flush.deliveries[i].prepare(message, after: previous)
        return .pass
    }

    /// Creates the notification for this attempt. If it has no alerts to send, only the log entry is written.
    mutating func makeNotification(_ flush: inout Flush, _ i: Int) -> StageResult {
        let delivery = flush.deliveries[i]
        if delivery.beginsEscalation {
            tellOnCall(.pageBegins(group: flush.group, hashes: flush.hashes(i, resolved: false)))
        }
        if delivery.attempts == 0, !delivery.wasLate { counters[delivery.id].notifications += 1 }
        let alerts = flush.alerts(of: i)
        let sent = flush.sentPositions(of: i)
        guard !sent.isEmpty else {
            flush.deliveries[i].startedAt = now.steady
            record(&flush, i, keep: nil)
            return .drop
        }
        let id = DeliveryID(number: nextDelivery)
        nextDelivery += 1
        var notification = Notification(
            id: id, generation: generation, receiver: delivery.receiver.name,
            receiverLabels: delivery.receiver.labels, integration: delivery.integration,
            groupKey: flush.groupKey, groupLabels: flush.groupLabels, routeLabels: flush.routeLabels,
            alerts: NotifiedAlert.list(sent, of: alerts, tables.labels.texts) {
                flush.plan.acknowledgedBy($0)
            },
            reason: delivery.reason, flushedAt: flush.startedAt.wall, deadline: flush.deadline,
            attempt: delivery.attempts + 1, repeatInterval: flush.repeatInterval,
            receiverValues: delivery.receiverValues)
        notification.firstFlushedAt = delivery.firstFlushedAt
        if !delivery.wasLate { notification.latestDeparture = latestDeparture }
        if flush.routeLabels.labels.contains(where: { $0.value.utf8.contains(UInt8(ascii: "{")) }) {
            notification.flushAlerts = NotifiedAlert.list(
                Array(alerts.indices), of: alerts, tables.labels.texts)
        }
        return .send(notification)
    }
}
