internal import AMText

/// What a stage decides about a flush, or about one of its integrations.
enum StageResult {
    /// Continue with the next stage.
    case pass
    /// Try this stage again at this time, or (nil) when an event releases the flush.
    case hold(until: SteadyTime?)
    /// There is nothing left to send. This counts as a success.
    case drop
    /// Send this notification.
    case send(Notification)
}

/// A stage that a flush passes as a whole.
struct GroupStage {
    let name: String
    /// Why it removes alerts; nil: it removes none.
    var suppresses: Counters.Suppression?
    let run: @Sendable (inout Alertmanager, inout Flush) -> StageResult

    /// Whether the alerts that it removes count as suppressed, and the others as active.
    var decidesStates: Bool { suppresses == .inhibition || suppresses == .silence }
}

/// A stage that each integration of the receiver passes separately.
struct IntegrationStage {
    let name: String
    let run: @Sendable (inout Alertmanager, inout Flush, Int) -> StageResult
}

/// The notification pipeline, as two lists of stages. A flush passes the first list as a whole, and the
/// remaining alerts pass the second one for each integration. After a failed delivery the second list starts
/// again, so that every attempt reads the current notification log.
enum Pipeline {
    static let perGroup = [
        GroupStage(name: "settled") { $0.waitForCluster(&$1) },
        GroupStage(name: "uninhibited", suppresses: .inhibition) { $0.dropInhibited(&$1) },
        GroupStage(name: "inActiveTime", suppresses: .activeTimeInterval) {
            $0.dropOutsideActiveTime(&$1)
        },
        GroupStage(name: "outsideMuteTime", suppresses: .muteTimeInterval) { $0.dropInMuteTime(&$1) },
        GroupStage(name: "unsilenced", suppresses: .silence) { $0.dropSilenced(&$1) },
    ]

    static let perIntegration = [
        IntegrationStage(name: "ownTurn") { $0.waitForTurn(&$1, $2) },
        IntegrationStage(name: "deduplicated") { $0.deduplicate(&$1, $2) },
        IntegrationStage(name: "deliver") { $0.makeNotification(&$1, $2) },
    ]
}

extension Alertmanager {
    /// Starts a flush of a group whose timer fired. While a reload is still moving alerts between groups, the
    /// flush is postponed.
    mutating func beginFlush(_ at: UInt32) {
        guard regrouping == nil else { return schedule(at, in: options.limits.slicePause) }
        let route = routes.entries[groups[at].route]
        groups[at].isOverdue = false
        if waitsForSenders(at) { return schedule(at, in: options.limits.senderCheckInterval) }
        groups[at].wasFlushed = true
        schedule(at, in: route.route.groupInterval)
        guard !groups[at].alerts.isEmpty else { return }
        var flush = flush(of: at, route)
        if let running = groups[at].flush.flatMap({ flushes.removeValue(forKey: $0) }) {
            flush.takeOver(running)
        }
        groups[at].flush = flush.number
        groups[at].keyHash = NotificationLog.hash(flush.groupKey)
        logFlush(flush)
        beginTrace(flush)
        emitBegin(of: flush)
        passGroupStages(&flush)
        if flush.isOver {
            endFlush(flush)
        } else {
            timers.add(.deadline(flush: flush.number), at: flush.deadline)
            flushes[flush.number] = flush
            writeGroup(at, labels: flush.groupLabels)
        }
    }

    /// Runs the group stages, starting at the one that held the flush, and then the stages of each
    /// integration.
    mutating func passGroupStages(_ flush: inout Flush) {
        var active = flush.remaining
        for stage in Pipeline.perGroup[flush.stage...] where !flush.remaining.isEmpty {
            let before = flush.remaining
            let result = stage.run(&self, &flush)
            if let reason = stage.suppresses { traceStage(reason, flush, before: before) }
            if case .hold = result {
                flush.isHeld = true
                return
            }
            flush.stage += 1
            if stage.decidesStates { active = flush.remaining }
            if case .drop = result { break }
        }
        if needsWatch(flush.group) {
            let fresh = address(&flush)
            noteStates(flush, active: active.filter { flush.alertMarks[$0].acknowledgedBy == nil })
            for i in fresh { advance(&flush, i) }
            return
        }
        noteStates(flush, active: active)
        guard !flush.remaining.isEmpty else { return }
        let receiver = routes.entries[groups[flush.group].route].receiver
        flush.cursors = receiver.integrations.map {
            Flush.Cursor(receiver: receiver, integration: $0, startedAt: now.steady)
        }
        for i in flush.cursors.indices { advance(&flush, i) }
    }

