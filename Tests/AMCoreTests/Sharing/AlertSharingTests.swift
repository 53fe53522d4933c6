import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Several engines that share alerts.
@Suite struct AlertSharingTests {
    static func threeNodes(seed: UInt64 = 1, change: (inout ClusterSettings) -> Void = { _ in })
        -> SharingNetwork
    {
        var network = SharingNetwork(seed: seed)
        for name in ["alpha", "bravo", "charlie"] { network.add(name, change: change) }
        network.run(to: 20)
        return network
    }

    @Test func `an alert that was posted to one node is listed by all`() {
        var network = Self.threeNodes()
        network.post("A", to: 1, from: 20, until: 300, annotations: ["text": "x"])
        network.run(to: 21)
        #expect(
            (0..<3).map { network.listed($0) } == Array(repeating: ["A 20.0 300.0 {text=\"x\"}"], count: 3))
    }

    @Test func `the earlier start of a second sender reaches all nodes at once`() {
        var network = Self.threeNodes()
        network.post("A", to: 1, from: 19, until: 300)
        network.run(to: 21)
        network.post("A", to: 2, from: 15, until: 301)
        network.run(to: 22)
        #expect((0..<3).map { network.listed($0) } == Array(repeating: network.listed(2), count: 3))
        #expect(network.listed(0).first?.hasPrefix("A 15.0 ") == true)
    }

    @Test(.long) func `behind a load balancer an alert is reported once, stays, and is resolved once`() {
        var faults: [String] = []
        for seed in UInt64(1)...2 {
            var network = Self.threeNodes(seed: seed)
            faults += network.feed(
                "A", from: 20, to: 1220,
                check: { network in
                    (0..<3).allSatisfy { network.listed($0).count == 1 } ? nil : "seed \(seed) lists"
                })
            if network.summaries != ["+1 -0"] { faults.append("seed \(seed): \(network.summaries)") }
            // The sender posts no end, so the resolve grace passes first.
            network.run(to: 1700 + 1200)
            if network.summaries != ["+1 -0", "+0 -1"] {
                faults.append("seed \(seed): end \(network.summaries)")
            }
        }
        #expect(faults.isEmpty, "\(faults.joined(separator: "\n"))")
    }

    @Test(.long) func `behind a load balancer a resolved alert is resolved on all nodes at once`() {
        var network = Self.threeNodes()
        _ = network.feed("A", from: 20, to: 200)
        network.run(to: 215)
        network.post("A", to: 2, from: 20, until: 215)
        network.run(to: 216)
        let lists = (0..<3).map { network.listed($0) }
        network.run(to: 900)
        #expect(lists == [[], [], []] && network.summaries == ["+1 -0", "+0 -1"], "\(network.summaries)")
    }

    @Test(.long) func `if every node receives every post, few refreshes are sent`() {
        var network = Self.threeNodes()
        let faults = network.feed("A", from: 20, to: 1220, choose: { _ in [0, 1, 2] })
        let alerts = network.nodes.map { $0.value.view().cluster?.counters.sharedSent.alerts ?? 0 }
        // There are 21 posts to each of three nodes. When half of the time to the end is left, one node sends
        // a refresh to the two others.
        #expect(faults.isEmpty && alerts.reduce(0, +) <= 40, "\(alerts)")
    }

    @Test func `without sharing no node sends alerts`() {
        var network = Self.threeNodes { $0.sharesAlerts = false }
        network.post("A", to: 1, from: 20, until: 300)
        network.run(to: 60)
        let counters = network.nodes[1].value.view().cluster?.counters
        #expect(network.streams == 0 && network.listed(0).isEmpty && counters?.sharedSent.bytes == 0)
    }

    @Test func `different details posted to several nodes at once end up the same on all`() {
        var network = Self.threeNodes()
        network.post("A", to: 0, from: 20, until: 300, annotations: ["from": "zero"])
        network.post("A", to: 1, from: 20, until: 300, annotations: ["from": "one"])
        network.post("A", to: 2, from: 15, until: 200, annotations: ["from": "two"])
        network.run(to: 23)
        #expect(network.disagreement([0, 1, 2]) == nil)
    }

    @Test(.long) func `comparing finds what failed streams did not deliver`() {
        var network = Self.threeNodes(seed: 9)
        network.brokenStreams = 500
        for number in 0..<60 {
            network.run(to: 20 + Double(number))
            network.post("A\(number)", to: network.random.below(3), from: 20, until: 2000)
        }
        network.brokenStreams = 0
        network.run(to: 140)
        #expect(network.disagreement([0, 1, 2]) == nil && network.listed(0).count == 60)
    }

    @Test(.long) func `a node that joins receives everything in messages of limited size`() {
        var network = Self.threeNodes()
        for number in 0..<500 {
            network.post(
                "A\(number)", to: 0, from: 20, until: 9000,
                annotations: ["text": String(repeating: "x", count: 1000)])
        }
        network.run(to: 40)
        network.add("delta")
        network.run(to: 60)
        let received = network.nodes[3].value.view().cluster?.counters.sharedReceived
        let share = Double(received?.bytes ?? 0) / Double(max(1, received?.messages ?? 0))
        #expect(
            (0..<4).map { network.listed($0).count } == [500, 500, 500, 500] && share < 200_000
                && (received?.alerts ?? 0) < 2000, "\(String(describing: received))")
    }

    /// The peers need that time to notice that the node has failed, and to wait for the sender.
    @Test(.long, arguments: 0..<3, [15.0, 60])
    func `each node sends a refresh when half of the time is left`(node: Int, interval: Double) {
        var network = Self.threeNodes()
        for second in [20, 20 + interval, 20 + 2 * interval] {
            network.run(to: second)
            network.post("A", to: node, from: 20, until: second + 4 * interval)
        }
        network.run(to: 27 + 2 * interval)
        #expect(network.listed((node + 1) % 3) == ["A 20.0 \(20 + 6 * interval) {}"])
    }

    @Test func `a node that leaves sends its delayed refreshes`() {
        var network = Self.threeNodes()
        network.post("A", to: 2, from: 20, until: 260)
        network.run(to: 60)
        // Most of the time to the end is left, so this refresh waits.
        network.post("A", to: 2, from: 20, until: 300)
        network.run(to: 61)
        let before = network.listed(0)
        network.stop(2)
        #expect(before == ["A 20.0 260.0 {}"] && network.listed(0) == ["A 20.0 300.0 {}"])
    }
}
