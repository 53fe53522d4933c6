import AMText
import Testing

@testable import AMCore

/// Groups that wait because their notifications could not leave.
@Suite struct BackpressureTests {
    private static let backlog = 8

    /// Twenty groups that are due after a second. No attempt ends by itself.
    private static func scene(_ settings: Settings = .simple(interval: 60)) -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.backlog = backlog
        var scene = EngineScene(settings, options: options)
        scene.answer = { _ in nil }
        for number in 10..<30 { scene.post(["alertname": "A\(number)"], until: 1000) }
        return scene
    }

    private static func deliver(_ positions: Range<Int>, in scene: inout EngineScene) {
        scene.turn(
            positions.map {
                let id = scene.notifications[$0].notification.id
                return .delivered(DeliveryOutcome(id: id, result: .delivered(keep: nil), seconds: 0))
            })
    }

    private static func names(_ scene: EngineScene) -> [String] {
        scene.notifications.map { $0.notification.groupLabels["alertname"] ?? "" }
    }

    private static let all = (10..<30).map { "A\($0)" }

    @Test func `groups follow in their order whenever the backlog has halved`() {
        var scene = Self.scene()
        scene.advance(to: 1)
        var counts = [scene.notifications.count]
        for ended in [0..<3, 3..<4, 4..<12, 12..<20] {
            Self.deliver(ended, in: &scene)
            counts.append(scene.notifications.count)
        }
        #expect(counts == [8, 8, 12, 20, 20] && Self.names(scene) == Self.all)
        #expect(scene.value.brokenInvariants() == [])
    }

    @Test func `a service that hangs delays its groups by a second, and they tell of the alerts by then`() {
        var scene = Self.scene()
        scene.advance(to: 1.5)
        scene.post(["alertname": "A29", "pod": "late"], until: 1000)
        scene.advance(to: 5)
        #expect(scene.notifications.map(\.at) == (0..<20).map { $0 < Self.backlog ? 1 : 2 })
        #expect(scene.notifications.last?.notification.alerts.count == 2)
    }

    @Test func `a wait does not move the next flush`() {
        var scene = Self.scene(.simple(interval: 60, repeatAfter: 30))
        scene.advance(to: 2)
        Self.deliver(0..<20, in: &scene)
        (scene.notifications, scene.answer) = ([], { _ in .delivered(keep: nil) })
        scene.advance(to: 70)
        #expect(scene.notifications.map(\.at) == Array(repeating: 61, count: 20))
    }

    @Test func `an integration that hangs delays no other of its receiver`() {
        var settings = Settings.simple(interval: 60)
        settings.receivers[0].integrations.append(IntegrationRef(kind: "slack", index: 0, sendResolved: true))
        var scene = Self.scene(settings)
        scene.answer = { $0.integration.kind == "slack" ? nil : .delivered(keep: nil) }
        scene.advance(to: 5)
        #expect(scene.notifications.map(\.at) == Array(repeating: 1, count: 40))
    }

    @Test func `a backlog delays no other receiver`() throws {
        let matcher = try Matcher(name: "alertname", op: .equal, value: "A29")
        var settings = Settings.simple(interval: 60) { route in
            var other = route
            other.receiver = "other"
            other.matchers = [matcher]
            route.children = [other]
        }
        settings.receivers.append(Receiver(name: "other", integrations: settings.receivers[0].integrations))
        var scene = Self.scene(settings)
        scene.advance(to: 1)
        #expect(Self.names(scene) == Self.all.prefix(Self.backlog) + ["A29"])
    }

    @Test func `groups that wait are notified after a crash, and after a reload that drops their route`() {
        for isCrash in [true, false] {
            var scene = Self.scene()
            scene.advance(to: 1)
            (scene.notifications, scene.answer) = ([], { _ in .delivered(keep: nil) })
            if isCrash {
                scene.restart()
            } else {
                let settings = Settings.simple(interval: 60, groupBy: .names(["alertname", "team"]))
                scene.turn([.reload(settings, generation: 1)])
            }
            scene.advance(to: 5)
            #expect(Self.names(scene).sorted() == Self.all && scene.value.brokenInvariants() == [])
        }
    }
}
