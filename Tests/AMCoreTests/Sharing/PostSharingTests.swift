import AMCore
import AMGossip
import AMText
import Testing

/// When a node sends its peers what was posted to it. The scenes begin at second 10.
@Suite struct PostSharingTests {
    private typealias Node = NodeWithScriptedPeers
    private typealias Version = NodeWithScriptedPeers.Version

    // MARK: Announcements

    /// The post waits for its batch, because another alert has just been sent. The record arrives twice.
    @Test func `the first node's record replaces an announcement only if it says the same`() {
        let table: [(post: ClosedRange<Double>, first: Version, isAnnounced: Bool)] = [
            (1...901, Version("a", at: 9, 1...900), false), (1...9, Version("a", at: 9, 1...9), false),
            (1...900, Version("a", at: 9, 2...900), true), (1...9, Version("a", at: 8, 1...900), true),
            (9...900, Version("a", at: 8, 1...8), true),
        ]
        var busy = Node()
        busy.post(0...900, labels: ["alertname": "B"])
        for (post, first, isAnnounced) in table {
            var node = busy
            node.post(post)
            for _ in 0..<2 { node.receive(first) }
            node.run(to: 10.2)
            #expect(node.records.map { $0.record.body != nil } == (isAnnounced ? [true] : []), "\(post)")
        }
    }

    @Test func `the first node's refresh does not cancel details that a peer has requested`() {
        var node = Node()
        node.receive(Version("a", at: 1, 0...900))
        node.post(0...900, "new")
        node.run(to: 15)
        node.post(0...900, labels: ["alertname": "B"])
        let offer = node.sent.map(\.message.offerNumber).max() ?? 0
        node.receive(from: "c") {
            ($0.repliedNumber, $0.accepted) = (offer, [Fingerprint(of: ["alertname": "A"])])
        }
        node.receive(Version("a", at: 2, 0...901), hasBody: false)
        node.run(to: 15.2)
        #expect(node.records.map { $0.record.body != nil } == [true])
    }

    /// A peer may have deleted the alert while it was resolved.
    @Test(arguments: [true, false])
    func `an alert that fires again is announced with its labels`(isResolutionLate: Bool) {
        var node = Node()
        let resolution = Version("a", at: 10.5, 0...10.5)
        node.post(0...900)
        node.run(to: 11)
        if !isResolutionLate { node.receive(resolution) }
        node.post(11...901)
        if isResolutionLate { node.receive(resolution) }
        node.run(to: 11.2)
        #expect(node.records.map { $0.record.body != nil } == [true, true])
    }

    @Test func `the resolution of an unknown alert is kept until its batch leaves`() {
        var node = Node(
            settings: .simple(wait: 1, interval: 1),
            change: {
                ($0.alertGCInterval, $0.limits.resolvedResendWait) = (.seconds(1), .zero)
                $0.limits.sharing.batchInterval = .seconds(5)
            })
        node.post(0...900, labels: ["alertname": "B"])
        node.post(0...10)
        node.run(to: 15)
        #expect(node.records.map(\.at) == [15])
    }

    @Test func `an alert waits once for its batch, however often it changes`() {
        var node = Node(0)
        node.post(0...900)
        node.post(0...10)
        let backlog = node.engine.tableSizes.sharingBacklog
        for end in [900.0, 10, 900, 10] { node.post(0...end) }
        #expect(node.engine.tableSizes.sharingBacklog == backlog)
    }

    @Test func `what was posted while the only peer was away reaches it when it joins`() {
        var scene = ClusterScene(.simple(wait: 600), count: 2) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 1)
        scene.post(["alertname": "A"], until: 100, to: [0])
        scene.stop(1)
        scene.post(["alertname": "A"], until: 900, to: [0])
        scene.replace(1)
        scene.run(to: 4.5)
        #expect(scene.nodes[1].disk.alerts.values.map(\.times.endsAt) == [scene.wall(900)])
    }

    // MARK: Refreshes

    /// The sender posts every 6 seconds with an end in 24, and stops after `posts`. The refresh of `B` is
    /// scheduled first, and due much later.
    @Test(arguments: [0, 1], [(posts: 2, dueAt: 30.0), (posts: 3, dueAt: 24.0)])
    func `a refresh leaves halfway to the end that the peers know, two seconds later on each next node`(
        rank: Int, sender: (posts: Int, dueAt: Double)
    ) {
        var node = Node(rank)
        for end in [900.0, 901] {
            node.post(0...end, labels: ["alertname": "B"])
            node.run(to: node.seconds + 0.5)
        }
        for post in 0..<sender.posts {
            node.run(to: 12 + 6 * Double(post))
            node.post(0...(node.seconds + 24))
        }
        node.run(to: 36)
        #expect(node.records.map(\.at) == [12, sender.dueAt + 2 * Double(rank)])
    }

    @Test func `a post that changes nothing sends no record`() {
        var node = Node()
        for second in [10.0, 11] {
            node.run(to: second)
            node.post(0...20)
        }
        node.run(to: 20)
        #expect(node.records.map(\.at) == [10])
    }

    @Test func `a refresh that a pause has made late is still sent`() {
        var node = Node()
        node.post(0...17)
        node.run(to: 11)
        node.post(0...900)
        node.pause(until: 18)
        node.run(to: 18.1)
        #expect(node.records.map(\.at) == [10, 18])
    }

    /// A peer has responded to the offer, so the details need not leave.
    @Test func `a refresh waits, has no labels, and leaves before the node does`() throws {
        var node = Node()
        node.post(0...900)
        node.run(to: 11)
        node.post(0...901)
        node.run(to: 16)
        let offer = try #require(node.sent.last { !$0.message.offers.isEmpty })
        node.receive(from: "a") { $0.repliedNumber = offer.message.offerNumber }
        node.turn([.stop])
        #expect(node.records.map(\.at) == [10, 16] && node.records.last?.record.body == nil)
    }

    // MARK: Offers

    @Test func `new details of a resolved alert are offered`() {
        var node = Node()
        node.post(0...10)
        node.post(0...10, "last")
        node.run(to: 16)
        #expect(node.sent.contains { !$0.message.offers.isEmpty })
    }

    @Test func `details that a peer's have replaced are not offered`() {
        var node = Node()
        node.receive(Version("a", at: 1, 0...900))
        node.post(0...900, "own")
        node.run(to: 11)
        node.receive(Version("a", at: 11, 0...900, "newer"))
        node.run(to: 16)
        #expect(node.shown == "0...900 newer" && node.sent.allSatisfy { $0.message.offers.isEmpty })
    }
}
