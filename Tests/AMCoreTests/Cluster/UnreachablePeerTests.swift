import AMBytes
import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

struct UnreachablePeerTests {
    private static func warnings(_ scene: ClusterScene, _ node: Int) -> [String] {
        (scene.nodes[node].value.view().cluster?.warnings ?? ["no cluster"])
            .filter { $0.contains(UnreachablePeers.symptom) }
    }

    /// The seconds at which a node has logged the warning, or with `.info` its end.
    private static func logged(_ scene: ClusterScene, _ node: Int, _ level: LogLevel = .warn) -> [Double] {
        scene.nodes[node].logs
            .filter { $0.line.level == level && $0.line.message.contains(UnreachablePeers.symptom) }.map(\.at)
    }

    /// The seconds at which a node has seen a member go.
    private static func departures(of name: String, _ scene: ClusterScene, _ node: Int) -> [Double] {
        scene.logged(node) { $0.message == "peer left" }.filter { $0.contains("peer=\(name) ") }
            .compactMap { Double($0.prefix { $0 != " " }) }
    }

    private static func gossip(_ name: String, at number: Int) -> GossipSettings {
        GossipSettings(name: NodeName(name), advertised: ClusterScene.endpoint(number))
    }

    /// Nodes that list each other at addresses that work. Those in `wrong` advertise 10.0.0.101, 10.0.0.102
    /// and so on, or with `isOneAddress` all the first of these, as the only containers of their hosts do.
    private static func scene(
        count: Int = 2, wrong: [Int], isOneAddress: Bool = false,
        change: (Int, inout EngineOptions) -> Void = { _, _ in }
    ) -> ClusterScene {
        var scene = ClusterScene(.simple(), count: count) { node, options in
            options.cluster?.sharesAlerts = true
            // When a peer rejoins is random. The times below are those of the scene's seed without the messages
            // that request expired alerts.
            options.resolveGrace = .zero
            if wrong.contains(node) {
                options.cluster?.gossip = gossip(ClusterScene.name(node), at: isOneAddress ? 100 : 100 + node)
            }
            change(node, &options)
        }
        for node in wrong { scene.listening[node] = ClusterScene.endpoint(node) }
        return scene
    }

    // MARK: The warning

    @Test(arguments: [(true, true), (true, false), (false, false)], [false, true])
    func `nodes that advertise unreachable addresses warn once and lastingly`(
        shares: (Bool, Bool), isOneAddress: Bool
    ) {
        var scene = Self.scene(wrong: [0, 1], isOneAddress: isOneAddress) {
            $1.cluster?.sharesAlerts = $0 == 0 ? shares.0 : shares.1
        }
        let warning =
            "b at 10.0.0.\(isOneAddress ? 101 : 102):9094 keeps joining but answers no probe, so it misses alerts"
            + " and notifications may be sent twice: set its --cluster.advertise-address to an address that all"
            + " nodes can reach"
        for second in stride(from: 45.0, through: 400, by: 5) {
            scene.run(to: second)
            #expect(Self.warnings(scene, 0) == [warning] && Self.warnings(scene, 1).count == 1, "\(second)")
        }
        #expect(Self.logged(scene, 0).count == 1 && Self.logged(scene, 0, .info) == [] && scene.faults == [])
    }

    @Test(arguments: [[2], [1, 2], [0, 1, 2]])
    func `only the nodes with wrong addresses are named`(wrong: [Int]) {
        var scene = Self.scene(count: 3, wrong: wrong)
        scene.run(to: 150)
        let named = Self.warnings(scene, 0).map { String($0.prefix(1)) }
        #expect(named == wrong.filter { $0 != 0 }.map(ClusterScene.name))
    }

    /// `b` returns with each of its push/pulls. By then `a` has forgotten its death, so `b` refutes nothing.
    @Test(arguments: [false, true])
    func `a node that nobody lists is reported too`(losesPackets: Bool) {
        var scene = Self.scene(wrong: [1]) { if $0 == 0 { $1.cluster?.peers = [] } }
        scene.lossOneIn = losesPackets ? 1 : 0
        scene.run(to: 150)
        #expect(Self.warnings(scene, 0).count == 1)
        #expect(Self.logged(scene, 0) == Array(Self.departures(of: "b", scene, 0).dropFirst().prefix(1)))
    }

    /// Like an Alertmanager, a shadow has no metadata.
    @Test func `a member that is not an AMServer node is reported too`() {
        var scene = Self.scene(wrong: [1]) { if $0 == 1 { $1.shadow = ShadowOptions(warmUp: .zero) } }
        scene.run(to: 150)
        #expect(Self.warnings(scene, 0).count == 1)
    }

    // MARK: Its end

    @Test(arguments: [false, true]) func `the warning ends when the member answers`(isRestarted: Bool) {
        var scene = Self.scene(wrong: [1])
        scene.run(to: 60)
        #expect(Self.warnings(scene, 0).count == 1)
        scene.listening = [:]
        if isRestarted { scene.restart(1) { $0.cluster?.gossip = Self.gossip("b", at: 1) } }
        scene.run(to: 100)
        #expect(Self.warnings(scene, 0) == [] && Self.logged(scene, 0, .info).count == 1)
        #expect(scene.nodes[0].value.view().cluster?.peers.count == 2)
    }

