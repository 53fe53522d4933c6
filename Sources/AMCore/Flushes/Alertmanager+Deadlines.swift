internal import AMText

/// The deadline of a flush fails its deliveries. Only an attempt within its integration's `minAttemptTime`
/// continues, and the next flush takes it over, as after a reload.
extension Alertmanager {
    /// Handles the deadline of a flush, or of one of its attempts.
    mutating func deadlinePassed(_ number: UInt64) {
        // The timer may be from a flush that was replaced. The new flush has the same number and a later
        // deadline, so it continues. Only the attempts that it took over can be overdue.
        guard tables.flushes[number].map({ $0.deadline <= now.steady || $0.isOver }) == true,
            var flush = tables.flushes.removeValue(forKey: number)
        else { return failOverdueAttempts(ofFlush: number) }
        if missedDeadlineInStandstill(flush), !flush.isDelivering {
            // The process was suspended past the deadline, and the alerts may have changed, so start again.
            amendLog(after: .flushEnded(flush))
            tables.groups[flush.group].flush = nil
            tables.groups[flush.group].isOverdue = false
            return beginFlush(flush.group)
        }
        if flush.awaitsCluster {
            (flush.awaitsCluster, flush.waitFailure) = (false, DeliveryOutcome.deadlineExceeded)
        }
        for i in flush.deliveries.indices where !flush.deliveries[i].isOver {
            if !continueAttempt(&flush, i) { giveUp(&flush, i) }
        }
        if flush.isOver { settle(flush) } else { expire(&flush) }
    }

    /// Ends a flush except for its attempts in flight, and begins the next one if that is due.
    private mutating func expire(_ flush: inout Flush) {
        conclude(flush)
        flush.isExpired = true
        // Their failures are logged now.
        for i in flush.deliveries.indices where flush.deliveries[i].isOver {
            flush.deliveries[i].state = .done
        }
        settle(flush)
        guard tables.groups[flush.group].isOverdue else { return }
        // A flush that waits for the cluster cannot take over attempts, so leave that wait to the group's timer.
        if cluster?.isDelayingNotifications == true { return schedule(flush.group, in: .zero) }
        beginFlush(flush.group)
    }

    /// Lets the attempt in flight continue past a deadline, if it may. Escalations count it as failed.
    /// - Returns: Whether it continues.
    private mutating func continueAttempt(_ flush: inout Flush, _ i: Int) -> Bool {
        let delivery = flush.deliveries[i]
        guard var attempt = delivery.inFlight, let end = attempt.protectedUntil else { return false }
        let isFirstDeadline = !exchange(&attempt.hasPassedDeadline, with: true)
        flush.deliveries[i].state = .delivering(attempt)
        guard now.steady < end else { return false }
        if isFirstDeadline { timers.add(.deadline(flush: flush.number), at: end) }
        tables.groups[flush.group].markMissed(of: flush, i)
        if delivery.lastReason != .rateLimited { sendToOnCall(.attemptFailed(delivery, group: flush.group)) }
        return true
    }

    /// Fails a delivery at the deadline of its flush.
    private mutating func giveUp(_ flush: inout Flush, _ i: Int) {
        let wasInFlight = cancelAttempt(&flush, i, .contextDeadlineExceeded)
        guard wasInFlight || flush.deliveries[i].attempts > 0 else {
            // No attempt was made, because this node was still waiting for the nodes with a lower position.
            // A catch-up has had only a part of the flush's time, so it leaves its alerts to the next flush.
            let isCatchUp = flush.deliveries[i].isCatchUp
            flush.deliveries[i].state = isCatchUp ? .done : .failed(DeliveryOutcome.deadlineExceeded)
            if isCatchUp { flush.keepsResolvedAlerts = true }
            return
        }
        tables.groups[flush.group].markMissed(of: flush, i)
        // Report the last failure before the deadline, not the deadline itself.
        let last = flush.deliveries[i].lastFailure
        let why = last.isEmpty ? DeliveryOutcome.deadlineExceeded : last
        let reason = flush.deliveries[i].lastReason
        // The deadline can cut off a retry after milliseconds, which must not turn a rate limit into a failure.
        if last.isEmpty || wasInFlight && reason != .rateLimited { markFailing(flush, i, why) }
        fail(&flush, i, flush.deliveries[i].finalFailure(why, mayRetry: true), reason)
    }

    /// Fails the attempts that have passed their original deadline. A flush that replaces another one takes
    /// over its attempts, but they keep the old deadline. Otherwise a reload every few minutes would keep a
    /// hung request alive forever, and block the next notification.
    private mutating func failOverdueAttempts(ofFlush number: UInt64) {
        for (i, delivery) in (tables.flushes[number]?.deliveries ?? []).enumerated() {
            guard let id = delivery.inFlight?.id, let deadline = delivery.inFlight?.origin?.deadline,
                deadline <= now.steady, var flush = tables.flushes[number]
            else { continue }
            let continues = continueAttempt(&flush, i)
            settle(flush)
            if continues { continue }
            cancelAttempt(id)
            let result = DeliveryOutcome.Result.failed(
                text: DeliveryOutcome.deadlineExceeded, retry: true, reason: .contextDeadlineExceeded)
            let seconds = (now.steady - delivery.startedAt.steady).inSeconds
            settleAttempt(DeliveryOutcome(id: id, result: result, seconds: seconds), ofFlush: number, i)
        }
    }
}
