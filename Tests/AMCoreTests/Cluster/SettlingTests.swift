import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// A node waits until its cluster has settled.
@Suite struct SettlingTests {
    private static func lines(_ scene: ClusterScene, _ number: Int) -> [String] {
        scene.logged(number) { $0.message.contains("settle") }
    }

    @Test func `a node without peers has settled at the fifth check`() {
        var scene = ClusterScene(.simple())
        scene.add(peers: [])
        scene.run(to: 9.999)
        let before = scene.nodes[0].value.view().cluster?.isReady
        scene.run(to: 10.001)
        let after = scene.nodes[0].value.view().cluster?.isReady
        #expect(before == false && after == true && scene.faults == [])
        #expect(
            Self.lines(scene, 0) == [
                "0.0 Waiting for gossip to settle... interval=2s",
                "2.0 gossip not settled polls=0 before=0 now=1 elapsed=2s",
                "4.0 gossip looks settled elapsed=4s", "6.0 gossip looks settled elapsed=6s",
                "8.0 gossip looks settled elapsed=8s", "10.0 gossip settled; proceeding elapsed=10s",
            ])
    }

    @Test func `a new member restarts the count of checks`() {
        var scene = ClusterScene(.simple())
        scene.add(peers: [1])
        scene.run(to: 5)
        scene.add(peers: [0])
        scene.run(to: 15.9)
        let isReady = [0, 1].map { scene.nodes[$0].value.view().cluster?.isReady }
        scene.run(to: 16.1)
        let isReadyLater = [0, 1].map { scene.nodes[$0].value.view().cluster?.isReady }
        #expect(isReady == [true, true] || isReady == [false, true])
        #expect(isReadyLater == [true, true])
        #expect(Self.lines(scene, 0).contains { $0.contains("polls=2 before=1 now=2 elapsed=6s") })
    }

    @Test func `the wait has a limit, which may be zero`() {
        var scene = ClusterScene(.simple())
        scene.add(peers: []) { $0.cluster?.settleTimeout = .seconds(5) }
        scene.add(peers: []) { $0.cluster?.settleTimeout = .zero }
        let isReadyAtOnce = [0, 1].map { scene.nodes[$0].value.view().cluster?.isReady }
        scene.run(to: 5.1)
        #expect(isReadyAtOnce == [false, true])
        #expect(
            Self.lines(scene, 0).last == "5.0 gossip not settled but continuing anyway polls=2 elapsed=5s")
        #expect(
            Self.lines(scene, 1).last == "0.0 gossip not settled but continuing anyway polls=0 elapsed=0s")
    }

    @Test func `a flush waits until the cluster has settled, and does not fail meanwhile`() {
        var scene = ClusterScene(.simple(wait: 1, interval: 30))
        scene.add(peers: [])
        scene.add(peers: []) {
            $0.cluster?.gossip.gossipInterval = .seconds(2)
            $0.cluster?.settleTimeout = .seconds(200)
        }
        scene.post(["alertname": "A"], until: 1000, to: [0, 1])
        scene.run(to: 99)
        let failures = scene.logged(1) { $0.message == "Notify for alerts failed" }
        // The other node needs a hundred seconds.
        #expect(scene.sent == ["10 a +A -"])
        #expect(failures == [])
        scene.run(to: 101)
        #expect(scene.sent == ["10 a +A -", "100 b +A -"] && scene.faults == [])
    }

    /// The restarted node is alone when its flush begins, and the last of the cluster when it has settled.
    @Test(arguments: [2, 3])
    func `a flush that was held takes its position and deadline when it resumes`(count: Int) {
        var scene = ClusterScene(.simple(wait: 1, interval: 10), count: count)
        let last = count - 1
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 1000, to: [last])
        scene.run(to: 22)
        scene.restart(last)
        scene.run(to: 120)
        #expect(scene.sent == ["\(32 + 15 * last) \(ClusterScene.name(last)) +A -"])
        #expect(scene.logged(last) { $0.level == .error } == [] && scene.faults == [])
    }

    @Test func `a flush that was held has the alerts that came meanwhile`() {
        var scene = ClusterScene(.simple(wait: 1, interval: 60, groupBy: .names([])))
        scene.add(peers: [])
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 5)
        scene.post(["alertname": "B"], until: 1000, to: [0])
        scene.run(to: 200)
        #expect(scene.sent == ["10 a +A,B -"])
        #expect(scene.faults == [])
    }

    /// The post is older than `group_wait`, so its flush begins before the peer has sent B.
    @Test(.long, arguments: [(100.0, "+B -A"), (1000, "+A,B -")])
    func `an empty node reports no group from the one alert that was posted first`(end: Double, sent: String)
    {
        let settings = Settings.simple(wait: 1, interval: 300, repeatAfter: 60, groupBy: .names([]))
        var scene = ClusterScene(settings, count: 2) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 20)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 1000, to: [0, 1]) }
        scene.run(to: 100)
        scene.replace(0)
        scene.post(["alertname": "A"], from: 20, until: end, to: [0])
        scene.run(to: 300)
        #expect(scene.sent == ["21 a +A,B -", "110 a \(sent)"])
        #expect(scene.faults == [])
    }

    @Test func `a flush that was held leaves out an alert that a reload has routed elsewhere`() throws {
        var scene = ClusterScene(.simple(wait: 1, interval: 60))
        scene.add(peers: [])
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 3)
        var (settings, child) = (scene.settings, scene.settings.route)
        (child.receiver, child.matchers) = ("other", [try Matcher(name: "alertname", op: .equal, value: "A")])
        settings.route.children = [child]
        settings.receivers.append(Receiver(name: "other", integrations: settings.receivers[0].integrations))
        scene.turn(0, [.reload(settings, generation: 1)])
        scene.run(to: 100)
        #expect(scene.notifications.map(\.notification.receiver) == ["other"])
        #expect(scene.faults == [])
    }

    @Test func `a flush that was held survives a restart and a reload`() {
        var scene = ClusterScene(.simple(wait: 1, interval: 60))
        scene.add(peers: [])
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 3)
        var changed = Settings.simple(wait: 1, interval: 60)
        changed.receivers[0].integrations.append(IntegrationRef(kind: "email", index: 0, sendResolved: true))
        scene.turn(0, [.reload(changed, generation: 1)])
        scene.run(to: 11)
        let kinds = scene.notifications.map(\.notification.integration.kind)
        #expect(kinds == ["webhook", "email"])

        scene = ClusterScene(.simple(wait: 1, interval: 60))
        scene.add(peers: [])
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 3)
        scene.restart(0)
        scene.run(to: 30)
        #expect(scene.sent == ["13 a +A -"] && scene.faults == [])

        scene = ClusterScene(.simple(wait: 1, interval: 60))
        scene.add(peers: [])
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 3)
        let other = Settings.simple(wait: 1, interval: 60) {
            $0.matchers = []; $0.groupBy = .names(["other"])
        }
        scene.turn(0, [.reload(other, generation: 1)])
        scene.run(to: 30)
        #expect(scene.notifications.count == 1 && scene.faults == [])
    }

    @Test(arguments: [false, true], [false, true])
    func `a flush that was held follows the time intervals and labels of a reload`(
        isMutedNow: Bool, usesActiveIntervals: Bool
    ) {
        func settings(isMuted: Bool) -> Settings {
            var settings = Settings.simple(wait: 1, interval: 60) { $0.labels = ["muted": "\(isMuted)"] }
            if isMuted, usesActiveIntervals { settings.route.activeTimeIntervals = ["never"] }
            if isMuted, !usesActiveIntervals { settings.route.muteTimeIntervals = ["always"] }
            settings.timeIntervals = [
                NamedTimeInterval(name: "always", elements: [TimeInterval()]),
                NamedTimeInterval(name: "never", elements: []),
            ]
            return settings
        }
        var scene = ClusterScene(settings(isMuted: !isMutedNow))
        scene.add(peers: [])
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 3.5)
        scene.turn(0, [.reload(settings(isMuted: isMutedNow), generation: 1)])
        scene.run(to: 12)
        #expect(scene.sent == (isMutedNow ? [] : ["10 a +A -"]))
        #expect(scene.notifications.allSatisfy { $0.notification.routeLabels == ["muted": "false"] })
    }

    @Test func `a flush that was held follows the repeat_interval of a reload`() {
        var scene = ClusterScene(.simple(wait: 1, interval: 2, repeatAfter: 8))
        scene.add(peers: [])
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 11)
        scene.restart(0)
        scene.run(to: 15.5)
        scene.turn(0, [.reload(.simple(wait: 1, interval: 2), generation: 1)])
        scene.run(to: 25)
        #expect(scene.sent == ["10 a +A -"])
    }
}
