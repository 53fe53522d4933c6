import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Which nodes of a cluster share their alerts.
@Suite struct InstallationTests {
    private static let labels = ["", "monitoring/main"]

    private static func file(_ hash: UInt64) -> Settings {
        var settings = Settings.simple(wait: 5, interval: 60)
        settings.contentHash = hash
        return settings
    }

    /// Nodes with these files, which start one after the other.
    private static func network(_ files: [UInt64], lists: [Int: [Int]] = [:], label: String = "")
        -> SharingNetwork
    {
        var network = SharingNetwork()
        network.peerLists = lists
        let form = WireForm(label: Array(label.utf8), isCompressing: false)
        for (number, hash) in files.enumerated() {
            network.add(
                "node-\(number)", settings: file(hash), change: { $0.gossip.form = form })
            network.run(to: network.seconds + 20)
        }
        return network
    }

    /// Posts a new alert to each node. Returns how many of them each node has a little later.
    private static func spread(_ network: inout SharingNetwork, within seconds: Double = 1) -> [Int] {
        let prefix = "at-\(network.seconds)-"
        for node in network.nodes.indices { network.post("\(prefix)\(node)", to: node) }
        network.run(to: network.seconds + seconds)
        return network.nodes.indices.map { network.names($0).count { $0.hasPrefix(prefix) } }
    }

    @Test(
        .long, arguments: [[], [1]],
        [(true, "other"), (false, "other"), (true, "node-1"), (false, "node-1")])
    func `a node of another installation at a former address gets and gives no alerts`(
        list: [Int], successor: (followsStop: Bool, name: String)
    ) {
        var network = Self.network([1, 1], lists: [0: list])
        if successor.followsStop { network.stop(1) } else { network.kill(1) }
        network.peerLists[1] = []
        network.nodes[1].options.installation = nil
        let gossip = GossipSettings(name: NodeName(successor.name), advertised: network.nodes[1].endpoint)
        network.nodes[1].options.cluster?.gossip = gossip
        network.start(1, settings: Self.file(2))
        #expect(Self.spread(&network, within: 200) == [1, 1])
        #expect(network.sent.map(\.node).sorted() == [0, 1])
        #expect(
            network.warnings(0).contains { $0.hasPrefix("\(successor.name) at 10.0.0.2:9094 belongs to") })
        let warning =
            "node-0 at 10.0.0.1:9094 belongs to another installation: it shares silences, but no alerts; give "
            + "each cluster its own --cluster.label, or if the node belongs to this cluster, list its "
            + "advertised address in --cluster.peer"
        #expect(network.warnings(1).contains(warning))
    }

    @Test(arguments: labels)
    func `two clusters that meet at a listed address each share among themselves`(label: String) {
        var network = Self.network([1, 1, 2, 2], lists: [0: [1, 3], 1: [0], 2: [3], 3: [2]], label: label)
        #expect(Self.spread(&network, within: 40) == [2, 2, 2, 2] && network.warnings(1).count == 2)
    }

    /// As under prometheus-operator, all pods have a label and list each other.
    @Test(arguments: [true, false])
    func `labelled pods keep sharing through a rollout`(isEmpty: Bool) {
        var network = Self.network([1, 1, 1], label: "monitoring/main")
        network.post("Lasting", to: 2, until: 9000)
        for node in [2, 1, 0] {
            network.stop(node)
            if isEmpty {
                (network.nodes[node].disk, network.nodes[node].options.installation) = (.init(), nil)
            }
            network.start(node, settings: Self.file(2))
            network.run(to: network.seconds + 5)
            #expect(Self.spread(&network) == [3, 3, 3])
            #expect(network.names(node).contains { $0.hasPrefix("Lasting") })
        }
    }

    @Test(arguments: labels) func `a rolling reload keeps sharing`(label: String) {
        var network = Self.network([1, 1, 1], lists: [0: [], 1: [0], 2: [1]], label: label)
        for node in 0..<3 {
            network.reload(node, Self.file(2))
            network.run(to: network.seconds + 30)
            #expect(Self.spread(&network) == [3, 3, 3])
        }
    }

    @Test(.long, arguments: [0, 1, 2]) func `a node that returns with a newer file keeps sharing`(
        node: Int
    ) {
        var network = Self.network([1, 1, 1], lists: [0: [], 1: [0], 2: [1]])
        network.stop(node)
        for other in 0..<3 where other != node { network.reload(other, Self.file(2)) }
        network.run(to: 300)
        network.start(node, settings: Self.file(3))
        network.run(to: 315)
        #expect(Self.spread(&network) == [3, 3, 3])
    }

    /// The peer lists: a full mesh, a star, a star whose centre starts last, a chain, and a node that
    /// replaces two.
    @Test(
        arguments: [
            [:], [0: [], 1: [0], 2: [0]], [0: [2], 1: [2], 2: [0, 1]], [0: [], 1: [0], 2: [1]],
            [0: [1], 1: [0], 2: [0, 1]],
        ] as [[Int: [Int]]])
    func `an empty node with another file is known by the lists of peers`(lists: [Int: [Int]]) {
        var network = Self.network([1, 2, 3], lists: lists)
        #expect(Self.spread(&network) == [3, 3, 3])
        #expect(Set(network.nodes.compactMap(\.options.installation)).count == 1)
    }

    @Test func `the hash 0 is a hash like any other`() {
        var network = Self.network([1, 1, 0], lists: [0: [1, 2], 1: [0], 2: []])
        #expect(Self.spread(&network) == [2, 2, 1])
    }

    @Test(arguments: labels)
    func `a stranger belongs to the installation once it has the same file`(label: String) {
        var network = Self.network([1, 1, 2], lists: [0: [1, 2], 1: [0], 2: []], label: label)
        #expect(Self.spread(&network) == [2, 2, 1])
        network.reload(2, Self.file(1))
        network.run(to: 100)
        #expect(network.disagreement([0, 1, 2]) == nil && network.warnings(0) == [])
    }
}
