import AMCore
import AMGossip
import AMText
import Testing

/// How a flush waits for the other nodes: for their state, for its position, and for its time slot.
struct ClusterStageTests {
    private static func settings(interval: Int64) -> Settings {
        .simple(wait: 1, interval: interval, groupBy: .names([]))
    }

    /// Nodes at second 5. An alert that is posted now is flushed at 6, and the second node sends it at 21.
    private static func settled(
        _ settings: Settings, count: Int = 2, change: (Int, inout EngineOptions) -> Void = { _, _ in }
    ) -> ClusterScene {
        var scene = ClusterScene(settings, count: count) { number, options in
            options.cluster?.settleTimeout = .zero
            options.cluster?.gossip.gossipInterval = .milliseconds(500)
            options.logLevel = .warn
            change(number, &options)
        }
        scene.run(to: 5)
        return scene
    }

    private static func fire(
        _ names: String..., at second: Double = 5, to nodes: [Int], in scene: inout ClusterScene
    ) {
        scene.run(to: second)
        for name in names { scene.post(["alertname": name], until: 9_000, to: nodes) }
    }

    private static func suspendFirst(_ scene: inout ClusterScene, during span: ClosedRange<Double>) {
        scene.run(to: span.lowerBound)
        scene.pause(0)
        scene.run(to: span.upperBound)
        scene.resume(0)
    }

    // MARK: Standstills

    @Test(arguments: [[0], [0, 1]])
    func `after a standstill a retry waits for the state of the peers, and no longer`(nodes: [Int]) {
        var scene = Self.settled(Self.settings(interval: 100))
        scene.respond = { _, _, second in second < 7 ? .outage : .delivered(keep: nil) }
        Self.fire("A", to: nodes, in: &scene)
        Self.suspendFirst(&scene, during: 7...25)
        scene.run(to: 31)
        #expect(scene.notifications.filter { $0.at > 7 }.map(\.node) == [nodes.count - 1])
    }

    @Test func `an acknowledgement during a catch-up ends the retries after it`() {
        var scene = Self.settled(.onCall(steps: [.to("backup", after: 500)]))
        scene.respond = { _, _, _ in .outage }
        Self.fire("A", to: [0], in: &scene)
        Self.suspendFirst(&scene, during: 16...28)
        scene.turn(0, [.setSilence(SilenceDraft("A", 28...900, SilenceDraft.acknowledging), scene.request())])
        scene.run(to: 50)
        #expect(scene.notifications.allSatisfy { $0.at < 35 } && scene.faults == [])
    }

    enum Email: CaseIterable { case hangs, succeeds, wasTooLate }

    /// The email of second 6 is in flight, and the deadline of the next flush passes during the standstill.
    @Test(arguments: Email.allCases)
    func `a slow email neither delays nor loses what follows a standstill`(email: Email) throws {
        var settings = Settings.slowMail()
        settings.route.groupWait = .seconds(1)
        var scene = Self.settled(settings)
        scene.respond = { _, sent, _ in sent.integration.kind == "email" ? nil : .delivered(keep: nil) }
        Self.fire("A", "B", to: [0], in: &scene)
        scene.run(to: 7)
        scene.post(["alertname": "B"], from: 5, until: 7, to: [0])
        Self.fire("C", at: 17, to: [0], in: &scene)
        Self.suspendFirst(&scene, during: 18...30)
        let first = try #require(scene.notifications.first { $0.notification.integration.kind == "email" })
        let success = DeliveryOutcome(id: first.notification.id, result: .delivered(keep: nil), seconds: 24)
        let tooLate = try #require(first.notification.outcome(ifTooLateAt: first.notification.deadline))
        if email != .hangs { scene.turn(0, [.delivered(email == .succeeds ? success : tooLate)]) }
        scene.run(to: 37)
        let sent = scene.notifications.filter { $0.at > 18 }.map {
            "\($0.notification.integration.kind) \($0.notification.names)"
        }
        #expect(sent.sorted() == (email == .hangs ? [] : ["email +A-B+C"]) + ["webhook +A-B+C"])
    }

    @Test(arguments: [(1, 15, nil), (2, 15, 5), (2, 3, 3), (2, 1, 2)] as [(Int, Int64, Int64?)])
    func `with peers, a decision is valid for the peer timeout, within two to five seconds`(
        nodes: Int, peerTimeout: Int64, validFor: Int64?
    ) {
        var scene = Self.settled(Self.settings(interval: 100), count: nodes) {
            $1.cluster?.peerTimeout = .seconds(peerTimeout)
        }
        Self.fire("A", to: [0], in: &scene)
        scene.run(to: 7)
        let expected: SteadyTime? = validFor.map { ClusterScene.epoch.steady + .seconds(6 + $0) }
        #expect(scene.notifications.map(\.notification.sendDeadline) == [expected])
    }

    /// Only the second node has `B`. The first has no peer in its flags, or has lost the one that it has.
    @Test(arguments: [false, true])
    func `a new node resolves no group of which a peer may have a firing alert`(isLost: Bool) {
        var scene = ClusterScene(Self.settings(interval: 100))
        for peers in [isLost ? [1] : [], [0]] {
            scene.add(peers: peers) { $0.cluster?.peerTimeout = .seconds(1) }
        }
        Self.fire("A", "B", at: 13, to: [1], in: &scene)
        scene.run(to: 17)
        if isLost { scene.stop(1) }
        scene.run(to: 20)
        scene.post(["alertname": "A"], from: 13, until: 20, to: [0])
        scene.run(to: 25)
        #expect(scene.sent == ["15 b +A,B -"])
    }

