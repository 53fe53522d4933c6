import AMCore
import AMGossip
import AMText
import Testing

/// Nodes find and lose each other, and leave the cluster.
@Suite struct MembershipTurnTests {
    private static func settled(_ count: Int, change: (Int, inout EngineOptions) -> Void = { _, _ in })
        -> ClusterScene
    {
        var scene = ClusterScene(.simple(), count: count) { number, options in
            options.cluster?.settleTimeout = .zero
            change(number, &options)
        }
        scene.run(to: 5)
        return scene
    }

    private static func peers(_ scene: ClusterScene, _ number: Int) -> Int {
        scene.nodes[number].value.view().cluster?.peers.count ?? 0
    }

    @Test func `unreachable peers are logged, and tried again`() {
        var scene = ClusterScene(.simple())
        scene.add(peers: [1])
        scene.addresses["b:9094"] = ClusterScene.endpoint(1)
        scene.run(to: 0)
        scene.restart(0)
        scene.run(to: 32)
        let view = scene.nodes[0].value.view().cluster
        #expect(view?.failedPeers == 1 && view?.counters.failedReconnections == 3)
        #expect(view?.counters.failedRefreshJoins == 1 && view?.counters.reconnections == 0)
        let lines = scene.logged(0) { $0.message.contains("join") }
        #expect(lines.filter { $0.contains("failed to join cluster") }.count == 1)
        #expect(lines.contains { $0.contains("Failed to join 10.0.0.2:9094: connection refused") })
        #expect(lines.contains { $0.contains("will retry joining cluster every 10s") })
        scene.add(peers: [])
        scene.run(to: 45)
        let later = scene.nodes[0].value.view().cluster
        #expect(later?.failedPeers == 0 && later?.counters.reconnections == 1 && Self.peers(scene, 1) == 2)
    }

    @Test func `a name without an address counts as a peer that cannot be joined`() {
        let scene = Self.settled(1) { _, options in options.cluster?.peers = ["nobody:9094"] }
        let lines = scene.logged(0) { $0.message.contains("failed to join") }
        #expect(lines.count == 1 && lines[0].contains("Failed to resolve nobody:9094: no such host"))
        var later = scene
        later.run(to: 16)
        let warned = later.logged(0) { $0.message == "refresh" && $0.level == .warn }
        #expect(warned.count == 1 && later.nodes[0].value.view().cluster?.counters.failedRefreshJoins == 1)
    }

    @Test func `a peer whose address changes is found`() {
        var scene = Self.settled(1) { _, options in options.cluster?.peers = ["moving:9094"] }
        scene.add(peers: []) { $0.cluster?.settleTimeout = .zero }
        scene.run(to: 8)
        scene.addresses["moving:9094"] = ClusterScene.endpoint(1)
        scene.run(to: 16)
        let view = scene.nodes[0].value.view().cluster
        #expect(view?.peers.count == 2 && view?.counters.refreshJoins == 1)
    }

    @Test func `a peer that failed long ago is forgotten`() {
        var scene = Self.settled(2) { _, options in
            options.cluster?.reconnectTimeout = .minutes(4)
            options.cluster?.peers = []
        }
        scene.turn(0, [.gossip(.join([ClusterScene.endpoint(1)]))])
        scene.run(to: 10)
        scene.kill(1)
        scene.run(to: 290)
        let before = scene.nodes[0].value.view().cluster?.failedPeers
        scene.run(to: 302)
        #expect(before == 1 && scene.nodes[0].value.view().cluster?.failedPeers == 0)
    }

    @Test func `a node that stops says goodbye, and a single node leaves at once`() {
        var scene = Self.settled(2)
        scene.post(["alertname": "A"], until: 1000, to: [0, 1])
        scene.run(to: 5.5)
        scene.turn(1, [.stop])
        let atOnce = scene.nodes[1].hasLeftAt
        // A silence created while the node leaves still reaches the others.
        scene.silence("B", until: 1000, at: 1)
        scene.run(to: 8)
        let left = scene.nodes[1].hasLeftAt
        scene.kill(1)
        scene.run(to: 9)
        #expect(atOnce == nil && (left.map { (5.5...7).contains($0) } ?? false))
        #expect(Self.peers(scene, 0) == 1 && scene.comments(at: 0) == ["c"])
        scene.turn(0, [.stop])
        scene.run(to: 10)
        #expect(scene.nodes[0].hasLeftAt != nil && scene.faults == [])

        var alone = EngineScene(.simple())
        let turn = alone.step([.stop])
        let isGone = turn.effects.contains { if case .hasLeft = $0 { true } else { false } }
        alone.turn([.wake])
        #expect(isGone)
    }

    @Test func `two nodes with one name cause a warning`() {
        var scene = Self.settled(2)
        scene.add(peers: [0]) { options in
            options.cluster?.gossip = GossipSettings(
                name: NodeName("b"), advertised: ClusterScene.endpoint(9))
        }
        scene.run(to: 9)
        let warnings = scene.nodes[0].value.view().cluster?.warnings ?? []
        #expect(warnings == ["another node at 10.0.0.10:9094 has the name b of the one at 10.0.0.2:9094"])
    }

    @Test func `the snapshot files of Alertmanager are written at each maintenance and at the stop`() {
        var scene = Self.settled(1) { _, options in options.exportsFiles = true }
        scene.silence("A", until: 10_000, at: 0)
        scene.run(to: 901)
        let first = scene.nodes[0].exports.map(\.silences.count)
        scene.turn(0, [.stop])
        #expect(first == [1] && scene.nodes[0].exports.count == 2)
    }

    @Test func `the view has the counters of the cluster`() {
        var scene = Self.settled(3)
        scene.silence("A", until: 10_000, at: 0)
        scene.run(to: 60)
        let view = scene.nodes[0].value.view().cluster
        #expect(view?.gossip.joined == 3 && view?.healthScore == 0 && view?.isReady == true)
        #expect(view?.counters.pings.keys.map(\.description).sorted() == ["b", "c"])
        #expect((view?.counters.pings.values.reduce(0) { $0 + $1.count } ?? 0) > 40)
        #expect((view?.gossip.updatesSent.count ?? 0) > 0 && (view?.gossip.statesReceived.count ?? 0) > 0)
    }
}
