import AMCore
import AMText
import Testing

/// When an alert that fires again has only flapped, and when it is a new incident.
@Suite struct FlappingTests {
    private static let quiet = Settings.onCall(integration: { $0.sendResolved = false })

    @Test func `a startsAt in the future is no new incident when a silence runs out`() {
        var scene = EngineScene(.onCall())
        scene.post(["alertname": "A"], from: 5000, until: 9000)
        scene.set(SilenceDraft("A", 50...130), at: 50)
        #expect(scene.pages(until: 600) == [])
    }

    @Test func `a silence that was expired before it began makes no new incident`() {
        var scene = EngineScene(.onCall(), firing: "A")
        let silence = scene.set(SilenceDraft("A", 500...600), at: 50)
        scene.resolve("A", at: 120)
        scene.fire("A", at: 140)
        scene.expire(silence, at: 209.5)
        #expect(scene.pages(until: 900) == [])
    }

    @Test func `a silence that has yet to begin makes no new incident`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 500...600), at: 50)
        scene.resolve("A", at: 120)
        scene.fire("A", at: 140)
        #expect(scene.pages(until: 490) == [])
    }

    @Test func `without send_resolved, a stored resolution does not hide the next incident`() {
        var scene = EngineScene(Self.quiet, firing: "A")
        scene.resolve("A", at: 50)
        scene.stop(during: 55...56)
        scene.fire("A", at: 150)
        #expect(scene.pages(until: 400) == ["160 team +A first notification"])
    }

    @Test func `a silence from before the last page makes no new incident`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 0...5), at: 0)
        scene.resolve("A", at: 120)
        scene.fire("A", at: 140)
        #expect(scene.pages(until: 900) == [])
    }

    @Test func `a restart between two flushes makes no new incident of a flap`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.resolve("A", at: 50)
        scene.stop(during: 55...56)
        scene.fire("A", at: 70)
        #expect(scene.pages(until: 900) == [])
    }

    @Test func `without send_resolved, an alert that resolved while it was inhibited pages again`() throws {
        var settings = Self.quiet
        settings.inhibitRules = [try InhibitRule("C", inhibits: "A")]
        var scene = EngineScene(settings, firing: "A", "B")
        scene.set(SilenceDraft("C", 20...9000), at: 20)
        scene.post(["alertname": "C"], until: 200)
        scene.resolve("A", at: 50)
        scene.fire("A", at: 350)
        #expect(scene.pages(until: 900) == ["410 team +A+B new alerts added"])
    }

    @Test func `without send_resolved, an alert that resolved while it was acknowledged pages again`() {
        var scene = EngineScene(Self.quiet, firing: "A", "B")
        scene.acknowledge("A", 20...9000)
        scene.resolve("A", at: 50)
        scene.fire("A", at: 3000)
        #expect(scene.pages(until: 3300).count { $0.contains("team +A+B") } == 1)
    }

    @Test func `without send_resolved, an alert that was mended after its acknowledgement pages again`() {
        var scene = EngineScene(Self.quiet, firing: "A", "B")
        scene.acknowledge("A", 20...120)
        scene.resolve("A", at: 150)
        scene.fire("A", at: 250)
        #expect(scene.pages(until: 400, after: 150) == ["320 team +A+B new alerts added"])
    }

    @Test func `without send_resolved, the person on call is paged for each incident`() {
        var settings = Self.quiet
        settings.route.receiver = "rota"
        var scene = EngineScene(settings, firing: "A", "B")
        scene.resolve("A", at: 50)
        scene.fire("A", at: 150)
        #expect(scene.pages(until: 290) == ["210 one +A+B new alerts added"])
    }

    @Test func `without send_resolved, an alert that expired unheard beside an unconfirmed one stays quiet`()
    {
        var scene = EngineScene(Self.quiet)
        for (name, end) in [("A", 240.0), ("B", 3000)] { scene.post(["alertname": name], until: end) }
        scene.stop(during: 60...4000)
        scene.fire("A", at: 5400)
        #expect(scene.pages(until: 6000) == [])
    }

    @Test func `an integration without send_resolved makes no other one hear of an end twice`() {
        var settings = Settings.simple(wait: 10, interval: 100, groupBy: .names([]))
        settings.receivers[0].integrations.append(
            IntegrationRef(kind: "email", index: 0, sendResolved: false))
        var scene = EngineScene(settings, firing: "A", "B", "C")
        scene.repeatEnd(of: "A", 0...50, at: 50)
        scene.repeatEnd(of: "B", 0...150, at: 150)
        scene.repeatEnd(of: "A", 0...50, at: 250)
        scene.advance(to: 500)
        #expect(
            scene.sent.suffix(2) == [
                "110.0 +B,C -A some alerts resolved", "210.0 +C -B some alerts resolved",
            ])
    }

    /// The message at 110 leaves A out, and the flush at 210 releases it.
    @Test(arguments: [160...300, 140...250] as [ClosedRange<Int64>])
    func `an alert that resolved under a silence shortly before a restart is still reported`(
        silence: ClosedRange<Int64>
    ) {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 50...120), at: 50)
        scene.set(SilenceDraft("A", silence), at: 50)
        scene.fire("B", at: 60)
        scene.repeatEnd(of: "A", 0...150, at: 150)
        scene.stop(during: 280...281)
        scene.repeatEnd(of: "A", 0...150, at: 320)
        #expect(scene.pages(until: 900, after: 110) == ["321 team -A+B some alerts resolved"])
    }
}
