internal import AMText

/// Performs the actions of `Handovers`. A notice skips the pipeline stages, but is delivered like any
/// notification.
extension Alertmanager {
    mutating func reviewHandovers() {
        let mayNotify = now.steady >= options.dispatchAt && cluster?.isDelayingNotifications != true
        let actions = handovers.review(tables, at: now, positionWait: mayNotify ? positionWait : nil)
        runThroughWorkList(actions.map(FeatureAction.handover))
    }

    mutating func applyHandoverAction(_ action: HandoverAction) {
        switch action {
        case .send(let id): if let notice = beginNotice(id, isRequestedByQueue: false) { send(notice) }
        case .withdraw(let id): sendToQueue(of: id.integration, .withdrawn(id))
        case .cancel(let outcome):
            cancelAttempt(outcome.id)
            settleAttemptOfNotice(outcome)
        case .dropRetry(let owed): countTakeover(of: owed.delivery, deliveredAt: now.wall)
        case .discard(let owed):
            counters[owed.delivery.id].notifications += 1
            counters[owed.delivery.id].failed[.other, default: 0] += 1
            log(
                owed.logLine(
                    .error, "Notify for alerts failed",
                    failure: "dropped while waiting behind other notifications"))
        case .giveUp(let owed):
            counters[owed.delivery.id].failed[owed.delivery.lastReason, default: 0] += 1
            log(owed.logLine(.error, "Notify for alerts failed", failure: owed.delivery.lastFailure))
        }
    }

    /// Begins an attempt to send a notice.
    /// - Returns: The notification to send, or nil if the notice must wait in its queue or is no longer
    ///   pending.
    mutating func beginNotice(_ id: QueueItem.ID, isRequestedByQueue: Bool) -> Notification? {
        guard var owed = handovers[id], let schedule = tables.settings.schedule(named: owed.notice.onCall)
        else { return nil }
        guard admit(id, owed.delivery.integration, isRequestedByQueue: isRequestedByQueue) else {
            let item = QueueItem(id, owed.delivery, firing: [owed.notice.alertHash])
            sendToQueue(of: id.integration, .wanted(item))
            return nil
        }
        let (notice, delivery) = (owed.notice, owed.delivery)
        counters.count(delivery)
        var notification = Notification(
            id: attempts.nextID(), generation: generation, receiver: delivery.receiver.name,
            receiverLabels: delivery.receiver.labels, integration: delivery.integration,
            groupKey: notice.groupKey, groupLabels: notice.groupLabels, routeLabels: LabelSet(),
            alerts: [notice.summarizedAlert(of: schedule, tables, at: now.wall)],
            reason: .handover, flushedAt: now.wall,
            deadline: now.steady + owed.attemptTimeout(options.limits),
            attempt: delivery.attempts + 1, repeatInterval: options.limits.handoverNotice, receiverValues: [])
        notification.firstFlushedAt = notice.since
        let begun = beginAttempt(of: &owed.delivery, sending: notification, for: .handover)
        handovers.update(owed, reviewBy: notification.deadline)
        return begun
    }

    mutating func settleAttemptOfNotice(_ outcome: DeliveryOutcome) {
        guard var owed = handovers.owed(by: outcome.id) else { return }
        (owed.dueAt, owed.delivery.state) = (now.steady, .waiting)
        defer { handovers.update(owed, reviewBy: now.steady) }
        guard var attempt = endAttempt(of: &owed.delivery, outcome) else { return }
        attempt.alerts = [owed.notice.alert()]
        events?.attemptEnded(attempt, of: owed.notice)
        guard case .failed(let text, let mayRetry, let reason) = outcome.result else {
            let record = LogRecord.handover(owed.notice, to: attempt.integration)
            let life = max(.zero, owed.notice.since - now.wall) + options.limits.handoverNotice * 2
            write(tables.notificationLog.entry(for: record, at: now.wall, life: life))
            return
        }
        if owed.delivery.lastFailure != text {
            log(owed.logLine(.warn, "Notify attempt failed, will retry later", failure: text))
        }
        owed.delivery.awaitRetry(after: text, reason)
        if owed.notice.isReminder, owed.delivery.attempts >= options.limits.quickReminderAttempts {
            return owed.dueAt = now.steady + options.limits.handoverNotice
        }
        // After a non-retryable failure, retry after a fixed delay. A group would retry at its next flush,
        // but a notice has no flushes.
        let asked = Backoff.asked(in: outcome, options.limits)
        let wait = max(mayRetry ? .zero : options.limits.rejectedHandoverRetry, asked)
        let (id, firing) = (owed.id, [owed.notice.alertHash])
        if !mayRetry, queues.paces(id.integration) { return owed.dueAt = now.steady + wait }
        owed.dueAt = arrangeRetry(of: &owed.delivery, as: id, firing: firing, from: now.steady, atLeast: wait)
    }
}

extension OwedNotice {
    func attemptTimeout(_ limits: Limits) -> GoDuration {
        max(limits.handoverAttempt, delivery.integration.minAttemptTime)
    }

    fileprivate func logLine(_ level: LogLevel, _ message: String, failure: String) -> LogLine {
        let fields = delivery.id.logFields(groupKey: notice.groupKey) + [LogField("err", failure)]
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
