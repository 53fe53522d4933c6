internal import AMText

/// The deliveries of a flush pass their stages, make attempts, and succeed or fail.
extension Alertmanager {
    /// Runs the stages of a delivery until it waits, is done or has sent a notification.
    mutating func advance(_ flush: inout Flush, _ i: Int) {
        for stage in Pipeline.perIntegration {
            switch stage.run(&self, &flush, i) {
            case .pass: continue
            case .drop: flush.deliveries[i].state = .done
            case .leaveInLine: flush.deliveries[i].state = .inLine
            case .hold(let until):
                flush.deliveries[i].state = .waiting
                let attempt = flush.deliveries[i].attempts
                if let until {
                    timers.add(.retry(flush: flush.number, delivery: i, attempt: attempt), at: until)
                }
            case .send(var notification):
                notification.trace = tracer.attemptBegan(notification, flush, i, at: now.wall)
                flush.deliveries[i].begin(notification.id, at: now.steady)
                deliveries[notification.id] = (flush.number, i)
                backpressure.attemptBegan(notification)
                pending.add(.effect(.deliver(notification)))
            }
            return
        }
    }

    /// Begins another attempt that is due.
    mutating func retry(_ number: UInt64, _ i: Int, attempt: Int) {
        guard !isStopping, tables.flushes[number]?.awaits(attempt, of: i, at: now.steady) == true,
            var flush = tables.flushes.removeValue(forKey: number)
        else { return }
        if flush.deliveries[i].isConfigured {
            updateAlerts(&flush, i)
            advance(&flush, i)
        } else {
            flush.deliveries[i].state = .done
        }
        settle(flush)
    }

    /// Handles the outcome of an attempt.
    mutating func take(_ outcome: DeliveryOutcome) {
        backpressure.attemptEnded(outcome.id)
        guard let (number, i) = deliveries.removeValue(forKey: outcome.id),
            var flush = tables.flushes.removeValue(forKey: number)
        else { return takeNoticeOutcome(outcome) }
        if outcome.wasTooLate {
            paceAfter(outcome, of: flush.deliveries[i])
            flush.deliveries[i].takeBack()
            tables.flushes[number] = flush
            return retry(number, i, attempt: flush.deliveries[i].attempts)
        }
        endAttempt(&flush, i, outcome)
        switch outcome.result {
        case .delivered(let keep):
            record(&flush, i, keep: keep)
            tables.groups[flush.group].noteSuccess(of: flush, i, at: now.wall)
            tellOnCall(.delivered(flush.deliveries[i].id, group: flush.group))
            if let line = flush.success(of: i, seconds: outcome.seconds, tables, from: options.logLevel) {
                log(line)
            }
        case .failed(let text, let mayRetry, let reason):
            if outcome.hasReachedSome {
                let key = flush.logKey(of: i)
                tables.groups[flush.group].partlyNotified[key] =
                    tables.notificationLog[key]?.timestamp ?? .zero
            }
            tables.groups[flush.group].noteMissed(of: flush, i)
            noteFailure(flush, i, text)
            if mayRetry {
                scheduleRetry(&flush, i, text, reason, notBefore: now.steady + max(.zero, outcome.retryAfter))
            } else {
                let attempts = flush.deliveries[i].attempts
                let cause = "notify retry canceled due to unrecoverable error after \(attempts) attempts"
                fail(&flush, i, "\(cause): \(text)", reason)
            }
        }
        if flush.deliveries[i].isOutdated { catchUp(&flush, i) }
        settle(flush)
    }

    /// Fails a delivery at the deadline of its flush.
    mutating func giveUp(_ flush: inout Flush, _ i: Int) {
        guard cancelAttempt(&flush, i, .contextDeadlineExceeded) || flush.deliveries[i].attempts > 0 else {
            // The turn of this node had not come.
            flush.deliveries[i].state = .failed(DeliveryOutcome.deadlineExceeded)
            return
        }
        tables.groups[flush.group].noteMissed(of: flush, i)
        // Report the last failure before the deadline, not the deadline itself.
        let (attempts, last) = (flush.deliveries[i].attempts, flush.deliveries[i].lastFailure)
        let why = last.isEmpty ? DeliveryOutcome.deadlineExceeded : last
        if last.isEmpty { noteFailure(flush, i, why) }
        fail(
            &flush, i, "notify retry canceled after \(attempts) attempts: \(why)",
            flush.deliveries[i].lastReason)
    }

    /// Cancels the attempt under way, which counts as failed. Returns: whether there was one.
    @discardableResult
    mutating func cancelAttempt(_ flush: inout Flush, _ i: Int, _ reason: FailureReason) -> Bool {
        guard case .delivering(let id) = flush.deliveries[i].state else { return false }
        deliveries[id] = nil
        backpressure.attemptEnded(id)
        // After the notification to be cancelled, which may still wait for the disk.
        pending.add(.effect(.cancel(id)))
        let outcome = flush.deliveries[i].cancellation(of: id, reason, at: now.steady)
        endAttempt(&flush, i, outcome)
        return true
    }