    @Test func `a node that is alone in its cluster does not wait for an alert that has left the group`()
        throws
    {
        var settings = Self.settings(interval: 10)
        var scene = Self.settled(settings, count: 1)
        Self.fire("A", "B", to: [0], in: &scene)
        scene.run(to: 7)
        settings.receivers.append(Receiver(name: "nobody"))
        settings.route.children = [Route(receiver: "nobody")]
        settings.route.children[0].matchers = [try Matcher(name: "alertname", op: .equal, value: "B")]
        scene.turn(0, [.reload(settings, generation: 1)])
        scene.run(to: 8)
        scene.post(["alertname": "A"], from: 5, until: 8, to: [0])
        scene.run(to: 20)
        #expect(scene.sent == ["6 a +A,B -", "17 a + -A"])
    }

    // MARK: Positions

    @Test func `a reload does not restart the wait for the position, or delay the next alert`() {
        var scene = Self.settled(Self.settings(interval: 100))
        Self.fire("A", to: [1], in: &scene)
        Self.fire("B", at: 10, to: [1], in: &scene)
        scene.turn(1, [.reload(scene.settings, generation: 1)])
        scene.run(to: 30)
        #expect(scene.sent == ["21 b +A,B -"])
    }

    /// The nodes send at 21, five milliseconds apart.
    @Test func `after two notifications have crossed, the second node lets the first go ahead`() {
        var scene = Self.settled(Self.settings(interval: 20))
        Self.fire("A", to: [1], in: &scene)
        Self.fire("A", at: 20.005, to: [0], in: &scene)
        Self.fire("B", at: 23, to: [0, 1], in: &scene)
        scene.run(to: 46)
        #expect(scene.sent.sorted() == ["21 a +A -", "21 b +A -", "41 a +A,B -"])
    }

    /// The second node flushes at 26 with the end of `B`, which the first has reported at 22. At 30 the first
    /// sends `C`, with an entry that no longer lists `B`.
    @Test func `an end that was reported before the wait is not sent again after it`() {
        var scene = Self.settled(Self.settings(interval: 20))
        Self.fire("A", "B", to: [0, 1], in: &scene)
        scene.run(to: 22)
        scene.post(["alertname": "B"], from: 5, until: 22, to: [0])
        scene.turn(0, [.reload(scene.settings, generation: 1)])
        scene.run(to: 24)
        scene.post(["alertname": "B"], from: 5, until: 24, to: [1])
        Self.fire("C", at: 30, to: [0], in: &scene)
        scene.turn(0, [.reload(scene.settings, generation: 2)])
        scene.run(to: 45)
        #expect(scene.sent == ["6 a +A,B -", "22 a +A -B", "30 a +A,C -"])
    }

    /// The webhook's queue sends `B` at 41, while the flush of second 36 waits for its position until 51.
    @Test(arguments: [false, true])
    func `a queue sends during the wait of the next flush, which neither repeats nor delays anything`(
        hasMail: Bool
    ) {
        var settings = Settings.simple(wait: 1, interval: 30)
        settings.receivers[0].integrations[0].pause = .seconds(20)
        var scene = Self.settled(hasMail ? settings.withMail : settings)
        Self.fire("A", "B", to: [1], in: &scene)
        for (second, pod) in [(30.0, "1"), (55, "2")] {
            scene.run(to: second)
            scene.post(["alertname": "B", "pod": pod], until: 9_000, to: [1])
            scene.deliveryTime = 12
        }
        scene.run(to: 82)
        func sent(_ kind: String) -> [String] {
            scene.notifications.filter { $0.at > 22 && $0.notification.integration.kind == kind }
                .map { "\(Int($0.at)) \($0.notification.names)" }
        }
        #expect(sent("webhook") == ["41 +B+B", "81 +B+B+B"])
        #expect(sent("email") == (hasMail ? ["51 +B+B", "81 +B+B+B"] : []))
    }

    /// The queue's request for `B` lasts from 29 to 44, and the flush of second 26 waits until 41.
    @Test func `the end of a wait does not repeat what a queue is sending`() {
        var settings = Settings.simple(wait: 1, interval: 20).withMail
        settings.receivers[0].integrations[0].pause = .seconds(8)
        var scene = Self.settled(settings)
        Self.fire("A", "B", to: [1], in: &scene)
        scene.run(to: 22)
        scene.deliveryTime = 15
        scene.run(to: 50)
        let webhooks = scene.notifications.filter { $0.notification.integration.kind == "webhook" }
        #expect(webhooks.map { "\(Int($0.at)) \($0.notification.names)" } == ["21 +A", "29 +B"])
    }

    // MARK: Time slots

    /// The slots of the first node begin at multiples of six seconds, and those of the second in between.
    @Test func `after a failure the nodes take turns`() {
        var scene = Self.settled(Self.settings(interval: 20))
        scene.respond = { _, _, _ in .outage }
        Self.fire("A", to: [0, 1], in: &scene)
        scene.run(to: 110)
        // The first node retries freely until the second may send.
        let shared = scene.notifications.filter {
            $0.at > 21 && ($0.node == 1 || $0.notification.attempt == 1)
        }
        #expect(Set(shared.map { [$0.node, Int($0.at) % 6] }) == [[0, 0], [1, 3]])
    }

    /// The node is alone, or its next slot begins after the deadline.
    @Test(arguments: [1, 2]) func `a flush waits for no slot that it cannot use`(nodes: Int) {
        var scene = Self.settled(Self.settings(interval: 10), count: nodes) {
            $1.limits.retrySlot = .seconds(nodes == 1 ? 3 : 30)
        }
        scene.respond = { _, _, _ in .refused }
        Self.fire("A", to: [0], in: &scene)
        scene.run(to: 40)
        #expect(scene.notifications.map(\.at) == [6, 16, 26, 36])
    }
}
