import AMBytes
import AMGossip
import AMNet
import AMTesting
import Glibc
import Testing

@Suite(.exclusive) struct KeptConnectionTests {
    /// What a peer does with its connection after the first message.
    enum Peer: CaseIterable {
        /// As an Alertmanager or an older node.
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
