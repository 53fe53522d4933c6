import AMBytes

/// Probing other nodes. Source: memberlist state.go probe, probeNode; net.go handleIndirectPing.
extension Membership {
    /// Advances the current probe, and begins the next one when it is due.
    mutating func runProbe(_ step: inout Step) {
        if let running = probe, !running.isIndirect, running.directDeadline <= step.now {
            askOthers(running, &step)
        }
        if let running = probe, running.isIndirect, running.deadline <= step.now {
            probe = nil
            evaluate(running, &step)
        }
        guard probe == nil, probeTicker.isDue(at: step.now) else { return }
        probeTicker.advance(past: step.now)
        if let target = nextTarget(&step) { begin(target, &step) }
    }

    /// Returns the next member to probe. At the end of the list, the list is pruned and shuffled.
    private mutating func nextTarget(_ step: inout Step) -> Member? {
        var looked = 0
        while looked < members.count {
            if probeIndex >= members.count {
                pruneAndShuffleMembers(&step)
                probeIndex = 0
                looked += 1
                continue
            }
            let member = members[probeIndex]
            probeIndex += 1
            if member.name != settings.name && !member.state.isGone { return member }
            looked += 1
        }
        return nil
    }

    private mutating func begin(_ target: Member, _ step: inout Step) {
        let interval = awareness.scale(settings.probeInterval)
        let ping = Ping(sequence: nextSequence(), node: target.name, source: source)
        probe = Probe(
            sequence: ping.sequence, target: target, sentAt: step.now,
            directDeadline: step.now + min(settings.probeTimeout, interval), deadline: step.now + interval)
        if target.state == .alive { return send(.ping(ping), to: target.endpoint, &step) }
        // A suspected node also gets the suspect message, so that it can refute.
        let suspect = FailureReport(incarnation: target.incarnation, node: target.name, from: settings.name)
        let messages = [Message.ping(ping), .suspect(suspect)].map { $0.encoded(settings.form.dialect) }
        sendPacket(
            messages, to: target.endpoint, withChecksum: Self.wantsChecksum(target), &step)
    }

    mutating func handleAck(_ sequence: UInt32, _ step: inout Step) {
        if let running = probe, running.sequence == sequence {
            probe = nil
            awareness.apply(-1)
            if running.isIndirect {
                step.actions.append(.notice(.pingedIndirectly(running.target.name)))
            } else {
                step.actions.append(.notice(.pinged(running.target.name, step.now - running.sentAt)))
            }
        } else if let relay = relays.removeValue(forKey: sequence) {
            send(.ack(Ack(sequence: relay.sequence, payload: nil)), to: relay.asker, &step)
        } else {
            handleNameAck(sequence, &step)
        }
    }

    /// Called when the direct ping got no response in time. Asks other members to ping the node, and also
    /// pings it on a stream.
    private mutating func askOthers(_ running: Probe, _ step: inout Step) {
        let target = running.target
        var next = running
        next.isIndirect = true
        step.log(.debug, "no answer to the ping of \(target.name) in time")
        let peers = randomMembers(settings.indirectChecks, &step) { member in
            member.name != settings.name && member.name != target.name && member.state == .alive
        }
        for peer in peers {
            let wantsNack = peer.newestProtocol >= 4
            if wantsNack { next.expectedNacks += 1 }
            let request = IndirectPing(
                sequence: running.sequence, target: target.endpoint.address, port: target.endpoint.port,
                node: target.name, wantsNack: wantsNack, source: source)
            send(.indirectPing(request), to: peer.endpoint, &step)
        }
        probe = next
        let rest = running.deadline - step.now
        if settings.pingsOnStreams && target.newestProtocol >= 3 && rest.count > 0 {
            let ping = Ping(sequence: running.sequence, node: target.name, source: source)
            let isTaken = dial(
                .ping(ping), to: target.endpoint, .probe(running.sequence), timeout: rest, &step)
            if !isTaken { step.log(.warn, "too many exchanges to ping \(target.name) on a stream") }
        }
    }

    /// Decides the outcome of a probe at its deadline.
    private mutating func evaluate(_ running: Probe, _ step: inout Step) {
        let name = running.target.name
        if running.hasRepliedOnStream {
            awareness.apply(-1)
            step.actions.append(.notice(.pingedOnlyOnStream(running.target)))
            return step.log(
                .warn,
                "was able to connect to \(name) over TCP but UDP probes failed, network may be misconfigured")
        }
        // A member that was asked to ping responds with a nack if the target is silent. A missing nack
        // suggests that this node has the problem, so each one worsens its health score. If none was
        // expected, the score worsens by one.
        awareness.apply(running.expectedNacks > 0 ? max(0, running.expectedNacks - running.nacks) : 1)
        step.log(.info, "suspect \(name) has failed, no acks received")
        handleSuspect(
            FailureReport(incarnation: running.target.incarnation, node: name, from: settings.name), &step)
    }

    /// Extends all deadlines after this node was suspended. It could not receive anything, so a missing
    /// response says nothing about a peer. Indirect pings are dropped, because their requesters have timed
    /// out.
    mutating func extendDeadlines(after span: Nanoseconds) {
        probe = nil
        relays = [:]
        relaysEnd = Nanoseconds(.max)
        // any order, each is changed on its own
        for name in suspicions.keys { suspicions[name]?.postpone(by: span) }
        for check in nameChecks.indices { nameChecks[check].postpone(by: span) }
        suspicionsEnd = suspicions.values.lazy.map(\.deadline).min() ?? Nanoseconds(.max)
    }

    // MARK: Pings for other nodes

    mutating func relay(_ request: IndirectPing, _ from: Endpoint, _ step: inout Step) {
        guard let address = request.target else {
            return step.log(.warn, "indirect ping from \(from) without a usable target")
        }
        guard relays.count < GossipLimits.relays else {
            return step.log(.warn, "too many indirect pings to take one from \(from)")
        }
        let number = nextSequence()
        let deadline = step.now + settings.probeTimeout
        relays[number] = Relay(
            asker: request.source.endpoint ?? from, sequence: request.sequence,
            wantsNack: request.wantsNack, deadline: deadline)
        relaysEnd = min(relaysEnd, deadline)
        let target = Endpoint(address, request.port == 0 ? settings.bindPort : request.port)
        send(.ping(Ping(sequence: number, node: request.node, source: source)), to: target, &step)
    }

    /// Sends a nack to the nodes whose indirect pings got no response.
    mutating func endRelays(_ step: inout Step) {
        if relaysEnd > step.now { return }
        let due = relays.filter { $0.value.deadline <= step.now }.sorted { $0.key < $1.key }
        for (number, relay) in due {
            relays[number] = nil
            if relay.wantsNack { send(.nack(relay.sequence), to: relay.asker, &step) }
        }
        relaysEnd = relays.values.lazy.map(\.deadline).min() ?? Nanoseconds(.max)
    }
}