    @Test func `the warning ends after five minutes of absence`() throws {
        var scene = Self.scene(wrong: [1])
        scene.run(to: 60)
        scene.kill(1)
        scene.run(to: 100)
        let end = try #require(Self.departures(of: "b", scene, 0).last) + 300
        scene.run(to: end - 1)
        #expect(Self.warnings(scene, 0).count == 1)
        scene.run(to: end + 1)
        #expect(Self.warnings(scene, 0) == [] && Self.logged(scene, 0, .info).count == 1)
    }

    @Test func `a member that has answered at one address is reported at another`() {
        var scene = Self.scene(wrong: [])
        scene.run(to: 10)
        scene.kill(1)
        scene.run(to: 70)
        scene.listening[1] = ClusterScene.endpoint(1)
        scene.restart(1) { $0.cluster?.gossip = Self.gossip("b", at: 101) }
        scene.run(to: 300)
        #expect(Self.warnings(scene, 0).count == 1)
        #expect(Self.logged(scene, 0) == Array(Self.departures(of: "b", scene, 0).dropFirst(2).prefix(1)))
    }

    @Test func `no more peers are remembered than the limit allows`() {
        var scene = Self.scene(count: 4, wrong: [1, 2, 3]) { if $0 == 0 { $1.limits.failedPeers = 3 } }
        scene.run(to: 150)
        // The node itself takes one place.
        #expect(Self.warnings(scene, 0).count == 2)
    }

    // MARK: Ordinary troubles

    private static func expectNoWarning(
        _ scene: ClusterScene, sourceLocation: SourceLocation = #_sourceLocation
    ) {
        #expect(scene.nodes.indices.flatMap { logged(scene, $0) } == [], sourceLocation: sourceLocation)
    }

    /// Each new process hears of nodes that were killed just before, and declares them dead without an answer.
    @Test(.long, arguments: ["same", "name", "address", "both"], [(true, 0.5), (true, 8), (false, 3)])
    func `replacements and rollouts cause no warning`(changes: String, pace: (isKilled: Bool, gap: Double)) {
        var scene = Self.scene(count: 3, wrong: [])
        scene.run(to: 10)
        for round in 1...3 {
            for node in 0..<3 {
                if pace.isKilled { scene.kill(node) } else { scene.stop(node) }
                let name = ClusterScene.name(node) + (["name", "both"].contains(changes) ? "\(round)" : "")
                let place = node + (["address", "both"].contains(changes) ? 10 * round : 0)
                scene.addresses["\(ClusterScene.name(node)):9094"] = ClusterScene.endpoint(place)
                scene.restart(node) { $0.cluster?.gossip = Self.gossip(name, at: place) }
                scene.run(to: scene.seconds + pace.gap)
            }
        }
        scene.run(to: scene.seconds + 90)
        Self.expectNoWarning(scene)
    }

    /// `b` starts during the first pause of `c`, so `c` has never answered it when it is first declared dead.
    @Test(.long, arguments: [12.0, 70], [false, true])
    func `pauses and partitions cause no warning`(length: Double, isPartition: Bool) {
        var scene = Self.scene(count: 3, wrong: [])
        scene.run(to: 10)
        for round in 0..<3 {
            if isPartition { scene.move(2, to: 1) } else { scene.pause(2) }
            if round == 0 { scene.replace(1) }
            scene.run(to: scene.seconds + length)
            if isPartition { scene.move(2, to: 0) } else { scene.resume(2) }
            scene.run(to: scene.seconds + 20)
        }
        #expect(Self.departures(of: "c", scene, 1).count >= 2)
        Self.expectNoWarning(scene)
    }

    @Test(.long) func `a killed node that a paused peer lists again causes no warning`() {
        var scene = Self.scene(count: 3, wrong: [])
        scene.run(to: 10)
        scene.pause(2)
        scene.restart(1) { $0.cluster?.gossip = Self.gossip("b1", at: 1) }
        scene.run(to: 100)
        scene.resume(2)
        scene.run(to: 160)
        #expect(Self.departures(of: "b", scene, 1).count == 2)
        Self.expectNoWarning(scene)
    }

    @Test(.long, arguments: [2, 5], [5, 1])
    func `lost packets cause no warning`(count: Int, lossOneIn: Int) {
        var scene = Self.scene(count: count, wrong: [])
        scene.lossOneIn = lossOneIn
        scene.run(to: 200)
        Self.expectNoWarning(scene)
    }

    /// If they die at once, most of them have never answered.
    @Test(.long, arguments: [0.1, 20])
    func `the survivor of five nodes does not warn`(second: Double) {
        var scene = Self.scene(count: 5, wrong: [])
        scene.run(to: second)
        for node in 1..<5 { scene.kill(node) }
        scene.run(to: 200)
        #expect(scene.nodes[0].value.view().cluster?.peers.count == 1)
        for node in 1..<5 { scene.restart(node) }
        scene.run(to: 230)
        Self.expectNoWarning(scene)
    }

    @Test(.long) func `a shadow that is killed again and again causes no warning`() {
        var scene = ShadowScene().cluster
        for _ in 0..<3 {
            scene.kill(ShadowScene.shadow)
            scene.run(to: scene.seconds + 20)
            scene.restart(ShadowScene.shadow)
            scene.run(to: scene.seconds + 20)
        }
        #expect(Self.departures(of: "~c", scene, 0).count == 3)
        Self.expectNoWarning(scene)
    }
}
