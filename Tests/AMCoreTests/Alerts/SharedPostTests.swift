import AMCore
import AMText
import Testing

/// What a post to one node does in a cluster that shares alerts.
struct SharedPostTests {
    private static func twoNodes(_ change: (inout EngineOptions) -> Void = { _ in }) -> SharingNetwork {
        // Nothing is notified, so that no node learns of an end from the notification log.
        var settings = Settings.simple()
        settings.receivers = [Receiver(name: "team")]
        var network = SharingNetwork(settings: settings)
        for name in ["alpha", "bravo"] { network.add(name, options: change) }
        network.run(to: 20)
        return network
    }

    @Test(arguments: [0, 1]) func `the peer learns at once that an alert has ended or fires again`(node: Int)
    {
        var network = Self.twoNodes()
        let firing = [(20.0, 900.0), (22, 22), (24, 900)].map { second, end in
            network.run(to: second)
            network.post("A", to: node, from: 20, until: end)
            network.run(to: second + 0.9)
            return network.listed(1 - node).count
        }
        #expect(firing == [1, 0, 1])
    }

    @Test func `a node lists a posted alert with the same times as its peer`() {
        var network = Self.twoNodes()
        network.post("A", to: 1, from: 20, until: 900)
        network.run(to: 25)
        network.post("A", to: 0, from: 20, until: 25)
        network.run(to: 30)
        network.post("A", to: 0, from: 30, until: 200)
        network.run(to: 32)
        #expect(network.listed(0).count == 1 && network.listed(0) == network.listed(1))
    }

    @Test func `an alert without times gets those of the cluster from a node whose clock is wrong`() {
        var network = SharingNetwork()
        for name in ["alpha", "bravo", "charlie"] {
            network.add(name, skew: name == "charlie" ? .hours(-1) : .zero)
        }
        network.run(to: 40)
        network.post("A", to: 2)
        network.run(to: 42)
        #expect(network.names(0) == ["A {}"])
    }

    @Test func `the recovery of an alert that a node lacks reaches the peer that has it`() {
        var network = Self.twoNodes()
        network.brokenStreams = 1_000
        network.post("A", to: 0, from: 20, until: 900)
        network.run(to: 21)
        #expect(network.listed(1) == [])
        var post = InboundPost(webhook: "monitor")
        post.events = [
            InboundEvent(
                PlainAlert(labels: ["alertname": "A"], startsAt: network.wall(21), endsAt: network.wall(21)))
        ]
        network.brokenStreams = 0
        network.post(AlertBatch(post, now: network.wall(21)), to: 1)
        network.run(to: 25)
        #expect(network.listed(0) == [])
    }

    @Test func `an early end is kept for a peer that has been down for long, also if it is repeated`() {
        var network = Self.twoNodes { options in
            (options.retention, options.alertGCInterval) = (.seconds(90), .seconds(5))
            (options.limits.resolvedResendWait, options.limits.sharing.resolvedRetention) = (
                .zero, .seconds(10)
            )
        }
        network.post("A", to: 1, from: 20, until: 9_000)
        network.run(to: 22)
        network.kill(0)
        for second in [180.0, 181] {
            network.run(to: second)
            network.post("A", to: 1, from: 20, until: 180)
        }
        network.run(to: 230)
        network.start(0)
        network.run(to: 250)
        #expect(network.listed(0) + network.listed(1) == [])
    }
}
