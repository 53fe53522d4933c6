internal import AMText

/// The deliveries of a flush pass their stages, make attempts, and succeed or fail.
extension Alertmanager {
    /// Runs the stages of a delivery until it waits, is done or has sent a notification.
    mutating func advance(_ flush: inout Flush, _ i: Int) {
        for stage in Pipeline.perIntegration {
            switch stage.run(&self, &flush, i) {
            case .pass: continue
            case .drop:
                if flush.deliveries[i].awaitsRetry { retryDropped(flush.deliveries[i], of: flush.group) }
                flush.deliveries[i].state = .done
            case .leaveInQueue: flush.deliveries[i].state = .deferred
            case .wait(let until): delay(&flush, i, until: until)
            case .send(var notification):
                notification.trace = tracer.attemptBegan(notification, flush, i, at: now.wall)
                let (owner, end) = (AttemptTable.Owner.group(flush.group), flush.protectionEnd(of: i))
                let begun = beginAttempt(
                    of: &flush.deliveries[i], sending: notification, for: owner, protectedUntil: end)
                if flush.isRequestedByQueue(i) { flush.queueCall = .fulfilled(begun) } else { send(begun) }
            }
            return
        }
    }

    /// - Parameter until: When its stages run again, or nil if an event resumes it.
    private mutating func delay(_ flush: inout Flush, _ i: Int, until: SteadyTime?) {
        flush.deliveries[i].state = .waiting
        if let until { timers.add(flush.retryTimer(of: i, timers.nextToken()), at: until) }
    }

    /// Begins another attempt that is due.
    mutating func retry(_ number: UInt64, _ i: Int) {
        guard !isStopping, tables.flushes[number]?.awaitsAttempt(of: i, at: now.steady) == true,
            var flush = tables.flushes.removeValue(forKey: number)
        else { return }
        if flush.deliveries[i].isConfigured {
            flush.updateAlerts(of: i, tables, at: now.wall)
            advance(&flush, i)
        } else {
            flush.deliveries[i].state = .done
        }
        settle(flush)
    }

    /// Handles the outcome of an attempt.
    mutating func settleAttempt(_ outcome: DeliveryOutcome, in group: GroupIndex) {
        guard let (number, i) = tables.findDelivery(in: group, where: { $0.inFlight?.id == outcome.id }),
            let inFlight = tables.flushes[number]?.deliveries[i].inFlight,
            var flush = tables.flushes.removeValue(forKey: number)
        else { return }
        guard let attempt = endAttempt(of: &flush.deliveries[i], outcome) else {
            tables.flushes[number] = flush
            return retry(number, i)
        }
        events?.attemptEnded(attempt, of: flush, i, tables)
        switch outcome.result {
        case .delivered(let keep):
            let (lagsBehind, line) = (
                flush.lagsBehind(i),
                flush.success(of: i, seconds: outcome.seconds, tables, from: options.logLevel)
            )
            tables.groups[flush.group].setLastSuccess(of: flush, i, at: now.wall)
            tables.groups[flush.group].forgetWithheldFailure(of: flush.deliveries[i].id)
            record(&flush, i, keep: keep)
            sendToOnCall(.delivered(flush.deliveries[i].id, group: flush.group))
            if let line { log(line) }
            if lagsBehind {
                catchUp(&flush, i)
            } else if flush.deliveries[i].precedesNews {
                sendNewsAfterWithheld(&flush, i)
            }
        case .failed(let text, let mayRetry, let reason):
            if outcome.hasReachedSome {
                let key = flush.logKey(of: i)
                tables.groups[flush.group].partlyNotified[key] =
                    tables.notificationLog[key]?.timestamp ?? .zero
            }
            tables.groups[flush.group].markMissed(of: flush, i)
            markFailing(flush, i, text)
            let givesUpWithheld = countWithheldFailure(flush, i, mayRetry: mayRetry, reason)
            if mayRetry, !inFlight.hasPassedDeadline, !givesUpWithheld {
                scheduleRetry(&flush, i, text, reason, atLeast: Backoff.asked(in: outcome, options.limits))
            } else {
                fail(&flush, i, flush.deliveries[i].finalFailure(text, mayRetry: mayRetry), reason)
            }
            if inFlight.origin != nil {
                continueAfterLateFailure(&flush, i, of: inFlight, outcome)
            } else if givesUpWithheld {
                sendNewsAfterWithheld(&flush, i)
            }
        }
        settle(flush)
    }

