import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Offers bring new annotations to every node, although no periodic comparison repairs anything.
struct OfferDeliveryTests {
    /// Nodes at second 5 that send no heartbeats, and so make no periodic comparisons.
    static func nodes(
        _ count: Int, settings: Settings = .simple(wait: 600), tune: (inout EngineOptions) -> Void = { _ in }
    ) -> SharingNetwork {
        var network = SharingNetwork(settings: settings)
        for _ in 0..<count { addNode(to: &network, tune: tune) }
        network.run(to: 5)
        return network
    }

    private static func addNode(to network: inout SharingNetwork, tune: (inout EngineOptions) -> Void) {
        network.add(
            "node-\(network.nodes.count)",
            options: {
                ($0.limits.sharing.heartbeat, $0.limits.sharing.unreachableAfter) = (.hours(1), .hours(3))
                tune(&$0)
            })
    }

    /// Passes a message to the first node, and returns the messages that it sends in that turn.
    @discardableResult
    static func deliver(_ message: PeerMessage, in network: inout SharingNetwork) -> [PeerMessage] {
        var message = message
        message.wall = network.wall(network.seconds)
        let part = ClusterCodec.encodePart(
            key: PeerMessage.key, data: message.encoded())
        let now = Now(wall: message.wall, steady: SteadyTime(nanoseconds: network.now + 1_000_000_000))
        let turn = network.nodes[0].turn([.gossip(.received(.accepted(9_000), .user(part)))], at: now)
        return turn.effects.compactMap { effect in
            guard case .gossip(.dial(let dial)) = effect, case .user(let bytes) = dial.message else {
                return nil
            }
            return try? PeerMessage(parsing: ClusterCodec.decodePart(bytes).data)
        }
    }

    private static let new = [#"A {value="new"}"#]

    /// Nodes at second 6, which have the alert `A` with the value `old`.
    private static func withOldValue(
        _ count: Int, until end: Double = 9_000, tune: (inout EngineOptions) -> Void = { _ in }
    ) -> SharingNetwork {
        var network = nodes(count, tune: tune)
        network.keepsMessages = true
        network.post("A", to: 0, from: 5, until: end, annotations: ["value": "old"])
        network.run(to: 6)
        return network
    }

    private static func post(_ value: String, to node: Int, _ network: inout SharingNetwork) {
        network.post("A", to: node, from: 5, until: 9_000, annotations: ["value": value])
    }

    @Test func `an offer is repeated for the one peer that has not responded`() {
        var network = Self.withOldValue(3)
        network.nodes[2].group = 1
        for node in 0..<2 { Self.post("new", to: node, &network) }
        network.run(to: 13)
        network.nodes[2].group = 0
        network.run(to: 25)
        #expect(network.names(2) == Self.new)
    }

    @Test func `offers end when the posts end`() {
        var network = Self.withOldValue(2)
        for second in [6, 8.5, 11] {
            network.run(to: second)
            Self.post("old", to: 0, &network)
        }
        network.run(to: 17.5)
        let before = network.streams
        network.run(to: 30)
        #expect(network.streams == before && network.nodes[0].value.tableSizes.sharingBacklog == 0)
    }

    @Test func `a refresh that leaves first does not replace the offer`() {
        var network = Self.withOldValue(2, until: 8)
        Self.post("new", to: 0, &network)
        network.run(to: 13)
        #expect(network.names(1) == Self.new)
    }

    @Test func `a peer that returns from a partition is offered what was never sent`() throws {
        var network = Self.withOldValue(2) {
            $0.cluster?.gossip.probeInterval = .seconds(1)
            $0.cluster?.reconnectInterval = .seconds(2)
        }
        network.nodes[1].group = 1
        Self.post("new", to: 0, &network)
        network.run(to: 23)
        try #require(network.nodes[0].value.view().cluster?.peers.count == 1)
        network.nodes[1].group = 0
        network.run(to: 42)
        #expect(network.names(1) == Self.new)
    }

    @Test func `annotations that wait for their offer still arrive when a node joins`() {
        var network = Self.withOldValue(2)
        Self.post("new", to: 0, &network)
        Self.addNode(to: &network) { _ in }
        network.run(to: 13)
        #expect((0..<3).map(network.names) == [Self.new, Self.new, Self.new])
    }

    /// The offer is due at second 10.
    @Test(arguments: [9.0, 11])
    func `a node that leaves sends the annotations whose offer waits or was lost`(stopsAt: Double) {
        var network = Self.withOldValue(2)
        network.brokenStreams = 1_000
        Self.post("new", to: 0, &network)
        network.run(to: stopsAt)
        network.brokenStreams = 0
        network.stop(0)
        #expect(network.names(1) == Self.new)
    }

    @Test func `an offer confirms an unconfirmed alert whose announcement was lost`() {
        var network = Self.nodes(2)
        network.brokenStreams = 1_000
        network.post("A", to: 1, from: 5, until: 8)
        network.run(to: 6)
        network.kill(1)
        network.run(to: 10)
        network.brokenStreams = 0
        network.start(1)
        for (second, broken) in [(13.0, 1_000), (14, 0)] {
            network.run(to: second)
            network.brokenStreams = broken
            network.post("A", to: 0, from: 5, until: 900)
        }
        network.run(to: 21)
        #expect(network.listed(1) == ["A 5.0 900.0 {}"])
    }

    /// At second 20, a peer offers the annotations that the node has, and then others. A post in the future
    /// counts as one that has just happened.
    @Test(arguments: [(15, 10, false), (15, 17, true), (9_000, 21, true)] as [(Double, Double, Bool)])
    func `other annotations are requested only if they are newer than the last post of the node's own`(
        ownPostedAt: Double, otherPostedAt: Double, isRequested: Bool
    ) throws {
        var network = Self.withOldValue(2)
        network.run(to: 20)
        let record = try #require(
            network.messages.flatMap { try PeerMessage(parsing: $0.data).records }.first)
        let own = try #require(record.registers.first).details
        let requests = [(own, ownPostedAt), (own ^ 1, otherPostedAt)].map { details, second in
            var message = PeerMessage(from: NodeName("node-1"))
            let postedAt = HybridStamp(network.wall(second)).wall
            message.offers = [.init(fingerprint: record.fingerprint, details: details, postedAt: postedAt)]
            message.offerNumber = UInt64(second)
            return Self.deliver(message, in: &network).contains { $0.accepted == [record.fingerprint] }
        }
        #expect(requests == [false, isRequested])
    }
}
