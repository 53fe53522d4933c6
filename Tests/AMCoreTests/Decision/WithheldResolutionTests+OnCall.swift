import AMCore
import AMTesting
import AMText
import Testing

/// Withheld resolutions beside acknowledgements and escalation steps.
extension WithheldResolutionTests {
    @Test func `an acknowledged new alert does not join a withheld resolution`() {
        var scene = Self.paged(.onCall(route: { $0.groupWait = .seconds(30) }))
        scene.fire("B", at: 400)
        scene.acknowledge("B", 405...9_000)
        #expect(scene.pages(until: 3_000, after: 30) == ["1530 team -A all alerts resolved"])
    }

    @Test func `an acknowledged alert pages when it returns after its incident was closed without it`() {
        var scene = Self.paged(with: "B")
        scene.acknowledge("A", 20...9_000)
        scene.set(SilenceDraft("A", 100...450), at: 100)
        scene.resolve("B", at: 400)
        scene.fire("A", at: 500)
        #expect(scene.attempts(until: 700).map { $0.suffix(2) } == ["+B", "-B", "+A"])
    }

    @Test func `an acknowledged failure after the grace does not join the old incident`() {
        var scene = Self.paged(with: "B")
        scene.set(SilenceDraft("B", 20...9_000), at: 20)
        scene.fire("A", at: 1_450)
        scene.acknowledge("A", 1_460...2_000)
        #expect(scene.attempts(until: 3_000) == ["10 +A+B", "2000 -A", "2002 +A"])
    }