    /// Cancels the attempt in flight, which counts as failed. Returns whether there was one.
    @discardableResult
    mutating func cancelAttempt(_ flush: inout Flush, _ i: Int, _ reason: FailureReason) -> Bool {
        guard let id = flush.deliveries[i].inFlight?.id else { return false }
        cancelAttempt(id)
        let outcome = flush.deliveries[i].cancellation(of: id, reason, at: now.steady)
        if let attempt = endAttempt(of: &flush.deliveries[i], outcome) {
            events?.attemptEnded(attempt, of: flush, i, tables)
        }
        return true
    }

    mutating func markFailing(_ flush: Flush, _ i: Int, _ text: String) {
        tables.groups[flush.group].setLastFailure(of: flush.deliveries[i].id, text, at: now.wall)
        if flush.deliveries[i].lastFault != .tooFast {
            sendToOnCall(.attemptFailed(flush.deliveries[i], group: flush.group))
        } else if queues.index(of: flush.deliveries[i].id) == nil {
            checkThrottled(flush, i)
        }
    }

    /// Counts rate limiting as a failure once the delivery has waited for `Limits.rejectionTimeout` and its
    /// integration has accepted no message in that time. A queue decides this for its own items.
    mutating func checkThrottled(_ flush: Flush, _ i: Int) {
        let (delivery, patience) = (flush.deliveries[i], options.limits.rejectionTimeout)
        let last = tables.groups[flush.group].lastNotifications.first { $0.integration == delivery.id }
        guard delivery.lastFault == .tooFast, let attempt = delivery.lastAttempt,
            let since = last?.failure?.since
        else { return }
        let waited = max(.zero, now.wall - max(since, queues.throttled.since(delivery.id, at: now.wall)))
        guard waited < patience else { return sendToOnCall(.attemptFailed(delivery, group: flush.group)) }
        let timer = TimerQueue.Item.throttled(group: flush.group, attempt)
        timers.add(timer, at: now.steady + (patience - waited))
    }

    /// - Parameter wait: The retry delay that the receiver has asked for.
    private mutating func scheduleRetry(
        _ flush: inout Flush, _ i: Int, _ text: String, _ reason: FailureReason, atLeast wait: GoDuration
    ) {
        if flush.deliveries[i].lastFailure != text { log(flush.retrying(i, after: text)) }
        var delivery = flush.deliveries[i]
        delivery.awaitRetry(after: text, reason)
        let retryAt = arrangeRetry(
            of: &delivery, as: flush.itemID(of: i, tables), firing: flush.hashes(i, resolved: false),
            from: now.steady, atLeast: wait)
        flush.deliveries[i] = delivery
        if let retryAt { delay(&flush, i, until: retryAt) }
    }

    mutating func fail(_ flush: inout Flush, _ i: Int, _ text: String, _ reason: FailureReason) {
        flush.deliveries[i].fail(text)
        counters[flush.deliveries[i].id].failed[reason, default: 0] += 1
        tracer.deliveryEnded(flush, i, at: now.wall)
    }