    private mutating func flush(of at: UInt32, _ route: RouteTable.Entry) -> Flush {
        let group = groups[at]
        let deadline = max(route.route.groupInterval, options.limits.shortestFlush) + turnWait
        var snapshot: [Flush.FlushAlert] = []
        snapshot.reserveCapacity(group.alerts.count)
        for slot in group.alerts {
            let alert = alerts[slot]
            snapshot.append(
                Flush.FlushAlert(
                    slot: slot, alert: alert, isResolved: isResolved(slot, at: now.wall),
                    hash: AlertHash.hash(of: alert.labels, labels.texts)))
        }
        if snapshot.count > 1 { AlertOrder.sort(&snapshot, labels) }
        let groupLabels = labels.texts.set(group.labels)
        let number = nextFlush
        nextFlush += 1
        return Flush(
            number: number, group: at, groupNumber: group.number,
            groupKey: GroupKey.text(routeKey: route.key, labels: groupLabels),
            groupLabels: groupLabels, startedAt: now, deadline: now.steady + deadline,
            repeatInterval: route.route.repeatInterval,
            routeLabels: route.route.labels,
            muteTimeIntervals: route.route.muteTimeIntervals,
            activeTimeIntervals: route.route.activeTimeIntervals, snapshot: snapshot,
            remaining: Array(snapshot.indices))
    }

    /// Runs the stages of one integration until it waits, is done or has failed.
    mutating func advance(_ flush: inout Flush, _ cursor: Int) {
        for stage in Pipeline.perIntegration {
            switch stage.run(&self, &flush, cursor) {
            case .pass: continue
            case .drop:
                flush.cursors[cursor].state = .done
                return
            case .hold(let until):
                flush.cursors[cursor].state = .waiting
                if let until {
                    timers.add(.retry(flush: flush.number, cursor: cursor, attempt: 0), at: until)
                }
                return
            case .send(var notification):
                notification.trace = attemptsSpan(of: notification, flush, cursor)
                flush.cursors[cursor].state = .delivering(notification.id)
                flush.cursors[cursor].startedAt = now.steady
                if options.events != .off { flush.cursors[cursor].sentAlerts = notification.alerts }
                deliveries[notification.id] = (flush.number, cursor)
                pending.add(.effect(.deliver(notification)))
                return
            }
        }
    }

    /// Handles the outcome of an attempt.
    mutating func take(_ outcome: DeliveryOutcome) {
        guard let (number, cursor) = deliveries.removeValue(forKey: outcome.id),
            var flush = flushes.removeValue(forKey: number)
        else { return }
        if outcome.wasTooLate {
            flush.cursors[cursor].state = .waiting
            flush.cursors[cursor].wasLate = true
            if flush.cursors[cursor].isOutdated { flush.cursors[cursor].forgetAlerts() }
            flushes[number] = flush
            return retry(number, cursor, attempt: flush.cursors[cursor].attempts)
        }
        countAttempt(flush, cursor, outcome)
        flush.cursors[cursor].attempts += 1
        switch outcome.result {
        case .delivered(let keep):
            record(&flush, cursor, keep: keep)
            noteNotified(flush, cursor)
            count(flush, cursor) { [wall = now.wall] counts in counts.lastSuccess = wall }
            logSuccess(flush, cursor, seconds: outcome.seconds)
        case .failed(let text, let retry, let reason):
            if outcome.hasReachedSome { notePartlyNotified(flush, cursor) }
            attemptFailed(
                &flush, cursor, text, retry: retry ? max(.zero, outcome.retryAfter) : nil, reason: reason)
        }
        if flush.cursors[cursor].isOutdated { catchUp(&flush, cursor) }
        settle(flush)
    }