    private mutating func endAttempt(_ flush: inout Flush, _ i: Int, _ outcome: DeliveryOutcome) {
        let attempt = flush.deliveries[i].end(outcome)
        counters.count(attempt, at: now.wall)
        events?.attemptEnded(attempt, of: flush, i, tables)
        paceAfter(outcome, of: flush.deliveries[i])
    }

    private mutating func noteFailure(_ flush: Flush, _ i: Int, _ text: String) {
        tables.groups[flush.group].noteFailure(of: flush.deliveries[i].id, text, at: now.wall)
        tellOnCall(.attemptFailed(flush.deliveries[i], group: flush.group))
    }

    /// - Parameter earliest: The time that the receiver asked for, which counts from its answer.
    private mutating func scheduleRetry(
        _ flush: inout Flush, _ i: Int, _ text: String, _ reason: FailureReason,
        notBefore earliest: SteadyTime
    ) {
        let attempts = flush.deliveries[i].attempts
        if flush.deliveries[i].lastFailure != text { log(flush.retrying(i, after: text)) }
        flush.deliveries[i].awaitRetry(after: text, reason)
        if pacing.paces(flush.deliveries[i].id) { return retryInLine(&flush, i) }
        // The pause counts from the start of the attempt, so a slow attempt is followed by the next at once.
        let pause = Backoff.delay(
            beforeAttempt: attempts + 1, fraction: randomSource.fraction(), options.limits)
        let next = max(earliest, flush.deliveries[i].startedAt + pause)
        let retryAt = ownSlot(from: next, notBefore: flush.deliveries[i].othersFrom)
        timers.add(.retry(flush: flush.number, delivery: i, attempt: attempts), at: retryAt)
    }

    private mutating func fail(_ flush: inout Flush, _ i: Int, _ text: String, _ reason: FailureReason) {
        flush.deliveries[i].fail(text)
        counters[flush.deliveries[i].id].failed[reason, default: 0] += 1
        tracer.deliveryEnded(flush, i, at: now.wall)
    }

    /// Gives a delivery the alerts of the flush that began during its attempt.
    private mutating func catchUp(_ flush: inout Flush, _ i: Int) {
        flush.deliveries[i].forgetAlerts()
        let old = flush.deliveries[i]
        guard old.state == .done, old.isConfigured else { return }
        flush.deliveries[i] = Delivery(
            receiver: old.receiver, role: old.role, integration: old.integration, startedAt: now.steady)
        advance(&flush, i)
    }

    /// Writes the log entry of a notification that was sent.
    mutating func record(_ flush: inout Flush, _ i: Int, keep: [LogEntry.ReceiverPair]?) {
        let key = flush.logKey(of: i)
        let replaced = tables.notificationLog[key]
        let expiresAt = LogMerge.expiry(
            writtenAt: now.wall, retention: options.retention, repeatInterval: flush.repeatInterval)
        var entry = LogEntry(
            key: key, timestamp: notifiedAt(flush.deliveries[i], after: replaced),
            firing: flush.hashes(i, resolved: false), resolved: flush.hashes(i, resolved: true),
            receiverValues: keep ?? flush.deliveries[i].receiverValues, expiresAt: expiresAt)
        onCall.complete(&entry, of: flush, i, replacing: replaced, tables, at: now.wall)
        tracer.entryWritten(entry, flush, i, at: now.wall)
        if tables.notificationLog.put(entry) {
            out.changes.append(.logEntry(entry))
            publishWhenWritten(.entry(entry))
            noteSent(entry, flush, replaced: replaced)
        }
        tables.groups[flush.group].missed.removeAll { $0 == flush.deliveries[i].id }
        flush.deliveries[i].state = .done
    }

    /// The timestamp of the log entry.
    private func notifiedAt(_ delivery: borrowing Delivery, after replaced: LogEntry?) -> Timestamp {
        // If the node stood still, notifications that others sent meanwhile are newer than this one. So is an
        // event that replaced its flush.
        let (startedAt, isOutdated) = (delivery.startedAt, delivery.isOutdated)
        let wasPaused = stoodStill(since: startedAt)
        let sentAt = wasPaused || isOutdated ? now.wall + (startedAt - now.steady) : now.wall
        // If the clock was set back, the entry must still replace the previous one. Otherwise the
        // notification would be repeated.
        let previous = wasPaused ? delivery.comparedWith : replaced?.timestamp ?? .zero
        return max(sentAt, previous + GoDuration(nanoseconds: 1))
    }
}

extension DeliveryOutcome {
    static let deadlineExceeded = "context deadline exceeded"
}
