import AMText
import Testing

@testable import AMCore

/// What a node concludes about a receiver when its peers notify that receiver too.
struct PeerKnowledgeTests {
    /// `A` has paged at 10 and has resolved under a silence. One peer has amended that entry. The other has not,
    /// or has paged for the next incident at 115.
    @Test(arguments: [(false, 10, true), (false, 115, false), (true, 10, false)] as [(Bool, Double, Bool)])
    func `only a node without a journal takes over an amendment, and only that of the latest entry`(
        hasJournal: Bool, pagedAt: Double, pages: Bool
    ) throws {
        var peer = EngineScene(.onCall(), firing: "A")
        peer.set(SilenceDraft("A", 20...150), at: 20)
        peer.resolve("A", at: 50)
        peer.advance(to: 120)
        let amended = try #require(peer.disk.logEntries.values.first)
        var scene = ClusterScene(.onCall())
        scene.run(to: 130)
        scene.add(peers: [1])
        scene.post(["alertname": "A"], until: 9_000, to: [0])
        if hasJournal { scene.restart(0) }
        scene.turn(0, [.log(peer.entry(at: pagedAt, firing: "A")), .log(amended)])
        scene.run(to: 200)
        #expect(scene.notifications.map(\.notification.names) == (pages ? ["+A"] : []))
    }

    /// The second peer knows of a failed attempt at 60.
    @Test func `a new node counts the steps from the earliest start that a peer knows`() {
        var scene = ClusterScene(.onCall(steps: [.to("backup", after: 200)]))
        scene.run(to: 130)
        scene.add(peers: [1])
        var entry = EngineScene(scene.settings).entry(at: 125, firing: "A")
        entry.reason = .firstNotification
        for since in [125.0, 60] {
            entry.escalation = LoggedEscalation(
                route: 0, deliveredAt: scene.wall(125), since: scene.wall(since))
            scene.turn(0, [.log(entry)])
        }
        scene.post(["alertname": "A"], from: 50, until: 9_000, to: [0])
        scene.run(to: 280)
        #expect(scene.notifications.map { "\(Int($0.at)) \($0.notification.receiver)" } == ["260 backup"])
    }

    /// The peer never had `A`, or has reported its end while this node was stopped. An Alertmanager gives no
    /// reason, and keeps no alert open.
    @Test(arguments: [(400, true, true), (200, false, true), (200, true, false)] as [(Double, Bool, Bool)])
    func `a muted alert stays open unless a peer that keeps alerts open has notified during the gap`(
        notifiedAt: Double, hasReason: Bool, staysOpen: Bool
    ) {
        var scene = EngineScene(.onCall(integration: { $0.notifyResolvedWhenMuted = true }), firing: "A")
        scene.set(SilenceDraft("A", 20...9_000), at: 20)
        scene.stop(during: 60...300)
        scene.advance(to: 400)
        var entry = scene.entry(at: notifiedAt, resolved: "B")
        if hasReason { entry.reason = .allAlertsResolved }
        scene.turn([.log(entry)])
        scene.resolve("A", at: 450)
        scene.advance(to: 600)
        #expect(scene.notifications.map(\.notification.names) == ["+A"] + (staysOpen ? ["-A"] : []))
    }

    @Test(arguments: [5, 135] as [Int64])
    func `an alert that a message leaves out stays open only in the resend window`(window: Int64) {
        var scene = ClusterScene(.simple(wait: 2, interval: 10, groupBy: .names([])), count: 2) {
            $1.limits.resendWindow = .seconds(window)
        }
        for (second, name, end) in [(20.0, "A", 900.0), (25, "B", 900), (35, "B", 35), (53, "A", 53)] {
            scene.run(to: second)
            scene.post(["alertname": name], until: end, to: [0])
            if second == 25 { scene.silence("A", until: 55, at: 0) }
        }
        scene.run(to: 65)
        #expect(
            scene.notifications.map(\.notification.names) == ["+A", "+B", "-B"] + (window > 65 ? ["-A"] : []))
    }

    /// The second node's flush at 82 waits for its position until 97. A peer reports the end before that flush or
    /// during its wait, and then sends another message.
    @Test(arguments: [50.0, 85])
    func `a node that waits repeats no resolution of an entry that was replaced`(reportedAt: Double) {
        var scene = ClusterScene(.simple(wait: 2, interval: 60, groupBy: .names([])), count: 2)
        scene.run(to: 20)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 900, to: [1]) }
        let peer = EngineScene(scene.settings)
        for second in [reportedAt, 55].sorted() {
            scene.run(to: second)
            if second == reportedAt {
                scene.turn(1, [.log(peer.entry(at: second, firing: "B", resolved: "A"))])
            } else {
                scene.post(["alertname": "A"], from: 20, until: second, to: [1])
            }
        }
        scene.run(to: 90)
        scene.turn(1, [.log(peer.entry(at: 90, firing: "BC"))])
        scene.run(to: 100)
        #expect(scene.sent == ["37 b +A,B -"])
    }
}
