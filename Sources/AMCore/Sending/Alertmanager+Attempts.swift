internal import AMText

/// Begins, ends and retries attempts, both for the notifications of groups and for handover notices. Several
/// attempts can be sent as one phone call or SMS, which is called a *bundle*.
extension Alertmanager {
    /// Begins an attempt, and returns the notification, which the caller sends alone or in a bundle.
    mutating func beginAttempt(
        of delivery: inout Delivery, sending notification: Notification, for owner: AttemptTable.Owner,
        protectedUntil: SteadyTime? = nil
    ) -> Notification {
        let route: ByteKey? =
            if case .group(let group) = owner { ByteKey(tables.route(of: group).identity) } else { nil }
        let load = AttemptLoad(
            integration: delivery.id, route: route, weight: notification.weight,
            hasSkipped: !delivery.wasInBacklog && backlog.isFull(delivery.id))
        delivery.begin(AttemptInFlight(id: notification.id, protectedUntil: protectedUntil), at: now)
        attempts.begin(notification.id, for: owner, load: load)
        backlog.attemptBegan(load)
        var notification = notification
        if load.hasSkipped { notification.hasSkippedBacklog = true }
        if !delivery.wasLate {
            notification.sendDeadline = cluster?.sendDeadline(after: now.steady, options.limits)
        }
        return notification
    }

    mutating func send(_ notification: Notification) { pending.add(.effect(.deliver(notification))) }

    /// Sends notifications as one message. If it can be acknowledged, that must cover all of its groups. A
    /// log record then lists the groups, and is on disk before the message is sent.
    mutating func sendTogether(_ parts: [Notification]) {
        guard parts.count > 1, var message = Notification(bundling: parts) else {
            for one in parts { send(one) }
            return
        }
        message.id = attempts.bundle(parts.map(\.id))
        if tables.settings.ackKeys != nil, let bundle = Bundle(message) {
            write(tables.notificationLog.entry(for: .bundle(bundle), at: now.wall, life: Bundle.life))
        }
        send(message)
    }

    /// Handles the outcome of a message. For a bundle, each of its attempts gets that outcome.
    mutating func settleAttempts(_ outcome: DeliveryOutcome) {
        var own = outcome
        for part in attempts.parts(of: outcome.id) ?? [outcome.id] {
            own.id = part
            switch forgetAttempt(part)?.owner {
            case .group(let group): settleAttempt(own, in: group)
            case .handover: settleAttemptOfNotice(own)
            case nil: break
            }
        }
    }

    /// Cancels an attempt. The message of a bundle is cancelled only when none of its attempts is left.
    mutating func cancelAttempt(_ id: DeliveryID) {
        guard let message = forgetAttempt(id)?.sentAs, attempts.parts(of: message) == nil else { return }
        // Go through `pending`, so that the cancellation cannot overtake a notification that still waits for
        // the disk.
        pending.add(.effect(.cancel(message)))
    }

    private mutating func forgetAttempt(_ id: DeliveryID) -> AttemptTable.Running? {
        guard let ended = attempts.end(id) else { return nil }
        backlog.attemptEnded(ended.load, at: now.steady)
        return ended
    }

    /// Counts an attempt, and reports its outcome to its queue.
    /// - Returns: The attempt, or nil if the notification missed its `sendDeadline` and was not sent, which
    ///   does not count as an attempt.
    mutating func endAttempt(of delivery: inout Delivery, _ outcome: DeliveryOutcome) -> Attempt? {
        if let index = queues.index(of: delivery.id) {
            sendToQueue(index, event(of: outcome, startedAt: delivery.startedAt.steady, inQueue: index))
        } else {
            queues.throttled.updateRejections(outcome, of: delivery.id, at: now.wall)
        }
        guard !outcome.wasTooLate else {
            delivery.revertAttempt()
            return nil
        }
        let attempt = delivery.end(outcome)
        counters.count(attempt, at: now.wall)
        localFailures.update(with: attempt, at: now.wall)
        return attempt
    }

    /// Call when a delivery that has failed is dropped instead of retried. That is a takeover if the log
    /// shows that a peer has notified since its last attempt began.
    mutating func retryDropped(_ delivery: Delivery, of group: GroupIndex) {
        guard hasPeers, let entry = tables.notificationLog[LogKey(tables.key(of: group), delivery.id)],
            entry.timestamp > delivery.comparedWith
        else { return }
        // A slow attempt fails after the peer's delivery, which therefore does not supersede its failure.
        tables.groups[group].clearLastFailure(of: delivery.id)
        if let success = LastNotification.Success(entry, of: delivery.integration) {
            countTakeover(of: delivery, deliveredAt: success.at)
        }
    }

    /// Call when a peer's delivery makes a retry needless. It counts as failed if this node is cut off.
    mutating func countTakeover(of delivery: Delivery, deliveredAt: Timestamp) {
        guard delivery.lastFault?.isMalfunction == true, let position = cluster?.position,
            localFailures.addTakeover(
                of: delivery.id, triedAt: delivery.start(by: now), deliveredAt: deliveredAt,
                position: position)
        else { return }
        counters[delivery.id].failed[delivery.lastReason, default: 0] += 1
    }

    private mutating func event(of outcome: DeliveryOutcome, startedAt: SteadyTime, inQueue index: Int)
        -> DeliveryQueue.Event
    {
        if case .delivered = outcome.result { return .delivered }
        guard let fault = outcome.fault else { return .cancelled }
        let wait = Backoff.delay(
            of: queues.all[index], after: outcome, nodes: cluster?.peers.count ?? 1, options.limits)
        return .failed(
            fault, startedAt: startedAt, retryAt: ownSlot(from: now.steady + wait, notBefore: now.steady))
    }

    /// Arranges another attempt after a failure.
    /// - Parameters:
    ///   - begin: The backoff counts from this time.
    ///   - wait: The delay that the service has asked for, counted from its response.
    /// - Returns: When to retry, or nil if the delivery waits in its queue.
    mutating func arrangeRetry(
        of delivery: inout Delivery, as id: QueueItem.ID, firing: @autoclosure () -> [UInt64],
        from begin: SteadyTime, atLeast wait: GoDuration
    ) -> SteadyTime? {
        if let index = queues.index(of: id.integration),
            queues.all[index].policy.retries(after: delivery.lastFault)
        {
            delivery.state = .deferred
            var item = QueueItem(id, delivery, firing: firing())
            item.followsFailure = true
            sendToQueue(index, .wanted(item))
            return nil
        }
        let backoff = Backoff.delay(
            beforeAttempt: delivery.attempts + 1, fraction: randomSource.fraction(), options.limits)
        let next = max(now.steady + max(.zero, wait), begin + backoff)
        return ownSlot(from: next, notBefore: delivery.peersMaySendFrom)
    }
}