    /// Gives an integration the alerts of the flush that began during its attempt.
    private mutating func catchUp(_ flush: inout Flush, _ cursor: Int) {
        flush.cursors[cursor].forgetAlerts()
        let old = flush.cursors[cursor]
        guard old.state == .done, isConfigured(old.integration, old.receiver) else { return }
        flush.cursors[cursor] = Flush.Cursor(
            receiver: old.receiver, role: old.role, integration: old.integration, startedAt: now.steady)
        advance(&flush, cursor)
    }

    private mutating func attemptFailed(
        _ flush: inout Flush, _ cursor: Int, _ text: String, retry: GoDuration?, reason: FailureReason
    ) {
        noteMissed(flush, cursor)
        noteFailed(flush, cursor, text)
        let attempts = flush.cursors[cursor].attempts
        guard let retry else {
            let failure =
                "notify retry canceled due to unrecoverable error after \(attempts) attempts: \(text)"
            fail(&flush, cursor, failure, reason)
            return
        }
        // The pause counts from the start of the attempt, so a slow attempt is followed by the next at once.
        let pause = Backoff.delay(
            beforeAttempt: attempts + 1, fraction: randomSource.fraction(), options.limits)
        // The time that the receiver asked for counts from its answer.
        let next = max(now.steady + retry, flush.cursors[cursor].startedAt + pause)
        if flush.cursors[cursor].lastFailure != text { logRetry(flush, cursor, text) }
        flush.cursors[cursor].lastFailure = text
        flush.cursors[cursor].lastReason = reason
        flush.cursors[cursor].state = .waiting
        let retryAt = ownSlot(from: next, notBefore: flush.cursors[cursor].othersFrom)
        timers.add(.retry(flush: flush.number, cursor: cursor, attempt: attempts), at: retryAt)
    }

    /// Begins another attempt that is due.
    mutating func retry(_ number: UInt64, _ cursor: Int, attempt: Int) {
        guard !isStopping, flushes[number]?.awaits(attempt, of: cursor, at: now.steady) == true,
            var flush = flushes.removeValue(forKey: number)
        else { return }
        if isConfigured(flush.cursors[cursor].integration, flush.cursors[cursor].receiver) {
            updateAlerts(&flush, cursor)
            advance(&flush, cursor)
        } else {
            flush.cursors[cursor].state = .done
        }
        settle(flush)
    }

    /// Whether a receiver still has an integration. A reload may have removed it during an attempt.
    func isConfigured(_ integration: IntegrationRef, _ receiver: Receiver) -> Bool {
        receiver.integrations.contains { $0.kind == integration.kind && $0.index == integration.index }
    }

    /// Ends a flush at its deadline and cancels what is still under way.
    mutating func deadlinePassed(_ number: UInt64) {
        // A flush that took the place of another one has its number and a later deadline.
        guard flushes[number].map({ $0.deadline <= now.steady || $0.isOver }) == true,
            var flush = flushes.removeValue(forKey: number)
        else { return }
        if hadNoTime(flush), !flush.isDelivering {
            // Its alerts may have changed, so the flush begins again.
            groups[flush.group].flush = nil
            groups[flush.group].isOverdue = false
            return beginFlush(flush.group)
        }
        if flush.isHeld { giveUpWaiting(&flush) }
        for i in flush.cursors.indices {
            switch flush.cursors[i].state {
            case .done, .failed: continue
            case .delivering(let id):
                giveUp(id, &flush, i)
            case .waiting where flush.cursors[i].attempts == 0:
                // The turn of this node had not come.
                flush.cursors[i].state = .failed(Self.deadlineExceeded)
                continue
            case .waiting: break
            }
            noteMissed(flush, i)
            // Report the last failure before the deadline, not the deadline itself.
            let attempts = flush.cursors[i].attempts
            let last = flush.cursors[i].lastFailure
            let why = last.isEmpty ? Self.deadlineExceeded : last
            let text = "notify retry canceled after \(attempts) attempts: \(why)"
            if last.isEmpty { noteFailed(flush, i, why) }
            fail(&flush, i, text, flush.cursors[i].lastReason)
        }
        settle(flush)
    }

