import AMCore
import AMText
import Testing

/// Whether an alert pages that has expired before anybody was notified of it.
struct OwedPageTests {
    /// Stops the node now, and starts it at 300. The first flush is at 305.
    private static func restart(_ scene: inout EngineScene, hasGrace: Bool) {
        scene.now = Now(wall: scene.wall(300), steady: EngineScene.epoch.steady + .seconds(300))
        var options = EngineOptions(dispatchAt: scene.now.steady + .seconds(5))
        options.resolveGrace = .seconds(hasGrace ? 1_200 : 0)
        scene.restart(options)
    }

    /// A post at 100 is one that a peer has supplied.
    @Test(
        arguments: [
            (true, 100, 240, false), (false, 100, 240, true), (true, 0, 240, true), (true, 100, 302, true),
        ] as [(Bool, Double, Double, Bool)])
    func `only an alert that was supplied in its resolve grace is owed no page`(
        hasGrace: Bool, postedAt: Double, end: Double, isOwed: Bool
    ) {
        var scene = EngineScene(.onCall())
        scene.generatorURL = .prometheusURL
        scene.post(["alertname": "A"], until: end)
        Self.restart(&scene, hasGrace: hasGrace)
        // The node stores the peer's copy when it is back.
        let updatedAt = scene.wall(postedAt)
        scene.disk.alerts[0]?.times.updatedAt = updatedAt
        Self.restart(&scene, hasGrace: hasGrace)
        #expect(scene.pages(until: 400) == (isOwed ? ["305 team +A first notification"] : []))
    }

    @Test func `an alert that began before the last notification and was posted after it is owed a page`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.advance(to: 20)
        scene.post(["alertname": "B"], from: 0, until: 240)
        Self.restart(&scene, hasGrace: false)
        #expect(scene.pages(until: 400) == ["305 team +A+B new alerts added"])
    }

    @Test(arguments: [(false, 0), (true, 3)] as [(Bool, Double)])
    func `a silence that began and ended during the stop leaves the page owed`(hasGrace: Bool, stop: Double) {
        var scene = EngineScene(.onCall())
        scene.generatorURL = .prometheusURL
        scene.post(["alertname": "A"], until: 240)
        scene.set(SilenceDraft("A", 200...250), at: stop)
        scene.turn([.stop])
        Self.restart(&scene, hasGrace: hasGrace)
        #expect(scene.pages(until: 400) == ["305 team +A first notification"])
    }
}
