import AMCore
import AMText
import Testing

/// Every handover flushes the groups that page its schedule. `rota` passes from `one` to `two` at second 300,
/// between the regular flushes of seconds 210 and 310.
struct HandoverEventTests {
    private static func settings(_ steps: [EscalationStep] = []) -> Settings {
        .onCall(steps: steps, route: { $0.receiver = "rota" })
    }

    private static let fallback: [EscalationStep] = [.to("backup", after: 30, if: .failed)]

    @Test(arguments: [[], fallback, [.to("backup", after: 5_000)]])
    func `the successor is paged at the handover, whatever steps the route has`(steps: [EscalationStep]) {
        var scene = EngineScene(Self.settings(steps), firing: "A")
        #expect(scene.pages(until: 900) == ["300 two +A first notification"])
    }

    @Test func `a handover that cancels a fallback pages the successor instead`() {
        var scene = EngineScene(Self.settings(Self.fallback))
        scene.respond = { $0.receiver == "one" ? .refused : .delivered(keep: nil) }
        scene.fire("A", at: 280)
        #expect(
            scene.pages(until: 900) == ["290 one +A first notification", "300 two +A first notification"])
    }

    @Test(arguments: [DeliveryOutcome.Result.refused, nil])
    func `the fallback counts from the failure of the successor`(result: DeliveryOutcome.Result?) {
        var scene = EngineScene(Self.settings(Self.fallback))
        scene.respond = { ["one": result, "two": .refused][$0.receiver] ?? .delivered(keep: nil) }
        scene.fire("A", at: 280)
        #expect(
            scene.pages(until: 340, after: 299).filter { $0.contains("backup") } == [
                "330 backup +A notification failed: two/webhook[0]"
            ])
    }

    @Test(
        arguments: [
            (200, ["210 one +A not acknowledged", "300 two +A not acknowledged"]),
            (400, ["410 two +A not acknowledged"]),
        ] as [(Int64, [String])])
    func `the schedule of a step counts once the step is due`(after: Int64, expected: [String]) {
        var scene = EngineScene(.onCall(steps: [.to("rota", after: after)]), firing: "A")
        #expect(scene.pages(until: 900) == expected)
    }

    @Test func `a handover during a downtime pages when the node is back`() {
        var scene = EngineScene(Self.settings(), firing: "A")
        scene.advance(to: 295)
        scene.restart(after: 8)
        #expect(scene.pages(until: 900) == ["303 two +A first notification"])
    }

    @Test func `an acknowledged alert pages nobody, and a new group keeps its wait`() {
        var held = EngineScene(Self.settings(Self.fallback), firing: "A")
        held.acknowledge("A", 20...9_000)
        #expect(held.pages(until: 900) == [])
        var new = EngineScene(Self.settings(Self.fallback))
        new.fire("A", at: 295)
        #expect(new.pages(until: 900) == ["305 two +A first notification"])
    }

    @Test(arguments: [false, true])
    func `a handover before the alerts does not shorten group_interval`(restarts: Bool) {
        var scene = EngineScene(Self.settings(), firing: "A")
        scene.fire("B", at: 20)
        if restarts { scene.restart() }
        #expect(scene.pages(until: 200) == ["110 one +A+B new alerts added"])
    }

    @Test func `a second shift of the same person is no handover`() {
        var settings = Self.settings()
        settings.schedules[0].rotations[0].participants = ["one", "two", "one"]
        var scene = EngineScene(settings, firing: "A")
        scene.fire("B", at: 290)
        #expect(scene.pages(until: 900) == ["310 one +A+B new alerts added"])
    }

    @Test(arguments: [false, true]) func `one node of a cluster pages the successor`(isStep: Bool) {
        var scene = ClusterScene(
            isStep ? .onCall(steps: [.to("rota", after: 50)]) : Self.settings(), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 450)
        let pages = scene.notifications.filter { $0.at > 100 }.map {
            "\(Int($0.at)) \(ClusterScene.name($0.node)) \($0.notification.receiver)"
        }
        #expect(pages + scene.faults == ["300 a two"])
    }

    @Test(arguments: [1, 3, 27, 24 * 7, 24 * 60])
    func `the last handover is found at any age`(hours: Int) {
        var schedule = Self.settings().schedules[0]
        (schedule.rotations[0].days, schedule.rotations[0].seconds) = (0, hours * 3_600)
        let start = EngineScene.epoch.wall + .seconds(300)
        for age in [0, 1, 3 * 3_600, 27 * 3_600, hours * 3_600 - 1] where age < hours * 3_600 {
            let now = start + .seconds(Int64(age))
            #expect(schedule.lastHandover(after: now - Schedule.horizon, until: now) == start)
            #expect(schedule.lastHandover(after: start, until: now) == nil)
        }
    }
}
