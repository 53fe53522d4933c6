internal import AMText

/// The stages that each integration goes through on its own.
extension Alertmanager {
    private func logKey(_ flush: borrowing Flush, _ cursor: Int) -> LogKey {
        LogKey(flush.groupKey, flush.cursors[cursor].receiver, flush.cursors[cursor].integration)
    }

    /// Remembers that some recipients got more than the notification log says.
    mutating func notePartlyNotified(_ flush: borrowing Flush, _ cursor: Int) {
        let key = logKey(flush, cursor)
        groups[flush.group].partlyNotified[key] = notificationLog[key]?.timestamp ?? .zero
    }

    /// Drops the notification if the notification log shows that nothing new has to be reported.
    mutating func deduplicate(_ flush: inout Flush, _ cursor: Int) -> StageResult {
        let result = compareWithLog(&flush, cursor)
        traceDeduplication(flush, result)
        return result
    }

    private mutating func compareWithLog(_ flush: inout Flush, _ cursor: Int) -> StageResult {
        let key = logKey(flush, cursor)
        let previous = notificationLog[key]
        flush.cursors[cursor].isBetweenNotices = false
        counters.logQueries += 1
        if previous == nil { counters.logQueryMisses += 1 }
        var dedup = Dedup(
            repeatInterval: flush.repeatInterval,
            sendResolved: flush.cursors[cursor].integration.sendResolved,
            owesMissed: groups[flush.group].missed.contains(
                MissedNotification(flush.cursors[cursor].integration)))
        dedup.isLogBehind = groups[flush.group].partlyNotified[key] == (previous?.timestamp ?? .zero)
        let current = decide(flush.alerts(of: cursor), flush, cursor, dedup, previous)
        guard let reason = current.reason else {
            if cluster != nil, let previous { noteLogged(previous, flush, cursor) }
            return .drop
        }
        if isLeftToOtherGroup(flush.cursors[cursor], of: flush.group, reason) { return .drop }
        // A change during the wait is no reason by itself, because the members before this one had no time to
        // report it. The next flush reports it.
        if flush.cursors[cursor].seen != nil,
            decide(flush.snapshot, flush, cursor, dedup, previous).reason == nil
        {
            return .drop
        }
        if reason == .acknowledged, let end = endOfNoticePause(after: previous, flush, cursor) {
            flush.cursors[cursor].isBetweenNotices = true
            return .hold(until: end)
        }
        if reason.escalation != nil, let turn = turnOfStep(flush, cursor) { return .hold(until: turn) }
        flush.cursors[cursor].selected = current.selected
        if current.beginsEscalation { beginEscalation(flush.group) }
        if flush.cursors[cursor].attempts == 0, !flush.cursors[cursor].wasLate {
            count(flush, cursor) { $0.notifications += 1 }
        }
        flush.cursors[cursor].reason = reason
        flush.cursors[cursor].comparedWith = previous?.timestamp ?? .zero
        let isFirst =
            reason == .firstNotification || reason != .allAlertsResolved && previous?.firing.isEmpty == true
        flush.cursors[cursor].receiverValues = isFirst ? [] : previous?.receiverValues ?? []
        return .pass
    }

    /// Why an integration would be notified of the flush's alerts in this state, and of which.
    private func decide(
        _ alerts: [Flush.FlushAlert], _ flush: Flush, _ cursor: Int, _ dedup: Dedup, _ previous: LogEntry?
    ) -> (reason: NotifyReason?, selected: [Int]?, beginsEscalation: Bool) {
        guard flush.alertMarks.isEmpty else {
            let state = flush.cursors[cursor]
            let isShared = routes.entries[groups[flush.group].route].sharedReceivers
                .contains(ByteKey(state.receiver.name))
            let onCall = OnCallDedup(alerts, of: flush, state, previous: previous, isShared: isShared)
            let reason = onCall.reason(dedup, rotation: rotation(of: state, in: flush.group))
            return (reason, onCall.selected, onCall.hasFreeAlerts && state.role == .own)
        }
        let reason = dedup.reason(
            previous: previous, firing: flush.hashes(of: alerts, resolved: false),
            resolved: flush.hashes(of: alerts, resolved: true), now: flush.startedAt.wall)
        return (reason, nil, false)
    }

