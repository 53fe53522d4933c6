import AMBytes
internal import AMCore
internal import AMGossip

/// Packets and streams. The nodes exchange real bytes.
extension World {
    mutating func perform(_ action: GossipAction, _ process: ProcessID) {
        switch action {
        case .send(let to, let bytes): send(bytes, to, process)
        case .dial(let dial): self.dial(dial, process)
        case .reply(let reply): write(reply)
        case .close(let id): close(id)
        case .askState, .deliver, .deliverState, .notice, .log:
            checkers.fault("an internal action of the gossip left the engine at \(second)")
        }
    }

    mutating func handle(_ event: NetworkEvent) {
        switch event {
        case .packet(let from, let to, let bytes): packetArrives(from, to, bytes)
        case .connect(let key, let from, let to, let bytes): connect(key, from, to, bytes)
        case .piece(let connection, let toDialler, let bytes, let isLast):
            pieceArrives(connection, toDialler, bytes, isLast)
        case .transmit(let connection, let toDialler, let bytes):
            transmit(bytes, connection, toDialler: toDialler)
        case .acceptTimeout(let connection):
            if connections.connections[connection]?.isReceived == false { abandon(connection, "i/o timeout") }
        case .end(let key, let end):
            guard connections.open.remove(key) != nil, isRunning(key.process) else { return }
            turn(key.process.machine, [.gossip(.ended(key.id, end))])
        }
    }

    /// A random latency of one packet, in seconds.
    private mutating func latency() -> Double {
        if haveFaultsEnded { return 0.001 + randomSource.fraction() * 0.019 }
        return network.fastest + randomSource.fraction() * max(0, network.slowest - network.fastest)
    }

    /// The process at an address.
    private func runningProcess(_ endpoint: Endpoint) -> ProcessID? {
        for (machine, its) in machines.enumerated() where its.endpoint == endpoint {
            if let life = its.node?.life { return ProcessID(machine: machine, life: life) }
        }
        return nil
    }

    // MARK: Packets

    private mutating func send(_ bytes: [UInt8], _ to: Endpoint, _ process: ProcessID) {
        digest.add(UInt64(bytes.count) ^ UInt64(time))
        for byte in bytes.prefix(48) { digest.add(UInt64(byte)) }
        let copies = !haveFaultsEnded && randomSource.fraction() < network.duplication ? 2 : 1
        let from = SimulatedNetwork.Source(
            machine: process.machine, endpoint: machines[process.machine].endpoint)
        for _ in 0..<copies {
            if !haveFaultsEnded, randomSource.fraction() < network.loss { continue }
            guard let wait = enqueue(bytes.count, on: process.machine) else { continue }
            var delay = wait + latency()
            if !haveFaultsEnded, randomSource.fraction() < network.reordering {
                delay += randomSource.fraction()
            }
            after(delay, .network(.packet(from: from, to: to, bytes)))
        }
    }

    private mutating func packetArrives(_ from: SimulatedNetwork.Source, _ to: Endpoint, _ bytes: [UInt8]) {
        guard let process = runningProcess(to), !connections.isCut(from: from.machine, to: process.machine)
        else {
            return
        }
        turn(process.machine, [.gossip(.datagram(from: from.endpoint, bytes))])
    }

    // MARK: Streams

    private mutating func dial(_ dial: Dial, _ process: ProcessID) {
        let key = SimulatedNetwork.DialKey(process: process, id: dial.id)
        connections.open.insert(key)
        let bytes = dial.bytes
        if case .user = dial.message { messageBytes += bytes.count }
        digest.add(UInt64(bytes.count) ^ UInt64(time))
        let from = SimulatedNetwork.Source(
            machine: process.machine, endpoint: machines[process.machine].endpoint)
        if neverGossips(process.machine), case .user = dial.message {
            return after(latency(), .network(.end(key, .written)))
        }
        let timeout = Double(dial.timeout.count) / 1e9
        after(timeout, .network(.end(key, .failed("dial tcp \(dial.to): i/o timeout"))))
        // The handshake needs a round trip. A lost packet is sent again after 0.3 s.
        var delay = 3 * latency()
        while !haveFaultsEnded, randomSource.fraction() < network.loss, delay < timeout { delay += 0.3 }
        after(delay, .network(.connect(key, from: from, to: dial.to, bytes)))
        if !dial.awaitsReply { connections.oneWay[key] = dial.awaitsReceipt }
    }

