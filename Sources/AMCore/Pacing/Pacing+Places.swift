internal import AMText

/// Groups take places and leave them.
extension Pacing {
    /// Gives a delivery a place, or brings the one that it has up to date.
    mutating func takePlace(
        _ delivery: Delivery, of group: UInt32, _ firing: [UInt64], afterFailure: Bool, line: Int,
        _ tables: Tables
    ) {
        var ticket = Ticket(rank: now.steady, number: nextTicket, group: group)
        nextTicket += 1
        let old = table.place(of: group, delivery.id)
        if !afterFailure, delivery.reason.announcesFiring, old?.announces(firing) != true {
            ticket.rank = SteadyTime(nanoseconds: now.steady.nanoseconds - limits.linePrecedence.nanoseconds)
        }
        if let old {
            ticket = min(ticket, old.ticket)
            table.remove(old)
            if old.followsFailure { actions.append(.countFailure(delivery.id, old.delivery.lastReason)) }
        }
        var place = Place(
            line: line, ticket: ticket, delivery: delivery, firing: firing, followsFailure: afterFailure)
        place.delivery.forgetAlerts()
        table.add(place, keyHash: tables.groups[group].keyHash)
        if !firing.isEmpty, delivery.integration.sendResolved, delivery.role != .former {
            actions.append(.owesEnd(true, delivery.id, group: group))
        }
        actions.append(.placesChanged(group))
        if table.lines[line].failingSince != nil {
            actions.append(.tellOnCall(.attemptFailed(delivery, group: group)))
        }
    }

    mutating func begin(_ id: IntegrationID, of group: UInt32, line: Int) {
        table.lines[line].startedAt = now.steady
        table.lines[line].retryAt = nil
        table.lines[line].unansweredSince = table.lines[line].unansweredSince ?? now.steady
        guard let place = table.place(of: group, id) else { return }
        table.remove(place)
        actions.append(.placesChanged(group))
    }

    /// Removes a place from which no attempt began.
    mutating func leave(_ place: Place) {
        table.remove(place)
        actions.append(.placesChanged(place.ticket.group))
        forgiveFailure(place)
    }

    /// Forgets that a group waited for an integration. After a start only its end may still be owed.
    mutating func withdraw(_ id: IntegrationID, of group: UInt32, _ tables: Tables) {
        if let place = table.place(of: group, id) { leave(place) }
        if tables.route(of: group).recipient(named: id.receiver).integration(id)?.notifyMissed != true {
            actions.append(.owesEnd(false, id, group: group))
        }
    }

    /// The integrations with a pause for which a flush that has ended found nothing to send.
    func idleIntegrations(after flush: Flush, _ tables: Tables) -> [IntegrationID] {
        guard hasLines, flush.heldFailure == nil else { return [] }
        let waiting = table.places(of: flush.group).map(\.delivery.id)
        let owing = tables.groups[flush.group].missed.filter { paces($0) && !waiting.contains($0) }
        return (waiting + owing).filter { id in
            flush.isFor(id) && flush.deliveries.allSatisfy { $0.id != id || $0.state == .done }
        }
    }

    /// Takes those out of the alerts that a group would release whose end an integration has yet to report,
    /// because it waits, or because the flush was for another one.
    func keepUnreported(of gone: inout Set<UInt32>, after flush: Flush, _ tables: Tables) {
        guard hasLines || flush.called != nil, !gone.isEmpty else { return }
        func logged(_ id: IntegrationID) -> [UInt64] {
            tables.notificationLog[LogKey(flush.groupKey, id)]?.resolved ?? []
        }
        var awaited = Set<UInt64>()
        for (i, delivery) in flush.deliveries.enumerated()
        where delivery.state == .inLine && delivery.integration.sendResolved {
            awaited.formUnion(Set(flush.hashes(i, resolved: true)).subtracting(logged(delivery.id)))
        }
        if flush.called != nil {
            let ended = Set(flush.snapshot.filter(\.isResolved).map(\.hash))
            for receiver in tables.route(of: flush.group).recipients {
                for integration in receiver.integrations {
                    awaited.formUnion(ended.subtracting(logged(IntegrationID(integration, of: receiver))))
                }
            }
        }
        gone.subtract(flush.snapshot.filter { awaited.contains($0.hash) }.map(\.slot))
    }
}

extension Place {
    /// Whether it already waits to report these alerts as news.
    fileprivate func announces(_ hashes: [UInt64]) -> Bool {
        delivery.reason.announcesFiring && Set(firing).isSuperset(of: hashes)
    }
}

extension NotifyReason {
    /// Whether the notification has firing alerts that are news to its receiver.
    fileprivate var announcesFiring: Bool {
        switch self {
        case .firstNotification, .newAlertsAdded, .noLongerMuted, .notAcknowledged, .notificationFailed: true
        case .allAlertsResolved, .someAlertsResolved, .repeatIntervalElapsed, .acknowledged, .handover,
            .unknown:
            false
        }
    }
}
