import AMCore
import AMTesting
import AMText
import Testing

/// A withheld resolution while a service or a node fails. `A` fires at 0 and expires at 240.
struct WithheldResolutionFailureTests {
    private static let unavailable = DeliveryOutcome.Result.failed(text: "503", retry: true, reason: .other)

    private static func paged(_ settings: Settings) -> EngineScene {
        var scene = EngineScene.behindPrometheus(settings, options: .withGrace(1_200))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 40)
        return scene
    }

    /// `team` also has a chat.
    private static func withChat(wait: Int64) -> Settings {
        var settings = Settings.onCall(route: { $0.groupWait = .seconds(wait) })
        settings.receivers[0].integrations.append(IntegrationRef(kind: "slack", index: 0, sendResolved: true))
        return settings
    }

    private static func cluster(_ settings: Settings = .onCall()) -> ClusterScene {
        var scene = ClusterScene(settings, count: 2) { $1.cluster?.sharesAlerts = true }
        scene.generatorURL = .prometheusURL
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 240, to: [0, 1])
        return scene
    }

    @Test(arguments: [405.0, 550, 650, 750], [10, 100] as [Int64])
    func `requests that hang cost a pager no incident`(end: Double, interval: Int64) {
        var scene = Self.paged(
            .onCall(
                integration: { $0.opensIncidents = true }, route: { $0.groupInterval = .seconds(interval) }))
        scene.respond = { _ in nil }
        scene.fire("B", at: 400)
        scene.advance(to: end)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 1_000)
        #expect(scene.notifications.filter { $0.at > end }.map(\.notification.names) == ["-A", "+B"])
    }

    @Test func `a pager that keeps rejecting a resolution gets the page after one flush`() {
        var scene = Self.paged(.onCall(integration: { $0.opensIncidents = true }))
        scene.respond = { $0.names == "-A" ? Self.unavailable : .delivered(keep: nil) }
        scene.fire("B", at: 400)
        #expect(scene.attempts(until: 515).last?.hasSuffix("-A+B") == true)
    }

    /// `B` lasts, so the resolution waits for the regular flush at 410.
    @Test func `a webhook that hangs on the resolution gets the new alert after one flush`() {
        var scene = Self.paged(.onCall())
        scene.fire("B", at: 50)
        scene.respond = { $0.names == "-A+B" ? nil : .delivered(keep: nil) }
        scene.fire("C", at: 400)
        #expect(scene.attempts(until: 700).suffix(2) == ["410 -A+B", "510 -A+B+C"])
    }

    @Test func `a resolution that one integration rejects still goes first to another`() {
        var scene = Self.paged(Self.withChat(wait: 10))
        scene.respond = {
            $0.integration.kind == "slack"
                ? .failed(text: "400", retry: false, reason: .other) : Self.unavailable
        }
        scene.fire("B", at: 400)
        scene.advance(to: 405)
        scene.respond = {
            $0.integration.kind == "slack" ? nil : .delivered(keep: nil)
        }
        #expect(scene.attempts(until: 450).suffix(2).map { $0.split(separator: " ")[1] } == ["-A", "+B"])
    }

    /// The server stops before the first flush, and the service is down for longer than the resend window.
    @Test func `an owed page outlasts an outage of the service`() {
        var scene = EngineScene.behindPrometheus(.onCall(), options: .withGrace(1_200))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 5)
        scene.respond = { _ in Self.unavailable }
        scene.restart(after: 300)
        scene.advance(to: 700)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 900)
        #expect(scene.notifications.filter { $0.at > 700 }.map(\.notification.names) == ["+A"])
    }

    /// The flush at 1,530 reports the end of the grace, and retries the chat until 1,630.
    @Test func `a new alert keeps its group_wait while a flush retries another integration`() {
        var scene = Self.paged(Self.withChat(wait: 30))
        scene.respond = { $0.integration.kind == "slack" ? Self.unavailable : .delivered(keep: nil) }
        scene.fire("B", at: 1_540)
        #expect(scene.attempts(until: 1_700).first { $0.hasSuffix("+B") } == "1570 +B")
    }

    /// The chat keeps the flush of 410 running until its deadline.
    @Test func `retries of a withheld resolution do not delay the next flush`() {
        var scene = Self.paged(Self.withChat(wait: 10))
        scene.respond = { _ in Self.unavailable }
        scene.fire("B", at: 400)
        scene.advance(to: 450)
        scene.respond = { $0.integration.kind == "slack" ? Self.unavailable : .delivered(keep: nil) }
        scene.fire("C", at: 505)
        #expect(scene.attempts(until: 515).last?.hasSuffix("+B+C") == true)
    }

    @Test func `a resolution that a peer has delivered is not given up in the next incident`() {
        var scene = Self.cluster()
        scene.run(to: 400)
        scene.respond = { node, _, second in node == 0 && second < 450 ? nil : .delivered(keep: nil) }
        scene.post(["alertname": "B"], until: 640, to: [0, 1])
        scene.run(to: 900)
        scene.post(["alertname": "C"], until: 9_000, to: [0, 1])
        scene.run(to: 1_000)
        #expect(scene.notifications.filter { $0.at > 900 }.map(\.notification.names) == ["-B", "+C"])
    }

    @Test(.long) func `a cluster reports another alert's end once`() {
        var scene = ClusterScene(.onCall(), count: 3) { $1.cluster?.sharesAlerts = true }
        scene.generatorURL = .prometheusURL
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 100, to: [0, 1, 2])
        scene.post(["alertname": "B"], until: 9_000, to: [0, 1, 2])
        scene.run(to: 300)
        scene.post(["alertname": "B"], from: 20, until: 300, to: [0, 1, 2])
        scene.post(["alertname": "C"], until: 9_000, to: [0, 1, 2])
        scene.run(to: 600)
        #expect(scene.notifications.map(\.notification.names) == ["+A+B", "-A-B", "+C"])
    }

    /// The first node is away from 200 to 600. The new alert comes in its resend window, or after it.
    @Test(arguments: [650.0, 740], [true, false])
    func `a node that was away learns what its peer has withheld`(second: Double, restarts: Bool) {
        var scene = Self.cluster()
        scene.run(to: 200)
        if restarts { scene.kill(0) } else { scene.pause(0) }
        scene.run(to: 600)
        if restarts { scene.restart(0) } else { scene.resume(0) }
        scene.run(to: second)
        scene.post(["alertname": "B"], until: 9_000, to: [0, 1])
        scene.run(to: 900)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "-A", "+B"])
    }

    /// The repeat at 330 leaves `A` out. `B` expires while the first node is away.
    @Test func `a node that was away learns what its peer has withheld since a repeat`() {
        var scene = Self.cluster(.onCall(repeatAfter: 250))
        scene.post(["alertname": "B"], until: 400, to: [0, 1])
        scene.run(to: 340)
        scene.kill(0)
        scene.run(to: 700)
        scene.restart(0)
        scene.run(to: 750)
        scene.post(["alertname": "C"], until: 9_000, to: [0, 1])
        scene.run(to: 900)
        #expect(scene.notifications.map(\.notification.names) == ["+A+B", "+B", "-A-B", "+C"])
    }

    /// The second node misses the expiry, so its copy of the entry withholds nothing. Both nodes then restart.
    /// Under the silence, only the withheld state can still close the incident.
    @Test(arguments: [[0, 1], [1, 0]])
    func `a restarted node keeps what it has withheld if its peer has withheld less`(order: [Int]) {
        var scene = Self.cluster()
        scene.run(to: 200)
        scene.kill(1)
        scene.run(to: 500)
        scene.kill(0)
        scene.run(to: 600)
        for node in order { scene.restart(node) }
        scene.silence("A", until: 9_000, at: 0)
        scene.run(to: 610)
        scene.post(["alertname": "B"], until: 9_000, to: [0, 1])
        scene.run(to: 900)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "-A", "+B"])
    }

    @Test func `an alert that returns after such a restart causes no message`() {
        var scene = Self.cluster()
        scene.run(to: 200)
        scene.kill(0)
        scene.run(to: 600)
        scene.restart(0)
        scene.run(to: 650)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 900)
        #expect(scene.notifications.map(\.notification.names) == ["+A"])
    }
}
