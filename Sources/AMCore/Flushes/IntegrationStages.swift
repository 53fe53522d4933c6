internal import AMText

/// The stages that each delivery passes on its own.
extension Alertmanager {
    /// Applies the `Decision` of a delivery, which drops it unless there is something new to report.
    mutating func deduplicate(_ flush: inout Flush, _ i: Int) -> StageResult {
        let key = flush.logKey(of: i)
        let previous = tables.notificationLog[key]
        flush.deliveries[i].isBetweenNotices = false
        if previous?.withholds == true { flush.findsWithheld = true }
        counters.logQueries += 1
        if previous == nil { counters.logQueryMisses += 1 }
        var needsUpdate = true
        defer { tracer.deduplicated(flush, needsUpdate: needsUpdate, at: now.wall) }
        switch flush.decide(i, after: previous, hasPeers: hasPeers, tables) {
        case .send(let message):
            flush.deliveries[i].prepare(message, after: previous)
            return .pass
        case .postpone: flush.keepsResolvedAlerts = true
        case .leaveToNextFlush:
            // Go back to the flush's snapshot, so that an alert that resolved during the wait stays in the
            // group for the next flush.
            flush.deliveries[i].currentSnapshot = flush.snapshotWithInterruptedPages(of: i)
            needsUpdate = false
        case .nothing:
            needsUpdate = false
            // Scene: `a resolution that a peer has delivered is not given up in the next incident`
            tables.groups[flush.group].forgetWithheldFailure(of: flush.deliveries[i].id)
            // A failure without a retry, such as a rejected key, is counted already, but is a takeover too.
            if let position = cluster?.position, let previous,
                let failedAt = tables.groups[flush.group].updateLastSuccess(
                    from: previous, of: flush.deliveries[i].integration),
                hasPeers, !flush.deliveries[i].awaitsRetry
            {
                localFailures.addTakeover(
                    of: flush.deliveries[i].id, triedAt: failedAt, deliveredAt: previous.timestamp,
                    position: position)
            }
        }
        return .drop
    }

    /// Delays a delivery once while its integration has too many attempts in flight. One that a queue
    /// controls is exempt, because the queue limits its attempts.
    mutating func waitInBacklog(_ flush: inout Flush, _ i: Int) -> StageResult {
        let (id, route) = (flush.deliveries[i].id, ByteKey(tables.route(of: flush.group).identity))
        guard !flush.deliveries[i].wasInBacklog, backlog.holds(route, at: id),
            !queues.controls(flush.itemID(of: i, tables)), !flush.sentPositions(of: i).isEmpty
        else { return .pass }
        flush.deliveries[i].wasInBacklog = true
        backlog.postpone(flush.retryTimer(of: i, timers.nextToken()), of: route, for: id, at: now.steady)
        return .wait(until: nil)
    }

    /// Leaves a delivery in the queue of its destination, unless the queue allows it to be sent now. A
    /// delivery that sends nothing and only writes a log entry never waits.
    mutating func waitInQueue(_ flush: inout Flush, _ i: Int) -> StageResult {
        guard !queues.all.isEmpty, queues.index(of: flush.deliveries[i].id) != nil,
            !flush.sentPositions(of: i).isEmpty
        else { return .pass }
        let id = flush.itemID(of: i, tables)
        flush.deliveries[i].resume(queues[id]?.delivery, at: flush.startedAt.wall)
        if admit(id, flush.deliveries[i].integration, isRequestedByQueue: flush.isRequestedByQueue(i)) {
            return .pass
        }
        let firing = flush.hashes(i, resolved: false)
        if flush.beginsEscalation(i, tables) {
            sendToOnCall(.pageBegins(group: flush.group, hashes: firing))
        }
        sendToQueue(of: id.integration, .wanted(QueueItem(id, flush.deliveries[i], firing: firing)))
        return .leaveInQueue
    }

    /// Creates the notification for this attempt. If it has no alerts to send, only the log entry is written.
    mutating func makeNotification(_ flush: inout Flush, _ i: Int) -> StageResult {
        let delivery = flush.deliveries[i]
        if flush.beginsEscalation(i, tables) {
            sendToOnCall(.pageBegins(group: flush.group, hashes: flush.hashes(i, resolved: false)))
        }
        counters.count(delivery)
        let sent = flush.sentPositions(of: i)
        guard !sent.isEmpty else {
            flush.deliveries[i].startedAt = now
            record(&flush, i, keep: nil)
            return .drop
        }
        // Scene: `the history shows a grace that is cut short as an expiry`
        for slot in delivery.endedEarly.map({ flush.snapshot[$0].slot }) {
            let times = tables.alerts[slot].times
            if times.isResolved(at: now.wall) { events?.reportEnd(slot, times, tables, at: now.wall) }
        }
        let lists = delivery.sentAlerts(among: sent) ?? flush.currentAlerts(of: i, among: sent, tables)
        flush.deliveries[i].sent = lists
        var notification = Notification(
            id: attempts.nextID(), generation: generation, receiver: delivery.receiver.name,
            receiverLabels: delivery.receiver.labels, integration: delivery.integration,
            groupKey: flush.groupKey, groupLabels: flush.groupLabels, routeLabels: flush.routeLabels,
            alerts: lists.alerts,
            reason: delivery.reason, flushedAt: flush.startedAt.wall,
            deadline: max(flush.deadline, flush.protectionEnd(of: i) ?? flush.deadline),
            attempt: delivery.earlierAttempts + delivery.attempts + 1, repeatInterval: flush.repeatInterval,
            receiverValues: delivery.receiverValues)
        notification.firstFlushedAt = delivery.firstFlushedAt
        notification.flushAlerts = lists.flushAlerts
        notification.groupingDelay = tables.route(of: flush.group).route.groupingDelay(
            before: delivery.reason)
        onCall.addSteps(to: &notification, of: flush, i, tables, at: now.wall)
        return .send(notification)
    }
}

extension Flush {
    /// Whether escalation steps are counted from the message of a delivery.
    fileprivate func beginsEscalation(_ i: Int, _ tables: Tables) -> Bool {
        deliveries[i].hasPagingAlert && deliveries[i].role == .own
            && tables.route(of: group).tracksUnacknowledgedTime
    }

    /// The alerts of a delivery with their current annotations.
    fileprivate func currentAlerts(of i: Int, among positions: [Int], _ tables: Tables) -> Delivery.SentAlerts
    {
        let all = alerts(of: i)
        let hasTemplates = routeLabels.labels.contains { $0.value.utf8.contains(UInt8(ascii: "{")) }
        var list = NotifiedAlert.list(positions, of: all, tables) { [plan] in plan.acknowledgedBy($0) }
        markNews(in: &list, among: positions, of: i, tables)
        return Delivery.SentAlerts(
            positions: positions, alerts: list,
            flushAlerts: hasTemplates ? NotifiedAlert.list(Array(all.indices), of: all, tables) : [])
    }
}
