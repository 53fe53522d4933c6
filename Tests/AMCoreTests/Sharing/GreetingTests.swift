import AMGossip
import AMText
import Testing

@testable import AMCore

/// The handshake of a node that has the ID 5 and the configuration 1.
@Suite struct GreetingTests {
    private static let peer = NodeName("b")

    /// The only other member has started with the configuration 2.
    private static func installation() -> Installation {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.installation, options.limits.sharing.peers) = (5, 2)
        var installation = Installation(options, at: EngineScene.epoch.wall)
        installation.nodes = [
            Installation.Node(
                name: peer, endpoint: ClusterScene.endpoint(1), configuration: 2)
        ]
        return installation
    }

    @Test func `a stranger is greeted once in each round, and again if it returns with another ID`() {
        var installation = Self.installation()
        var counts = [7, 7, 8].map { installation.receive(from: Self.peer, id: $0)?.greetings.count }
        installation.beginRound()
        counts.append(installation.review(configuration: 1).greetings.count)
        #expect(counts == [1, 0, 1, 1])
    }

    @Test func `the greeting of a known peer is answered at once`() {
        var installation = Self.installation()
        _ = installation.receive(from: Self.peer, id: 5)
        let result = installation.receive(from: Self.peer, id: 5, greeting: .running(since: .epoch))
        #expect(result?.greetings.map(\.1) == [.accepts(5)])
    }

    @Test func `a stranger becomes a peer with its first message after a reload to the same file`() {
        var installation = Self.installation()
        let peers = [2, 1].map { installation.receive(from: Self.peer, id: 7, configuration: $0)?.peers }
        #expect(peers == [[], [Self.peer]])
    }

    @Test func `nodes that are gone do not use up the room for new ones`() {
        var installation = Self.installation()
        for name in ["gone-1", "gone-2"] { _ = installation.receive(from: NodeName(name), id: 5) }
        installation.beginRound()
        let result = installation.receive(from: Self.peer, id: 5)
        #expect(result?.peers == [Self.peer])
    }
}

extension Installation {
    /// Returns the result of the review, or nil if the message causes none.
    fileprivate mutating func receive(
        from name: NodeName, id: UInt64, configuration: UInt64 = 2, greeting: PeerMessage.Greeting? = nil
    ) -> (peers: [NodeName], greetings: [(NodeName, PeerMessage.Greeting)])? {
        var message = PeerMessage(from: name)
        (message.installation, message.configuration, message.greeting) = (id, configuration, greeting)
        return recordMessage(message) ? review(configuration: 1) : nil
    }
}
