internal import AMText

/// Performs the actions of `Handovers`. A notice passes no stage: only the turn of the node and the pause of
/// the integration hold it up.
extension Alertmanager {
    mutating func reviewHandovers() {
        let mayNotify = now.steady >= options.dispatchAt && cluster?.isHoldingNotifications != true
        for action in handovers.review(tables, at: now, turnWait: mayNotify ? turnWait : nil) {
            switch action {
            case .attempt(let owed): attempt(owed)
            case .cancel(let outcome):
                pending.add(.effect(.cancel(outcome.id)))
                takeNoticeOutcome(outcome)
            case .giveUp(let owed):
                counters[owed.id].failed[owed.failure?.reason ?? .other, default: 0] += 1
                log(owed.logLine(.error, "Notify for alerts failed", failure: owed.failure?.text ?? ""))
            }
        }
    }

    /// Does nothing unless the outcome is that of a notice.
    mutating func takeNoticeOutcome(_ outcome: DeliveryOutcome) {
        guard let owed = handovers.owed(by: outcome.id) else { return }
        var retryAt = now.steady
        defer { handovers.attemptEnded(for: owed, outcome, retryAt: retryAt, at: now) }
        guard !outcome.wasTooLate else { return }
        let attempt = Attempt(
            integration: owed.id, number: owed.attempts + 1, reason: .handover, alerts: [owed.notice.alert()],
            outcome: outcome)
        counters.count(attempt, at: now.wall)
        events?.attemptEnded(attempt, of: owed.notice)
        guard case .failed(let text, let mayRetry, _) = outcome.result else { return record(owed) }
        if owed.failure?.text != text {
            log(owed.logLine(.warn, "Notify attempt failed, will retry later", failure: text))
        }
        let usual = Backoff.delay(
            beforeAttempt: attempt.number + 1, fraction: randomSource.fraction(), options.limits)
        let wait = max(mayRetry ? usual : options.limits.refusedHandoverRetry, outcome.retryAfter)
        retryAt = ownSlot(from: now.steady + wait, notBefore: now.steady)
    }

    private mutating func attempt(_ owed: OwedNotice) {
        guard let rotation = tables.settings.rotation(named: owed.notice.onCall),
            pacing.isIdle(owed.id, at: now.steady, peerWait: peerWait)
        else {
            return handovers.postpone(owed, at: now)
        }
        if pacing.paces(owed.id) { tellPacing(.noticeBegins(owed.id)) }
        if owed.attempts == 0, !owed.wasLate { counters[owed.id].notifications += 1 }
        let id = DeliveryID(number: nextDelivery)
        nextDelivery += 1
        let summary = HandoverSummary(owed.notice, of: rotation, tables, at: now.wall)
        var notification = Notification(
            id: id, generation: generation, receiver: owed.receiver.name,
            receiverLabels: owed.receiver.labels, integration: owed.integration,
            groupKey: owed.notice.groupKey, groupLabels: owed.notice.groupLabels, routeLabels: LabelSet(),
            alerts: [owed.notice.alert(annotations: ["summary": summary.text], until: summary.end)],
            reason: .handover, flushedAt: now.wall, deadline: handovers.attemptBegins(id, for: owed, at: now),
            attempt: owed.attempts + 1, repeatInterval: options.limits.handoverNotice, receiverValues: [])
        notification.firstFlushedAt = owed.notice.since
        if !owed.wasLate { notification.latestDeparture = latestDeparture }
        pending.add(.effect(.deliver(notification)))
    }

    private mutating func record(_ owed: OwedNotice) {
        // It must replace the last entry even if the clock was set back.
        let last = tables.notificationLog[LogKey(owed.notice.groupKey, owed.id)]?.timestamp ?? .zero
        let entry = owed.notice.entry(
            of: owed.id, sentAt: max(now.wall, last + GoDuration(nanoseconds: 1)),
            expiresAt: now.wall + options.limits.handoverNotice * 2)
        guard tables.notificationLog.put(entry) else { return }
        out.changes.append(.logEntry(entry))
        publishWhenWritten(.entry(entry))
    }
}

extension OwedNotice {
    fileprivate func logLine(_ level: LogLevel, _ message: String, failure: String) -> LogLine {
        let fields = [
            LogField("receiver", id.receiver), LogField("integration", "\(id.kind)[\(id.index)]"),
            LogField("aggrGroup", notice.groupKey), LogField("err", failure),
        ]
        return LogLine(level, message, component: "dispatcher", fields)
    }
}

extension EventReporter {
    fileprivate mutating func attemptEnded(_ attempt: Attempt, of notice: HandoverNotice) {
        let id = attempt.integration
        let group = EventGroup(key: notice.groupKey, labels: notice.groupLabels, receiver: id.receiver)
        let event = NotificationEvent(
            group: group, integration: (id.kind, id.index), alerts: attempt.alerts,
            origin: .own(NotificationAttempt(attempt)))
        add(.notification(event))
    }
}
