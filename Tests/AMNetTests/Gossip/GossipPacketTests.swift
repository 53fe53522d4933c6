import AMBytes
import AMGossip
import AMMessages
import AMNet
import AMTesting
import Glibc
import Testing

@Suite(.exclusive) struct GossipPacketTests {
    @Test func `packets are exchanged for every kind of listen address`() throws {
        let v4 = try TestGossipNode()
        let all = try TestGossipNode(host: "0.0.0.0")
        let every = try TestGossipNode(host: "")
        let one: [UInt8] = [1, 2, 3]
        let largest = [UInt8](repeating: 5, count: 65_507)
        v4.transport.perform(.send(to: all.endpoint, one))
        let first = all.take()
        all.transport.perform(.send(to: v4.endpoint, largest))
        let second = v4.take()
        all.transport.perform(.send(to: every.endpoint, one))
        var senders: [Endpoint] = []
        for event in [first, second] { if case .datagram(let from, _)? = event { senders.append(from) } }
        #expect(senders == [v4.endpoint, all.endpoint])
        #expect(
            [second.map(TestGossipNode.summary), every.next()] == [
                "packet 65507: [5, 5, 5, 5, 5, 5, 5, 5]", "packet 3: [1, 2, 3]",
            ])
    }

    @Test(.enabled(if: (try? TestGossipNode(host: "::1")) != nil, "the machine has no IPv6"))
    func `packets and streams work over IPv6`() throws {
        let (a, b) = (try TestGossipNode(host: "::1"), try TestGossipNode(host: "::1"))
        a.transport.perform(.send(to: b.transport.boundEndpoint, [7]))
        let packet = b.next()
        a.transport.perform(Sample.dial(1, Sample.ping(5), to: b.transport.boundEndpoint))
        let stream = b.next()
        // An IPv6-only socket cannot reach IPv4 addresses, and keeps working.
        a.transport.perform(.send(to: try TestGossipNode().endpoint, [8]))
        #expect([packet, stream] == ["packet 1: [7]", "in ping 5"])
    }

    @Test func `packets beyond the limit are dropped and counted`() async throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode { $0.limits.waitingPackets = 8 }
        for number in 0..<50 { a.transport.perform(.send(to: b.endpoint, [UInt8(number)])) }
        var seen = (0..<8).map { _ in b.next() }
        try await pollWhile { b.transport.counts.packetsDropped < 42 }
        b.transport.didHandlePackets(8)
        a.transport.perform(.send(to: b.endpoint, [99]))
        seen.append(b.next())
        #expect(seen == (0..<8).map { "packet 1: [\($0)]" } + ["packet 1: [99]"])
        #expect(b.transport.counts.packetsDropped == 42)
    }

    @Test func `a packet that the system refuses is counted`() throws {
        let a = try TestGossipNode()
        a.transport.perform(.send(to: a.endpoint, [UInt8](repeating: 0, count: 70_000)))
        #expect(a.transport.counts.datagramsUnsent == 1)
    }

    @Test func `packets and streams share a free port, and a port in use is an error`() throws {
        let a = try TestGossipNode()
        var settings = GossipTransportSettings(host: "127.0.0.1", port: a.port)
        var text = "none"
        do throws(GossipTransportError) { _ = try GossipTransport(settings) } catch { text = error.text }
        settings.host = "192.0.2.1"
        var second = "none"
        do throws(GossipTransportError) { _ = try GossipTransport(settings) } catch { second = error.text }
        let beginning =
            "create memberlist: could not set up network transport: failed to obtain an address: "
            + "failed to start TCP listener on "
        #expect(
            [text, second] == [
                beginning + "\"127.0.0.1\" port \(a.port): listen tcp 127.0.0.1:\(a.port): bind: "
                    + "address already in use",
                beginning + "\"192.0.2.1\" port \(a.port): listen tcp 192.0.2.1:\(a.port): bind: "
                    + "cannot assign requested address",
            ])
    }

    @Test func `a stopped transport does nothing, and can be stopped again`() throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode()
        a.transport.stop()
        a.transport.stop()
        a.transport.perform(.send(to: b.endpoint, [1]))
        a.transport.perform(Sample.dial(1, Sample.ping(1), to: b.endpoint))
        let unused = try GossipTransport(GossipTransportSettings(host: "127.0.0.1", port: 0))
        unused.stop()
        let again = try GossipTransport(
            GossipTransportSettings(host: "127.0.0.1", port: unused.boundEndpoint.port))
        #expect(again.boundEndpoint == unused.boundEndpoint)
    }
}
