import AMCore
import AMText
import Testing

struct EscalationTests {
    private static let twoSteps = Settings.onCall(steps: [.to("backup", after: 250), .to("all", after: 520)])
    private static let failure = DeliveryOutcome.Result.failed(
        text: "down", retry: true, reason: .serverError)

    @Test func `steps run on time, new alerts do not move them, and all get the resolved notification`() {
        var scene = EngineScene(Self.twoSteps, firing: "A")
        scene.fire("B", at: 300)
        for name in ["A", "B"] { scene.resolve(name, at: 600) }
        #expect(
            scene.pages(until: 2_000) == [
                "260 backup +A not acknowledged", "360 team +A+B new alerts added",
                "360 backup +A+B new alerts added",
                "530 all +A+B not acknowledged", "630 team -A-B all alerts resolved",
                "630 backup -A-B all alerts resolved", "630 all -A-B all alerts resolved",
            ])
        #expect(scene.value.counters.escalations == [.unacknowledged: 2] && scene.disk.groups.isEmpty)
    }

    @Test func `after an acknowledgement it starts from the beginning`() {
        var scene = EngineScene(Self.twoSteps, firing: "A")
        scene.acknowledge("A", 300...1_000)
        let expected = ["1000 team +A no longer muted", "1250 backup +A not acknowledged"]
        #expect(scene.pages(until: 1_500, after: 260) == expected)
    }

    @Test(arguments: [SilenceDraft.acknowledging, [:]], [false, true])
    func `the count goes on as long as any alert is free`(annotations: LabelSet, restarts: Bool) {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 250)], route: { $0.notifyWhenUnmuted = true })
        var scene = EngineScene(settings, firing: "A", "B")
        scene.set(SilenceDraft("A", 50...100, annotations), at: 50)
        scene.resolve("B", at: 150)
        if restarts { scene.restart() }
        #expect(
            scene.pages(until: 600).filter { $0.contains("backup") } == ["260 backup +A not acknowledged"])
    }

    @Test func `a former receiver gets no new alerts, and one resolved notification with all of its own`() {
        var scene = EngineScene(Self.twoSteps, firing: "A", "B")
        scene.acknowledge("A|B", 300...5_000)
        scene.resolve("A", at: 310)
        scene.fire("C", at: 400)
        scene.restart()
        scene.resolve("B", at: 500)
        #expect(
            scene.pages(until: 700, after: 260) == [
                "360 team -A~B some alerts resolved", "460 team ~B+C new alerts added",
                "510 team -B+C some alerts resolved", "510 backup -A-B all alerts resolved",
            ])
    }

    @Test func `alerts that are back after a short mute are counted anew`() {
        var scene = EngineScene(Self.twoSteps, firing: "A")
        scene.set(SilenceDraft("A", 120...150), at: 120)
        #expect(scene.pages(until: 600) == ["150 team +A no longer muted", "400 backup +A not acknowledged"])
    }

    @Test(arguments: [true, false])
    func `the time in which a node stood still does not make an attempt fail`(hasResponse: Bool) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 10, if: .failed)]), firing: "A")
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        scene.advance(to: 10)
        scene.standStill(for: 50)
        let id = scene.notifications[0].notification.id
        let outcome = DeliveryOutcome(id: id, result: .delivered(keep: nil), seconds: 50)
        if hasResponse { scene.turn([.delivered(outcome)]) }
        let steps = hasResponse ? [] : ["90 backup +A notification failed: team/webhook[0]"]
        #expect(scene.pages(until: 100) == steps)
    }

    @Test func `a failure is escalated while the flush retries, until a delivery`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 30, if: .failed)]), firing: "A")
        scene.respond = { $0.receiver == "team" ? Self.failure : .delivered(keep: nil) }
        scene.advance(to: 20)
        scene.restart()
        scene.advance(to: 200)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.fire("B", at: 400)
        scene.resolve("A", at: 500)
        #expect(
            scene.pages(until: 900).filter { !$0.contains(" team ") } == [
                "40 backup +A notification failed: team/webhook[0]", "510 backup -A all alerts resolved",
            ])
    }

    /// The message about B hangs from 110 to 210, and its failure starts no timer, because it pages nobody. Its
    /// retry pages A, and hangs until the end of the flush that began when the acknowledgement ended.
    @Test func `a page that hangs until its flush ends has failed, even if it is a retry`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 10, if: .failed)]), firing: "A", "B")
        scene.acknowledge("A", 20...125)
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        scene.resolve("B", at: 50)
        let steps = scene.pages(until: 300).filter { $0.contains("backup") }
        #expect(steps.map { $0.prefix(13) } == ["235 backup +A"])
    }

    @Test func `a step neither waits for an attempt that hangs nor repeats it`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 30)]), firing: "A")
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        // The attempt began at 10, and is repeated only when its own `group_interval` has passed.
        #expect(
            scene.pages(until: 130) == ["40 backup +A not acknowledged", "110 team +A first notification"])
    }

    @Test func `a receiver that is named twice is notified once`() {
        let steps: [EscalationStep] = [.to("one", after: 20), .to("all", after: 30), .to("all", after: 60)]
        var scene = EngineScene(.onCall(steps: steps, route: { $0.receiver = "rota" }), firing: "A")
        #expect(scene.pages(until: 290) == ["40 all +A not acknowledged"])
    }

    @Test func `a step that came due while the node was down runs at the start`() {
        var scene = EngineScene(Self.twoSteps, firing: "A")
        scene.advance(to: 240)
        scene.restart(after: 40)
        #expect(scene.pages(until: 900) == ["280 backup +A not acknowledged", "530 all +A not acknowledged"])
    }

    @Test func `a reload reads the steps anew and keeps the time`() {
        var scene = EngineScene(Self.twoSteps, firing: "A")
        scene.advance(to: 50)
        scene.turn([.reload(.onCall(steps: [.to("all", after: 60)]), generation: 1)])
        #expect(scene.pages(until: 900) == ["70 all +A not acknowledged"])
    }

    @Test func `steps that a reload adds wait for the next notification`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.advance(to: 50)
        scene.turn([.reload(Self.twoSteps, generation: 1)])
        scene.fire("B", at: 1_000)
        #expect(
            scene.pages(until: 1_300) == [
                "1050 team +A+B new alerts added", "1300 backup +A+B not acknowledged",
            ])
    }

    @Test func `a clock that is set back does not postpone a step by its jump`() {
        var scene = EngineScene(Self.twoSteps, firing: "A")
        scene.advance(to: 50)
        scene.now.wall = scene.now.wall - .hours(1)
        #expect(scene.pages(until: 400) == ["320 backup +A not acknowledged"])
    }

    @Test func `without integrations the first flush counts, so only what lasts is paged`() {
        let settings = Settings.onCall(steps: [.to("team", after: 250)], route: { $0.receiver = "nobody" })
        var scene = EngineScene(settings, firing: "A")
        scene.resolve("A", at: 255)
        scene.fire("B", at: 1_000)
        #expect(scene.pages(until: 2_000) == ["1260 team +B not acknowledged"])
    }

    @Test
    func
        `a handover pages the new participant, and the former gets the resolved notification`()
    {
        var scene = EngineScene(.onCall(route: { $0.receiver = "rota" }), firing: "A")
        scene.resolve("A", at: 500)
        #expect(
            scene.pages(until: 900, after: 0) == [
                "10 one +A first notification", "300 two +A first notification",
                "600 two -A all alerts resolved",
                "600 one -A all alerts resolved",
            ])
    }

    @Test func `a participant who is back within the repeat interval is notified again`() {
        var settings = Settings.onCall(route: { $0.receiver = "rota" })
        var (swap, minutes) = (Rotation(participants: ["two"]), TimeInterval())
        minutes.times = [.init(begin: 485, end: 490)]
        swap.intervals = [minutes]
        settings.schedules[0].rotations = [swap, Rotation(participants: ["one"])]
        var scene = EngineScene(settings, firing: "A")
        #expect(
            scene.pages(until: 900) == ["300 two +A first notification", "600 one +A first notification"])
    }
}