    static let deadlineExceeded = "context deadline exceeded"

    /// Cancels a delivery, which counts as a failed attempt.
    private mutating func giveUp(_ id: DeliveryID, _ flush: inout Flush, _ cursor: Int) {
        deliveries[id] = nil
        // After the notification to be cancelled, which may still wait for the disk.
        pending.add(.effect(.cancel(id)))
        let seconds = (now.steady - flush.cursors[cursor].startedAt).inSeconds
        let failure = DeliveryOutcome.Result.failed(text: "", retry: false, reason: .contextDeadlineExceeded)
        countAttempt(flush, cursor, DeliveryOutcome(id: id, result: failure, seconds: seconds))
        flush.cursors[cursor].attempts += 1
    }

    private mutating func fail(_ flush: inout Flush, _ cursor: Int, _ text: String, _ reason: FailureReason) {
        let integration = flush.cursors[cursor].integration
        flush.cursors[cursor].state = .failed(
            "\(flush.cursors[cursor].receiver.name)/\(integration.kind)[\(integration.index)]: \(text)")
        count(flush, cursor) { $0.failed[reason, default: 0] += 1 }
        endAttemptsSpan(flush, cursor)
    }

    /// Ends a flush that was taken out of `flushes` if all its integrations are done. Otherwise puts it back,
    /// and writes its progress to the journal.
    mutating func settle(_ flush: Flush) {
        if flush.isOver {
            endFlush(flush)
        } else {
            flushes[flush.number] = flush
            writeGroup(flush.group, labels: flush.groupLabels)
        }
    }

    /// Remembers that an integration failed to report firing alerts, until its next success.
    private mutating func noteMissed(_ flush: Flush, _ cursor: Int) {
        let integration = flush.cursors[cursor].integration
        let name = MissedNotification(integration)
        guard integration.notifyMissed, integration.sendResolved, !groups[flush.group].missed.contains(name),
            flush.cursors[cursor].role == .own,
            flush.positions(of: cursor).contains(where: { !flush.alerts(of: cursor)[$0].isResolved })
        else { return }
        groups[flush.group].missed.append(name)
    }

    /// Ends a flush. After a success the group releases the alerts whose end was reported; after a failure it
    /// keeps them for the next flush.
    private mutating func endFlush(_ flush: Flush) {
        let at = flush.group
        groups[at].flush = nil
        groups[at].hasFailed = flush.failure != nil
        endTrace(of: at, hasFailed: groups[at].hasFailed)
        if let failure = flush.failure {
            logFailure(flush, failure)
        } else {
            var gone = reportedAsResolved(flush)
            keepOpenAlerts(of: &gone, after: flush)
            releaseAlerts(gone, from: at)
        }
        if groups[at].alerts.isEmpty {
            dropGroup(at)
            return
        }
        writeGroup(at, labels: flush.groupLabels)
        if groups[at].isOverdue { beginFlush(at) }
    }

    /// The alerts that every integration saw as resolved and that have not changed since.
    private func reportedAsResolved(_ flush: Flush) -> Set<UInt32> {
        var gone = Set<UInt32>()
        for i in flush.snapshot.indices where flush.everyView({ $0[i].isResolved }) {
            let one = flush.snapshot[i]
            // A reload may have moved the alert to another group meanwhile, and its slot may hold another
            // alert by now.
            guard let held = alerts.slots[Int(one.slot)], held.fingerprint == one.alert.fingerprint,
                held.groups.contains(flush.group)
            else { continue }
            if flush.everyView({ $0[i].alert.times == held.times }) { gone.insert(one.slot) }
        }
        return gone
    }
}
