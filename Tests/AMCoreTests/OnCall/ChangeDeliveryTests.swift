import AMCore
import AMText
import Testing

/// How the delivery of a change notice differs from that of a page or a handover notice. `one` is on call.
struct ChangeDeliveryTests {
    private static let takeover = SilenceDraft.override(by: "one", 7_200...10_800)

    private static func settings(medium: String = "text message") -> Settings {
        var settings = Settings.rotating()
        settings.schedules[0].notifiesChanges = true
        for i in settings.receivers.indices where settings.receivers[i].name == "one" {
            settings.receivers[i].integrations[0].notifyHandover = true
            settings.receivers[i].integrations[0].medium = medium
            settings.receivers[i].integrations[0].pause = .seconds(15)
        }
        return settings
    }

    private static func name(_ sent: Notification) -> String { sent.alerts[0].labels["alertname"] ?? "" }

    @Test(arguments: ["call", "text message", ""])
    func `a call announces handovers and reminds, but tells of no change`(medium: String) {
        var settings = Self.settings(medium: medium)
        settings.schedules[0].remindBefore = .hours(1)
        var scene = EngineScene(settings)
        scene.set(Self.takeover, at: 0)
        scene.advance(to: 7_300)
        let names = Set(scene.notifications.map { Self.name($0.notification) })
        #expect(names.isSuperset(of: ["OnCallHandover", "OnCallReminder"]))
        #expect(names.contains("OnCallChange") == (medium != "call"))
    }

    @Test func `a reload does not turn a waiting notice into a call`() {
        var scene = EngineScene(Self.settings())
        scene.expire(scene.set(Self.takeover, at: 0), at: 1)
        scene.turn([.reload(Self.settings(medium: "call"), generation: 1)])
        scene.advance(to: 200)
        #expect(scene.notifications.map(\.notification.integration.medium) == ["text message"])
    }

    @Test(arguments: [
        ("OnCallChange", NotifyReason.handover, 0), ("OnCallHandover", .handover, 1),
        ("OnCallReminder", .handover, 1), ("OnCallChange", .firstNotification, 1),
    ])
    func `a switched-off phone is logged, and is a failure except for a change`(
        name: String, reason: NotifyReason, failures: Int
    ) throws {
        var settings = Self.settings()
        settings.schedules[0].remindBefore = .hours(1)
        var scene = EngineScene(settings)
        scene.set(Self.takeover, at: 0)
        scene.advance(to: 7_300)
        var sent = try #require(scene.notifications.map(\.notification).last { Self.name($0) == name })
        sent.reason = reason
        scene.turn([.finalStatus(FinalStatus(of: sent, .failed("undelivered, code 30003"), after: .zero))])
        #expect(scene.logs.count { $0.message == "Notification was accepted, but did not arrive" } == 1)
        #expect(scene.value.counters.notifications.values.flatMap(\.failed.values).reduce(0, +) == failures)
    }

    @Test(arguments: [[0, 1, 0], [2, 0, 2], [1, 2, 1]])
    func `a change waits for its own node's pause, and for no peer`(nodes: [Int]) {
        var scene = ClusterScene(Self.settings(), count: 3)
        for (i, node) in nodes.enumerated() {
            scene.run(to: 60 + 3 * Double(i))
            let (start, request) = (7_200 * Int64(i + 1), scene.request())
            scene.turn(node, [.setSilence(.override(by: "one", start...(start + 60)), request)])
        }
        scene.run(to: 150)
        #expect(scene.notifications.map(\.node) == nodes)
        #expect(scene.notifications.map { Int($0.at) } == [60, 63, 75])
    }

    @Test func `a handover notice after a change keeps the pause, and is sent once`() {
        var scene = ClusterScene(Self.settings(), count: 3)
        scene.run(to: 395)
        let request = scene.request()
        scene.turn(2, [.setSilence(.override(by: "one", 400...900), request)])
        scene.run(to: 500)
        let sent = scene.notifications.filter { $0.notification.groupLabels["on_call"] == "rota" }
        #expect(sent.map { Self.name($0.notification) } == ["OnCallChange", "OnCallHandover"])
        #expect(sent.map { Int($0.at) } == [395, 425])
    }
}