    /// Creates the notification for this attempt. If it has no alerts to send, only the log entry is written.
    mutating func makeNotification(_ flush: inout Flush, _ cursor: Int) -> StageResult {
        let state = flush.cursors[cursor]
        let sendsResolved = state.integration.sendResolved
        let alerts = flush.alerts(of: cursor)
        let sent = flush.positions(of: cursor).filter { sendsResolved || !alerts[$0].isResolved }
        guard !sent.isEmpty else {
            flush.cursors[cursor].startedAt = now.steady
            record(&flush, cursor, keep: nil)
            return .drop
        }
        let id = DeliveryID(number: nextDelivery)
        nextDelivery += 1
        var notification = Notification(
            id: id, generation: generation, receiver: state.receiver.name,
            receiverLabels: state.receiver.labels, integration: state.integration,
            groupKey: flush.groupKey, groupLabels: flush.groupLabels, routeLabels: flush.routeLabels,
            alerts: sent.map { notified(alerts[$0]) }, reason: state.reason,
            flushedAt: flush.startedAt.wall, deadline: flush.deadline, attempt: state.attempts + 1,
            repeatInterval: flush.repeatInterval, receiverValues: state.receiverValues)
        if !flush.alertMarks.isEmpty {
            for (i, position) in sent.enumerated() where !alerts[position].isResolved {
                notification.alerts[i].acknowledgedBy = flush.alertMarks[position].acknowledgedBy ?? ""
            }
        }
        if !state.wasLate { notification.latestDeparture = latestDeparture }
        if flush.routeLabels.labels.contains(where: { $0.value.utf8.contains(UInt8(ascii: "{")) }) {
            notification.flushAlerts = alerts.map(notified)
        }
        return .send(notification)
    }

    private func notified(_ one: Flush.FlushAlert) -> NotifiedAlert {
        let (annotations, url) = one.alert.annotationsAndURL
        return NotifiedAlert(
            fingerprint: one.alert.fingerprint, labels: labels.texts.set(one.alert.labels),
            annotations: annotations, generatorURL: url, times: one.alert.times, isResolved: one.isResolved)
    }

    /// Writes the log entry of a notification that was sent.
    mutating func record(_ flush: inout Flush, _ cursor: Int, keep: [LogEntry.ReceiverPair]?) {
        let key = logKey(flush, cursor)
        let expiresAt = LogMerge.expiry(
            writtenAt: now.wall, retention: options.retention, repeatInterval: flush.repeatInterval)
        var entry = LogEntry(
            key: key, timestamp: notifiedAt(flush, cursor, key),
            firing: flush.hashes(cursor, resolved: false),
            resolved: flush.hashes(cursor, resolved: true),
            receiverValues: keep ?? flush.cursors[cursor].receiverValues, expiresAt: expiresAt)
        if !flush.alertMarks.isEmpty {
            entry.reason = flush.cursors[cursor].reason
            noteEscalation(in: &entry, of: flush.group)
        }
        carryOpenAlerts(into: &entry)
        let replaced = notificationLog[key]
        if routes.entries[groups[flush.group].route].sharedReceivers.contains(ByteKey(key.receiver)) {
            entry.stepSentAt = replaced?.stepSentAt
        }
        traceLogEntry(entry, flush, cursor)
        if notificationLog.put(entry) {
            out.changes.append(.logEntry(entry))
            publishWhenWritten(.entry(entry))
            noteSent(entry, flush, replaced: replaced)
        }
        if flush.cursors[cursor].role == .own {
            groups[flush.group].missed.removeAll {
                $0 == MissedNotification(flush.cursors[cursor].integration)
            }
        }
        flush.cursors[cursor].state = .done
    }

    /// The timestamp of the log entry.
    private func notifiedAt(_ flush: Flush, _ cursor: Int, _ key: LogKey) -> Timestamp {
        let state = flush.cursors[cursor]
        // If the node stood still, notifications that others sent meanwhile are newer than this one. So is an
        // event that replaced its flush.
        let wasPaused = stoodStill(since: state.startedAt)
        let sentAt = wasPaused || state.isOutdated ? now.wall + (state.startedAt - now.steady) : now.wall
        // If the clock was set back, the entry must still replace the previous one. Otherwise the
        // notification would be repeated.
        let previous = wasPaused ? state.comparedWith : notificationLog[key]?.timestamp ?? .zero
        return max(sentAt, previous + GoDuration(nanoseconds: 1))
    }

    /// Changes the counters of a cursor's integration.
    mutating func count(_ flush: Flush, _ cursor: Int, _ change: (inout Counters.NotificationCounts) -> Void)
    {
        let target = Counters.Target(
            integration: flush.cursors[cursor].integration.kind, receiver: flush.cursors[cursor].receiver.name
        )
        change(&counters.notifications[target, default: Counters.NotificationCounts()])
    }

    mutating func countAttempt(_ flush: Flush, _ cursor: Int, _ outcome: DeliveryOutcome) {
        emitAttempt(flush, cursor, outcome)
        count(flush, cursor) {
            $0.requests += 1
            if case .failed = outcome.result { $0.requestsFailed += 1 }
            $0.latency.observe(outcome.seconds)
        }
    }
}
