internal import AMText

/// The deadline of a flush fails its deliveries. Only an attempt within its integration's `minAttemptTime`
/// continues, and the next flush takes it over, as after a reload.
extension Alertmanager {
    /// Handles the deadline of a flush.
    mutating func deadlinePassed(_ number: UInt64) {
        // The timer is stale if the deadline has moved.
        guard tables.flushes[number].map({ $0.isOver || $0.deadline <= now.steady }) == true,
            var flush = tables.flushes.removeValue(forKey: number)
        else { return }
        if missedDeadlineInStandstill(flush), !flush.isDelivering {
            // The process was suspended past the deadline, and the alerts may have changed, so start again.
            amendLog(after: .flushEnded(flush))
            tracer.flushEnded(number, at: now.wall)
            tables.groups[flush.group].forgetFlush(number)
            tables.groups[flush.group].isOverdue = false
            return tables.groups[flush.group].isSpent ? dropGroup(flush.group) : beginFlush(flush.group)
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
        // An overdue group waits for its full flush, which may still wait for the node's position.
        // Scene: `the deadline of a partial flush does not let a new alert skip the wait for the position`
        if tables.groups[flush.group].isOverdue, !flush.isPartial { beginFlush(flush.group) }
    }

    /// Lets the attempt in flight continue past a deadline, if it may. Escalations count it as failed.
    /// - Returns: Whether it continues.
    private mutating func continueAttempt(_ flush: inout Flush, _ i: Int) -> Bool {
        let delivery = flush.deliveries[i]
        guard var attempt = delivery.inFlight, let end = attempt.protectedUntil else { return false }
        let isFirstDeadline = !exchange(&attempt.hasPassedDeadline, with: true)
        flush.deliveries[i].state = .delivering(attempt)
        guard now.steady < end else { return false }
        if isFirstDeadline { timers.add(.attemptDeadline(group: flush.group, attempt.id), at: end) }
        tables.groups[flush.group].markMissed(of: flush, i)
        if delivery.lastReason != .rateLimited { sendToOnCall(.attemptFailed(delivery, group: flush.group)) }
        return true
    }

    /// Fails a delivery at the deadline of its flush.
    mutating func giveUp(_ flush: inout Flush, _ i: Int) {
        let wasInFlight = cancelAttempt(&flush, i, .contextDeadlineExceeded)
        guard wasInFlight || flush.deliveries[i].attempts > 0 else {
            // No attempt was made, because this node was still waiting for the nodes with a lower position.
            // A delivery that follows an outdated attempt has had only a part of the flush's time, so it leaves
            // its alerts to the next flush.
            let beganLate = flush.deliveries[i].followsOutdatedAttempt
            flush.deliveries[i].state = beganLate ? .done : .failed(DeliveryOutcome.deadlineExceeded)
            if beganLate { flush.keepsResolvedAlerts = true }
            return
        }
        tables.groups[flush.group].markMissed(of: flush, i)
        if wasInFlight { countWithheldFailure(flush, i, mayRetry: true, .contextDeadlineExceeded) }
        // Report the last failure before the deadline, not the deadline itself.
        let last = flush.deliveries[i].lastFailure
        let why = last.isEmpty ? DeliveryOutcome.deadlineExceeded : last
        let reason = flush.deliveries[i].lastReason
        // The deadline can cut off a retry after milliseconds, which must not turn a rate limit into a failure.
        if last.isEmpty || wasInFlight && reason != .rateLimited { markFailing(flush, i, why) }
        fail(&flush, i, flush.deliveries[i].finalFailure(why, mayRetry: true), reason)
    }

    /// Handles the deadline of an attempt that has outlasted its flush.
    mutating func attemptDeadlinePassed(_ id: DeliveryID, in group: GroupIndex) {
        guard let (number, i) = tables.findDelivery(in: group, where: { $0.inFlight?.id == id }),
            var flush = tables.flushes[number]
        else { return }
        guard flush.deadline > now.steady else { return deadlinePassed(number) }
        let continues = continueAttempt(&flush, i)
        settle(flush)
        if continues { return }
        cancelAttempt(id)
        let result = DeliveryOutcome.Result.failed(
            text: DeliveryOutcome.deadlineExceeded, retry: true, reason: .contextDeadlineExceeded)
        let seconds = (now.steady - flush.deliveries[i].startedAt.steady).inSeconds
        settleAttempt(DeliveryOutcome(id: id, result: result, seconds: seconds), in: group)
    }
}
