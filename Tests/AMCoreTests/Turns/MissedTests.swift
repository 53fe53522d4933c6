import AMCore
import AMText
import Testing

/// Alerts that fire and end while their receiver is down, and receivers that ask for more time.
@Suite struct MissedTests {
    private static func settings(notifyMissed: Bool, sendResolved: Bool = true) -> Settings {
        var settings = Settings.simple(sendResolved: sendResolved)
        settings.receivers[0].integrations[0].notifyMissed = notifyMissed
        return settings
    }

    private static let failure = DeliveryOutcome.Result.failed(
        text: "down", retry: true, reason: .serverError)

    /// The notifications after an outage: the receiver is down until second 30, and an alert fires from 0 to
    /// 12.
    private static func outage(_ settings: Settings, restartAt: Double? = nil) -> [String] {
        var scene = EngineScene(settings)
        scene.respond = { _ in Self.failure }
        scene.post(["alertname": "A"], until: 12)
        if let restartAt {
            scene.advance(to: restartAt)
            scene.restart()
            scene.post(["alertname": "A"], until: 12)
        }
        scene.advance(to: 30)
        scene.notifications = []
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 200)
        return scene.sent
    }

    @Test func `a receiver that missed a firing alert is notified of its end with notify_missed`() {
        #expect(Self.outage(Self.settings(notifyMissed: false)) == [])
        #expect(Self.outage(Self.settings(notifyMissed: true, sendResolved: false)) == [])
        let sent = Self.outage(Self.settings(notifyMissed: true))
        #expect(sent.map { $0.split(separator: " ", maxSplits: 1).last } == ["+ -A all alerts resolved"])
    }

    @Test func `missed notifications are remembered over a restart`() {
        let sent = Self.outage(Self.settings(notifyMissed: true), restartAt: 3)
        #expect(sent.map { $0.split(separator: " ", maxSplits: 1).last } == ["+ -A all alerts resolved"])
    }

    /// The pages after an outage of one receiver. It is down until second 600, and an alert fires until 450.
    private static func outage(of receiver: String, _ settings: Settings, restarts: Bool) -> [String] {
        var scene = EngineScene(settings, firing: "A")
        scene.respond = { $0.receiver == receiver ? Self.failure : .delivered(keep: nil) }
        scene.resolve("A", at: 450)
        scene.advance(to: 600)
        if restarts { scene.restart() }
        scene.notifications = []
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 2_000)
        #expect(scene.disk.groups.isEmpty)
        return scene.notifications.map(\.notification.page)
    }

    @Test(arguments: [false, true], [false, true])
    func `the receiver of a step gets the resolved notification of what it missed`(
        notifyMissed: Bool, restarts: Bool
    ) {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 50)], integration: { $0.notifyMissed = notifyMissed })
        let pages = Self.outage(of: "backup", settings, restarts: restarts)
        #expect(pages == (notifyMissed ? ["backup -A all alerts resolved"] : []))
    }

    @Test(arguments: [false, true], [false, true])
    func `a participant gets the resolved notification of what it missed, also after its shift`(
        notifyMissed: Bool, restarts: Bool
    ) {
        let settings = Settings.onCall(
            integration: { $0.notifyMissed = notifyMissed }, route: { $0.receiver = "rota" })
        let pages = Self.outage(of: "one", settings, restarts: restarts)
        #expect(pages == (notifyMissed ? ["one -A all alerts resolved"] : []))
    }

    @Test func `the next participant does not get the resolved notification of what another one missed`() {
        let settings = Settings.onCall(
            integration: { $0.notifyMissed = true }, route: { $0.receiver = "rota" })
        var scene = EngineScene(settings, firing: "A")
        scene.respond = { $0.receiver == "one" ? Self.failure : .delivered(keep: nil) }
        scene.resolve("A", at: 250)
        scene.advance(to: 1_000)
        #expect(Set(scene.notifications.map(\.notification.receiver)) == ["one"])
    }

    @Test func `what an earlier format stored without a receiver is owed to that of the route`() {
        var scene = EngineScene(Self.settings(notifyMissed: true))
        scene.respond = { _ in Self.failure }
        scene.post(["alertname": "A"], until: 12)
        scene.advance(to: 30)
        scene.disk.groups[1]?.missed = [IntegrationID(receiver: "", kind: "webhook", index: 0)]
        scene.notifications = []
        scene.respond = { _ in .delivered(keep: nil) }
        scene.restart()
        scene.advance(to: 200)
        #expect(scene.notifications.map(\.notification.page) == ["team -A all alerts resolved"])
    }

    @Test func `an alert that ended before its first notification is not missed`() {
        var scene = EngineScene(Self.settings(notifyMissed: true))
        scene.post(["alertname": "A"], until: 0.5)
        scene.advance(to: 100)
        #expect(scene.sent == [])
    }

    @Test func `the time that a receiver asks for after too many messages is respected`() {
        var scene = EngineScene(.simple(interval: 60))
        scene.respond = { _ in nil }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 1)
        let id = scene.notifications[0].notification.id
        scene.turn([
            .delivered(
                DeliveryOutcome(id: id, result: .tooFast, seconds: 0.01, retryAfter: .seconds(20)))
        ])
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 50)
        #expect(scene.notifications.map(\.at) == [1, 21])
    }
}
