import AMCore
import AMGossip
import AMText
import Testing

/// A node is ready when it has the cluster's state.
@Suite struct ReadinessTests {
    /// The node `a`, at second 20, with a silenced alert.
    private static func running() -> ClusterScene {
        var scene = ClusterScene(.simple(wait: 1, interval: 10))
        scene.add(peers: []) { $0.cluster?.sharesAlerts = true }
        scene.silence("A", until: 1000, at: 0)
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 20)
        return scene
    }

    /// Runs until the newest node is ready, and returns that second.
    private static func awaitReady(_ scene: inout ClusterScene) -> Int {
        while scene.nodes.last?.value.hasClusterState == false, scene.seconds < 200 {
            scene.run(to: scene.seconds + 0.01)
        }
        return Int(scene.seconds)
    }

    /// How often each node has warned that it became ready without the alerts.
    private static func warnings(_ scene: ClusterScene) -> [Int] {
        scene.nodes.indices.map { node in
            scene.logged(node) { $0.level == .warn && $0.message.contains("cluster port over TCP") }.count
        }
    }

    @Test(arguments: [1_000_000, 200_000_000] as [Int64])
    func `a node that is ready has the silences and the alerts`(latency: Int64) {
        var scene = Self.running()
        scene.latency = latency
        scene.add(peers: [0]) { $0.cluster?.sharesAlerts = true }
        #expect(Self.awaitReady(&scene) <= 22)
        #expect(scene.comments(at: 1) == ["c"] && scene.nodes[1].value.view().alertCount == 1)
        #expect(Self.warnings(scene) == [0, 0])
    }

    /// The node `a`, at second 20, with 40 alerts that take four steps of a comparison.
    private static func withManyAlerts() -> ClusterScene {
        var scene = ClusterScene(.simple(wait: 500))
        scene.settings.contentHash = 1
        scene.add(peers: []) {
            $0.cluster?.sharesAlerts = true
            $0.limits.sharing.marksPerStep = 10
        }
        for number in 0..<40 { scene.post(["alertname": "A\(number)"], until: 1000, to: [0]) }
        scene.run(to: 20)
        return scene
    }

    /// With another configuration, the nodes first exchange greetings.
    @Test(arguments: [1, 2] as [UInt64])
    func `far from its peer a node is ready only after the last step`(configuration: UInt64) {
        var scene = Self.withManyAlerts()
        (scene.streamDelay, scene.settings.contentHash) = (1_200_000_000, configuration)
        scene.add(peers: [0]) { $0.cluster?.sharesAlerts = true }
        #expect(Self.awaitReady(&scene) < 60)
        #expect(scene.nodes[1].value.view().alertCount == 40)
    }

    @Test func `a peer that is new itself does not make a node ready`() {
        var scene = Self.withManyAlerts()
        scene.unheard = [0]
        for _ in 1...2 { scene.add(peers: [0, 1, 2]) { $0.cluster?.sharesAlerts = true } }
        scene.run(to: 25)
        #expect(scene.nodes.map(\.value.hasClusterState) == [true, false, false])
        scene.unheard = []
        #expect(Self.awaitReady(&scene) < 35)
        #expect(scene.nodes[2].value.view().alertCount == 40)
        #expect(Self.warnings(scene) == [0, 0, 0])
    }

    @Test func `the wait for alerts ends at the settle timeout with one warning, and delays no page`() {
        var scene = Self.running()
        scene.unheard = [0]
        scene.add(peers: [0]) { $0.cluster?.sharesAlerts = true }
        scene.post(["alertname": "B"], until: 1000, to: [1])
        scene.run(to: 50)
        #expect(scene.sent.count == 1 && Self.warnings(scene) == [0, 0])
        #expect(Self.awaitReady(&scene) == 80)
        scene.run(to: 150)
        #expect(Self.warnings(scene) == [0, 1])
    }

    @Test func `alerts that a node rejects do not keep it from being ready`() {
        var scene = Self.withManyAlerts()
        scene.add(peers: [0]) {
            $0.cluster?.sharesAlerts = true
            $0.totalAlertLimit = 5
        }
        #expect(Self.awaitReady(&scene) == 20)
        #expect(scene.nodes[1].value.view().alertCount < 40)
    }

    @Test func `nodes without alerts, and nodes that restart together, are ready within a second`() {
        var scene = ClusterScene(.simple(), count: 3) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 0.9)
        #expect(scene.nodes.allSatisfy { $0.value.hasClusterState })
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 20)
        for node in 0..<3 { scene.kill(node) }
        for node in 0..<3 { scene.restart(node) }
        scene.run(to: 20.9)
        #expect(scene.nodes.allSatisfy { $0.value.hasClusterState } && Self.warnings(scene) == [0, 0, 0])
    }

    @Test(arguments: [[], [0], [0, 1, 2]], [false, true])
    func `a lone node and the first of a cluster are not held up`(peers: [Int], hasAddress: Bool) {
        var scene = ClusterScene(.simple())
        if hasAddress { scene.addresses["b:9094"] = ClusterScene.endpoint(1) }
        scene.add(peers: peers)
        #expect(Self.awaitReady(&scene) == 0 && Self.warnings(scene) == [0])
    }

    @Test func `while lookups time out a node is not ready, and does not page without the silences`() {
        var scene = Self.running()
        scene.lookupsTimeOut = true
        scene.add(peers: [0])
        scene.post(["alertname": "A"], until: 1000, to: [1])
        scene.run(to: 65)
        #expect(!scene.nodes[1].value.hasClusterState)
        scene.lookupsTimeOut = false
        #expect(Self.awaitReady(&scene) == 68)
        #expect(scene.comments(at: 1) == ["c"])
        scene.run(to: 200)
        #expect(scene.sent == [] && scene.faults == [])
    }

    @Test func `while lookups time out a node with a journal pages, but is not ready`() {
        var scene = Self.running()
        scene.add(peers: [0])
        scene.run(to: 40)
        for node in [0, 1] { scene.kill(node) }
        scene.lookupsTimeOut = true
        scene.restart(1)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 1000, to: [1]) }
        scene.run(to: 70)
        #expect(scene.sent == ["65 b +B -"])
        #expect(Self.awaitReady(&scene) == 100)
    }

    @Test func `the wait for lookups ends at the settle timeout, and the node pages and joins later`() {
        var scene = Self.running()
        scene.lookupsTimeOut = true
        scene.add(peers: [0])
        scene.post(["alertname": "B"], until: 1000, to: [1])
        #expect(Self.awaitReady(&scene) == 80)
        scene.run(to: 100)
        #expect(scene.sent == ["80 b +B -"])
        scene.lookupsTimeOut = false
        scene.run(to: 150)
        #expect(scene.comments(at: 1) == ["c"] && scene.faults == [] && Self.warnings(scene) == [0, 0])
    }

    @Test func `while lookups time out a node whose journal has no silence pages too`() {
        var scene = ClusterScene(.simple(wait: 20), count: 2)
        scene.kill(1)
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.lookupsTimeOut = true
        scene.restart(0)
        scene.run(to: 30)
        #expect(scene.sent == ["25 a +A -"])
    }

    @Test func `a turn says that the node lacks the cluster's state`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        let gossip = GossipSettings(name: NodeName("a"), advertised: ClusterScene.endpoint(0))
        options.cluster = ClusterSettings(gossip: gossip, peers: ["b:9094"])
        var scene = EngineScene(.simple(), options: options)
        let turn = scene.step([.wake])
        #expect(!turn.hasClusterState)
    }
}
