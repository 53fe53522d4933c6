import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Which nodes send what, if senders post to all nodes or through a load balancer.
@Suite struct SharingTrafficTests {
    @Test(arguments: [[0, 1, 2], [2, 1, 0]])
    func `if senders post to all nodes, only the first announces new and resolved alerts`(order: [Int]) {
        var network = SharingNetwork.afterPosts(to: order)
        let start = network.seconds
        network.post("B", to: order, from: start, until: start + 240)
        network.run(to: start + 1)
        network.post("B", to: order, from: start, until: start + 1)
        network.run(to: start + 2)
        #expect(network.sendersOfRecords == [0, 0, 0, 0])
        #expect(network.disagreement([0, 1, 2]) == nil)
        #expect(!network.names(2).contains("B {}"))
    }

    @Test(arguments: [1, 2], [true, false])
    func `a change that reaches only one node is shared after a short wait, and the next one without a wait`(
        node: Int, isResolved: Bool
    ) {
        var network = SharingNetwork.afterPosts(to: [0, 1, 2])
        var isKnown: [Bool] = []
        for name in isResolved ? ["A0", "A1"] : ["B0", "B1"] {
            let start = network.seconds
            network.post(name, to: [node], from: 20, until: isResolved ? start : 9000)
            for delay in [0.03, 0.18] {
                network.run(to: start + delay)
                isKnown.append(network.names(0).contains("\(name) {}") != isResolved)
            }
            network.run(to: start + 1)
        }
        #expect(isKnown == [false, true, true, true])
    }

    /// Two senders with the same rules post at the same time, each to a node that the load balancer picks.
    @Test(.long, arguments: [1, 2, 3] as [UInt64], [1, 2])
    func `behind a load balancer no alert waits`(seed: UInt64, senders: Int) {
        var network = AlertSharingTests.threeNodes(seed: seed)
        var late: [Int] = []
        for number in 0..<200 {
            let start = network.seconds
            let picked = (0..<senders).map { _ in network.random.below(3) }
            network.post("A\(number)", to: picked, from: start, until: 9000)
            network.run(to: start + 0.03)
            if network.names(0).count != number + 1 { late.append(number) }
            network.run(to: start + 0.5)
        }
        #expect(late == [])
    }

    @Test func `no alert waits while senders keep their connections to nodes other than the first`() {
        var network = SharingNetwork.afterPosts(to: [1, 2])
        network.post("B", to: [1, 2], from: 20, until: 9000)
        network.run(to: network.seconds + 0.03)
        #expect(network.names(0).contains("B {}"))
    }

    @Test func `a node that leaves sends the announcements that wait`() {
        var network = SharingNetwork.afterPosts(to: [0, 1, 2])
        network.post("B", to: [2], from: 20, until: 9000)
        network.stop(2)
        #expect(network.names(0).contains("B {}"))
    }

    @Test func `a node that becomes the first announces at once`() {
        var network = SharingNetwork.afterPosts(to: [0, 1, 2])
        network.stop(0)
        network.post("B", to: [1], from: 20, until: 9000)
        network.run(to: network.seconds + 0.03)
        #expect(network.names(2).contains("B {}"))
    }

    /// Prometheus posts every minute with an end in four, so a post arrives just when half of the time is left.
    @Test(.long, arguments: [-1.5, -0.5, -0.01, 0, 0.01, 0.5, 1.5], [0, 0.4, 0.8])
    func `if senders post to all nodes, only the first sends refreshes`(jitter: Double, phase: Double) {
        var network = SharingNetwork.afterPosts(to: [])
        for minute in 0..<9 {
            network.run(to: 40 + phase + (60 + jitter / 2) * Double(minute))
            for node in 0..<3 {
                network.post(
                    "A", to: node, from: 40, until: network.seconds + 240, annotations: ["value": "\(minute)"]
                )
            }
        }
        // The records of announcements and comparisons have a body.
        let refreshes = network.keptMessages.filter { $0.records.contains { $0.body == nil } }
        #expect(Set(refreshes.map(\.from.description)) == ["alpha"])
    }

    @Test func `if senders post to all nodes, most replies leave with offers`() {
        var network = SharingNetwork.afterPosts(to: [0, 1, 2])
        for second in 0..<36 {
            // The first offers of these posts leave after up to four seconds.
            network.keepsMessages = second >= 6
            network.post("A\(second % 10)", to: [0, 1, 2], from: 20, until: 9000)
            network.run(to: network.seconds + 1)
        }
        let replies = network.keptMessages.filter { $0.repliedNumber != 0 }
        #expect(replies.count > 60)
        // If the rounds of two nodes end within milliseconds, two offers can fall into one round.
        #expect(replies.count { $0.offers.isEmpty } < replies.count / 4)
    }

    @Test func `offers that a node does not need are answered before they are repeated`() {
        var network = SharingNetwork.afterPosts(to: [0, 1, 2])
        network.run(to: 50)
        let before = network.keptMessages.count { !$0.offers.isEmpty }
        network.post("A0", to: [1], from: 20, until: 9000)
        network.run(to: 80)
        #expect(network.keptMessages.count { !$0.offers.isEmpty } == before + 2)
    }
}

extension SharingNetwork {
    /// Three nodes, some of which have received the alerts `A0` to `A19` one by one. Later messages are kept.
    fileprivate static func afterPosts(to receivers: [Int]) -> SharingNetwork {
        var network = AlertSharingTests.threeNodes()
        for number in 0..<20 {
            network.post("A\(number)", to: receivers, from: 20, until: 9000)
            network.run(to: network.seconds + 0.5)
        }
        // The nodes compare their alerts at each tenth second, which would also bring a change.
        network.run(to: 31)
        network.keepsMessages = true
        return network
    }

    fileprivate mutating func post(_ name: String, to receivers: [Int], from start: Double, until end: Double)
    {
        for node in receivers { post(name, to: node, from: start, until: end) }
    }

    fileprivate var keptMessages: [PeerMessage] { messages.compactMap { try? PeerMessage(parsing: $0.data) } }

    /// The sender of each kept message with alerts.
    fileprivate var sendersOfRecords: [Int] {
        messages.filter { (try? PeerMessage(parsing: $0.data).records.isEmpty) == false }.map(\.from)
    }
}
