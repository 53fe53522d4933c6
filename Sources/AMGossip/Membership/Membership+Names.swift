import AMBytes

/// Handles a name that is announced at two addresses. A node that was killed and restarts at another address
/// under the same name replaces its old entry as soon as nothing responds at the old address. memberlist
/// rejects it until the old entry is removed, half a minute after the node was declared dead. If two live
/// nodes have the same name, the known node keeps it and the conflict is reported.
extension Membership {
    /// Begins a check when a known name is announced at another address.
    mutating func check(_ claim: Alive, at endpoint: Endpoint, against known: Member, _ step: inout Step) {
        let running = nameChecks.firstIndex { check in
            check.claim.node == claim.node && check.claimed.endpoint == endpoint
        }
        if let running {
            // This address is being checked already. Only count the message, because `GossipCounts.conflicts`
            // counts every one, as in memberlist.
            nameChecks[running].count += 1
            return
        }
        guard nameChecks.count < GossipLimits.nameChecks else { return }
        let isOurs = claim.node == settings.name
        let interval = max(settings.probeInterval, settings.probeTimeout * 2)
        // Choose the number of pings. A node that is dead or has left gets one. A live node gets as much time
        // to respond as a suspected node. If the name is this node's own, add one ping, so that the other
        // nodes finish their checks first. This node then need not tell them that the old address is unused.
        let asks = Int64(settings.suspicionMultiplier)
        let count = isOurs ? asks + 1 : known.state.isGone ? 1 : asks
        let check = NameCheck(
            claim, known: isOurs ? nil : .init(endpoint: known.endpoint, sequence: nextSequence()),
            claimed: .init(endpoint: endpoint, sequence: nextSequence()), asks: count, every: interval,
            from: step.now)
        nameChecks.append(check)
        ask(check, &step)
        guard settings.pingsOnStreams else { return }
        for address in [check.known, check.claimed].compactMap(\.self) {
            let ping = Ping(sequence: address.sequence, node: claim.node, source: source)
            _ = dial(
                .ping(ping), to: address.endpoint, .nameCheck(ping.sequence), timeout: interval * count, &step
            )
        }
    }

    /// Pings the name at both addresses. A node with another name does not respond. Other members also ping
    /// the old address, in case only this node cannot reach it.
    private mutating func ask(_ check: NameCheck, _ step: inout Step) {
        let name = check.claim.node
        for address in [check.known, check.claimed].compactMap(\.self) where !address.hasReplied {
            send(
                .ping(Ping(sequence: address.sequence, node: name, source: source)), to: address.endpoint,
                &step)
        }
        let old = check.known ?? check.claimed
        guard !old.hasReplied else { return }
        let peers = randomMembers(settings.indirectChecks, &step) { member in
            member.name != settings.name && member.name != name && member.state == .alive
        }
        for peer in peers {
            let request = IndirectPing(
                sequence: old.sequence, target: old.endpoint.address, port: old.endpoint.port, node: name,
                wantsNack: false, source: source)
            send(.indirectPing(request), to: peer.endpoint, &step)
        }
    }

    /// Handles the response to a ping of a name check.
    mutating func handleNameAck(_ sequence: UInt32, _ step: inout Step) {
        for index in nameChecks.indices where nameChecks[index].take(sequence) {
            if nameChecks[index].isDecided { decide(nameChecks.remove(at: index), &step) }
            return
        }
    }

    /// Repeats the pings, and decides the checks whose deadline has passed.
    mutating func runNameChecks(_ step: inout Step) {
        guard nameChecks.contains(where: { $0.nextDeadline <= step.now }) else { return }
        let due = nameChecks.filter { $0.deadline <= step.now }
        nameChecks.removeAll { $0.deadline <= step.now }
        for check in due { decide(check, &step) }
        for index in nameChecks.indices where nameChecks[index].askAt <= step.now {
            nameChecks[index].recordPings()
            ask(nameChecks[index], &step)
        }
    }

    private mutating func decide(_ check: NameCheck, _ step: inout Step) {
        let name = check.claim.node
        guard let known = member(name) else { return }
        let claimed = check.claimed.endpoint
        guard name != settings.name else {
            if check.claimed.hasReplied { return conflict(known, claimed, messages: check.count, &step) }
            return handleMove(name, from: claimed, &step)
        }
        // Change nothing if the claimed address did not respond, which means that the announcement was stale,
        // or if the node has moved again meanwhile.
        guard check.claimed.hasReplied, known.endpoint == check.known?.endpoint else { return }
        if check.known?.hasReplied == true {
            return conflict(known, claimed, messages: check.count, &step)
        }
        if !known.state.isGone {
            handleDead(FailureReport(incarnation: known.incarnation, node: name, from: settings.name), &step)
        }
        handleAlive(check.claim, isChecked: true, &step)
        handleMove(name, from: known.endpoint, &step)
    }

    /// Reports that two live nodes have the same name. The known node keeps it.
    mutating func conflict(_ known: Member, _ claimed: Endpoint, messages: UInt64, _ step: inout Step) {
        formerAddresses.removeAll { $0.address == FormerAddress(name: known.name, endpoint: claimed) }
        counts.conflicts += messages
        step.log(
            .error,
            "conflicting address for \(known.name): known \(known.endpoint), claimed \(claimed), "
                + "state \(known.state)")
        step.actions.append(.notice(.conflict(known: known, claimed: claimed)))
    }
}
