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
