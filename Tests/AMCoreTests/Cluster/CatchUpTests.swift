import AMBytes
import AMCore
import AMGossip
import AMText
import Testing

/// A node that has been away fetches the state of its peers before it notifies.
@Suite struct CatchUpTests {
    /// Nodes at second 5, without a periodic exchange of states.
    private static func settled(count: Int = 2, peerTimeout: Int64 = 15) -> ClusterScene {
        var scene = ClusterScene(.simple(interval: 600), count: count) { _, options in
            options.cluster?.settleTimeout = .zero
            options.cluster?.peerTimeout = .seconds(peerTimeout)
            options.cluster?.gossip.pushPullInterval = .seconds(3_600)
        }
        scene.run(to: 5)
        return scene
    }

    /// The first node has `A` and `B`, and is paused before their flushes. Its peer sends `A` in second 15.
    private static func pausedUntil17() -> ClusterScene {
        var scene = settled()
        for name in ["A", "B"] { scene.post(["alertname": name], until: 1_000, to: [0]) }
        scene.pause(0)
        scene.run(to: 14)
        scene.post(["alertname": "A"], until: 1_000, to: [1])
        scene.run(to: 17)
        return scene
    }

    @Test func `a paused node whose first request fails asks again, and then sends only what is missing`() {
        var scene = Self.pausedUntil17()
        scene.move(0, to: 1)
        scene.resume(0)
        scene.run(to: 17.9)
        scene.move(0, to: 0)
        scene.lossOneIn = 1
        scene.run(to: 23)
        #expect(scene.sent == ["15 b +A -", "19 a +B -"])
    }

    /// The third node has failed long before the pause. The packets with the peer's log entry are lost.
    @Test func `a failed peer whose address hangs does not keep a paused node from asking again`() {
        var scene = Self.settled(count: 3)
        scene.kill(2)
        scene.silent = [2]
        scene.run(to: 25)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 1_000, to: [0]) }
        scene.pause(0)
        scene.run(to: 34)
        scene.post(["alertname": "A"], until: 1_000, to: [1])
        scene.run(to: 37)
        scene.lossOneIn = 1
        scene.move(0, to: 1)
        scene.resume(0)
        scene.run(to: 37.9)
        scene.move(0, to: 0)
        scene.run(to: 43)
        #expect(scene.sent == ["35 b +A -", "39 a +B -"])
    }

    @Test func `a paused node that reaches no peer notifies within five seconds`() {
        var scene = Self.pausedUntil17()
        scene.move(0, to: 1)
        scene.resume(0)
        scene.run(to: 22.1)
        #expect(scene.notifications.map(\.node) == [1, 0, 0])
    }

    @Test func `a paused node also asks a peer that had failed before`() {
        var scene = Self.settled()
        scene.move(0, to: 1)
        scene.run(to: 21)
        scene.post(["alertname": "A"], until: 1_000, to: [0, 1])
        scene.pause(0)
        scene.run(to: 27)
        scene.move(0, to: 0)
        scene.resume(0)
        scene.run(to: 29.5)
        #expect(scene.sent == ["22 b +A -"])
    }

    /// The node does not notice the pauses, as when its clocks stop too. The log entries in packets are lost.
    @Test func `a node catches up each time that it is declared dead`() {
        var scene = Self.settled(peerTimeout: 1)
        scene.lossOneIn = 1
        for (name, start) in [("A", 5.0), ("B", 45)] {
            scene.run(to: start)
            scene.post(["alertname": name], until: 1_000, to: [1])
            scene.run(to: start + 3)
            scene.post(["alertname": name], until: 1_000, to: [0])
            let report = FailureReport(incarnation: UInt32(start), node: NodeName("a"), from: NodeName("b"))
            let packet = Message.dead(report).encoded(.v2)
            scene.turn(0, [.gossip(.datagram(from: ClusterScene.endpoint(1), packet))])
        }
        scene.run(to: 52)
        #expect(scene.sent == ["7 b +A -", "47 b +B -"])
    }

    @Test func `the time of its own pause does not count against a suspected peer`() {
        var scene = Self.settled()
        scene.move(0, to: 1)
        scene.run(to: 8)
        scene.pause(1)
        scene.run(to: 14)
        scene.resume(1)
        #expect(scene.nodes[1].value.position == 1)
    }
}
