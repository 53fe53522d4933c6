import AMCore
import AMTesting
import AMText
import Testing

/// Records that wait for the link to a peer, or for the disk.
@Suite struct PeerLinkTests {
    /// Only one record fits into the link.
    private static func narrow(milliseconds: Int64) -> SharingNetwork {
        var network = SharingNetwork.beforeFirstComparison {
            $0.limits.sharing.offerRound = .milliseconds(20)
            ($0.limits.sharing.messageBytes, $0.limits.sharing.maxWindow) = (1, 1)
        }
        network.transit = { _, message in message.records.isEmpty ? 0 : milliseconds }
        return network
    }

    @Test func `a batch that exceeds a shrunken window leaves at once, in smaller messages`() {
        var network = SharingNetwork.beforeFirstComparison {
            ($0.limits.sharing.messageBytes, $0.limits.sharing.minWindow) = (4_000, 250)
            $0.limits.sharing.maxWindow = 4_000
        }
        network.transit = { _, _ in nil }
        for number in 0..<4 {
            network.post(["alertname": "Failed", "i": "\(number)"], to: 0)
            network.run(to: network.seconds + 0.2)
        }
        network.run(to: 4)
        network.transit = nil
        let alerts = (0..<20).map { PlainAlert(labels: ["alertname": "A", "i": "\($0)"]) }
        network.post(AlertBatch(alerts: alerts, now: network.wall(4)), to: 0)
        network.run(to: 5)
        #expect(network.names(1).count == 20)
        #expect((1...10).contains(network.peerMessages(of: 0).first?.records.count ?? 0))
    }

    /// When the annotations change, `B` is on its way and `E` still waits.
    @Test func `an alert waits only once, and waits again if it changes after it has left`() {
        var network = Self.narrow(milliseconds: 500)
        for name in ["A", "B", "C", "D", "E"] { network.post(name, to: 0, from: 2, until: 900) }
        network.run(to: 2.7)
        for name in ["B", "E"] { network.post(name, to: 0, from: 2, until: 900, annotations: ["is": "new"]) }
        network.run(to: 7)
        #expect(network.names(1) == ["A {}", "B {is=\"new\"}", "C {}", "D {}", "E {is=\"new\"}"])
        #expect(network.peerMessages(of: 0).flatMap(\.records).count == 6)
    }

    /// The peer would ignore a refresh of an alert that it lacks, and then get the alert with its former end.
    @Test func `a refresh does not overtake its alert while that waits for the disk`() {
        var network = SharingNetwork.beforeFirstComparison()
        network.nodes[0].commitDelay = 1_000
        network.post("A", to: 0, from: 2, until: 4.4)
        network.run(to: 2.5)
        network.post("A", to: 0, from: 2, until: 900)
        network.run(to: 4.2)
        #expect(network.listed(1) == ["A 2.0 900.0 {}"])
    }

    /// The link has room for `B` at second 3.1, and its refresh waits for the commit of `C` until second 3.5.
    @Test func `a new alert that waited is sent although its refresh waits for the disk`() {
        var network = Self.narrow(milliseconds: 100)
        network.nodes[0].commitDelay = 1_000
        for name in ["A", "B"] { network.post(name, to: 0, from: 2, until: 4.4) }
        network.run(to: 2.5)
        for name in ["C", "B"] { network.post(name, to: 0, from: 2, until: 900) }
        network.run(to: 4.2)
        #expect(network.names(1) == ["A {}", "B {}", "C {}"])
    }

    @Test func `a failed refresh is repeated while the disk stalls`() {
        var network = SharingNetwork.beforeFirstComparison()
        network.post("A", to: 0, from: 2, until: 30)
        network.run(to: 3)
        network.nodes[0].commitDelay = 3_600_000
        network.transit = { _, _ in nil }
        for name in ["B", "A"] { network.post(name, to: 0, from: 2, until: 900) }
        network.run(to: 4)
        network.transit = nil
        network.run(to: 11)
        #expect(network.listed(1) == ["A 2.0 900.0 {}"])
    }

    /// Otherwise the peer would see a wrong clock, and a node that vanished without announcing its shutdown.
    @Test func `a message that waited for the disk has the time and the status of its departure`() {
        var network = SharingNetwork.beforeFirstComparison()
        network.nodes[0].commitDelay = 2_000
        network.post("A", to: 0, from: 2, until: 900)
        network.run(to: 2.5)
        network.stop(0)
        #expect(
            network.peerMessages(of: 0, since: 4).filter { !$0.records.isEmpty }.map(\.isLeaving) == [true])
    }
}
