import AMCore
import AMTesting
import AMText
import Testing

extension Settings {
    /// As `onCall`, and every receiver with integrations also has a `call` with `after`.
    fileprivate static func louder(
        after seconds: Int64 = 150, to receiver: String = "team", repeatAfter: Int64 = 36_000,
        steps: [EscalationStep] = []
    ) -> Settings {
        var settings = onCall(repeatAfter: repeatAfter, steps: steps, route: { $0.receiver = receiver })
        var call = IntegrationRef(kind: "call", index: 0, sendResolved: true)
        call.after = .seconds(seconds)
        for i in settings.receivers.indices where !settings.receivers[i].integrations.isEmpty {
            settings.receivers[i].integrations.append(call)
        }
        return settings
    }
}

extension Notification {
    fileprivate var isCall: Bool { integration.kind == "call" }
}

extension EngineScene {
    /// Advances the time. Returns the attempts to call, and broken invariants if there are any.
    fileprivate mutating func calls(until end: Double) -> [String] {
        advance(to: end)
        return notifications.filter(\.notification.isCall).map { "\(Int($0.at)) \($0.notification.page)" }
            + value.brokenInvariants()
    }
}

/// Integrations with `after`. The first notification of each scene is at second 10.
struct DelayedIntegrationTests {
    private static let down = DeliveryOutcome.Result.failed(text: "down", retry: true, reason: .serverError)
    private static let refused = DeliveryOutcome.Result.failed(text: "no", retry: false, reason: .clientError)

