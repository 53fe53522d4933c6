internal import AMText

/// Passes events to the queues and performs their actions.
extension Alertmanager {
    /// Passes an event to the queue of an integration, if it has one.
    mutating func sendToQueue(of id: IntegrationID, _ event: DeliveryQueue.Event) {
        if let index = queues.index(of: id) { sendToQueue(index, event) }
    }

    /// Call when a peer's log entry was stored, so that the queue drops what the peer has already sent.
    mutating func sendToQueue(about entry: LogEntry) {
        let id = entry.key.integrationID
        queues.throttled.clearRejections(of: id)
        if let index = queues.index(of: id) {
            sendToQueue(index, .logged(entry, wasSent: queues.wasSent(entry)))
        }
    }

    mutating func sendToQueue(_ index: Int, _ event: DeliveryQueue.Event) {
        let actions = queues.all[index].handle(event, at: now, peerWait: peerWait)
        runThroughWorkList(actions.map { FeatureAction.queue($0, index: index) })
    }

    mutating func applyQueueAction(_ action: DeliveryQueue.Action, ofQueue index: Int) {
        switch action {
        case .wakeAt(let due): timers.add(.queue(index: index), at: due)
        case .added(let item):
            let (delivery, fires) = (item.delivery, !item.firing.isEmpty)
            if let group = item.id.group, fires, delivery.integration.sendResolved, delivery.role != .former {
                tables.groups[group].setMissed(true, by: item.id.integration)
            }
            setQueued(true, item.id)
        case .removed(let id): setQueued(false, id)
        case .sentByPeer(let id):
            if let group = id.group { tables.groups[group].setMissed(false, by: id.integration) }
        case .retryDropped(let item):
            if let group = item.id.group { retryDropped(item.delivery, of: group) }
        case .failing(let item):
            if let group = item.id.group { sendToOnCall(.attemptFailed(item.delivery, group: group)) }
        case .recovered(let id, let since):
            if let group = id.group {
                sendToOnCall(.destinationRecovered(id.integration, group: group, since: since))
            }
        case .expired(let item):
            counters[item.id.integration].failed[item.delivery.lastReason, default: 0] += 1
            counters[item.id.integration].notifications += 1
        }
    }

    private mutating func setQueued(_ isQueued: Bool, _ id: QueueItem.ID) {
        guard let group = id.group else { return handovers.setQueued(isQueued, id, at: now) }
        tables.groups[group].queued.removeAll { $0 == id.integration }
        if isQueued { tables.groups[group].queued.append(id.integration) }
        writeGroup(group)
    }

    /// Call at startup, and with a new configuration.
    mutating func configureQueues() {
        for id in queues.configure(tables, options.limits, at: now) {
            if let group = id.group { schedule(group, in: .zero) }
            setQueued(false, id)
        }
        for index in queues.all.indices { sendToQueue(index, .changed) }
    }

    /// Removes a group from an integration's queue.
    ///
    /// Queueing may have added the integration to `Group.missed`, the list of integrations with an
    /// undelivered page. It is removed from there too, unless it has `notify_missed`. This is needed even if
    /// the queue has no such item, because `missed` survives a restart and queues do not.
    mutating func withdraw(_ integration: IntegrationID, of group: GroupIndex) {
        sendToQueue(of: integration, .withdrawn(tables.groups[group].itemID(integration, in: group)))
        let receiver = tables.route(of: group).recipient(named: integration.receiver)
        if receiver.integration(integration)?.notifyMissed != true {
            tables.groups[group].setMissed(false, by: integration)
        }
    }

    /// Whether a notification may be sent now. If so, the queue counts its attempt. Phone calls and SMS
    /// always wait for the queue's timer, so that those that are due together become one message.
    /// - Parameter isRequestedByQueue: Whether the queue itself has requested this notification, because it is next.
    mutating func admit(_ id: QueueItem.ID, _ integration: IntegrationRef, isRequestedByQueue: Bool) -> Bool {
        guard queues.controls(id), let index = queues.index(of: id.integration) else { return true }
        let mayLead = id.group == nil || integration.sender == nil
        let isFirst = queues.all[index].items.first.map { $0 == id } ?? true
        guard
            isRequestedByQueue
                || mayLead && isFirst && queues.all[index].isReady(at: now.steady, peerWait: peerWait)
        else { return false }
        sendToQueue(index, .attemptBegan(id))
        return true
    }

    /// Sends the next message of a queue, made from the alerts as they are now. Nothing is sent while a
    /// reload moves alerts between groups, or while the node does not know what its peers have sent.
    mutating func queueIsDue(_ index: Int) {
        guard regrouping == nil, cluster?.isDelayingNotifications != true else {
            return timers.add(.queue(index: index), at: now.steady + options.limits.reviewDelay)
        }
        guard queues.awaitsTimer(index), queues.all[index].dueAt.map({ $0 <= now.steady }) == true else {
            return
        }
        sendToQueue(index, .wake)
        guard queues.all[index].isReady(at: now.steady, peerWait: peerWait) else { return }
        let items = queues.all[index].next
        sendTogether(items.compactMap { call($0.id) })
    }

    /// Builds the notification of an item that is due. Returns nil if there is nothing to send, which does
    /// not use up the queue's interval.
    private mutating func call(_ id: QueueItem.ID) -> Notification? {
        var flush = id.group.flatMap { makePartialFlush($0, for: id.integration, .open) }
        let notification =
            id.group == nil ? beginNotice(id, isRequestedByQueue: true) : flush?.queueCall.close()
        if notification == nil { sendToQueue(of: id.integration, .withdrawn(id)) }
        if let flush { settle(flush) }
        return notification
    }

    /// How much longer than its interval a queue waits after another node has delivered.
    private var peerWait: GoDuration {
        guard let cluster, cluster.peers.count > 1 else { return .zero }
        return positionWait + cluster.settings.peerTimeout
    }
}

/// How a queue gets its next notification. The queue starts a flush with an `open` call, the flush stores the
/// notification as `fulfilled` instead of sending it, and the queue takes it with `close`.
enum QueueCall: Sendable {
    case closed
    case open
    indirect case fulfilled(Notification)

    var isOpen: Bool { if case .open = self { true } else { false } }

    mutating func close() -> Notification? {
        if case .fulfilled(let notification) = exchange(&self, with: .closed) { notification } else { nil }
    }
}

extension Flush {
    /// Whether a queue has started this flush to get the notification of the delivery `i`, and does not have
    /// it yet.
    func isRequestedByQueue(_ i: Int) -> Bool { queueCall.isOpen && deliveries[i].id == onlyIntegration }
}
