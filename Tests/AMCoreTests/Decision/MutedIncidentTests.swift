import AMCore
import AMText
import Testing

/// What a pager gets, with its defaults, when an alert ends while it is muted.
struct MutedIncidentTests {
    private static func pager(steps: [EscalationStep] = [], route: (inout Route) -> Void = { _ in })
        -> Settings
    {
        .onCall(
            steps: steps, integration: { ($0.opensIncidents, $0.notifyResolvedWhenMuted) = (true, true) },
            route: route)
    }

    /// `A` is silenced from 20 until `end`, and ends at 50.
    private static func scene(_ settings: Settings = pager(), beside others: String..., end: Int64 = 9_000)
        -> EngineScene
    {
        var scene = EngineScene(settings, firing: "A")
        for name in others { scene.fire(name, at: 0) }
        scene.set(SilenceDraft("A", 20...end), at: 20)
        scene.resolve("A", at: 50)
        return scene
    }

    @Test func `an end while muted closes the incident once, and the next failure pages`() {
        var scene = Self.scene()
        scene.repeatEnd(of: "A", 0...50, at: 150)
        scene.fire("B", at: 500)
        #expect(
            scene.pages(until: 1_000) == [
                "110 team -A all alerts resolved", "510 team +B first notification",
            ])
    }

    /// A chat of the same receiver may keep the alert in the group beyond the silence.
    @Test(arguments: [false, true]) func `an end while muted is in no page`(hasChat: Bool) {
        var settings = Self.pager()
        var chat = IntegrationRef(kind: "slack", index: 0, sendResolved: true)
        chat.notifyResolvedWhenMuted = true
        if hasChat { settings.receivers[0].integrations.append(chat) }
        var scene = Self.scene(settings, beside: "B", end: 250)
        scene.fire("C", at: 300)
        scene.resolve("B", at: 400)
        scene.resolve("C", at: 400)
        #expect(scene.attempts(until: 1_000) == ["10 +A+B", "310 +B+C", "410 -B-C"])
    }

    /// The other alert was in the last message, or has begun under the silence.
    @Test(arguments: [0.0, 30]) func `a muted alert of the incident holds it until it ends too`(begin: Double)
    {
        var scene = EngineScene(Self.pager(), firing: "A")
        if begin == 0 { scene.fire("B", at: 0) }
        scene.set(SilenceDraft("A|B", 20...9_000), at: 20)
        if begin > 0 { scene.fire("B", at: begin) }
        scene.resolve("A", at: 50)
        scene.resolve("B", at: 500)
        #expect(scene.pages(until: 1_000) == ["510 team -B all alerts resolved"])
    }

    @Test func `an older silenced alert holds no incident`() {
        var scene = EngineScene(Self.pager(), firing: "A", "B")
        scene.set(SilenceDraft("A", 20...9_000), at: 20)
        scene.fire("C", at: 50)
        scene.set(SilenceDraft("B|C", 150...9_000), at: 150)
        for name in ["B", "C"] { scene.resolve(name, at: 200) }
        #expect(
            scene.pages(until: 1_000) == [
                "110 team +B+C new alerts added", "210 team -B-C all alerts resolved",
            ])
    }

    @Test func `a muted route does not close an incident while any alert of the group fires`() {
        var settings = Self.pager(route: { $0.muteTimeIntervals = ["day"] })
        settings.timeIntervals = [.fromMinute(5, named: "day")]
        var scene = EngineScene(settings)
        scene.set(SilenceDraft("B", 0...350), at: 0)
        for name in ["A", "B"] { scene.fire(name, at: 0) }
        scene.resolve("A", at: 400)
        scene.resolve("B", at: 700)
        #expect(scene.pages(until: 1_000) == ["710 team -B all alerts resolved"])
    }

    @Test func `a step's pager is closed when the last alert that it knows ends while muted`() {
        var scene = EngineScene(Self.pager(steps: [.to("backup", after: 5)]), firing: "A", "B")
        scene.set(SilenceDraft("A|B|C", 20...9_000), at: 20)
        scene.fire("C", at: 30)
        scene.resolve("A", at: 50)
        scene.resolve("B", at: 200)
        #expect(scene.pages(until: 1_000, after: 20) == ["215 backup -B all alerts resolved"])
    }

    @Test func `a silenced alert keeps its incident through a restart of its sender`() {
        var scene = EngineScene.behindPrometheus(Self.pager(), options: .withGrace(1_200))
        scene.post(["alertname": "A"], until: 240)
        scene.set(SilenceDraft("A", 20...9_000), at: 20)
        scene.advance(to: 700)
        scene.post(["alertname": "A"], until: 900)
        #expect(scene.pages(until: 3_000) == ["2110 team -A all alerts resolved"])
    }
}