    private mutating func connect(
        _ key: SimulatedNetwork.DialKey, _ from: SimulatedNetwork.Source, _ to: Endpoint, _ bytes: [UInt8]
    ) {
        let awaitsReceipt = connections.oneWay.removeValue(forKey: key)
        let expectsReply = awaitsReceipt == nil
        guard connections.open.contains(key), isRunning(key.process) else { return }
        guard let process = runningProcess(to) else {
            // A machine without a process refuses the connection. An unused address does not answer.
            if machines.contains(where: { $0.endpoint == to }) {
                after(latency(), .network(.end(key, .failed("dial tcp \(to): connection refused"))))
            }
            return
        }
        guard !connections.isCut(from: from.machine, to: process.machine),
            !connections.isCut(from: process.machine, to: from.machine)
        else { return }
        if [from.machine, process.machine].contains(connections.withoutStreams) {
            return after(latency(), .network(.end(key, .failed("dial tcp \(to): no route to host"))))
        }
        let label = Array(plan.cluster.label(isStranger: machines[process.machine].isInOtherCluster).utf8)
        let connection = connections.add(
            SimulatedNetwork.Connection(
                dialler: key, acceptor: process, awaitsReply: expectsReply,
                awaitsReceipt: awaitsReceipt == true,
                reader: .accepting(label: label)))
        if network.link != nil {
            after(10, .network(.acceptTimeout(connection: connection)))
            // The bytes are in the socket's buffer at once.
            if awaitsReceipt == false { after(0, .network(.end(key, .written))) }
            return transmit(bytes[...], connection, toDialler: false)
        }
        let last = stream(bytes, connection, toDialler: false)
        if awaitsReceipt == false { after(last + latency(), .network(.end(key, .written))) }
    }

    /// Sends bytes in parts of random sizes. Returns the time until the last part arrives, in seconds.
    private mutating func stream(_ bytes: [UInt8], _ connection: UInt64, toDialler: Bool) -> Double {
        var cuts = [0, bytes.count]
        for _ in 0..<Int(randomSource.next() % 4) {
            cuts.append(Int(randomSource.next() % UInt64(bytes.count + 1)))
        }
        cuts.sort()
        var delay = toDialler ? latency() : 0
        for (i, (begin, end)) in zip(cuts, cuts.dropFirst()).enumerated() {
            while !haveFaultsEnded, randomSource.fraction() < network.loss { delay += 0.2 }
            after(
                delay,
                .network(
                    .piece(
                        connection: connection, toDialler: toDialler, bytes[begin..<end],
                        isLast: i == cuts.count - 2)))
            delay += randomSource.fraction() * latency()
        }
        return delay
    }

    private mutating func pieceArrives(
        _ number: UInt64, _ toDialler: Bool, _ bytes: ArraySlice<UInt8>, _ isLast: Bool
    ) {
        guard let connection = connections.connections[number] else { return }
        let (dialler, acceptor) = (connection.dialler.process, connection.acceptor)
        let path = toDialler ? (acceptor.machine, dialler.machine) : (dialler.machine, acceptor.machine)
        if connections.isCut(from: path.0, to: path.1) {
            // The part is sent again until it arrives or the stream ends.
            let piece = NetworkEvent.piece(
                connection: number, toDialler: toDialler, bytes, isLast: isLast)
            return connections.open.contains(connection.dialler)
                ? after(1, .network(piece)) : abandon(number, "i/o timeout")
        }
        let id = toDialler ? connection.dialler.id : .accepted(number)
        let machine = toDialler ? dialler.machine : acceptor.machine
        var event: AMGossip.GossipEvent?
        do throws(WireError) {
            if let message = try connections.connections[number]?.reader.add(bytes) {
                event = .received(id, message)
            } else if isLast {
                event = .ended(id, .failed("unexpected EOF"))
            }
        } catch {
            event = .ended(id, .unreadable(error))
        }
        guard let event else { return }
        if toDialler {
            connections.connections[number] = nil
            guard connections.open.remove(connection.dialler) != nil else { return }
        } else {
            guard !connection.isReceived else { return }
            connections.connections[number]?.isReceived = true
            connections.connections[number]?.reader = .dialling()
            if connection.awaitsReceipt { after(latency(), .network(.end(connection.dialler, .written))) }
        }
        guard isRunning(toDialler ? dialler : acceptor) else { return }
        turn(machine, [.gossip(event)])
    }

    /// Ends a stream whose dialler gave it up. Its acceptor gets an error, if it still waits for the message.
    private mutating func abandon(_ number: UInt64, _ reason: String) {
        guard let connection = connections.connections.removeValue(forKey: number), !connection.isReceived,
            isRunning(connection.acceptor)
        else { return }
        turn(connection.acceptor.machine, [.gossip(.ended(.accepted(number), .failed(reason)))])
    }

    private mutating func write(_ reply: StreamReply) {
        guard case .accepted(let number) = reply.id, connections.connections[number] != nil else { return }
        let bytes = reply.bytes
        if network.link != nil { return transmit(bytes[...], number, toDialler: true) }
        _ = stream(bytes, number, toDialler: true)
    }

    private mutating func close(_ id: StreamID) {
        guard case .accepted(let number) = id,
            let connection = connections.connections.removeValue(forKey: number), connection.awaitsReply
        else { return }
        after(latency(), .network(.end(connection.dialler, .failed("EOF"))))
    }

    /// Ends the streams of a process that has crashed.
    mutating func breakStreams(of process: ProcessID) {
        for number in connections.connections(of: process) {
            guard let connection = connections.connections[number] else { continue }
            if connection.acceptor == process {
                connections.connections[number] = nil
                after(0.05, .network(.end(connection.dialler, .failed("connection reset by peer"))))
            } else {
                abandon(number, "connection reset by peer")
            }
        }
        // any order, what stays is a set again
        connections.open = connections.open.filter { $0.process != process }
    }
}