    @Test
    func `without steps it is due on time, and gets new alerts, repeats and resolved ones`() {
        var scene = EngineScene(.louder(repeatAfter: 250), firing: "A")
        scene.fire("B", at: 200)
        for name in ["A", "B"] { scene.resolve(name, at: 600) }
        #expect(
            scene.calls(until: 2_000) == [
                "160 team +A not acknowledged", "260 team +A+B new alerts added",
                "560 team +A+B repeat interval elapsed", "660 team -A-B all alerts resolved",
            ])
        #expect(scene.disk.groups.isEmpty)
    }

    @Test(arguments: ["acknowledged", "muted", "resolved"])
    func `it gets nothing, not even the resolved notification, if no alert is free by then`(what: String) {
        var scene = EngineScene(.louder(), firing: "A")
        if what == "acknowledged" { scene.acknowledge("A", 159...900) }
        if what == "muted" { scene.set(SilenceDraft("A", 159...900), at: 159) }
        scene.resolve("A", at: what == "resolved" ? 159 : 500)
        #expect(scene.calls(until: 2_000) == [])
    }

    @Test(arguments: [100, 200] as [Int64]) func `after an acknowledgement it waits anew`(heldFrom: Int64) {
        var scene = EngineScene(.louder(), firing: "A")
        scene.acknowledge("A", heldFrom...400)
        scene.fire("B", at: 420)
        #expect(scene.calls(until: 900).filter { !$0.hasPrefix("160") } == ["550 team +A+B not acknowledged"])
    }

    @Test func `once called, it gets the resolved notification of what was acknowledged`() {
        var scene = EngineScene(.louder(), firing: "A")
        scene.acknowledge("A", 170...900)
        scene.resolve("A", at: 300)
        #expect(
            scene.calls(until: 900) == ["160 team +A not acknowledged", "360 team -A all alerts resolved"])
    }

    @Test func `an alert that fires anew is counted from its push, although the call still lists it`() {
        var scene = EngineScene(.louder(after: 30), firing: "A", "B")
        scene.acknowledge("B", 50...5_000)
        scene.resolve("A", at: 60)
        scene.fire("A", at: 150)
        #expect(
            scene.calls(until: 400) == ["40 team +A+B not acknowledged", "270 team +A~B not acknowledged"])
    }

    @Test func `that of a step's receiver is counted from the step`() {
        var scene = EngineScene(.louder(steps: [.to("backup", after: 200)]), firing: "A")
        #expect(
            scene.calls(until: 900) == ["160 team +A not acknowledged", "360 backup +A not acknowledged"])
    }

    @Test func `a participant whom the route and a step name is called once`() {
        var scene = EngineScene(.louder(after: 50, to: "one", steps: [.to("rota", after: 100)]), firing: "A")
        #expect(scene.calls(until: 290) == ["60 one +A not acknowledged"])
    }

    @Test(arguments: [0.0, 200])
    func `a participant who takes over gets a push at the handover, and the call later`(firingFrom: Double) {
        var scene = EngineScene(.louder(to: "rota"))
        scene.fire("A", at: firingFrom)
        #expect(
            scene.pages(until: 900, after: 290) == [
                "300 two +A first notification", "450 two +A not acknowledged",
            ])
    }

    @Test func `so does one who takes over a step`() {
        var scene = EngineScene(.louder(steps: [.to("rota", after: 200)]), firing: "A")
        #expect(
            scene.pages(until: 900, after: 160) == [
                "210 one +A not acknowledged", "300 two +A not acknowledged", "450 two +A not acknowledged",
            ])
    }

    @Test func `the start and the early end of an override each begin a shift`() {
        var scene = EngineScene(
            .louder(after: 50, to: "rota", steps: [.to("all", after: 5_000)]), firing: "A")
        var draft = SilenceDraft("", 100...290, [SilenceAnnotation.override: "all"])
        draft.matchers = [.init(name: Override.receiverLabel, value: "rota", op: .equal)]
        let id = scene.set(draft, at: 100)
        scene.expire(id, at: 200)
        #expect(
            scene.calls(until: 290) == [
                "60 one +A not acknowledged", "150 all +A not acknowledged", "250 one +A not acknowledged",
            ])
    }

    @Test(arguments: [(down, 10), (refused, 10), (nil, 30)] as [(DeliveryOutcome.Result?, Int)])
    func `it is due at once when the others have failed`(result: DeliveryOutcome.Result?, second: Int) {
        var scene = EngineScene(.louder(), firing: "A")
        scene.respond = { $0.isCall ? .delivered(keep: nil) : result }
        #expect(scene.calls(until: 900) == ["\(second) team +A not acknowledged"])
    }

    @Test func `also if they fail at the very moment of a handover`() {
        var scene = EngineScene(.louder(to: "rota"), firing: "A")
        scene.respond = { $0.isCall || $0.receiver == "one" ? .delivered(keep: nil) : Self.refused }
        #expect(scene.calls(until: 900) == ["160 one +A not acknowledged", "300 two +A not acknowledged"])
    }

    @Test func `it waits if one of the others has delivered, or if its receiver is a step's`() {
        var settings = Settings.louder(steps: [.to("backup", after: 200)])
        settings.receivers[0].integrations.append(IntegrationRef(kind: "email", index: 0, sendResolved: true))
        var scene = EngineScene(settings, firing: "A")
        scene.respond = { $0.integration.kind == "webhook" ? Self.down : .delivered(keep: nil) }
        #expect(
            scene.calls(until: 900) == ["160 team +A not acknowledged", "360 backup +A not acknowledged"])
    }

    @Test func `its own failure starts the steps that follow a failure`() {
        var scene = EngineScene(.louder(steps: [.to("backup", after: 30, if: .failed)]), firing: "A")
        scene.respond = { $0.isCall && $0.receiver == "team" ? Self.down : .delivered(keep: nil) }
        #expect(
            scene.pages(until: 400).filter { $0.contains("backup") } == [
                "190 backup +A notification failed: team/call[0]", "340 backup +A not acknowledged",
            ])
    }

    @Test(arguments: [(50.0, 160), (200, 300)]) func `a restart keeps its time`(downtime: Double, second: Int)
    {
        var scene = EngineScene(.louder(), firing: "A")
        scene.advance(to: 100)
        scene.restart(after: downtime)
        scene.advance(to: 400)
        scene.restart()
        #expect(scene.calls(until: 900) == ["\(second) team +A not acknowledged"])
    }

    @Test func `two routes with equal matchers call once, and report the resolved notification once`() {
        var settings = Settings.louder()
        var child = settings.route
        child.continues = true
        settings.route.children = [child, child]
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 170...900)
        scene.resolve("A", at: 300)
        #expect(
            scene.calls(until: 900) == ["160 team +A not acknowledged", "360 team -A all alerts resolved"])
    }

    @Test func `the explanation lists who is called next, across a handover`() {
        var scene = EngineScene(.louder(to: "rota", steps: [.to("backup", after: 400)]))
        scene.fire("A", at: 200)
        scene.advance(to: 220)
        let coming = scene.forecast.steps.map {
            "\(Int(($0.dueAt - scene.wall(0)).inSeconds)) \($0.isDelayed ? $0.integration.name : $0.addressee)"
        }
        #expect(coming == ["450 two/call[0]", "610 backup", "760 backup/call[0]"])
    }

    /// The first node notifies at second 30.
    @Test(.long, arguments: [("nothing", 180), ("rollout", 180), ("death", 180), ("original", 195)])
    func `in a cluster one node calls, by the time of the first notification`(trouble: String, second: Int) {
        var scene = ClusterScene(.louder(), count: 2) { $1.cluster?.sharesAlerts = true }
        // Like an Alertmanager, it sends the first notification and writes no time into its entry.
        if trouble == "original" { scene.turn(0, [.reload(.onCall(), generation: 1)]) }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        for node in [1, 0] {
            scene.run(to: 80 - 20 * Double(node))
            if trouble == "rollout" { scene.replace(node) }
        }
        if trouble == "death" { scene.kill(0) }
        scene.run(to: 500)
        #expect(scene.notifications.filter(\.notification.isCall).map { Int($0.at) } == [second])
    }
}
