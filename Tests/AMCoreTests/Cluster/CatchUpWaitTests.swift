import AMGossip
import AMText
import Testing

@testable import AMCore

/// For how long a pause of the process delays notifications.
@Suite struct CatchUpWaitTests {
    private static let pause = ClusterInput.standstill(.stoodStill(.seconds(4)))

    /// The rest after the last merge is five rounds of gossip, and at least a second.
    @Test(arguments: [(20, 13.5), (200, 13.5), (400, 14.5)] as [(Int64, Double)])
    func `a paused node asks each live peer once, and notifies soon after it has merged their states`(
        gossipMilliseconds: Int64, resumesAt: Double
    ) {
        var node = HandDrivenCluster.settled(peers: 2) {
            $0.gossip.gossipInterval = .milliseconds(gossipMilliseconds)
        }
        node.handle(Self.pause)
        #expect(node.dialled == [1, 2])
        #expect(node.actions.contains { if case .missedAlerts = $0 { true } else { false } })
        node.respond(1)
        node.run(to: 11.25)
        node.handle(.wake)
        node.respond(2, hasState: true)
        node.run(to: 12.5)
        node.handle(.merged)
        // A state that the node has not asked for.
        node.run(to: 12.75)
        node.handle(.merged)
        node.run(to: 20)
        #expect(node.resumes == [resumesAt] && node.dialled == [1, 2])
    }

    @Test func `the response to a request from before the last pause is not enough`() {
        var node = HandDrivenCluster.settled(peers: 1)
        node.handle(Self.pause)
        node.run(to: 14)
        node.handle(Self.pause)
        node.respond(1)
        node.run(to: 16)
        node.respond(1)
        node.run(to: 20)
        #expect(node.resumes == [17])
    }

    @Test(arguments: [(true, 13), (false, 12)] as [(Bool, Double)])
    func `a node without a live peer waits for one that had failed`(responds: Bool, resumesAt: Double) {
        var node = HandDrivenCluster.settled(peers: 1)
        node.hearGone(1)
        node.handle(Self.pause)
        node.run(to: 12)
        if responds { node.respond(1) } else { node.endStream(to: 1) }
        node.run(to: 20)
        #expect(node.resumes == [resumesAt])
    }

    @Test func `the response of a failed peer is enough if the live one refuses`() {
        var node = HandDrivenCluster.settled(peers: 2)
        node.hearGone(2)
        node.handle(Self.pause)
        node.endStream(to: 1)
        node.run(to: 10.5)
        node.respond(2)
        node.run(to: 12)
        #expect(node.resumes == [11.5] && node.dialled == [1, 2])
    }

    @Test func `a node that pauses again and again still notifies`() {
        var node = HandDrivenCluster.settled(peers: 1)
        for second in stride(from: 14.0, through: 50, by: 4) {
            node.handle(Self.pause)
            node.run(to: second)
        }
        #expect(node.resumes.count == 1)
    }

    @Test(arguments: [false, true])
    func `neither a late turn nor the news of its death changes a node's wait for its peer`(isDead: Bool) {
        var node = HandDrivenCluster.settled(peers: 1)
        node.handle(Self.pause)
        node.run(to: 11)
        if isDead { node.hearGone(0) } else { node.handle(.standstill(.wasLate)) }
        #expect(node.cluster.isDelayingNotifications)
        node.run(to: 20)
        #expect(node.resumes == [15])
    }

    @Test func `news of its death that arrives just after a catch-up delays nothing`() {
        var node = HandDrivenCluster.settled(peers: 1)
        node.handle(Self.pause)
        node.respond(1)
        node.run(to: 12)
        node.hearGone(0)
        #expect(node.resumes == [11] && !node.cluster.isDelayingNotifications)
    }

    @Test(arguments: [(2.0, 10.0), (8, 13)])
    func `a node that pauses while it settles waits for both`(pausesAt: Double, resumesAt: Double) {
        var node = HandDrivenCluster()
        node.hearAlive(1)
        node.run(to: pausesAt)
        node.handle(Self.pause)
        node.run(to: 20)
        #expect(node.resumes == [resumesAt])
    }

    @Test func `a node without peers does not wait after a late turn`() {
        var node = HandDrivenCluster.settled(peers: 0)
        node.handle(.standstill(.wasLate))
        #expect(!node.cluster.isDelayingNotifications)
    }

    @Test func `a node without peers does not wait after a pause`() {
        var node = HandDrivenCluster.settled(peers: 0)
        node.handle(Self.pause)
        #expect(node.resumes == [10])
    }

    /// The flush is due in second 6.
    @Test(arguments: [(0, 6.5, "6 a +A -"), (15, 8, "9 a +A -")] as [(Int64, Double, String)])
    func `a turn that is over two seconds late leaves a second to read the peers' messages`(
        peerTimeout: Int64, resumesAt: Double, sent: String
    ) {
        var scene = ClusterScene(.simple(), count: 2) { _, options in
            options.cluster?.settleTimeout = .zero
            options.cluster?.peerTimeout = .seconds(peerTimeout)
        }
        scene.run(to: 5)
        scene.post(["alertname": "A"], until: 1_000, to: [0])
        scene.pause(0)
        scene.run(to: resumesAt)
        scene.resume(0)
        scene.run(to: 9.5)
        #expect(scene.sent == [sent])
    }

    @Test func `an alert does not expire in a short pause if its update is read in a later turn`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 10)
        scene.advance(to: 8)
        scene.standStill(for: 6)
        scene.advance(to: 14.1)
        scene.post(["alertname": "B"], until: 100)
        scene.advance(to: 14.2)
        scene.post(["alertname": "A"], from: 0, until: 100)
        scene.advance(to: 20)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "+B"])
    }

    @Test(
        arguments: [(1, .wasSetForward), (60, .stoodStill(.seconds(60)))]
            as [(Int64, StandstillWatch.Standstill)])
    func `a jump of the wall clock is told from a pause`(
        steadySeconds: Int64, found: StandstillWatch.Standstill
    ) {
        var watch = StandstillWatch()
        let start = EngineScene.epoch
        _ = watch.begin(start, tolerance: .seconds(3), Limits())
        watch.end(wakeAt: start.steady + .seconds(1))
        let later = Now(wall: start.wall + .seconds(60), steady: start.steady + .seconds(steadySeconds))
        let result = watch.begin(later, tolerance: .seconds(3), Limits())
        #expect(result == found)
    }
}
