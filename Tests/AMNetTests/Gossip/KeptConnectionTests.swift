import AMBytes
import AMGossip
import AMMessages
import AMNet
import AMTesting
import Glibc
import Testing

@Suite(.exclusive) struct KeptConnectionTests {
    /// What a peer does with its connection after the first message.
    enum Peer: CaseIterable {
        /// As an Alertmanager.
        case closes
        case staysSilent
        case sendsSomethingElse
        case closesAfterReceipt
        /// As if its machine were gone.
        case staysSilentAfterReceipt
    }

    @Test(arguments: ["", "green"])
    func `user messages share a connection`(label: String) throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode(isReplying: true) { $0.label = Array(label.utf8) }
        try a.sendUntilConnectionIsKept(to: b, form: WireForm(label: Array(label.utf8)))
    }

    @Test func `a ping does not take a kept connection`() throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode(isReplying: true)
        try a.sendUntilConnectionIsKept(to: b)
        a.transport.perform(Sample.dial(1, Sample.ping(7), to: b.endpoint))
        #expect(a.next() == "out ack 7")
    }

    @Test(arguments: Peer.allCases)
    func `a message that gets no receipt arrives on a new connection`(peer: Peer) throws {
        let a = try TestGossipNode { $0.receiptTimeout = .milliseconds(50) }
        let listener = try SilentListener()
        let endpoint = Endpoint(a.endpoint.address, listener.port)
        var connections: [CInt] = []
        defer { for connection in connections { close(connection) } }
        for number in 1...3 {
            let message = StreamMessage.user([UInt8(number)])
            a.transport.perform(Sample.dial(UInt64(number), message, to: endpoint, awaitsReply: false))
            var ready = pollfd(fd: listener.descriptor, events: Int16(POLLIN), revents: 0)
            try #require(poll(&ready, 1, 60_000) == 1)
            let connection = accept(listener.descriptor, nil, nil)
            connections.append(connection)
            let wanted = message.encoded(Sample.form, isDialling: true)
            var bytes = [UInt8](repeating: 0, count: wanted.count)
            recv(connection, &bytes, wanted.count, CInt(MSG_WAITALL))
            #expect(bytes == wanted)
            let reply: [UInt8] =
                switch peer {
                case .closes, .staysSilent: []
                case .sendsSomethingElse: [13]
                case .closesAfterReceipt, .staysSilentAfterReceipt: [0xA5]
                }
            send(connection, reply, reply.count, CInt(MSG_NOSIGNAL))
            if peer == .closes || peer == .closesAfterReceipt { shutdown(connection, CInt(SHUT_RDWR)) }
            #expect(a.next() == "out written")
        }
        #expect(a.transport.counts.streamsOnKeptConnections == 0)
    }

    /// Sends a message whose receipt is awaited, and returns the connection on which it has arrived.
    private func sendAwaitingReceipt(
        from node: TestGossipNode, to listener: SilentListener, timeout: Nanoseconds = .seconds(120)
    ) throws -> CInt {
        var dial = Dial(
            id: .dialled(1), to: Endpoint(node.endpoint.address, listener.port), message: .user([1]),
            awaitsReply: false, timeout: timeout, form: Sample.form)
        dial.awaitsReceipt = true
        node.transport.perform(.dial(dial))
        var ready = pollfd(fd: listener.descriptor, events: Int16(POLLIN), revents: 0)
        try #require(poll(&ready, 1, 60_000) == 1)
        let connection = accept(listener.descriptor, nil, nil)
        var bytes = dial.bytes
        recv(connection, &bytes, dial.bytes.count, CInt(MSG_WAITALL))
        return connection
    }

    @Test(arguments: [
        (Peer.closes, "out written"), (.staysSilentAfterReceipt, "out written"),
        (.sendsSomethingElse, "out failed: no receipt"), (.staysSilent, "out failed: i/o timeout"),
    ])
    func `a message that awaits its receipt ends with it, with the peer's close or at the timeout`(
        peer: Peer, outcome: String
    ) throws {
        let (a, listener) = (try TestGossipNode(), try SilentListener())
        let connection = try sendAwaitingReceipt(
            from: a, to: listener, timeout: .seconds(peer == .staysSilent ? 2 : 120))
        defer { close(connection) }
        if peer == .closes { shutdown(connection, CInt(SHUT_RDWR)) }
        if peer == .staysSilentAfterReceipt { send(connection, [0xA5] as [UInt8], 1, CInt(MSG_NOSIGNAL)) }
        if peer == .sendsSomethingElse { send(connection, [13] as [UInt8], 1, CInt(MSG_NOSIGNAL)) }
        #expect(a.next() == outcome)
    }

    @Test func `a close near the timeout does not confirm a message`() throws {
        let (a, listener) = (try TestGossipNode(), try SilentListener())
        let connection = try sendAwaitingReceipt(from: a, to: listener, timeout: .seconds(3))
        let early = a.take(within: 2_000)
        close(connection)
        #expect((early.map(TestGossipNode.summary) ?? a.next())?.hasPrefix("out failed") == true)
    }

    @Test func `a peer that sends no receipts delays no message to another`() throws {
        let (a, b) = (try TestGossipNode { $0.limits.dialled = 1 }, try TestGossipNode(isReplying: true))
        let frozen = try SilentListener()
        let connection = try sendAwaitingReceipt(from: a, to: frozen)
        defer { close(connection) }
        a.transport.perform(Sample.dial(2, Sample.ping(7), to: b.endpoint))
        #expect([a.next(), a.next()] == ["out failed: too many connections", "out ack 7"])
    }

    @Test func `a message is not sent again while the peer acknowledges its bytes`() throws {
        let (a, listener) = (try TestGossipNode { $0.receiptTimeout = .seconds(2) }, try SilentListener())
        var bufferSize: CInt = 2_048
        setsockopt(
            listener.descriptor, SOL_SOCKET, SO_RCVBUF, &bufferSize, socklen_t(MemoryLayout<CInt>.size))
        let connection = try sendAwaitingReceipt(from: a, to: listener)
        defer { close(connection) }
        send(connection, [0xA5] as [UInt8], 1, CInt(MSG_NOSIGNAL))
        try #require(a.next() == "out written")

        let (message, form) = (
            StreamMessage.user(Array(repeating: 1, count: 120_000)), WireForm(isCompressing: false)
        )
        let endpoint = Endpoint(a.endpoint.address, listener.port)
        a.transport.perform(Sample.dial(2, message, to: endpoint, awaitsReply: false, form: form))
        var remaining = message.encoded(form, isDialling: true).count
        var (buffer, second) = ([UInt8](repeating: 0, count: 1_000), pollfd())
        (second.fd, second.events) = (listener.descriptor, Int16(POLLIN))
        // Waiting for a second connection between the reads makes the message take three seconds.
        while remaining > 0, poll(&second, 1, 25) == 0 {
            let count = recv(connection, &buffer, 1_000, 0)
            try #require(count > 0)
            remaining -= count
        }
        try #require(remaining == 0)
        send(connection, [0xA5] as [UInt8], 1, CInt(MSG_NOSIGNAL))
        #expect(a.next() == "out written" && a.transport.counts.streamsOnKeptConnections == 1)
    }

    @Test func `a message to a peer that has stopped fails`() throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode(isReplying: true)
        try a.sendUntilConnectionIsKept(to: b)
        b.transport.stop()
        a.transport.perform(Sample.dial(1, .user([1]), to: b.endpoint, awaitsReply: false))
        #expect(a.next()?.hasSuffix("connection refused") == true)
    }
}

extension TestGossipNode {
    /// Sends user messages, which must all arrive, until three of them needed no new connection.
    func sendUntilConnectionIsKept(to peer: TestGossipNode, form: WireForm = Sample.form) throws {
        for number in 0..<200 where transport.counts.streamsOnKeptConnections < 3 {
            let message = StreamMessage.user([UInt8(number)])
            transport.perform(
                Sample.dial(UInt64(number), message, to: peer.endpoint, awaitsReply: false, form: form))
            try #require(next() == "out written")
            // On a busy machine a receipt may be late, and an earlier message arrive again.
            var arrived = peer.next()
            while let summary = arrived, summary != "in " + Self.summary(message) { arrived = peer.next() }
            try #require(arrived != nil)
        }
        #expect(transport.counts.streamsOnKeptConnections == 3)
    }
}
