import AMCore
import AMText
import Testing

/// Comparisons repair what lost messages did not deliver.
@Suite struct AlertComparisonTests {
    @Test func `one comparison repairs both nodes`() {
        var network = SharingNetwork.beforeFirstComparison {
            $0.limits.sharing.offerRound = .milliseconds(100)
        }
        for name in ["A", "B"] { network.post(name, to: 0, from: 2, until: 900) }
        network.run(to: 3)
        network.transit = { _, message in message.records.isEmpty ? 0 : SharingNetwork.endlessTransit }
        for (node, changed, new) in [(0, "A", "C"), (1, "B", "D")] {
            network.post(changed, to: node, from: 2, until: 900, annotations: ["is": "new"])
            network.post(new, to: node, from: 3, until: 900)
        }
        network.run(to: 4)
        network.transit = { from, message in from == 1 && !message.digest.isEmpty ? nil : 0 }
        network.run(to: 11)
        let expected = ["A {is=\"new\"}", "B {is=\"new\"}", "C {}", "D {}"]
        #expect(network.names(0) == expected && network.names(1) == expected)
    }

    /// Each node has reached the limit for `Full`, and rejects the other's alerts of that name.
    @Test func `lasting differences hide no others, and a comparison has limited steps of limited size`() {
        var network = SharingNetwork.beforeFirstComparison {
            $0.perAlertnameLimit = 8
            ($0.limits.sharing.marksPerStep, $0.limits.sharing.steps) = (2, 10)
        }
        network.transit = { _, _ in SharingNetwork.endlessTransit }
        for number in 0..<16 { network.post(["alertname": "Full", "i": "\(number)"], to: number % 2) }
        for number in 0..<8 { network.post(["alertname": "Lost", "i": "\(number)"], to: 0) }
        network.run(to: 3)
        network.transit = nil
        network.run(to: 18)
        #expect(network.names(1).count { $0 == "Lost {}" } == 8)
        let messages = network.peerMessages(of: 0) + network.peerMessages(of: 1)
        #expect(messages.map(\.marks.count).max() == 2)
        // Both nodes begin a comparison, and the two may merge.
        #expect((10...20).contains(messages.count { !$0.markedBuckets.isEmpty }))
    }

    /// The record that the comparison at second 10 sends takes until second 22.
    @Test func `while records are on their way, a node sends its status and compares afterwards`() {
        var network = SharingNetwork.beforeFirstComparison()
        network.transit = { _, _ in SharingNetwork.endlessTransit }
        network.post("A", to: 0, from: 2, until: 900)
        network.run(to: 3)
        network.transit = { from, message in
            if from == 1 { return message.digest.isEmpty && message.records.isEmpty ? 0 : nil }
            return message.records.isEmpty ? 0 : 12_000
        }
        network.run(to: 12)
        network.post("B", to: 1, from: 12, until: 900)
        network.run(to: 21)
        #expect(network.peerMessages(of: 0, since: 11).map(\.digest.isEmpty) == [true])
        network.transit = nil
        network.run(to: 23)
        #expect(network.names(0) == ["A {}", "B {}"])
    }

    /// With the short `peerTimeout`, a few seconds count as a standstill.
    @Test func `after a standstill a node compares at once, even while messages keep arriving`() {
        var network = SharingNetwork()
        for name in ["alpha", "bravo"] { network.add(name, change: { $0.peerTimeout = .seconds(1) }) }
        network.run(to: 2)
        network.nodes[1].isUp = false
        network.post("A", to: 0, from: 2, until: 900)
        network.standStill(1, until: 7)
        for tenth in 1...10 {
            network.run(to: 7 + Double(tenth) / 10)
            network.forgeStatus(of: 0, to: 1)
        }
        #expect(network.names(1) == ["A {}"])
    }
}
