import AMCore
import AMTesting
import AMText
import Testing

struct AcknowledgementNoticeTests {
    private static let settings = Settings.onCall { $0.notifyAcknowledged = true }

    @Test(.long, arguments: [1, 3]) func `many acknowledgements in a row make few notices`(nodes: Int) {
        var scene = ClusterScene(Self.settings, count: nodes)
        scene.run(to: 20)
        for i in 0..<18 { scene.post(["alertname": "A\(i)"], until: 9_000, to: Array(0..<nodes)) }
        for i in 0..<18 {
            let second = Int64(70 + 2 * i)
            scene.run(to: Double(second) + 0.5)
            let draft = SilenceDraft("A\(i)", second...9_000, SilenceDraft.acknowledging)
            scene.turn(0, [.setSilence(draft, scene.request())])
        }
        scene.run(to: 400)
        let notices = scene.notifications.dropFirst()
        #expect(notices.map { Int($0.at) } == [70, 80, 90, 100, 110])
        #expect(notices.last?.notification.alerts.allSatisfy { $0.acknowledgedBy == "me" } == true)
    }

    @Test func `a notice says when each alert was acknowledged`() {
        var scene = EngineScene(Self.settings, firing: "A", "B", "C")
        scene.acknowledge("B", 50...9_000)
        scene.acknowledge("A", 70...9_000)
        scene.advance(to: 90)
        let times = scene.notifications.last?.notification.alerts.map(\.acknowledgedAt)
        #expect(times == [scene.wall(70), scene.wall(50), nil])
    }

    @Test func `the pause between notices delays no page`() {
        var scene = EngineScene(Self.settings, firing: "A", "B")
        let id = scene.acknowledge("A", 50...9_000)
        scene.acknowledge("B", 51...9_000)
        scene.expire(id, at: 52)
        #expect(scene.pages(until: 400) == ["50 team ~A+B acknowledged", "52 team +A~B no longer muted"])
    }
}
