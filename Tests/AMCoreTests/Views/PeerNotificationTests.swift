import AMCore
import AMText
import Testing

/// What a node explains while it waits for its position. `a` notifies at 30, 130 and so on, and `b` looks at
/// the notification log 15 seconds later.
struct PeerNotificationTests {
    private static func scene(_ settings: Settings = .onCall(), to nodes: [Int] = [0, 1]) -> ClusterScene {
        var scene = ClusterScene(settings, count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: nodes)
        return scene
    }

    /// The receivers that `b` lists for the alert in a slot, each with the second of its last notification.
    private static func explained(_ slot: AlertSlot, _ scene: inout ClusterScene, at second: Double)
        -> [String]
    {
        scene.run(to: second)
        let groups = scene.nodes[1].value.view().explain(slot, at: scene.wall(second))
        return groups.flatMap(\.lastNotifications).map { last in
            let sentAt = last.success.map { "\(Int(($0.at - scene.wall(0)).inSeconds))" }
            return "\(last.integration.receiver) \(sentAt ?? "never")"
        }
    }

    @Test func `a node that waits for its position explains the page of its peer`() {
        var scene = Self.scene()
        #expect(Self.explained(0, &scene, at: 29) == ["team never"])
        #expect(Self.explained(0, &scene, at: 32) == ["team 30"])
        #expect(Self.explained(0, &scene, at: 50) == ["team 30"])
    }

    @Test func `a later page counts for the alert that it adds`() {
        var scene = Self.scene()
        scene.run(to: 60)
        scene.post(["alertname": "B"], until: 9_000, to: [0, 1])
        #expect(Self.explained(1, &scene, at: 132) == ["team 130"])
    }

    @Test func `the pages of the participant on call and of a step count`() {
        var scene = Self.scene(.onCall(steps: [.to("backup", after: 50)], route: { $0.receiver = "rota" }))
        #expect(Self.explained(0, &scene, at: 32) == ["one 30"])
        #expect(Self.explained(0, &scene, at: 82) == ["one 30", "backup 80"])
    }

    @Test func `a page does not count for an alert that it lacks`() {
        var scene = Self.scene()
        scene.post(["alertname": "B"], until: 9_000, to: [1])
        #expect(Self.explained(0, &scene, at: 32) == ["team 30"])
        #expect(Self.explained(1, &scene, at: 32) == ["team never"])
    }

    @Test func `the resolution of an earlier incident does not count`() {
        var scene = Self.scene(to: [0])
        scene.run(to: 60)
        scene.post(["alertname": "A"], from: 20, until: 60, to: [0])
        scene.run(to: 140)
        scene.post(["alertname": "A"], until: 9_000, to: [1])
        #expect(Self.explained(0, &scene, at: 152) == ["team never"])
        #expect(scene.nodes[1].disk.logEntries.values.map(\.resolved.count) == [1])
    }
}
