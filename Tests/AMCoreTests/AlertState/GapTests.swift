import AMCore
import AMText
import Testing

/// Which alerts a gap makes unconfirmed, and which of these must still page.
@Suite struct GapTests {
    /// A is posted as Prometheus does, and would page at 10.
    private func posted(_ settings: Settings = .onCall()) -> EngineScene {
        var scene = EngineScene(settings)
        scene.post(["alertname": "A"], until: 240)
        return scene
    }

    @Test func `an alert that was posted as resolved to a peer during the gap is not unconfirmed`() {
        var scene = posted()
        scene.stop(during: 60...300)
        // The node stores the peer's copy when it is back.
        let (start, end) = (scene.wall(0), scene.wall(100))
        scene.disk.alerts[0]?.times = AlertTimes(
            startsAt: start, endsAt: end, updatedAt: end, isTimeout: false)
        scene.stop(during: 300...300.5)
        #expect(scene.lifeOfFirst(at: 301) == .resolved)
    }

    /// The alert expires at 240, and the node is back at 300.
    @Test(arguments: [200.0, 250, 900])
    func `an update that is dated after the stop does not resolve its alert`(updatedAt: Double) {
        var scene = posted()
        scene.advance(to: 60)
        let dated = scene.wall(updatedAt)
        scene.disk.alerts[0]?.times.updatedAt = dated
        scene.stop(during: 60...300)
        #expect(scene.lifeOfFirst(at: 301) == .unconfirmed)
        #expect(scene.pages(until: 430, after: 300) == [])
    }

    @Test func `a long second stop does not use up the wait for the sender`() {
        var scene = posted()
        scene.stop(during: 60...300)
        scene.stop(during: 400...9000)
        #expect([10_199, 10_200].map { scene.lifeOfFirst(at: $0) } == [.unconfirmed, .resolved])
    }

    @Test func `a post after the clock was set back is not taken for one from before the start`() {
        var scene = EngineScene(.onCall())
        scene.now.wall = scene.wall(-7200)
        scene.post(["alertname": "A"], until: -7050)
        #expect(scene.pages(until: 400) == ["210 team -A all alerts resolved"])
    }

