import AMCore
import AMTesting
import AMText
import Testing

/// Records that wait for their batch, the disk or the window of a link.
struct HeldBackRecordTests {
    /// The number of records of an alert in the kept messages of a node.
    private static func records(of name: String, from node: Int, in network: SharingNetwork) throws -> Int {
        let fingerprint = Fingerprint(of: ["alertname": name] as LabelSet)
        return try network.messages.filter { $0.from == node }
            .flatMap { try PeerMessage(parsing: $0.data).records }.count { $0.fingerprint == fingerprint }
    }

    /// A batch has room for one record, and only one batch may wait for the disk.
    @Test func `while the disk stalls, refreshes pass, and each further alert waits only once`() throws {
        var network = OfferDeliveryTests.nodes(2) {
            ($0.limits.sharing.waitingBatches, $0.limits.sharing.messageBytes) = (1, 1)
        }
        for name in ["A", "B"] { network.post(name, to: 0, from: 5, until: 12) }
        network.run(to: 6)
        (network.nodes[0].commitDelay, network.keepsMessages) = (7_000, true)
        network.post("First", to: 0, from: 6, until: 900)
        for (second, end) in [(6.2, 900.0), (7.2, 7.2), (8.2, 900)] {
            network.run(to: second)
            network.post("Flapping", to: 0, from: 6, until: end)
        }
        network.run(to: 10.5)
        for name in ["A", "B"] { network.post(name, to: 0, from: 5, until: 900) }
        network.run(to: 11.9)
        #expect(network.listed(1) == ["A 5.0 900.0 {}", "B 5.0 900.0 {}"])
        network.nodes[0].commitDelay = 2
        network.run(to: 19)
        #expect(network.names(1) == ["A {}", "B {}", "First {}", "Flapping {}"])
        #expect(try Self.records(of: "Flapping", from: 0, in: network) == 1)
    }

    @Test func `an alert that the first node announces meanwhile is left out of the next batch`() throws {
        var network = OfferDeliveryTests.nodes(2) { $0.limits.sharing.batchInterval = .seconds(1) }
        network.keepsMessages = true
        network.post("Earlier", to: 1, from: 5, until: 900)
        network.run(to: 5.2)
        for node in [1, 0] { network.post("A", to: node, from: 5, until: 900) }
        network.run(to: 7)
        #expect(try [0, 1].map { try Self.records(of: "A", from: $0, in: network) } == [1, 0])
    }

    /// The announcement of the alert was lost, so the node that gets its end knows of no version that fires.
    @Test func `the end of an unknown alert is kept until its batch leaves`() {
        var settings = Settings.simple(wait: 1, interval: 1)
        settings.receivers[0].integrations = []
        var network = OfferDeliveryTests.nodes(2, settings: settings) {
            ($0.alertGCInterval, $0.limits.resolvedResendWait) = (.seconds(1), .zero)
            $0.limits.sharing.batchInterval = .seconds(5)
        }
        network.brokenStreams = 1_000
        network.post("A", to: 1, from: 5, until: 900)
        network.run(to: 6)
        network.brokenStreams = 0
        network.post("Earlier", to: 0, from: 6, until: 900)
        network.run(to: 6.5)
        network.post("A", to: 0, from: 5, until: 6.5)
        network.run(to: 12)
        #expect(network.names(1) == ["Earlier {}"])
    }

    enum Link: CaseIterable { case good, failing, slow }

    /// The whole window has room for the ten alerts, and the smallest for two.
    @Test(arguments: Link.allCases)
    func `failed and slow messages narrow the window, but never close it`(link: Link) {
        var network = OfferDeliveryTests.nodes(2) {
            ($0.limits.sharing.messageBytes, $0.limits.sharing.maxWindow) = (4_000, 4_000)
            $0.limits.sharing.minWindow = 500
        }
        (network.brokenStreams, network.streamDelay) = (
            link == .failing ? 1_000 : 0, link == .slow ? 1_500 : 0
        )
        for number in 0..<(link == .failing ? 12 : 3) {
            network.post("Earlier\(number)", to: 0, from: 5, until: 900)
            network.run(to: network.seconds + 0.6)
        }
        network.run(to: 13)
        (network.brokenStreams, network.streamDelay) = (0, 400)
        let annotations: LabelSet = ["text": String(repeating: "x", count: 200)]
        for number in 0..<10 {
            network.post("A\(number)", to: 0, from: 5, until: 900, annotations: annotations)
        }
        let arrived = [13.7, 17].map { second in
            network.run(to: second)
            return network.names(1).count { $0.hasPrefix("A") }
        }
        #expect((link == .good ? 10...10 : 1...3).contains(arrived[0]) && arrived[1] == 10, "\(arrived)")
    }

    // MARK: Shutdown

    @Test func `a node that leaves sends a delayed refresh whose offer has been answered`() {
        var network = OfferDeliveryTests.nodes(2)
        network.post("A", to: 0, from: 5, until: 245)
        network.run(to: 6)
        network.post("A", to: 0, from: 5, until: 250)
        network.run(to: 15)
        #expect(network.listed(1) == ["A 5.0 245.0 {}"])
        network.stop(0)
        #expect(network.listed(1) == ["A 5.0 250.0 {}"])
    }

    @Test func `a node that leaves sends as many batches as its alerts need`() {
        var network = OfferDeliveryTests.nodes(2) { $0.limits.sharing.messageBytes = 1 }
        for number in 0..<5 { network.post("A\(number)", to: 0, from: 5, until: 900) }
        network.stop(0)
        #expect(network.names(1).count == 5)
    }

    @Test func `a node leaves although too many batches wait for its disk`() {
        var network = OfferDeliveryTests.nodes(2) { $0.limits.sharing.waitingBatches = 1 }
        network.nodes[0].commitDelay = 1_000
        for name in ["A", "B"] { network.post(name, to: 0, from: 5, until: 900) }
        network.stop(0)
        #expect(network.names(1).contains("A {}") && network.nodes[1].value.view().cluster?.peers.count == 1)
    }
}