    @Test(arguments: [true, false])
    func `an alert that returns after its resolution was sent loses its acknowledgement`(hasNews: Bool) {
        var scene = Self.paged()
        scene.acknowledge("A", 20...9_000)
        if hasNews { scene.fire("B", at: 400) }
        scene.fire("A", at: 500)
        #expect(
            scene.pages(until: 3_000)
                == (hasNews ? Self.closeAndPage + ["510 team +A+B new alerts added"] : []))
    }

    /// `B` holds the incident when `A` ends under its silence.
    @Test func `an incident closes when the acknowledged alert that held it ends`() {
        var scene = EngineScene(
            .onCall(integration: { ($0.opensIncidents, $0.notifyResolvedWhenMuted) = (true, true) }),
            firing: "A")
        scene.set(SilenceDraft("A|B", 20...250), at: 20)
        scene.fire("B", at: 30)
        scene.acknowledge("B", 40...9_000)
        scene.resolve("A", at: 50)
        scene.resolve("B", at: 400)
        #expect(scene.pages(until: 900).map { $0.suffix(22) } == ["-B all alerts resolved"])
    }

    @Test func `an acknowledgement outlasts a repeat during the grace`() {
        var scene = Self.paged(.onCall(repeatAfter: 450), with: "B")
        scene.acknowledge("A", 20...9_000)
        scene.fire("A", at: 600)
        #expect(scene.pages(until: 900) == ["510 team +B repeat interval elapsed"])
    }

    /// The end of `B` closes the incident, because `A` is silenced then. No flush sees `C` fire.
    @Test func `another alert's end opens no incident for an acknowledged alert`() {
        var scene = EngineScene(Self.pager, firing: "A", "B")
        scene.acknowledge("A", 20...9_000)
        scene.set(SilenceDraft("A", 50...300), at: 50)
        scene.resolve("B", at: 100)
        scene.fire("C", at: 420)
        scene.resolve("C", at: 430)
        #expect(scene.attempts(until: 900) == ["10 +A+B", "110 -B"])
    }

    /// `backup` misses the first end of `A`, because it waits for the acknowledged `B`.
    @Test func `an alert's next failure does not keep a step's incident open`() {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 300)], integration: { $0.opensIncidents = true })
        var scene = EngineScene(settings, firing: "A", "B")
        scene.acknowledge("B", 320...9_000)
        scene.resolve("A", at: 330)
        scene.fire("A", at: 500)
        scene.resolve("B", at: 600)
        #expect(
            scene.pages(until: 900).filter { $0.contains("backup") } == [
                "310 backup +A+B not acknowledged", "610 backup -B all alerts resolved",
                "810 backup +A not acknowledged",
            ])
    }

    /// The sender repeats the end of `A` after its silence, while `B` is silenced.
    @Test(arguments: [true, false])
    func `an acknowledged end closes the incident beside a silenced alert, as in Alertmanager`(
        reportsMuted: Bool
    ) {
        let settings = Settings.onCall(integration: {
            ($0.opensIncidents, $0.notifyResolvedWhenMuted) = (true, reportsMuted)
        })
        var scene = EngineScene(settings, firing: "A")
        scene.set(SilenceDraft("A", 50...400), at: 50)
        scene.fire("B", at: 60)
        scene.acknowledge("A|B", 120...9_000)
        scene.resolve("A", at: 150)
        scene.set(SilenceDraft("B", 300...9_000), at: 300)
        scene.advance(to: 450)
        scene.post(["alertname": "A"], from: 0, until: 150)
        #expect(scene.attempts(until: 900).map { $0.suffix(2) } == ["+A", "+B", "-A"])
    }

    /// `A` has expired under its silence, so the page for `B` leaves it open. `C` replaces `B` between two flushes.
    @Test func `a muted alert that is open from an earlier failure does not delay the step`() {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 300)]))
        scene.set(SilenceDraft("A", 100...9_000), at: 100)
        scene.fire("B", at: 1_400)
        scene.fire("A", at: 1_620)
        scene.fire("C", at: 1_630)
        scene.resolve("B", at: 1_640)
        #expect(scene.pages(until: 2_100).first { $0.contains("backup") }?.hasPrefix("1710 backup") == true)
    }

    @Test func `an expired alert does not stop the steps for its successor`() {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 250)]))
        scene.fire("B", at: 230)
        #expect(scene.pages(until: 300).contains { $0.hasPrefix("260 backup") && $0.contains("+B") })
    }

    /// The acknowledgement ends the escalation, so `backup` only waits for the ends of `A` and `B`.
    @Test func `an alert that expired while it was muted does not keep a step's incident open`() {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 50)]), with: "B")
        scene.acknowledge("A|B", 70...9_000)
        scene.set(SilenceDraft("A", 100...9_000), at: 100)
        scene.resolve("B", at: 400)
        #expect(scene.pages(until: 1_000).contains("460 backup -B all alerts resolved"))
    }

    /// `B` begins another escalation, so `backup` only waits for the end of `A`.
    @Test func `a step's incident closes with the team's, so that the next step pages`() {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 50)]))
        scene.fire("B", at: 400)
        scene.resolve("B", at: 420)
        scene.fire("A", at: 700)
        #expect(
            scene.pages(until: 800).filter { $0.contains("backup") } == [
                "60 backup +A not acknowledged", "401 backup -A all alerts resolved",
                "760 backup +A not acknowledged",
            ])
    }

    /// `backup` misses the first end of `A`, because it waits for the silenced `B`. The second failure of `A` expires.
    @Test func `a step's incident closes beside a later failure that has expired`() {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 150)],
            integration: { ($0.opensIncidents, $0.notifyResolvedWhenMuted) = (true, true) })
        var scene = Self.paged(settings, with: "B")
        scene.set(SilenceDraft("B", 170...9_000), at: 170)
        scene.resolve("A", at: 180)
        scene.advance(to: 300)
        scene.post(["alertname": "A"], until: 330)
        scene.resolve("B", at: 500)
        scene.fire("C", at: 600)
        #expect(
            scene.pages(until: 900).filter { $0.contains("backup") }.suffix(2).map { $0.dropFirst(4) } == [
                "backup -B all alerts resolved", "backup +C not acknowledged",
            ])
    }

    @Test(arguments: [1_400.0, 1_450])
    func `only a return within the grace continues the escalation`(second: Double) {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 50)]))
        scene.fire("A", at: second)
        let steps = scene.pages(until: 2_000, after: 100).filter { $0.contains("backup +A") }
        #expect(steps == (second < 1_440 ? [] : ["1510 backup +A not acknowledged"]))
    }

    /// The silence keeps the resolution of `A` back beyond its grace, because it would close the incident of `B`.
    @Test func `the end of an acknowledgement pages without an overdue resolution`() {
        var scene = Self.paged(with: "B")
        scene.acknowledge("B", 20...1_000)
        scene.set(SilenceDraft("A|B", 400...2_000), at: 400)
        #expect(scene.attempts(until: 3_000).map { $0.split(separator: " ")[1] } == ["+A+B", "-A+B", "+B"])
    }

    @Test func `a step closes an incident whose alert has expired while it was muted`() {
        var scene = Self.paged(
            .onCall(steps: [.to("backup", after: 50)], integration: { $0.opensIncidents = true }))
        scene.set(SilenceDraft("A", 100...9_000), at: 100)
        scene.fire("B", at: 400)
        #expect(
            scene.pages(until: 900).filter { $0.contains("backup") } == [
                "60 backup +A not acknowledged", "460 backup -A all alerts resolved",
                "462 backup +B not acknowledged",
            ])
    }

    @Test func `a muted route does not make the other route's step page for a return`() {
        var settings = Settings.onCall(steps: [.to("backup", after: 100)])
        var (muted, active) = (settings.route, settings.route)
        (muted.receiver, muted.muteTimeIntervals, muted.continues) = ("all", ["day"], true)
        active.activeTimeIntervals = ["day"]
        (settings.route.children, settings.timeIntervals) = ([muted, active], [.fromMinute(0, named: "day")])
        var scene = Self.paged(settings)
        scene.fire("A", at: 700)
        #expect(scene.pages(until: 3_000) == ["110 backup +A not acknowledged"])
    }
}
