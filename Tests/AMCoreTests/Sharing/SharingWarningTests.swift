import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Warnings about problems between nodes.
@Suite struct SharingWarningTests {
    private func settings(_ hash: UInt64) -> Settings {
        var settings = Settings.simple(wait: 5, interval: 60)
        settings.contentHash = hash
        return settings
    }

    private func lines(_ network: SharingNetwork, _ node: Int, _ text: String) -> [String] {
        network.nodes[node].logs.filter { $0.level >= .info && $0.message.contains(text) }.map(\.message)
    }

    @Test func `differing configurations are reported once when that lasts, and when it is over`() {
        var network = SharingNetwork()
        for name in ["alpha", "bravo"] { network.add(name, settings: settings(1)) }
        network.run(to: 60)
        // A rolling reload causes no warning.
        network.reload(0, settings(2))
        network.run(to: 90)
        network.reload(1, settings(2))
        network.run(to: 200)
        let before = network.warnings(0) + network.warnings(1)
        network.reload(1, settings(3))
        network.run(to: 300)
        let differing = [network.warnings(0), network.warnings(1)]
        network.reload(0, settings(3))
        network.run(to: 400)
        let sentence =
            "the configurations of alpha and bravo differ: if that is intended, "
            + "set --no-cluster.share-alerts, or one node's alerts can page the other's receivers"
        #expect(
            before.isEmpty && differing == [[sentence], [sentence]] && network.warnings(0).isEmpty
                && lines(network, 0, sentence) == [sentence, "no longer so: " + sentence])
    }

    @Test func `of two clocks that differ, each node reports the other one`() {
        var network = SharingNetwork()
        network.add("alpha")
        network.add("bravo", skew: .seconds(12))
        network.run(to: 60)
        let seen = [network.warnings(0), network.warnings(1)]
        network.setClock(1, ahead: .zero)
        network.run(to: 200)
        #expect(
            seen == [
                ["the clock of bravo is 12 s ahead of the one of alpha"],
                ["the clock of alpha is 12 s behind the one of bravo"],
            ] && network.warnings(0).isEmpty && network.warnings(1).isEmpty, "\(seen)")
    }

    @Test(arguments: [2, 3]) func `messages that have waited show no wrong clock`(nodes: Int) {
        var network = SharingNetwork()
        for name in ["alpha", "bravo", "charlie"].prefix(nodes) { network.add(name) }
        network.run(to: 30)
        for tick in 0..<200 {
            // First the messages wait for the disk, and then on the network.
            network.nodes[0].commitDelay = tick < 100 ? 8_000 : 2
            network.streamDelay = (100..<140).contains(tick) ? 8_000 : 0
            network.post("A\(tick)", to: 0, until: 9_000)
            network.run(to: 30 + Double(tick + 1) / 2)
        }
        #expect((0..<nodes).flatMap { lines(network, $0, "clock") } == [])
    }

    @Test(.long) func `a sender that reaches only some nodes is reported, a load balancer is not`() {
        var network = AlertSharingTests.threeNodes(seed: 2)
        var at = 30.0
        while at < 3200 {
            network.run(to: at)
            network.post("balanced", to: network.random.below(3), from: 20, until: at + 120)
            for node in 0..<2 { network.post("partial", to: node, from: 20, until: at + 120) }
            at += 30
        }
        // Alpha sends the refreshes before bravo does.
        let sentence = "the sender of 1 alert reaches alpha and not charlie"
        #expect((0..<3).map { network.warnings($0) } == Array(repeating: [sentence], count: 3))
    }
}
