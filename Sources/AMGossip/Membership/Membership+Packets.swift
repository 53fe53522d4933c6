import AMBytes

/// Receiving and sending packets. Source: memberlist net.go.
extension Membership {
    mutating func handleDatagram(_ bytes: [UInt8], _ from: Endpoint, _ step: inout Step) {
        let content = Packet.read(bytes[...], label: settings.form.label)
        for fault in content.faults { step.log(.warn, "packet from \(from): \(fault)") }
        for message in withoutStrangers(content.messages, from: from) { take(message, from, &step) }
    }

    private mutating func take(_ message: Message, _ from: Endpoint, _ step: inout Step) {
        switch message {
        case .ping(let ping):
            guard isForThisNode(ping.node) else {
                return step.log(.warn, "got a ping for unexpected node \(ping.node) from \(from)")
            }
            reportSender(of: ping, &step)
            let asker = ping.source.endpoint ?? from
            send(.ack(Ack(sequence: ping.sequence, payload: [])), to: asker, &step)
            // If the ping comes from a node that is considered dead here, tell it so, so that it can refute
            // that.
            if let known = member(ping.source.node), known.state == .dead, known.endpoint == asker {
                let message = FailureReport(
                    incarnation: known.incarnation, node: known.name, from: settings.name)
                send(.dead(message), to: asker, &step)
            }
        case .indirectPing(let ping): relay(ping, from, &step)
        case .ack(let ack): handleAck(ack.sequence, &step)
        case .nack(let sequence):
            if probe?.sequence == sequence { probe?.nacks += 1 }
        case .suspect(let report): handleSuspect(report, &step)
        case .alive(let alive): handleAlive(alive, &step)
        case .dead(let report): handleDead(report, &step)
        case .user(let bytes): deliver(bytes, &step)
        }
    }

    /// Delivers an application message from a packet or a stream.
    mutating func deliver(_ bytes: [UInt8], _ step: inout Step) {
        counts.updatesReceived.add(bytes.count)
        step.actions.append(.deliver(bytes))
    }

    /// Whether a ping is for this node.
    func isForThisNode(_ name: NodeName) -> Bool { name.bytes.isEmpty || name == settings.name }

    /// Reports the sender of a ping if it is not a live member, because the ping shows that it runs.
    func reportSender(of ping: Ping, _ step: inout Step) {
        let name = ping.source.node
        guard !name.bytes.isEmpty, member(name)?.state.isGone != false else { return }
        step.actions.append(.notice(.pingFromNonMember(name)))
    }

    /// This node's name and address, which its pings carry so that responses reach it.
    var source: MessageSource {
        MessageSource(
            address: settings.advertised.address, port: settings.advertised.port, node: settings.name)
    }

    mutating func nextSequence() -> UInt32 {
        sequence &+= 1
        return sequence
    }

    /// Sends a message, and adds waiting messages to its packet.
    mutating func send(_ message: Message, to endpoint: Endpoint, _ step: inout Step) {
        let first = message.encoded(settings.form.dialect)
        let queued = pickQueued(behind: first.count).map(\.message)
        // Add a checksum only if the target is a member that supports it. Only the target's address is known
        // here, and members are indexed by name. So it is found only if its name is its IP address.
        let known = hasAddressNames ? member(NodeName(endpoint.address.description)) : nil
        sendPacket([first] + queued, to: endpoint, withChecksum: Self.wantsChecksum(known), &step)
    }

    /// Whether a node supports checksums.
    static func wantsChecksum(_ member: Member?) -> Bool { (member?.newestProtocol ?? 0) >= 5 }

    func sendPacket(
        _ messages: [[UInt8]], to endpoint: Endpoint, withChecksum: Bool, _ step: inout Step
    ) {
        for packet in Packet.write(messages, settings.form, withChecksum: withChecksum) {
            step.actions.append(.send(to: endpoint, packet))
        }
    }

    // MARK: Gossip

    /// Queues an application message. A message too long for a packet is dropped, because it could never be
    /// sent.
    mutating func queue(_ message: [UInt8], about subject: NodeName? = nil) {
        guard message.count + 5 + settings.form.labelOverhead <= settings.packetBudget else {
            counts.pruned += 1
            return
        }
        userQueue.add(message, about: subject)
        if userQueue.count > GossipLimits.userQueue {
            counts.pruned += UInt64(userQueue.prune(to: GossipLimits.userQueue))
        }
    }

    /// A waiting message for a packet, and how many copies of it may be sent.
    private typealias QueuedMessage = (message: [UInt8], copies: Int)

    /// Picks queued messages that fit into a packet after `length` bytes: first membership messages, then
    /// application messages.
    /// - Parameter targets: The number of nodes that get this packet.
    private mutating func pickQueued(behind length: Int, targets: Int = 1) -> [QueuedMessage] {
        let capacity = settings.packetBudget - length - 2 - settings.form.labelOverhead
        let limit = BroadcastQueue.transmitLimit(settings.membershipMultiplier, nodes: members.count)
        let first = membershipQueue.pick(capacity: capacity, overhead: 2, limit: limit, copies: targets)
        var all = zip(first.messages, first.copies).map { QueuedMessage($0, $1) }
        let rest = capacity - all.reduce(0) { $0 + $1.message.count + 2 }
        // Each message in a compound packet takes two bytes for its length, and an application message one
        // more for its type.
        guard rest > 3, !userQueue.isEmpty else { return all }
        let userLimit = BroadcastQueue.userTransmitLimit(settings.userMultiplier, nodes: liveCount)
        let second = userQueue.pick(capacity: rest, overhead: 3, limit: userLimit, copies: targets)
        for (message, copies) in zip(second.messages, second.copies) {
            for _ in 0..<copies { counts.updatesSent.add(message.count) }
            all.append((Message.user(message).encoded(settings.form.dialect), copies))
        }
        return all
    }

    /// Runs one round of gossip: sends the same queued messages to a few random nodes. memberlist, in
    /// contrast, picks the messages separately for each node.
    mutating func gossip(_ step: inout Step) {
        if membershipQueue.isEmpty && userQueue.isEmpty { return }
        let targets = nextGossipTargets(&step)
        // All targets get the same messages. If they were picked per target and the queue were long, all
        // copies of some messages would go to the same node.
        let queued = pickQueued(behind: 0, targets: targets.count)
        for (i, target) in targets.enumerated() {
            let messages = queued.filter { $0.copies > i }.map(\.message)
            if messages.isEmpty { return }
            sendPacket(
                messages, to: target.endpoint, withChecksum: Self.wantsChecksum(target), &step)
        }
    }

    /// Picks random nodes, preferring those that were not in the last round. With a purely random choice, all
    /// nodes might skip the same node.
    private mutating func nextGossipTargets(_ step: inout Step) -> [Member] {
        let now = step.now
        let drawn = randomMembers(2 * settings.gossipNodes, &step) { member in
            guard member.name != settings.name else { return false }
            switch member.state {
            case .alive, .suspect: return true
            case .dead: return now - member.changedAt <= settings.deadNodeRetention
            case .left: return false
            }
        }
        guard drawn.count > settings.gossipNodes else { return drawn }
        let last = lastGossipTargets
        let ordered = drawn.filter { !last.contains($0.name) } + drawn.filter { last.contains($0.name) }
        let targets = Array(ordered.prefix(settings.gossipNodes))
        lastGossipTargets = targets.map(\.name)
        return targets
    }
}
