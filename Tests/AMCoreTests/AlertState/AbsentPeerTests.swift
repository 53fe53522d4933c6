import AMCore
import AMTesting
import AMText
import Testing

/// Nodes that were away, or missed posts, agree with the others and send nothing false.
@Suite struct AbsentPeerTests {
    /// Resolved alerts are collected at once.
    private static func nodes(_ count: Int = 3, shares: Bool = true) -> SharingNetwork {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, repeatAfter: 36_000))
        for name in ["alpha", "bravo", "charlie"].prefix(count) {
            network.add(
                name, change: { $0.sharesAlerts = shares }, options: { $0.alertGCInterval = .seconds(10) })
        }
        network.run(to: 20)
        return network
    }

    /// Away for less than the alert's life, for longer, and for more than an hour.
    @Test(.long, arguments: [100.0, 900, 4000], [260.0, 1_000_000])
    func `a node that returns pages for no alert that ended meanwhile`(away: Double, end: Double) {
        var network = Self.nodes(2)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: end) }
        network.run(to: 50)
        network.kill(0)
        network.post("A", to: 1, from: 20, until: 50)
        network.run(to: 50 + away)
        network.start(0)
        network.run(to: 500 + away)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
        #expect(network.listed(1) == [])
    }

    @Test func `an end that the sender has posted does not wait for a missing peer`() {
        var network = Self.nodes()
        network.post("A", to: 0, from: 20, until: 260)
        network.run(to: 60)
        network.kill(2)
        network.run(to: 80)
        network.post("A", to: 0, from: 20, until: 80)
        network.run(to: 90)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
    }

    /// The group is flushed at 85, 105 and 125.
    @Test func `an alert that expires while a peer is missing fires for 30 more seconds`() {
        var network = Self.nodes()
        network.post("A", to: 0, from: 20, until: 80)
        network.run(to: 50)
        network.kill(2)
        network.run(to: 110)
        #expect(network.summaries == ["+1 -0"])
        network.run(to: 130)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
    }

    /// Only bravo, which shares no alerts, gets the resolution. Delta joins after alpha has read it in
    /// bravo's log.
    @Test(.long, arguments: [80.0, 120, 300])
    func `a node passes on no firing copy of an alert that a peer has reported as resolved`(backAt: Double) {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, repeatAfter: 36_000))
        for name in ["alpha", "bravo", "charlie"] {
            network.add(name, change: { $0.sharesAlerts = name != "bravo" })
        }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 9000) }
        network.run(to: 50)
        network.kill(2)
        network.standStill(0, until: backAt)
        network.post("A", to: 1, from: 20, until: 50)
        network.run(to: backAt + 30)
        network.add("delta")
        network.run(to: 900)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
        #expect([0, 3].flatMap { network.listed($0) } == [])
    }

    /// All restart together with the sender, whose rule is pending until 700. Alpha is new, and notifies first.
    @Test(.long, arguments: [200.0, 300])
    func `an alert that a new node got from a peer stays unconfirmed over its restart`(restartAt: Double) {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, repeatAfter: 36_000))
        network.add("bravo")
        network.run(to: 20)
        network.post("A", to: 0, from: 20, until: 260)
        network.run(to: 50)
        network.kill(0)
        network.run(to: 100)
        network.start(0)
        network.add("alpha")
        network.run(to: restartAt)
        network.kill(1)
        network.run(to: restartAt + 15)
        network.start(1)
        network.run(to: 700)
        #expect(network.summaries == ["+1 -0"])
    }

    /// The first node still has details to offer, and its own last update says that the alert fires.
    @Test(.long, arguments: [21.0, 140, 250])
    func `a new node takes no alert as firing that was resolved at another peer`(lastPost: Double) {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, repeatAfter: 36_000))
        for name in ["alpha", "bravo"] { network.add(name) }
        network.run(to: 20)
        network.post("A", to: 0, from: 20, until: 260)
        network.run(to: lastPost)
        network.post("A", to: 0, from: 20, until: lastPost + 240)
        network.run(to: lastPost + 30)
        network.post("A", to: 1, from: 20, until: lastPost + 30)
        network.run(to: lastPost + 80)
        network.add("charlie")
        network.run(to: lastPost + 600)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
    }

    /// The repeat would be sent at about 160. The `endsAt` that both nodes know is 260.
    @Test(.long, arguments: [150.0, 170, 250, 270], [false, true])
    func `a repeat that waited while the only peer left reaches the next one`(back: Double, isNew: Bool) {
        var network = Self.nodes(2)
        network.post("A", to: 1, from: 20, until: 260)
        network.run(to: 120)
        network.post("A", to: 1, from: 20, until: 360)
        network.run(to: 130)
        network.kill(0)
        network.run(to: back)
        if isNew { network.add("charlie") } else { network.start(0) }
        network.run(to: 350)
        #expect(network.summaries == ["+1 -0"])
        #expect(network.listed(isNew ? 2 : 0) == network.listed(1))
    }

    @Test func `a restart does not give an incident the start of the one before`() {
        var network = Self.nodes()
        network.post("A", to: 1, from: 20, until: 260)
        network.run(to: 30)
        network.post("A", to: 2, from: 20, until: 30)
        network.run(to: 100)
        network.post("A", to: 2, from: 100, until: 340)
        network.run(to: 130)
        let before = network.listed(2)
        network.kill(2)
        network.run(to: 140)
        network.start(2)
        network.run(to: 200)
        #expect((0..<3).map(network.listed) == [before, before, before])
    }

    /// The updates wait in the sockets of the first node, whose copy of the alert times out at 260.
    @Test(.long, arguments: [230.0, 300], [[0], [1], [0, 1]])
    func `a pause does not give an incident the start of the one before`(back: Double, first: [Int]) {
        var network = Self.nodes(2)
        for node in first { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 100)
        network.nodes[0].isUp = false
        network.run(to: 150)
        network.post("A", to: 1, from: 20, until: 150)
        network.run(to: 200)
        network.post("A", to: 1, from: 200, until: 440)
        network.run(to: back)
        network.nodes[0].isUp = true
        network.post("A", to: 0, from: 20, until: 150)
        network.post("A", to: 0, from: 200, until: 440)
        network.run(to: 400)
        #expect((0..<2).flatMap(network.listed) == ["A 200.0 440.0 {}", "A 200.0 440.0 {}"])
    }

    /// B ends shortly before the node is back, so only the peer has it.
    @Test(.long, arguments: [1.0, 5, 10, 15])
    func `a node that returns leaves the end of an alert that it never had to its peer`(early: Double) {
        var network = SharingNetwork(
            settings: .simple(wait: 5, interval: 60, repeatAfter: 36_000, groupBy: .names([])))
        for name in ["alpha", "bravo"] { network.add(name) }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 50)
        network.kill(0)
        network.post("B", to: 1, from: 50, until: 9_000)
        network.run(to: 200)
        network.post("A", to: 1, from: 20, until: 200)
        network.run(to: 600 - early)
        network.post("B", to: 1, from: 50, until: 600 - early)
        network.run(to: 600)
        network.start(0)
        network.run(to: 602)
        network.post("A", to: 0, from: 20, until: 200)
        network.run(to: 1_200)
        #expect(network.sent.count { $0.notification.names.contains("-B") } == 1)
    }

    /// The first node has Outage, the source for B, as unconfirmed.
    @Test(.long, arguments: [5_155.0, 9_000])
    func `an unconfirmed source does not resolve a group that the peer has notified`(endOfB: Double) throws {
        var settings = Settings.simple(wait: 5, interval: 20, repeatAfter: 36_000, groupBy: .names([]))
        let (source, target) = (
            try Matcher(name: "alertname", op: .equal, value: "Outage"),
            try Matcher(name: "alertname", op: .equal, value: "B")
        )
        settings.inhibitRules = [InhibitRule(source: [source], target: [target], equal: [])]
        var network = SharingNetwork(settings: settings)
        for name in ["alpha", "bravo"] { network.add(name, change: { $0.sharesAlerts = false }) }
        network.run(to: 20)
        for node in 0..<2 { network.post("Outage", to: node, from: 20, until: 260) }
        network.run(to: 50)
        network.kill(0)
        network.run(to: 4_900)
        for name in ["A", "B"] { network.post(name, to: 1, from: 4_900, until: 5_140) }
        network.run(to: 5_000)
        network.start(0)
        network.run(to: 5_020)
        network.sent = []
        for node in 0..<2 {
            network.post("A", to: node, from: 4_900, until: 5_155)
            network.post("B", to: node, from: 4_900, until: endOfB)
        }
        network.run(to: 5_290)
        #expect(network.sent.map(\.notification.names) == [endOfB > 5_290 ? "-A+B" : "-A-B"])
    }

    /// Only one node gets the alert, so the other keeps the log entry as an Alertmanager would.
    @Test(.long, arguments: [0, 1], [[0, 1], [1, 0]])
    func `a new node learns of a muted end from either peer`(witness: Int, peers: [Int]) {
        var scene = ClusterScene(.simple(wait: 5, interval: 20, repeatAfter: 36_000), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 100, to: [witness])
        scene.run(to: 60)
        scene.silence("A", until: 150, at: witness)
        scene.run(to: 200)
        scene.add(peers: peers)
        scene.run(to: 230)
        #expect(scene.nodes[2].disk.logEntries.values.map(\.firing) == [[]])
    }

    @Test func `without shared alerts, the log tells a node that returns of the end`() {
        var network = Self.nodes(2, shares: false)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 1_000_000) }
        network.run(to: 50)
        network.kill(0)
        network.post("A", to: 1, from: 20, until: 50)
        network.run(to: 200)
        network.start(0)
        network.run(to: 600)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
    }

    @Test(.long, arguments: [400.0, 1500, 3500], [false, true])
    func `the log tells a node that has never flushed of the end, however short the repeat interval`(
        away: Double, isMuted: Bool
    ) {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, repeatAfter: 120))
        for name in ["alpha", "bravo"] { network.add(name, change: { $0.sharesAlerts = false }) }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.kill(1)
        network.run(to: 50)
        if isMuted { network.set(SilenceDraft("A", 50...200), on: 0) }
        network.post("A", to: 0, from: 20, until: 50)
        network.run(to: 20 + away)
        network.start(1)
        network.run(to: 500 + away)
        #expect(network.summaries.count { $0 == "+1 -0" } == 1)
    }

    /// The alert fires again while the second node waits for its position.
    @Test(arguments: [false, true])
    func `a peer pages for the next incident if a node died with the response to the resolved notification`(
        shares: Bool
    ) {
        var network = Self.nodes(2, shares: shares)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 62)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 62) }
        while network.sent.count < 2, network.seconds < 70 { network.run(to: network.seconds + 0.002) }
        network.kill(0)
        network.run(to: 70)
        network.post("A", to: 1, from: 70, until: 310)
        network.run(to: 200)
        #expect(network.summaries == ["+1 -0", "+0 -1", "+1 -0"])
    }

    /// The peer pages before the flush of the node that was away, or while that waits for its position.
    @Test(arguments: [(0, 100.0), (1, 100), (1, 128)])
    func `a node does not report a stored end after its peer has paged for the next incident`(
        away: Int, start: Double
    ) {
        var network = SharingNetwork(settings: .simple(wait: 12, interval: 20, repeatAfter: 36_000))
        for name in ["alpha", "bravo"] { network.add(name, change: { $0.sharesAlerts = false }) }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 50)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 50) }
        network.kill(away)
        network.run(to: start)
        network.post("A", to: 1 - away, from: start, until: start + 240)
        network.run(to: 130)
        network.start(away)
        network.run(to: start + 120)
        for node in 0..<2 { network.post("A", to: node, from: start, until: start + 360) }
        network.run(to: 400)
        #expect(network.summaries == ["+1 -0", "+0 -1", "+1 -0"])
    }

    @Test(arguments: 0..<3)
    func `a new node gets the alerts at once although its dead predecessor is still a member`(dead: Int) {
        var network = Self.nodes()
        network.post("A", to: dead, from: 20, until: 9000)
        network.run(to: 60)
        network.kill(dead)
        network.add("delta")
        network.run(to: 63)
        #expect(network.listed(3).count == 1)
    }

    @Test func `a stored end that is muted does not make a peer's page count as that of an earlier incident`()
    {
        var network = Self.nodes(2, shares: false)
        network.missNextIncident()
        network.set(SilenceDraft("A", 350...500), on: 0)
        network.start(1)
        network.run(to: 420)
        network.post("A", to: 1, from: 300, until: 9000)
        network.run(to: 700)
        #expect(network.summaries == ["+1 -0", "+0 -1", "+1 -0"])
    }

    @Test func `a stored end that waits for its sender is not reported as a muted one`() {
        var network = SharingNetwork(settings: .onCall(integration: { $0.notifyResolvedWhenMuted = true }))
        for name in ["alpha", "bravo"] { network.add(name, change: { $0.sharesAlerts = false }) }
        network.run(to: 20)
        network.missNextIncident()
        network.start(1)
        for node in 0..<2 { network.post("B", to: node, from: 350, until: 9000) }
        network.run(to: 420)
        network.post("A", to: 1, from: 300, until: 9000)
        network.run(to: 700)
        #expect(network.summaries.count { $0.hasSuffix("-1") } == 1)
    }

    /// The second node is back a little before the first one reports the end, and waits for its position meanwhile.
    @Test(.long, arguments: [110.0, 130, 135, 150])
    func `a waiting node does not page for an alert that the peer resolves meanwhile`(back: Double) {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 60, repeatAfter: 36_000))
        for name in ["alpha", "bravo"] { network.add(name, change: { $0.sharesAlerts = false }) }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 80)
        network.kill(1)
        network.run(to: 90)
        network.post("A", to: 0, from: 20, until: 90)
        network.run(to: back)
        network.start(1)
        network.run(to: 1_000)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
    }

    /// The first node leaves before its first flush.
    @Test(.long, arguments: [30.0, 200])
    func `a second restart does not page for an alert that the peer has resolved`(stays: Double) {
        var network = Self.nodes(2, shares: false)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 23)
        network.kill(0)
        network.run(to: 100)
        network.post("A", to: 1, from: 20, until: 100)
        network.run(to: 1_000)
        network.start(0)
        network.run(to: 1_000 + stays)
        network.kill(0)
        network.run(to: 1_010 + stays)
        network.start(0)
        network.run(to: 2_000)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
    }

    /// The first node leaves before its first flush. The peer's last entry no longer names the alert.
    @Test(.long, arguments: [false, true]) func `a second gap does not page for an old alert`(
        isPause: Bool
    ) {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, groupBy: .names([])))
        for name in ["alpha", "bravo"] { network.add(name, change: { $0.sharesAlerts = false }) }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.kill(0)
        network.run(to: 300)
        network.post("B", to: 1, from: 300, until: 400)
        network.run(to: 500)
        network.start(0)
        network.run(to: 550)
        if isPause { network.nodes[0].isUp = false } else { network.kill(0) }
        network.run(to: 560)
        if isPause { network.nodes[0].isUp = true } else { network.start(0) }
        network.run(to: 1_600)
        #expect(network.sent.map(\.notification.names) == ["+A", "-A", "+B", "-B"])
    }

    @Test(.long)
    func `a node with an old volume repeats no end that its peer has reported and forgotten`() {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, repeatAfter: 600))
        for name in ["alpha", "bravo"] { network.add(name, options: { $0.alertGCInterval = .seconds(100) }) }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 50)
        network.kill(0)
        network.run(to: 4_800)
        network.post("B", to: 1, from: 4_800, until: 4_900)
        network.run(to: 5_000)
        network.start(0)
        network.run(to: 6_000)
        #expect(network.sent.map(\.notification.names) == ["+A", "-A", "+B", "-B"])
    }

    /// The first node may be back before the alert has timed out, and the others after.
    @Test(.long, arguments: [250.0, 600, 5000])
    func `an outage of all nodes neither resolves an alert nor pages for it again`(back: Double) {
        var network = Self.nodes()
        for node in 0..<3 { network.post("A", to: node, from: 20, until: 260) }
        network.run(to: 50)
        for node in 0..<3 { network.kill(node) }
        for node in 0..<3 {
            network.run(to: back + 8 * Double(node))
            network.start(node)
        }
        network.run(to: back + 119)
        network.post("A", to: 2, from: 20, until: back + 500)
        network.run(to: back + 490)
        #expect(network.summaries == ["+1 -0"])
        #expect(network.disagreement([0, 1, 2]) == nil)
    }

    @Test func `an end that is posted to a node without the alert reaches all`() {
        var network = Self.nodes()
        network.brokenStreams = 1000
        network.post("A", to: 0, from: 20, until: 1_000_000)
        network.run(to: 22)
        network.brokenStreams = 0
        network.post("A", to: 1, from: 20, until: 22)
        network.run(to: 23)
        #expect((0..<3).map { network.listed($0) } == [[], [], []])
    }

    @Test(.long, arguments: [5.0, 300])
    func `what was posted on either side of a partition last counts on all nodes`(length: Double) {
        var network = Self.nodes()
        network.post("Again", to: 0, from: 20, until: 1_000_000)
        network.run(to: 30)
        network.nodes[2].group = 1
        network.post("Over", to: 0, from: 30, until: 1_000_000)
        network.post("Again", to: 0, from: 20, until: 30)
        network.run(to: 32)
        network.post("Over", to: 2, from: 30, until: 32)
        network.post("Again", to: 2, from: 32, until: 1_000_000)
        network.run(to: 32 + length)
        network.nodes[2].group = 0
        network.run(to: 130 + length)
        #expect((0..<3).map { network.names($0) } == Array(repeating: ["Again {}"], count: 3))
    }

    @Test func `an alert that fires again reaches a node that has dropped it at once`() {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20))
        network.add("alpha")
        network.add("bravo", options: { $0.alertGCInterval = .seconds(10) })
        network.run(to: 20)
        network.post("A", to: 0, from: 20, until: 1000)
        network.run(to: 30)
        network.post("A", to: 0, from: 20, until: 30)
        network.run(to: 101)
        network.post("A", to: 0, from: 101, until: 1000)
        network.run(to: 101.5)
        #expect(network.names(1) == ["A {}"])
    }

    /// The starts of a second incident on two nodes that have both restarted. A third node left during the first.
    /// - Parameter firstEnd: The end that the sender had given the first incident on that node.
    private static func startsAfterRestarts(firstEnd: Double, order: [Int]) -> [Substring] {
        var network = nodes()
        network.post("A", to: 2, from: 20, until: firstEnd)
        network.run(to: 30)
        network.kill(2)
        for node in order { network.post("A", to: node, from: 20, until: 30) }
        for at in stride(from: 100.0, through: 940, by: 120) {
            network.run(to: at)
            for node in order {
                network.post("A", to: node, from: 100, until: at + 240)
                network.run(to: network.seconds + 0.001)
            }
            guard let restarted = [340: 1, 460: 0][at] else { continue }
            network.run(to: at + 70)
            network.kill(restarted)
            network.start(restarted)
        }
        network.run(to: 1000)
        return order.flatMap(network.listed).map { $0.split(separator: " ")[1] }
    }

    @Test(.long, arguments: [[0, 1], [1, 0]])
    func `restarts do not give an incident the start of the one before`(order: [Int]) {
        #expect(Self.startsAfterRestarts(firstEnd: 260, order: order) == ["100.0", "100.0"])
    }

    @Test(.long, arguments: [[0, 1], [1, 0]])
    func `nodes that get the same posts agree on the start`(order: [Int]) {
        let starts = Self.startsAfterRestarts(firstEnd: 560, order: order)
        #expect(starts.count == 2 && starts[0] == starts[1])
    }

    /// The start times on two nodes after an alert has resolved and fired again on the second. The first has
    /// an update that it did not need to share.
    /// - Parameter isDisputed: Whether another sender then repeats the first start.
    private static func startsAfterUnsentPost(isDisputed: Bool) -> [Substring] {
        var network = nodes(2)
        network.post("A", to: 1, from: 20, until: 500)
        network.run(to: 30)
        network.post("A", to: 0, from: 20, until: 510)
        network.run(to: 40)
        network.post("A", to: 1, from: 20, until: 40)
        network.run(to: 42)
        network.post("A", to: 1, from: 42, until: 520)
        network.run(to: 44)
        if isDisputed { network.post("A", to: 0, from: 20, until: 525) }
        network.run(to: 46)
        return [0, 1].flatMap(network.listed).map { $0.split(separator: " ")[1] }
    }

    @Test func `behind a load balancer, an unsent post does not give its start to the next incident`() {
        #expect(Self.startsAfterUnsentPost(isDisputed: false) == ["42.0", "42.0"])
        #expect(Self.startsAfterUnsentPost(isDisputed: true) == ["20.0", "20.0"])
    }

    @Test func `an end is not collected before it is sent`() {
        var network = SharingNetwork(settings: .simple(wait: 0, interval: 1))
        network.add(
            "alpha",
            options: {
                $0.limits.sharing.batchInterval = .seconds(5); $0.alertGCInterval = .seconds(1)
            })
        network.add("bravo", options: { $0.limits.sharing.batchInterval = .seconds(5) })
        network.run(to: 20)
        for node in 0..<2 { network.post("Earlier \(node)", to: node, from: 20, until: 21) }
        network.run(to: 20.5)
        network.post("A", to: 1, from: 20, until: 1000)
        network.run(to: 20.6)
        network.post("A", to: 0, from: 20, until: 20.6)
        network.run(to: 60)
        #expect((0..<2).map { network.listed($0) } == [[], []])
    }

    @Test func `an alert of several megabytes and its end reach all`() {
        var network = Self.nodes(2)
        let annotations: LabelSet = ["text": String(repeating: "x", count: 5 << 20)]
        network.post("A", to: 0, from: 20, until: 1000, annotations: annotations)
        network.run(to: 21)
        #expect(network.nodes[1].value.tableSizes.alerts == 1)
        network.post("A", to: 0, from: 20, until: 21, annotations: annotations)
        network.run(to: 22)
        #expect(network.listed(1).isEmpty)
    }
}

extension SharingNetwork {
    /// The second node is killed after `A` resolves, and `A` fires again at 300. Returns at second 350.
    fileprivate mutating func missNextIncident() {
        for node in 0..<2 { post("A", to: node, from: 20, until: 260) }
        run(to: 50)
        for node in 0..<2 { post("A", to: node, from: 20, until: 50) }
        kill(1)
        run(to: 300)
        post("A", to: 0, from: 300, until: 9000)
        run(to: 350)
    }
}
