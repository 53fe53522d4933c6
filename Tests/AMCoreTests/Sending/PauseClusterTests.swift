import AMCore
import AMTesting
import AMText
import Testing

struct PauseClusterTests {
    /// Three settled nodes, and groups that are first flushed at second 30.
    private static func scene() -> ClusterScene {
        var scene = ClusterScene(.paced(), count: 3)
        scene.run(to: 20)
        for name in ["A", "B", "C", "D"] { scene.post(["alertname": name], until: 9_000, to: [0, 1, 2]) }
        return scene
    }

    /// The peer has logged an entry at 5, and an older one arrives after it.
    @Test(
        arguments: [("X", "", false, 25), ("", "X", true, 25), ("", "X", false, 10), ("", "", true, 10)],
        [false, true])
    func `the pause counts from the last message of any node, and not from a mere log entry`(
        peer: (firing: String, resolved: String, sendResolved: Bool, nextAt: Int), restarts: Bool
    ) {
        var scene = EngineScene(.paced { $0.sendResolved = peer.sendResolved }, firing: "A")
        scene.advance(to: 5)
        scene.turn([.log(scene.entry(at: 5, firing: peer.firing, resolved: peer.resolved, group: "new"))])
        scene.turn([.log(scene.entry(at: -50, firing: "Y", group: "old"))])
        if restarts { scene.restart() }
        #expect(scene.attempts(until: 50) == ["\(peer.nextAt) +A"])
    }

    /// The peer pages for B, resolves it, and then resolves another alert of that group.
    @Test func `a page that a peer has sent leaves the queue, and is not missed`() {
        var scene = EngineScene(.paced(100) { $0.notifyMissed = true }, firing: "A", "B")
        let group = #"{}:{alertname="B"}"#
        scene.advance(to: 15)
        scene.turn([.log(scene.entry(at: 15, firing: "B", group: group))])
        #expect(scene.value.view().waitingCounts.map(\.count) == [0])
        scene.resolve("B", at: 20)
        for (second, name) in [(30.0, "B"), (90, "X")] {
            scene.advance(to: second)
            scene.turn([.log(scene.entry(at: second, resolved: name, group: group))])
        }
        #expect(scene.attempts(until: 250) == ["10 +A"])
    }

    @Test func `a node without peers waits for none after a restart`() {
        var scene = ClusterScene(.paced(30), count: 1)
        scene.run(to: 20)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 9_000, to: [0]) }
        scene.run(to: 35)
        scene.restart(0)
        scene.run(to: 65)
        #expect(scene.sent == ["30 a +A -", "60 a +B -"])
    }

    @Test(.long) func `the peers keep still while one node works through the queue`() {
        var scene = Self.scene()
        scene.run(to: 100)
        #expect(scene.nodes.map { $0.value.view().waitingCounts.map(\.count) } == [[0], [0], [0]])
        scene.run(to: 400)
        #expect(scene.sent + scene.faults == ["30 a +A -", "50 a +B -", "70 a +C -", "90 a +D -"])
    }

    @Test(.long) func `the next node goes on if the first dies`() {
        var scene = Self.scene()
        scene.run(to: 55)
        scene.kill(0)
        scene.run(to: 400)
        #expect(scene.sent + scene.faults == ["30 a +A -", "50 a +B -", "85 b +C -", "105 b +D -"])
    }

    @Test(.long) func `the next node goes on if the first cannot reach the service`() {
        var scene = Self.scene()
        scene.respond = { node, _, _ in node == 0 ? .outage : .delivered(keep: nil) }
        scene.run(to: 400)
        let delivered = scene.sent.filter { !$0.contains(" a ") }
        #expect(delivered + scene.faults == ["45 b +A -", "65 b +B -", "85 b +C -", "105 b +D -"])
    }
}
