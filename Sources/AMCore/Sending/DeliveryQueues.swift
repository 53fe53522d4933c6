internal import AMText

/// The queues of the destinations that have a `pause` or a `rateLimitPause`. Any other notification is sent at
/// once, and is retried by its own flush. Views copy this value.
struct DeliveryQueues: Sendable {
    /// In the order of the configuration.
    var all: [DeliveryQueue] = []
    private var byIntegration: [IntegrationID: (index: Int, sendsResolved: Bool)] = [:]
    var throttled = ThrottledIntegrations()

    /// The queue of an integration, or nil if it has none.
    func index(of id: IntegrationID) -> Int? { all.isEmpty ? nil : byIntegration[id]?.index }

    /// Whether all notifications of an integration pass through a queue.
    func paces(_ id: IntegrationID) -> Bool { index(of: id).map { all[$0].policy.pacesAll } ?? false }

    /// Whether a queue decides when a notification is sent.
    func controls(_ id: QueueItem.ID) -> Bool { paces(id.integration) || self[id] != nil }

    subscript(id: QueueItem.ID) -> QueueItem? { index(of: id.integration).flatMap { all[$0].items[id] } }

    /// Removes the item of a group that is gone.
    mutating func forget(_ id: QueueItem.ID) {
        if let index = index(of: id.integration) { all[index].forget(id) }
    }

    func awaitsTimer(_ index: Int) -> Bool { index < all.count && all[index].dueAt != nil }

    /// Whether a message was sent for a log entry. Without `send_resolved`, an entry with only resolved
    /// alerts is written without one.
    func wasSent(_ entry: LogEntry) -> Bool {
        !entry.firing.isEmpty
            || !entry.resolved.isEmpty && byIntegration[entry.key.integrationID]?.sendsResolved != false
    }

    /// Makes the queues of the configuration. Items keep their order, also if they change queues.
    /// - Returns: The items whose integrations no longer have a queue, or have gained or lost their `pause`.
    mutating func configure(_ tables: Tables, _ limits: Limits, at now: Now) -> [QueueItem.ID] {
        let old = all
        let known = Dictionary(uniqueKeysWithValues: old.map { ($0.key, $0) })
        var indexByKey: [DeliveryQueue.Key: Int] = [:]
        (all, byIntegration, throttled) = ([], [:], ThrottledIntegrations())
        for receiver in tables.settings.receivers {
            for integration in receiver.integrations {
                guard let (policy, interval) = QueuePolicy.of(integration) else { continue }
                let key = DeliveryQueue.Key(destination: .init(integration, of: receiver), policy: policy)
                let index = indexByKey[key] ?? all.count
                if index == all.count {
                    indexByKey[key] = index
                    all.append(known[key] ?? DeliveryQueue(key, limits))
                    all[index].reset()
                }
                all[index].interval = max(all[index].interval, interval)
                byIntegration[IntegrationID(integration, of: receiver)] = (index, integration.sendResolved)
            }
        }
        if all.contains(where: { known[$0.key] == nil }) {
            tables.notificationLog.slots.forEach { _, entry in
                guard let entry, let index = index(of: entry.key.integrationID),
                    known[all[index].key] == nil, wasSent(entry)
                else { return }
                all[index].advancePeerSentAt(to: entry.timestamp, now)
            }
        }
        var unqueued: [QueueItem.ID] = []
        for queue in old {
            for item in queue.items.all {
                if let index = index(of: item.id.integration), all[index].policy == queue.policy {
                    all[index].adopt(item)
                } else {
                    unqueued.append(item.id)
                }
            }
        }
        return unqueued
    }
}

/// The integrations without a queue that have been rate limited since their last successful delivery.
struct ThrottledIntegrations: Sendable {
    private var firstRejections: [IntegrationID: Timestamp] = [:]

    mutating func updateRejections(_ outcome: DeliveryOutcome, of id: IntegrationID, at now: Timestamp) {
        if case .delivered = outcome.result { clearRejections(of: id) }
        if outcome.fault == .tooFast { _ = since(id, at: now) }
    }

    mutating func clearRejections(of id: IntegrationID) {
        if !firstRejections.isEmpty { firstRejections[id] = nil }
    }

    /// Returns since when a rate-limited integration has accepted no message. The first call records `now`.
    mutating func since(_ id: IntegrationID, at now: Timestamp) -> Timestamp {
        firstRejections[id] = firstRejections[id] ?? now
        return firstRejections[id] ?? now
    }
}

/// Decides, at the end of a flush, which queued notifications and resolved alerts of its group are still
/// needed.
extension DeliveryQueues {
    /// The integrations with a queue for which the flush found nothing to send.
    func idleIntegrations(after flush: Flush, _ tables: Tables) -> [IntegrationID] {
        guard !all.isEmpty else { return [] }
        let waiting = tables.groups[flush.group].queued
        let owing = tables.groups[flush.group].missed.filter { index(of: $0) != nil && !waiting.contains($0) }
        return (waiting + owing).filter { id in
            flush.isFor(id) && flush.deliveries.allSatisfy { $0.id != id || $0.state == .done }
        }
    }

    /// Keeps resolved alerts in their group if an integration has yet to report them, because its
    /// delivery is deferred or the flush was for another integration.
    /// - Parameter gone: The alerts that are about to leave the group. Those to keep are removed from it.
    func keepUnreported(of gone: inout Set<AlertSlot>, after flush: Flush, _ tables: Tables) {
        guard !gone.isEmpty else { return }
        func logged(_ id: IntegrationID) -> [UInt64] {
            tables.notificationLog[LogKey(flush.groupKey, id)]?.resolved ?? []
        }
        var awaited = Set<UInt64>()
        for (i, delivery) in flush.deliveries.enumerated()
        where delivery.state == .deferred && delivery.integration.sendResolved {
            awaited.formUnion(Set(flush.hashes(i, resolved: true)).subtracting(logged(delivery.id)))
        }
        if flush.isPartial {
            let ended = Set(flush.snapshot.filter(\.isResolved).map(\.hash))
            for receiver in tables.route(of: flush.group).recipients {
                for integration in receiver.integrations {
                    awaited.formUnion(ended.subtracting(logged(IntegrationID(integration, of: receiver))))
                }
            }
        }
        if !awaited.isEmpty { gone.subtract(flush.snapshot.filter { awaited.contains($0.hash) }.map(\.slot)) }
    }
}