    @Test func `the first post after a start waits only for group_wait although the clock was set back`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.advance(to: 20)
        scene.restart()
        scene.now.wall = scene.wall(-7200)
        scene.fire("B", at: 30)
        #expect(scene.attempts(until: 100) == ["10 +A", "40 +A+B"])
    }

    @Test func `an alert that never paged and has expired unheard is not reported as resolved`() {
        var scene = posted()
        scene.stop(during: 5...5000)
        scene.fire("B", at: 5001)
        #expect(scene.pages(until: 7000) == ["5005 team +B first notification"])
    }

    @Test func `a node without alerts writes no gap`() {
        var scene = EngineScene(.onCall())
        scene.stop(during: 60...300)
        scene.standStill(for: 100)
        #expect(scene.disk.gaps == [])
    }

    @Test func `an unconfirmed alert resolves with the endsAt of its sender`() {
        var scene = posted()
        scene.stop(during: 60...300)
        scene.repeatEnd(of: "A", 0...100, at: 310)
        scene.advance(to: 320)
        #expect(scene.notifications.last?.notification.alerts.map(\.endsAt) == [scene.wall(100)])
    }

    @Test func `without on-call, a confirmed alert has the startsAt of its sender`() {
        var scene = posted(.simple())
        scene.stop(during: 60...300)
        scene.fire("A", at: 400)
        #expect(scene.value.view().alerts[0]?.times.startsAt == scene.wall(400))
    }

    @Test(arguments: [(-50.0, -50.0), (400, 0)])
    func `with on-call, a confirmed alert has the earlier startsAt`(postedStart: Double, start: Double) {
        var scene = posted(.onCall(steps: [.to("backup", after: 9000)]))
        scene.stop(during: 60...300)
        scene.advance(to: 400)
        scene.post(["alertname": "A"], from: postedStart, until: 9000)
        #expect(scene.value.view().alerts[0]?.times.startsAt == scene.wall(start))
    }

    /// The node is empty during its second pause, so that gap concerns no alert until A arrives from the peer.
    @Test func `an alert from before the end of a pause stays unconfirmed over a restart`() throws {
        var scene = ClusterScene(.simple(wait: 5, interval: 20), count: 2) { _, options in
            options.cluster?.sharesAlerts = true
            options.alertGCInterval = .seconds(5)
            options.limits.resolvedResendWait = .seconds(1)
        }
        for (name, start, end) in [("Z", 12.0, 40.0), ("A", 70, 110)] {
            scene.run(to: start)
            try #require(scene.nodes[0].value.tableSizes.alerts == 0)
            scene.pause(0)
            scene.run(to: start + 5)
            scene.post(["alertname": name], until: end, to: [1])
            scene.run(to: start + 15)
            scene.resume(0)
            scene.run(to: start + 27)
            if name == "Z" { scene.post(["alertname": name], from: 17, until: 39, to: [0, 1]) }
        }
        scene.kill(1)
        scene.run(to: 125)
        scene.restart(0)
        let view = scene.nodes[0].value.view()
        #expect(view.alerts[0].map { view.life(of: $0.times, at: scene.wall(125)) } == .unconfirmed)
    }

    @Test func `notify_missed reports an alert that has run out during a long stop`() {
        var scene = posted(.onCall(integration: { $0.notifyMissed = true }))
        scene.respond = { $0.alerts[0].isResolved ? .delivered(keep: nil) : .refused }
        scene.stop(during: 60...5000)
        #expect(scene.pages(until: 7000) == ["6205 team -A all alerts resolved"])
    }

    @Test(arguments: ["B", "C"])
    func `an unconfirmed source inhibits although another source has resolved`(resolved: String) throws {
        var settings = Settings.simple()
        settings.inhibitRules = [try InhibitRule("B|C", inhibits: "A")]
        var scene = EngineScene(settings, firing: "A")
        for name in ["B", "C"] { scene.post(["alertname": name], until: 240) }
        scene.stop(during: 60...300)
        scene.repeatEnd(of: resolved, 0...100, at: 301)
        #expect(!scene.pages(until: 1000).contains { $0.contains("+A") })
    }

    // MARK: Owed pages

    @Test(arguments: [(0.0, false), (20, true)])
    func `an alert that is still open is owed a page only for a later incident`(start: Double, isOwed: Bool) {
        var scene = EngineScene(.onCall())
        scene.advance(to: start)
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 25)
        scene.store(scene.entry(at: 10, open: "A"))
        scene.stop(during: 25...300)
        #expect(scene.pages(until: 1000) == (isOwed ? ["305 team +A first notification"] : []))
    }

    @Test func `the page for an earlier incident on another route does not settle an owed one`() {
        var scene = posted()
        scene.store(scene.entry(at: -100, firing: "A", group: "other"))
        scene.stop(during: 5...300)
        #expect(scene.pages(until: 1000) == ["305 team +A first notification"])
    }

    @Test func `the page of a peer on another route settles an owed one after each gap`() {
        var scene = posted(.paced(0))
        scene.stop(during: 5...300)
        scene.advance(to: 310)
        scene.post(["alertname": "B"], until: 400)
        scene.standStill(for: 200, then: [.log(scene.entry(at: 330, firing: "B", group: "other"))])
        #expect(scene.attempts(until: 600) == ["305 +A"])
    }

    @Test func `an alert that has paged on its former route is not owed a page after a second start`() {
        var scene = posted()
        scene.advance(to: 60)
        scene.restart(after: 300, with: .onCall(route: { $0.groupBy = .all }))
        scene.stop(during: 400...420)
        #expect(scene.pages(until: 2000) == [])
    }

    @Test(arguments: [(5000.0, 6000.0), (210, 220)])
    func `a stored gap from the future does not hide what a peer has sent`(begin: Double, end: Double) {
        var scene = posted()
        scene.disk.gaps = [Gap(begin: scene.wall(begin), end: scene.wall(end), resolveTimeout: .minutes(5))]
        scene.store(scene.entry(at: 200, resolved: "B"))
        scene.stop(during: 5...300)
        #expect(scene.pages(until: 1000) == [])
    }

    @Test func `an inhibited alert is owed no page when a peer has resolved its source`() throws {
        var settings = Settings.simple()
        settings.inhibitRules = [try InhibitRule("B", inhibits: "A")]
        var scene = posted(settings)
        scene.post(["alertname": "B"], until: 240)
        scene.stop(during: 60...300)
        scene.turn([.log(scene.entry(at: 200, resolved: "B", group: #"{}:{alertname="B"}"#))])
        #expect(scene.pages(until: 2000) == [])
    }

    @Test func `an alert that a time interval muted at the stop is owed no page`() {
        var settings = Settings.onCall(route: { $0.muteTimeIntervals = ["early"] })
        var early = TimeInterval()
        early.times = [.init(begin: 8 * 60, end: 8 * 60 + 5)]
        settings.timeIntervals = [NamedTimeInterval(name: "early", elements: [early])]
        var scene = posted(settings)
        scene.stop(during: 60...600)
        #expect(scene.pages(until: 2000, after: 0) == [])
    }
}
