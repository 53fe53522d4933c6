import AMCore
import AMText
import Testing

/// Resolved alerts whose ends cannot leave, because the link to a peer is full or blocked.
@Suite struct QueuedEndTests {
    /// Two nodes at second 30, which know 40 alerts. A link has room for a few, and nothing but sharing keeps a
    /// resolved alert. The alerts were posted to the first node.
    private static func twoNodes(
        retention: Int64 = 9_000, resolvedRetention: Int64 = 3_600,
        settings: Settings = .simple(wait: 1, interval: 5)
    ) -> SharingNetwork {
        var network = SharingNetwork(settings: settings)
        for name in ["alpha", "bravo"] {
            network.add(
                name,
                options: {
                    ($0.retention, $0.alertGCInterval) = (.seconds(retention), .seconds(7))
                    $0.limits.resolvedResendWait = .zero
                    $0.limits.sharing.resolvedRetention = .seconds(resolvedRetention)
                    ($0.limits.sharing.messageBytes, $0.limits.sharing.maxWindow) = (500, 500)
                })
        }
        network.run(to: 20)
        post(until: 400, &network)
        network.run(to: 30)
        return network
    }

    private static func post(until end: Double, _ network: inout SharingNetwork) {
        for number in 0..<40 { network.post("A\(number)", to: 0, from: 20, until: end) }
    }

    @Test func `an end that waits for a full link is kept until the peer has it`() {
        var network = Self.twoNodes()
        network.streamDelay = 40_000
        Self.post(until: 30, &network)
        network.run(to: 60)
        #expect(network.names(1).count == 40 && network.nodes[0].value.view().alertCount > 20)
        network.streamDelay = 0
        network.run(to: 100)
        #expect(network.names(0) == [] && network.names(1) == [])
        #expect(network.nodes[0].value.view().alertCount == 0)
    }

    /// The alerts would have fired until second 400, so a `resolvedRetention` of 400 s is their bound.
    @Test(arguments: [(60, 3_600), (9_000, 400)] as [(Int64, Int64)])
    func `an end that never leaves is kept only for the retention`(retention: Int64, resolvedRetention: Int64)
    {
        var network = Self.twoNodes(retention: retention, resolvedRetention: resolvedRetention)
        network.streamDelay = 1_000_000
        Self.post(until: 30, &network)
        let end = 30 + Double(min(retention, resolvedRetention))
        network.run(to: end - 1)
        #expect(network.nodes[0].value.view().alertCount > 20)
        network.run(to: end + 8)
        #expect(network.nodes[0].value.view().alertCount == 0)
    }

    @Test func `ends that fail again and again are kept only for the retention`() {
        var network = Self.twoNodes(retention: 30)
        network.brokenStreams = 1_000
        for number in 40..<300 { network.post("A\(number)", to: 0, from: 20, until: 30) }
        Self.post(until: 30, &network)
        network.run(to: 68)
        #expect(network.nodes[0].value.view().alertCount == 0)
        #expect(network.nodes[0].value.brokenInvariants() == [])
    }

    /// No log entry can tell a peer of an end.
    private static var withoutIntegrations: Settings {
        var settings = Settings.simple(wait: 1, interval: 1)
        settings.receivers[0].integrations = []
        return settings
    }

    @Test func `an end is kept while it waits for its batch`() {
        var network = SharingNetwork(settings: Self.withoutIntegrations)
        for name in ["alpha", "bravo"] {
            network.add(
                name,
                options: {
                    ($0.alertGCInterval, $0.limits.resolvedResendWait) = (.seconds(1), .zero)
                    $0.limits.sharing.batchInterval = .seconds(5)
                })
        }
        network.run(to: 21)
        network.post("A", to: 0, from: 21, until: 900)
        network.run(to: 21.5)
        network.post("A", to: 0, from: 21, until: 21.5)
        network.run(to: 27)
        #expect(network.nodes[1].disk.alerts.values.allSatisfy { $0.times.endsAt == network.wall(21.5) })
    }

    @Test func `an end that was lost is kept while the peer's own version fires`() {
        var network = Self.twoNodes()
        network.post("B", to: 1, from: 30, until: 400)
        network.run(to: 31)
        network.brokenStreams = 1_000
        network.post("B", to: 0, from: 30, until: 31)
        network.run(to: 45)
        network.brokenStreams = 0
        network.run(to: 52)
        #expect([0, 1].map { network.names($0).contains("B {}") } == [false, false])
    }

    @Test func `an early end is kept for a peer that stays away for long`() {
        var network = Self.twoNodes(resolvedRetention: 20, settings: Self.withoutIntegrations)
        network.stop(1)
        Self.post(until: 35, &network)
        network.run(to: 70)
        network.start(1)
        network.run(to: 75)
        #expect([0, 1].map(network.names) == [[], []])
    }
}
