import AMCore
import AMTesting
import AMText
import Testing

/// Escalations while nodes leave and join.
struct ChangingClusterTests {
    /// `a` delivers nothing. `b` pages at 45, so the call is due at 48, while the first flush of `c` still waits.
    @Test(.long) func `a call is made once although the positions change while it waits`() {
        var settings = Settings.onCall()
        var call = IntegrationRef(kind: "webhook", index: 1, sendResolved: false)
        call.after = .seconds(3)
        settings.receivers[0].integrations.append(call)
        var scene = ClusterScene(settings, count: 3)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [1, 2])
        scene.run(to: 50)
        scene.turn(0, [.stop])
        scene.run(to: 90)
        #expect(scene.sent == ["45 b +A -", "63 b +A -"])
    }

    /// The attempt of `a` at 30 is rejected. `b` delivers at 45, and its log entry counts from then. Only
    /// `a` knows the earlier start, so that is lost if no node joins before `a` is replaced.
    @Test(.long, arguments: [([1, 0], 230), ([0, 1], 245)])
    func `a rollout keeps a timer that began with the failed attempt of another node`(
        order: [Int], stepAt: Int
    ) {
        var scene = ClusterScene(.onCall(steps: [.to("backup", after: 200)]), count: 2) {
            $1.cluster?.sharesAlerts = true
        }
        scene.respond = { _, _, second in
            second < 40 ? .failed(text: "rejected", retry: false, reason: .other) : .delivered(keep: nil)
        }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        for (node, second) in zip(order, [170.0, 190]) {
            scene.run(to: second)
            scene.replace(node)
        }
        scene.run(to: 300)
        #expect(
            scene.notifications.filter { $0.notification.receiver == "backup" }.map { Int($0.at) } == [stepAt]
        )
    }
}
