internal import AMText

/// An integration decides afresh in a *partial flush*: when its queue is due, or to *catch up* after an attempt
/// that reported an earlier state of the group. A partial flush runs beside the group's other flushes, so the
/// other integrations keep their alerts, timers and deadlines.
extension Alertmanager {
    /// Starts a partial flush and runs it as far as it can go. The caller must pass it to `settle`.
    /// - Returns: The flush, or nil if the group is empty or the integration has an attempt in flight for it.
    mutating func makePartialFlush(_ group: GroupIndex, for id: IntegrationID, _ call: QueueCall) -> Flush? {
        guard !tables.groups[group].alerts.isEmpty,
            tables.findDelivery(in: group, where: { $0.id == id && $0.isDelivering }) == nil
        else { return nil }
        for number in tables.groups[group].flushes {
            guard var other = tables.flushes[number],
                let i = other.deliveries.firstIndex(where: { $0.id == id }),
                other.deliveries[i].state == .waiting || other.deliveries[i].state == .done
            else { continue }
            other.deliveries[i].state = .deferred
            tables.flushes[number] = other
            if other.isOver { timers.add(.deadline(flush: number), at: now.steady) }
        }
        var flush = newFlush(of: group)
        (flush.onlyIntegration, flush.queueCall) = (id, call)
        tables.groups[group].partialFlushes.append(flush.number)
        start(&flush)
        return flush
    }

    /// Lets a delivery that has succeeded decide again, with the current states and mutes.
    mutating func catchUp(_ flush: inout Flush, _ i: Int) {
        flush.deliveries[i].forgetAlerts()
        // The next flush is already due if this one has expired.
        guard flush.deliveries[i].isConfigured, !flush.isExpired else { return }
        flush.deliveries[i].state = .deferred
        // While a reload moves alerts, leave the decision to the flush that follows the reload.
        guard regrouping == nil,
            let partial = makePartialFlush(flush.group, for: flush.deliveries[i].id, .closed)
        else { return }
        settle(partial)
    }

    /// Ends the catch-ups of a group that are waiting, as their deadline would. Call before the whole group is
    /// flushed. Its new alerts would otherwise skip a part of the wait for the position, or wait for a backoff.
    mutating func endWaitingCatchUps(of group: GroupIndex) {
        for number in tables.groups[group].partialFlushes {
            guard var flush = tables.flushes[number], let delivery = flush.deliveries.first,
                delivery.followsOutdatedAttempt, delivery.state == .waiting,
                !(flush.predatesReload && delivery.awaitsRetry)
            else { continue }
            tables.flushes[number] = nil
            giveUp(&flush, 0)
            tables.groups[group].forgetFlush(number)
            conclude(flush)
        }
    }
}
