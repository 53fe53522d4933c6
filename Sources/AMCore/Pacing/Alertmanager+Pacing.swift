internal import AMText

/// Passes inputs to pacing and performs its actions, and the stage at which deliveries take places.
extension Alertmanager {
    mutating func tellPacing(_ input: PacingInput) {
        for action in pacing.handle(input, tables, at: now, peerWait: peerWait) { perform(action) }
    }

    private mutating func perform(_ action: PacingAction) {
        switch action {
        case .wake(let line, let due): timers.add(.line(index: line), at: due)
        case .call(let id, let ticket):
            beginFlush(ticket.group, for: id)
            tellPacing(.called(ticket))
        case .flush(let at): schedule(at, in: .zero)
        case .placesChanged(let at):
            tables.groups[at].isInLine = !pacing.table.places(of: at).isEmpty
            writeGroup(at)
        case .owesEnd(let owes, let id, let at):
            tables.groups[at].missed.removeAll { $0 == id }
            if owes { tables.groups[at].missed.append(id) }
        case .countFailure(let id, let reason):
            counters[id].failed[reason, default: 0] += 1
            counters[id].notifications += 1
        case .tellOnCall(let input): tellOnCall(input)
        }
    }

    /// How much longer than the pause this node waits after another one has delivered.
    var peerWait: GoDuration {
        guard let cluster, cluster.peers.count > 1 else { return .zero }
        return turnWait + cluster.settings.peerTimeout
    }

    /// No place is called while alerts change groups, or the node does not know what its peers have sent.
    mutating func lineIsDue(_ line: Int) {
        guard regrouping == nil, cluster?.isHoldingNotifications != true else {
            return timers.add(.line(index: line), at: now.steady + options.limits.reviewDelay)
        }
        tellPacing(.lineIsDue(line))
    }

    /// The stage: gives a delivery a place, unless its line is free. What is only logged needs none.
    mutating func waitForPause(_ flush: inout Flush, _ i: Int) -> StageResult {
        guard pacing.hasLines else { return .pass }
        let (id, group) = (flush.deliveries[i].id, flush.group)
        guard pacing.paces(id), !flush.sentPositions(of: i).isEmpty else { return .pass }
        flush.deliveries[i].resume(pacing.table.place(of: group, id)?.delivery, at: flush.startedAt.wall)
        if pacing.admits(id, group: group, at: now.steady, peerWait: peerWait) {
            tellPacing(.attemptBegins(id, group: group))
            return .pass
        }
        let firing = flush.hashes(i, resolved: false)
        if flush.deliveries[i].beginsEscalation { tellOnCall(.pageBegins(group: group, hashes: firing)) }
        tellPacing(.waits(flush.deliveries[i], group: group, firing: firing, afterFailure: false))
        return .leaveInLine
    }

    /// Tells the line of a delivery how its attempt has ended.
    mutating func paceAfter(_ outcome: DeliveryOutcome, of delivery: Delivery) {
        guard pacing.paces(delivery.id) else { return }
        switch outcome.result {
        case .delivered: tellPacing(.delivered(delivery.id))
        case .failed(_, _, let reason) where reason == .contextCanceled || outcome.wasTooLate:
            tellPacing(.attemptWithdrawn(delivery.id))
        case .failed:
            let wait = pacing.wait(after: outcome, of: delivery.id, members: cluster?.peers.count ?? 1)
            let retryAt = ownSlot(from: now.steady + wait, notBefore: now.steady)
            tellPacing(.attemptFailed(delivery, retryAt: retryAt))
        }
    }

    /// Gives a delivery whose attempt has failed the last place.
    mutating func retryInLine(_ flush: inout Flush, _ i: Int) {
        flush.deliveries[i].state = .inLine
        let firing = flush.hashes(i, resolved: false)
        tellPacing(.waits(flush.deliveries[i], group: flush.group, firing: firing, afterFailure: true))
    }
}