    /// Call when an outdated attempt has failed. The delivery switches to the alerts of this flush, and starts
    /// over if the failure was final. It does not decide afresh, which would lose the page of an alert that has
    /// resolved since the flush began.
    private mutating func continueAfterLateFailure(
        _ flush: inout Flush, _ i: Int, of attempt: AttemptInFlight, _ outcome: DeliveryOutcome
    ) {
        flush.deliveries[i].forgetAlerts()
        flush.resumeInterruptedPages(of: i, tables)
        let old = flush.deliveries[i]
        guard case .failed(let text) = old.state, old.isConfigured, !flush.isExpired else { return }
        // Start over even if the receiver has rejected the old message. The cause may be a template that a
        // reload has corrected, and this flush has not made an attempt yet.
        log(flush.failing(text))
        var new = Delivery(
            receiver: old.receiver, role: old.role, integration: old.integration, startedAt: now)
        new.followsOutdatedAttempt = true
        if now.steady < attempt.protectedUntil ?? now.steady {
            new.earlierAttempts = old.earlierAttempts + old.attempts
        }
        flush.deliveries[i] = new
        // A queue applies the service's `Retry-After` itself.
        let asked = queues.paces(new.id) ? .zero : Backoff.asked(in: outcome, options.limits)
        guard asked <= .zero else { return delay(&flush, i, until: now.steady + asked) }
        flush.updateAlerts(of: i, tables, at: now.wall)
        advance(&flush, i)
    }

    /// Writes the log entry of a notification that was sent.
    mutating func record(_ flush: inout Flush, _ i: Int, keep: [LogEntry.ReceiverPair]?) {
        defer {
            tables.groups[flush.group].setMissed(false, by: flush.deliveries[i].id)
            flush.deliveries[i].state = .done
        }
        guard flush.deliveries[i].reason != .silenced else {
            write(onCall.entry(forNotice: flush.deliveries[i], about: flush.groupKey, tables, at: now))
            return
        }
        let key = flush.logKey(of: i)
        let replaced = tables.notificationLog[key]
        let expiresAt = LogMerge.expiry(
            writtenAt: now.wall, retention: options.retention, repeatInterval: flush.repeatInterval)
        var entry = LogEntry(
            key: key, timestamp: notifiedAt(flush, i, after: replaced),
            firing: [], resolved: [],
            receiverValues: keep ?? flush.deliveries[i].receiverValues, expiresAt: expiresAt)
        flush.deliveries[i].nextEntry.apply(
            to: &entry, replacing: replaced, watched: onCall.watches.groups(withKey: key.groupKey), tables)
        if flush.deliveries[i].inFlight?.hasPassedDeadline == true, let replaced,
            replaced.timestamp > flush.deliveries[i].comparedWith
        {
            // A peer has notified meanwhile, and its message may have arrived last. So the alerts that it has
            // resolved must page when they fire.
            // Scene: `a late success does not undo the resolution that a peer has sent`
            let ends = IncidentEvent.ends(of: replaced.resolved, pageAll: true)
            entry =
                Decision.entry(replacing: entry, of: entry.timestamp, after: ends, pagesEachIncident: true)
                ?? entry
        }
        onCall.complete(&entry, of: flush, i, replacing: replaced, tables, at: now.wall)
        if flush.lagsBehind(i) { flush.postdatedEntries[key] = entry.timestamp }
        tracer.entryWritten(entry, flush, i, at: now.wall)
        if write(entry) { addRecentNotification(entry, flush, replaced: replaced) }
    }

    /// Returns the timestamp for the log entry of a successful delivery.
    private func notifiedAt(_ flush: borrowing Flush, _ i: Int, after replaced: LogEntry?) -> Timestamp {
        let delivery = flush.deliveries[i]
        // If the node was suspended during the attempt, use the attempt's start, because notifications that
        // peers sent meanwhile are newer.
        let wasPaused = stoodStill(since: delivery.startedAt.steady)
        // Do the same if the flush of a watched group was replaced, so that an on-call event during the attempt
        // is still notified. Other groups use the end, or an email that takes longer than `repeat_interval`
        // would be repeated at once.
        // Scene: `the repeat interval counts from a late success`
        let mayHaveMissedEvent = delivery.isOutdated && flush.plan.marks != nil
        let sentAt = wasPaused || mayHaveMissedEvent ? delivery.start(by: now) : now.wall
        // If the clock was set back, the entry must still replace the previous one. Otherwise the
        // notification would be repeated.
        let previous = wasPaused ? delivery.comparedWith : replaced?.timestamp ?? .zero
        return max(sentAt, previous + GoDuration(nanoseconds: 1))
    }
}
