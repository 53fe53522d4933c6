import AMCore
import AMText
import Testing

/// Updates of one alert reach different nodes before these have heard of each other's.
@Suite struct CrossingUpdateTests {
    private static func twoNodes(skew: GoDuration = .zero) -> SharingNetwork {
        var network = SharingNetwork()
        network.add("alpha")
        network.add("bravo", skew: skew)
        network.run(to: 20)
        return network
    }

    /// The second node has just sent a batch, so its resolution waits for the next one. The peer's record
    /// arrives twice.
    @Test func `a peer's record does not cancel a resolution that waits for its batch`() {
        var scene = ClusterScene(.simple(wait: 60), count: 2) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 5)
        scene.repeatDelay = 90_000_000
        scene.post(["alertname": "A"], until: 1_000, to: [0])
        scene.post(["alertname": "B"], until: 1_000, to: [1])
        scene.run(to: 5.002)
        scene.post(["alertname": "A"], from: 5, until: 5.002, to: [1])
        scene.run(to: 5.2)
        #expect(scene.nodes[0].disk.alerts.values.map(\.times.endsAt).min() == scene.wall(5.002))
    }

    @Test func `a repeat that crosses an earlier resolution fires on all nodes at once`() {
        var network = Self.twoNodes()
        network.post("A", to: 1, from: 20, until: 900)
        network.run(to: 22)
        network.post("A", to: 0, from: 20, until: 22)
        network.run(to: 22.001)
        network.post("A", to: 1, from: 20, until: 902)
        network.run(to: 22.5)
        #expect([0, 1].map(network.names) == [["A {}"], ["A {}"]])
    }

    @Test func `repeats at one node do not hide the earlier start that another got`() {
        var network = Self.twoNodes()
        network.post("A", to: 0, from: 15, until: 300)
        network.run(to: 20.001)
        for _ in 0..<2 { network.post("A", to: 1, from: 19, until: 300) }
        network.run(to: 21)
        #expect([0, 1].map(network.listed) == [["A 15.0 300.0 {}"], ["A 15.0 300.0 {}"]])
    }

    @Test func `a repeat at a node with a fast clock loses against a later resolution`() {
        var network = Self.twoNodes(skew: .seconds(4))
        network.post("A", to: 1, from: 20, until: 900)
        network.run(to: 25)
        network.post("A", to: 1, from: 20, until: 905)
        network.run(to: 26)
        network.post("A", to: 0, from: 20, until: 26)
        network.run(to: 27)
        #expect([0, 1].map(network.names) == [[], []])
    }

    @Test func `what a node with a fast clock got before it met its peer loses against later updates`() {
        var network = SharingNetwork()
        network.add("alpha")
        network.add("bravo", skew: .seconds(4))
        network.nodes[1].group = 1
        network.run(to: 2)
        for name in ["A", "B"] { network.post(name, to: 1, from: 1, until: 900, annotations: ["v": "old"]) }
        network.run(to: 3)
        network.post("A", to: 0, from: 1, until: 3)
        network.post("B", to: 0, from: 1, until: 900, annotations: ["v": "new"])
        network.nodes[1].group = 0
        network.run(to: 35)
        #expect([0, 1].map(network.names) == [[#"B {v="new"}"#], [#"B {v="new"}"#]])
    }

    @Test(arguments: [22.0, 900])
    func `a copy that expired while its node was down takes the end that the peer got`(end: Double) {
        var network = Self.twoNodes()
        network.post("A", to: 0, from: 20, until: 30)
        network.run(to: 22)
        network.kill(1)
        network.post("A", to: 0, from: 20, until: end)
        network.run(to: 33)
        network.start(1)
        network.run(to: 38)
        #expect(network.nodes[1].disk.alerts.values.map(\.times.endsAt) == [network.wall(end)])
    }
}
