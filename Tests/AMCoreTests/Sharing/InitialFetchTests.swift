import AMCore
import AMText
import Testing

/// A new node fetches the alerts while peers and messages fail.
@Suite struct InitialFetchTests {
    /// Nodes at second 2.5, with six alerts that take three steps.
    private static func running(
        _ names: [String] = ["alpha"], options tune: (inout EngineOptions) -> Void = { _ in }
    ) -> SharingNetwork {
        var network = SharingNetwork.beforeFirstComparison(names) {
            $0.limits.sharing.marksPerStep = 2
            tune(&$0)
        }
        for number in 0..<6 { network.post(["alertname": "A", "i": "\(number)"], to: 0) }
        network.run(to: 2.5)
        return network
    }

    @Test func `one peer that has all alerts is enough`() {
        var network = Self.running(["alpha", "bravo"])
        network.transit = { from, _ in from == 1 ? nil : 0 }
        network.addNewNode()
        #expect(network.awaitReady(until: 5) == 6)
    }

    @Test func `peers that are fetching themselves are not enough`() {
        var network = Self.running()
        network.transit = { from, _ in from == 0 ? nil : 0 }
        for name in ["bravo", "charlie"] { network.addNewNode(name) }
        #expect(network.awaitReady(until: 7) == nil)
    }

    @Test func `without a response, a node asks again after 1, 2, 4 and then every 8 seconds`() {
        var network = Self.running()
        network.transit = { from, _ in from == 0 ? nil : 0 }
        network.addNewNode()
        network.run(to: 27)
        let times = network.peerMessages(of: 1).filter { $0.fetchStep != nil }.map(\.wall)
        #expect(zip(times, times.dropFirst()).map { ($1 - $0).inSeconds } == [1, 2, 4, 8, 8])
    }

    @Test(arguments: [false, true])
    func `a node asks another peer if its source leaves, or sends no record for 10 seconds`(leaves: Bool)
        throws
    {
        var network = Self.running(["alpha", "bravo"])
        var source: Int?
        network.transit = { from, message in
            if source == nil, !message.records.isEmpty { source = from }
            return from == source ? SharingNetwork.endlessTransit : 0
        }
        network.addNewNode()
        #expect(network.awaitReady(until: 4) == nil)
        let stalled = try #require(source)
        if leaves { network.stop(stalled) }
        #expect(network.awaitReady(until: leaves ? 9 : 16) == 6)
    }

    @Test func `a node is ready when its only peer has left`() {
        var network = Self.running()
        network.transit = { from, _ in from == 0 ? nil : 0 }
        network.addNewNode()
        #expect(network.awaitReady(until: 4) == nil)
        network.stop(0)
        #expect(network.awaitReady(until: 9) == 0)
    }

    @Test func `a slow step goes on as long as records arrive`() {
        var network = Self.running {
            $0.limits.sharing.marksPerStep = 6
            ($0.limits.sharing.messageBytes, $0.limits.sharing.maxWindow) = (1, 1)
        }
        network.transit = { _, message in message.records.isEmpty ? 0 : 2_000 }
        network.addNewNode()
        #expect(network.awaitReady(until: 16) == 6)
        #expect(network.peerMessages(of: 1).count { $0.fetchStep != nil && !$0.digest.isEmpty } == 1)
    }

    @Test func `a node is not ready without the records of a failed message`() {
        var network = Self.running()
        var hasFailed = false
        network.transit = { _, message in
            guard !hasFailed, !message.records.isEmpty else { return 0 }
            hasFailed = true
            return nil
        }
        network.addNewNode()
        #expect(network.awaitReady(until: 6) == 6 && hasFailed)
    }

    @Test func `only a message of the current step ends a fetch`() throws {
        var network = Self.running()
        network.transit = { from, message in
            let asksForSecondStep = from == 1 && !message.digest.isEmpty && message.fetchStep?.bucket != 0
            return asksForSecondStep ? SharingNetwork.endlessTransit : 0
        }
        network.addNewNode()
        network.run(to: 3.5)
        let steps = network.peerMessages(of: 1).compactMap(\.fetchStep)
        var isReady: [Bool] = []
        for step in [try #require(steps.first), try #require(steps.last)] {
            network.forgeStatus(of: 0, to: 1) {
                $0.fetchStep = PeerMessage.FetchStep(number: step.number, bucket: PeerMessage.buckets)
            }
            isReady.append(network.nodes[1].value.hasClusterState)
        }
        #expect(isReady == [false, true])
    }

    @Test func `a node does not wait for records if the listed alerts have arrived meanwhile`() {
        var network = SharingNetwork.beforeFirstComparison(["alpha"])
        network.transit = { _, message in message.fetchStep == nil ? 0 : 400 }
        network.addNewNode()
        network.run(to: 2.4)
        network.post("A", to: 0, from: 2, until: 900)
        #expect(network.awaitReady(until: 4) == 1)
        #expect(network.peerMessages(of: 0).contains { $0.marks.count == 1 })
    }

    @Test func `a bucket with more alerts than fit into a step is fetched`() throws {
        let labels: [LabelSet] = (0..<100).map { ["alertname": "A", "i": "\($0)"] }
        let buckets = Dictionary(grouping: labels) { PeerMessage.bucket(of: Fingerprint(of: $0)) }
        let crowded = try #require(buckets.filter { $0.value.count > 1 }.min { $0.key < $1.key }).value
        var network = SharingNetwork.beforeFirstComparison(["alpha"]) { $0.limits.sharing.marksPerStep = 1 }
        for alert in crowded { network.post(alert, to: 0) }
        network.addNewNode()
        #expect(network.awaitReady(until: 3) == crowded.count)
    }

    /// The two nodes that share alerts have different configurations, and list only the first node.
    @Test func `a node does not wait for the alerts of another installation`() {
        var network = SharingNetwork()
        network.peerLists = [1: [0], 2: [0]]
        var settings = Settings.simple()
        network.add("alpha", change: { $0.sharesAlerts = false })
        settings.contentHash = 1
        network.add("bravo", settings: settings)
        network.run(to: 2)
        settings.contentHash = 2
        network.add("charlie", settings: settings, change: { $0.settleTimeout = .seconds(60) })
        #expect(network.awaitReady(until: 6) == 0)
    }

    @Test func `a node that is ready has the alerts in their resolve grace`() {
        var network = SharingNetwork.beforeFirstComparison(["alpha"]) {
            $0.resolveGrace = .seconds(400)
        }
        let alert = PlainAlert(
            labels: ["alertname": "A"], startsAt: network.wall(2), endsAt: network.wall(3),
            generatorURL: .prometheusURL)
        network.post(AlertBatch(alerts: [alert], now: network.wall(2)), to: 0)
        network.run(to: 4)
        network.addNewNode { $0.resolveGrace = .seconds(400) }
        #expect(network.awaitReady(until: 7) == 1)
    }
}

extension SharingNetwork {
    /// Adds a node that waits a minute for the alerts.
    fileprivate mutating func addNewNode(
        _ name: String = "new", options tune: (inout EngineOptions) -> Void = { _ in }
    ) {
        add(name, change: { $0.settleTimeout = .seconds(60) }, options: tune)
    }

    /// How many alerts the newest node has when it becomes ready, or nil if it is not ready by this second.
    fileprivate mutating func awaitReady(until end: Double) -> Int? {
        let node = nodes.count - 1
        while !nodes[node].value.hasClusterState {
            guard seconds < end else { return nil }
            run(to: seconds + 0.01)
        }
        return nodes[node].value.tableSizes.alerts
    }
}
