import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Sharing of alerts while nodes meet, leave and return.
struct SharingTurnoverTests {
    private static func file(_ hash: UInt64) -> Settings {
        var settings = Settings.simple(wait: 1, interval: 2)
        settings.contentHash = hash
        return settings
    }

    enum OtherNode: CaseIterable { case hasLeft, wasLostLongAgo, isStranger }

    @Test(arguments: OtherNode.allCases)
    func `an expired alert gets no extra time for a node that cannot have an update`(other: OtherNode) {
        var network = SharingNetwork(settings: Self.file(1))
        network.add(
            "alpha", change: { $0.gossip.probeInterval = .seconds(1) },
            options: { if other == .wasLostLongAgo { $0.limits.sharing.lostPeerTimeout = .seconds(10) } })
        network.run(to: 1)
        if other == .isStranger { network.peerLists[1] = [] }
        network.add("bravo", settings: Self.file(other == .isStranger ? 2 : 1))
        network.run(to: 5)
        network.post("A", to: 0, from: 5, until: 35)
        if other == .hasLeft { network.stop(1) }
        if other == .wasLostLongAgo { network.kill(1) }
        network.run(to: 38)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
        #expect(
            network.warnings(0).contains { $0.contains("another installation") } == (other == .isStranger))
    }

    @Test func `lost greetings are repeated with the next heartbeat`() {
        var network = SharingNetwork()
        network.brokenStreams = 1_000
        for (name, hash) in [("alpha", 1), ("bravo", 2)] as [(String, UInt64)] {
            network.add(
                name, settings: Self.file(hash), options: { $0.limits.sharing.heartbeat = .seconds(2) })
            network.run(to: network.seconds + 1.5)
        }
        network.brokenStreams = 0
        network.run(to: 6)
        network.post("A", to: 0)
        network.run(to: 6.5)
        #expect(network.names(1) == ["A {}"])
    }

    /// A message can overtake the news that its sender has joined.
    @Test(arguments: [true, false])
    func `a node that is still alone takes an end from its own installation only`(isOwn: Bool) {
        var network = OfferDeliveryTests.nodes(1, settings: Self.file(1))
        network.post("A", to: 0, from: 5, until: 900)
        network.run(to: 6)
        var message = PeerMessage(from: NodeName("other"))
        (message.installation, message.configuration, message.names) = (7, isOwn ? 1 : 2, [message.from])
        let times = AlertTimes(startsAt: network.wall(5), endsAt: network.wall(6), updatedAt: network.wall(6))
        let end = PeerMessage.Register(
            origin: 0, stamp: HybridStamp(times.updatedAt), details: 0, times: times)
        let fingerprint = Fingerprint(of: ["alertname": "A"] as LabelSet)
        message.records = [PeerMessage.Record(fingerprint: fingerprint, body: nil, registers: [end])]
        OfferDeliveryTests.deliver(message, in: &network)
        #expect(network.names(0) == (isOwn ? [] : ["A {}"]))
    }

    /// The node sends the alert before it learns that its clock is an hour ahead.
    @Test func `a node with a fast clock can end an alert that it has sent before it heard from its peer`() {
        var network = SharingNetwork(settings: .simple(wait: 600))
        network.streamDelay = 1_000
        network.add("alpha")
        network.add("bravo", skew: .hours(1))
        network.run(to: 0.5)
        network.post("A", to: 1, from: 0, until: 9_000)
        network.run(to: 1.2)
        network.post("A", to: 1, from: 0, until: 1.2)
        network.run(to: 2)
        #expect(network.names(0) == ["A {}"])
        network.run(to: 6)
        #expect([0, 1].map(network.names) == [[], []])
    }

    @Test(arguments: [false, true])
    func `a restored alert that is posted again takes the earlier start of a peer that joins later`(
        isBesideUnconfirmed: Bool
    ) {
        var network = SharingNetwork(settings: .simple(wait: 600))
        network.peerLists = [0: [], 1: []]
        for name in ["alpha", "bravo"] { network.add(name) }
        network.run(to: 2)
        network.post("A", to: 0, from: 0, until: 900)
        network.post("A", to: 1, from: 1, until: 900)
        if isBesideUnconfirmed { network.post("B", to: 1, from: 1, until: 3.2) }
        network.run(to: 3)
        network.kill(1)
        network.run(to: 3.5)
        network.peerLists = [:]
        network.start(1)
        network.post("A", to: 1, from: 1, until: 901)
        network.run(to: 6)
        #expect([0, 1].map(network.listed) == [["A 0.0 901.0 {}"], ["A 0.0 901.0 {}"]])
    }

    /// The peer is a member again when alerts are collected at second 15, but has not yet compared its alerts.
    @Test func `an end is kept for a peer that was away between two collections`() {
        var settings = Settings.simple(wait: 1, interval: 1)
        settings.receivers[0].integrations = []
        var network = OfferDeliveryTests.nodes(2, settings: settings) {
            ($0.alertGCInterval, $0.limits.resolvedResendWait) = (.seconds(15), .zero)
        }
        network.post("A", to: 0, from: 5, until: 900)
        network.run(to: 6)
        network.stop(1)
        network.post("A", to: 0, from: 5, until: 11)
        network.brokenStreams = 1_000
        network.start(1)
        network.run(to: 16)
        network.brokenStreams = 0
        network.run(to: 22)
        #expect([0, 1].map(network.names) == [[], []])
    }

    @Test func `the resend window begins when a member that shares no alerts leaves`() {
        var network = OfferDeliveryTests.nodes(2) {
            ($0.limits.resendWindow, $0.limits.senderCheckInterval) = (.seconds(15), .seconds(2))
        }
        network.add("private", change: { $0.sharesAlerts = false })
        network.run(to: 12)
        network.post("A", to: 2, from: 12, until: 9_000)
        var draft = SilenceDraft("A", 0...1, ["amserver_until_resolved": "1m"])
        (draft.startsAt, draft.endsAt) = (network.wall(12), network.wall(5_000))
        network.set(draft, on: 2)
        network.run(to: 80)
        network.stop(2)
        let isActive = [94.0, 100].map { second in
            network.run(to: second)
            return network.nodes[0].disk.silences.values.map { $0.endsAt > network.wall(second) }
        }
        #expect(isActive == [[true], [false]])
    }
}
