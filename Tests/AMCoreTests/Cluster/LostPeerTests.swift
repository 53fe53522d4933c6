import AMBytes
import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

struct LostPeerTests {
    /// The names of the lost nodes, according to each running node that is not cut off. If these disagree,
    /// the result has all their answers.
    /// - Parameter count: How many of the nodes are asked.
    private static func lost(_ scene: ClusterScene, askingFirst count: Int = .max) -> String {
        let reports = scene.nodes.prefix(count).filter { $0.isUp && $0.side == 0 }.map { node in
            (node.value.view().cluster?.lostPeers ?? [])
                .map { ClusterScene.name(Int($0.endpoint.address.bytes.last ?? 1) - 1) }.joined()
        }
        return Set(reports).count == 1 ? reports[0] : "\(reports)"
    }

    /// Plays steps on the nodes a, b and c. Nodes that are added are d, e and so on.
    private static func play(_ steps: String, timeout: GoDuration = .hours(6)) -> ClusterScene {
        var scene = ClusterScene(.simple(), count: 3) { $1.cluster?.reconnectTimeout = timeout }
        scene.run(to: 6)
        for step in steps.split(separator: ", ") {
            let node = Int(step.utf8.last ?? 0) - Int(UInt8(ascii: "a"))
            switch step.prefix(while: { $0 != " " }) {
            case "kill": scene.kill(node)
            case "stop": scene.stop(node)
            case "start": scene.restart(node)
            case "rename":
                // Crashes and starts at once with a new name, as with the default `--cluster.peer-name`.
                let name = NodeName("\(ClusterScene.name(node))\(scene.nodes[node].process)")
                scene.restart(node) {
                    $0.cluster?.gossip = GossipSettings(name: name, advertised: ClusterScene.endpoint(node))
                }
            case "add": scene.add(peers: [0])
            case "shadow":
                scene.add(peers: [0]) {
                    $0.shadow = ShadowOptions(warmUp: .zero)
                    $0.cluster?.gossip = GossipSettings(
                        name: NodeName(ShadowOptions.namePrefix + "d"),
                        advertised: ClusterScene.endpoint(node))
                }
            case "cut": scene.move(node, to: 1)
            case "mend": scene.move(node, to: 0)
            case "wait": scene.run(to: scene.seconds + 20)
            default: Issue.record("unknown step \(step)")
            }
            scene.run(to: scene.seconds + 0.5)
        }
        scene.run(to: scene.seconds + 30)
        return scene
    }

    @Test(
        .long,
        arguments: [
            "stop c", "add d, wait, stop c", "stop c, add d, stop b, add e", "kill c, wait, start c",
            "kill c, wait, add d", "kill c, start c", "kill c, wait, rename c", "stop c, rename c",
            "stop b, wait, kill c, wait, add d", "cut c, wait, mend c", "shadow d, wait, kill d",
        ])
    func `a node that leaves, returns or is replaced is not lost`(steps: String) {
        #expect(Self.lost(Self.play(steps)) == "")
    }

    @Test(arguments: [
        "kill c, add d", "kill b, kill c, add d, wait, add e", "kill c, add d, kill b, add e",
        "kill c, add d, kill d, add e",
    ])
    func `a node that is replaced before it is declared dead is not lost`(steps: String) {
        #expect(Self.lost(Self.play(steps)) == "")
    }

    /// In the first two cases a node only hears of the dead one, which is among its configured peers. In the
    /// last, the dead node may have answered nothing but a join.
    @Test(arguments: ["kill c, start b", "kill c, start a, start b", "start b, kill c"])
    func `a node that stays down is lost for a peer that has just started`(steps: String) {
        #expect(Self.lost(Self.play(steps)) == "c")
    }

    @Test func `a member that has never answered replaces nobody`() {
        var scene = Self.play("kill c")
        scene.add(peers: [0])
        // Long enough for its join to arrive, and too short for a ping.
        scene.run(to: scene.seconds + 0.002)
        #expect(scene.nodes[0].value.view().cluster?.peers.count == 3)
        scene.kill(3)
        scene.run(to: scene.seconds + 30)
        #expect(Self.lost(scene) == "c")
    }

    /// The moment of the crash varies over one probe.
    @Test(arguments: [6.2, 6.4, 6.6, 6.8, 7, 7.2])
    func `a quick restart is no loss if only streams get through`(second: Double) {
        var scene = ClusterScene(.simple(), count: 2)
        scene.lossOneIn = 1
        scene.run(to: second)
        scene.restart(1) {
            $0.cluster?.gossip = GossipSettings(name: NodeName("b1"), advertised: ClusterScene.endpoint(1))
        }
        scene.run(to: 40)
        #expect(scene.nodes[0].value.view().cluster?.peers.map(\.name) == ["a", "b1"])
        #expect(Self.lost(scene) == "")
    }

    @Test(arguments: [
        ("rename c", ""), ("rename a, rename b, rename c", ""), ("rename c, rename c", ""),
        ("rename b, rename c, wait, stop b", ""), ("rename b, rename c, wait, kill b", "b"),
        ("kill c, wait, rename b", "c"), ("kill c, rename b", "c"),
    ])
    func `a restart under a new name neither adds nor hides a lost peer`(steps: String, lost: String) {
        #expect(Self.lost(Self.play(steps)) == lost)
    }

    @Test(
        .long,
        arguments: [
            "kill c", "cut c", "add d, wait, kill c", "kill c, wait, stop b, add d",
            "stop b, wait, kill c, wait, start b", "kill c, wait, kill b, add d", "kill c, wait, shadow d",
        ])
    func `a node that vanishes is lost, whatever the others do`(steps: String) {
        // A node that is added later has never heard of c.
        #expect(Self.lost(Self.play(steps), askingFirst: steps.hasPrefix("add") ? 4 : 3) == "c")
    }

    @Test func `a peer is lost until the reconnect timeout`() {
        var scene = Self.play("kill c", timeout: .minutes(1))
        #expect(Self.lost(scene) == "c")
        scene.run(to: 70)
        #expect(Self.lost(scene) == "")
    }

    @Test func `a node that has left still counts as failed, as in Alertmanager`() {
        #expect(Self.play("stop c").nodes[0].value.view().cluster?.failedPeers == 1)
    }

    @Test(arguments: [true, false])
    func `a configured address is lost until it responds or leaves DNS`(responds: Bool) {
        var scene = ClusterScene(.simple())
        scene.addresses["b:9094"] = ClusterScene.endpoint(1)
        scene.add(peers: [1])
        #expect(Self.lost(scene) == "")
        scene.run(to: 20)
        #expect(Self.lost(scene) == "b")
        if responds { scene.add(peers: []) } else { scene.addresses["b:9094"] = nil }
        scene.run(to: 40)
        #expect(Self.lost(scene) == "")
    }

    @Test(arguments: [[127, 0, 1, 1], [0xFD] + Array(repeating: 2, count: 15)] as [[UInt8]])
    func `an address on which a live node does not listen is not lost`(bytes: [UInt8]) throws {
        var scene = ClusterScene(.simple(), count: 2) { $1.cluster?.peers.append("alias:9094") }
        scene.addresses["alias:9094"] = Endpoint(try #require(IPAddress(bytes)), 9094)
        scene.run(to: 35)
        #expect(Self.lost(scene) == "")
    }
}
