import AMCore
import AMText
import Testing

/// What a node does with the silences, log entries and addresses of its peers.
@Suite struct PeerRecordTests {
    @Test func `a peer's silence without matchers mutes nothing`() {
        var scene = EngineScene(.simple(), firing: "A")
        let silence = Silence(
            id: "a", matcherSets: [], startsAt: scene.wall(0), endsAt: scene.wall(100),
            updatedAt: scene.wall(0), expiresAt: scene.wall(200))
        let state = PeerState(decoding: ClusterSnapshot(silences: [silence], entries: []).encoded())
        scene.turn([.mesh(state, isJoin: false)])
        #expect(scene.pages(until: 5, after: 0) == ["1 team +A first notification"])
    }

    @Test func `each node forwards a new log entry once, so that a lost packet causes no duplicate`() {
        var scene = ClusterScene(.simple(), count: 3) { $1.cluster?.settleTimeout = .zero }
        scene.run(to: 2)
        scene.post(["alertname": "A"], until: 1_000, to: [0])
        scene.run(to: 5)
        #expect(scene.nodes.map { $0.value.view().cluster?.counters.entriesPropagated } == [0, 1, 1])
    }

    /// The second node's timer is early by exactly the time that it waits for the first.
    @Test func `nodes that have notified at the same time do not do so again`() {
        var scene = ClusterScene(.simple(interval: 10), count: 2) { _, options in
            options.cluster?.settleTimeout = .zero
            options.cluster?.peerTimeout = .seconds(2)
        }
        for (node, second) in [(1, 2.0), (0, 4.005)] {
            scene.run(to: second)
            scene.post(["alertname": "A"], until: 1_000, to: [node])
        }
        scene.run(to: 10)
        scene.post(["alertname": "A"], until: 10, to: [0, 1])
        scene.run(to: 22)
        #expect(scene.sent.sorted() == ["15 a + -A", "5 a +A -", "5 b +A -"])
    }

    @Test func `no more failed peers are retried than the limit allows`() {
        var scene = ClusterScene(.simple())
        for number in 1...3 {
            scene.addresses["\(ClusterScene.name(number)):9094"] = ClusterScene.endpoint(number)
        }
        scene.add(peers: [1, 2, 3]) { $0.limits.failedPeers = 2 }
        scene.run(to: 1)
        #expect(scene.nodes[0].value.view().cluster?.failedPeers == 2)
    }
}
