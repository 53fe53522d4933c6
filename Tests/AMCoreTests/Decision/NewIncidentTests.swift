import AMCore
import AMText
import Testing

/// An alert that fires again pages, however its last incident ended.
@Suite struct NewIncidentTests {
    enum Mute: CaseIterable { case silence, inhibition }

    /// `A` has paged, is muted from 50 to 500, and ends at 150.
    private static func endedUnderMute(_ mute: Mute, steps: [EscalationStep] = []) throws -> EngineScene {
        var settings = Settings.onCall(steps: steps) { _ in
        } route: {
            $0.groupBy = .names(["alertname"])
        }
        let (source, target) = (
            try Matcher(name: "alertname", op: .equal, value: "Source"),
            try Matcher(name: "alertname", op: .equal, value: "A")
        )
        settings.inhibitRules = [InhibitRule(name: "", source: [source], target: [target], equal: [])]
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 50)
        switch mute {
        case .silence: scene.set(SilenceDraft("A", 50...500), at: 50)
        case .inhibition: scene.post(["alertname": "Source"], until: 500)
        }
        scene.repeatEnd(of: "A", 0...150, at: 150)
        return scene
    }

    @Test(arguments: Mute.allCases, [false, true])
    func `an end that is repeated after the mute is notified once, and the next incident pages`(
        mute: Mute, restarts: Bool
    ) throws {
        var scene = try Self.endedUnderMute(mute)
        for second in stride(from: 270.0, through: 990, by: 120) {
            scene.repeatEnd(of: "A", 0...150, at: second)
            if restarts { scene.restart() }
        }
        scene.fire("A", at: 1100)
        #expect(
            scene.targetPages(until: 1300) == [
                "510 team -A all alerts resolved", "1110 team +A first notification",
            ])
    }

    @Test(arguments: Mute.allCases, [false, true])
    func `the next incident pages although the mute outlasted the repeats`(mute: Mute, restarts: Bool) throws
    {
        var scene = try Self.endedUnderMute(mute)
        scene.advance(to: 4000)
        if restarts { scene.restart() }
        scene.fire("A", at: 4100)
        #expect(scene.targetPages(until: 4500) == ["4110 team +A first notification"])
    }

    @Test(arguments: Mute.allCases)
    func `an incident that began under the mute pages after it`(mute: Mute) throws {
        var scene = try Self.endedUnderMute(mute)
        scene.fire("A", at: 300)
        #expect(scene.targetPages(until: 900) == ["510 team +A first notification"])
    }

    enum UntoldEnd: CaseIterable { case silenced, refused, notWanted }

    @Test(arguments: UntoldEnd.allCases)
    func `the next incident pages although a wrong clock has dated the last page ahead`(end: UntoldEnd) {
        var scene = EngineScene(
            .onCall(
                steps: end == .notWanted ? [.to("backup", after: 90_000)] : [],
                integration: { $0.sendResolved = end != .notWanted }), firing: "A", "B")
        scene.respond = { $0.alerts[0].isResolved ? .refused : .delivered(keep: nil) }
        scene.now.wall = scene.wall(7200)
        scene.advance(to: 40)
        scene.now.wall = scene.wall(40)
        if end == .silenced { scene.set(SilenceDraft("A", 50...300), at: 50) }
        scene.repeatEnd(of: "A", 0...60, at: 60)
        scene.fire("A", at: 450)
        #expect(scene.pages(until: 900, after: 450) == ["510 team +A+B new alerts added"])
    }

    @Test func `the next incident reaches the first receiver before the step`() throws {
        var scene = try Self.endedUnderMute(.silence, steps: [.to("backup", after: 200)])
        scene.fire("A", at: 1000)
        #expect(
            scene.targetPages(until: 1500) == [
                "1010 team +A first notification", "1210 backup +A not acknowledged",
            ])
    }

    @Test(arguments: [130, 210] as [Int64])
    func `an incident that begins between two flushes pages if a silence has ended meanwhile`(end: Int64) {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 50...end), at: 50)
        scene.resolve("A", at: 120)
        scene.fire("A", at: 140)
        #expect(scene.pages(until: 600) == ["210 team +A first notification"])
    }

    @Test(arguments: [false, true])
    func `a muted end is notified although a later notification left the alert out`(restarts: Bool) {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 50...300), at: 50)
        scene.fire("B", at: 60)
        for second in stride(from: 150.0, through: 990, by: 120) {
            scene.advance(to: second)
            if restarts { scene.restart() }
            scene.repeatEnd(of: "A", 0...150, at: second)
        }
        #expect(
            scene.pages(until: 1200) == [
                "110 team +B new alerts added", "\(restarts ? 391 : 310) team -A+B some alerts resolved",
            ])
    }

    @Test func `an end that was notified is not notified again when it is repeated`() {
        var scene = EngineScene(.onCall(), firing: "A", "B")
        scene.repeatEnd(of: "A", 0...50, at: 50)
        scene.fire("C", at: 150)
        scene.repeatEnd(of: "A", 0...50, at: 290)
        #expect(
            scene.pages(until: 600) == [
                "110 team -A+B some alerts resolved", "210 team +B+C new alerts added",
            ])
    }

    @Test(arguments: [5, 20] as [Int64], [false, true])
    func `a muted route does not make another route repeat a resolution`(wait: Int64, restarts: Bool) {
        var settings = Settings.onCall()
        var (chat, pager) = (settings.route, settings.route)
        chat.continues = true
        (pager.receiver, pager.groupWait, pager.muteTimeIntervals) = ("backup", .seconds(wait), ["always"])
        settings.route.children = [chat, pager]
        settings.timeIntervals = [NamedTimeInterval(name: "always", elements: [TimeInterval()])]
        var scene = EngineScene(settings, firing: "A", "B")
        scene.repeatEnd(of: "A", 0...50, at: 50)
        scene.fire("C", at: 150)
        scene.advance(to: 250)
        if restarts { scene.restart() }
        scene.repeatEnd(of: "A", 0...50, at: 250)
        #expect(
            scene.pages(until: 600) == [
                "110 team -A+B some alerts resolved", "210 team +B+C new alerts added",
            ])
    }

    @Test(arguments: [false, true])
    func `after a muted end, the end of an alert that never paged resolves the group`(hasSteps: Bool) {
        var scene = EngineScene(.onCall(steps: hasSteps ? [.to("backup", after: 9_000)] : []), firing: "A")
        scene.set(SilenceDraft("A", 20...200), at: 20)
        scene.resolve("A", at: 50)
        scene.fire("B", at: 300)
        scene.resolve("B", at: 305)
        #expect(scene.pages(until: 600) == ["310 team -B all alerts resolved"])
    }

    @Test func `the next incident pages although the resolved notification was refused`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.respond = { $0.alerts[0].isResolved ? .refused : .delivered(keep: nil) }
        scene.resolve("A", at: 50)
        scene.fire("A", at: 150)
        #expect(
            scene.pages(until: 600) == ["110 team -A all alerts resolved", "160 team +A first notification"])
    }

    @Test func `the next incident pages although the end was repeated in each flush that failed`() {
        var scene = EngineScene(.onCall(), firing: "A")
        let down = DeliveryOutcome.Result.failed(text: "down", retry: true, reason: .serverError)
        scene.respond = { $0.alerts[0].isResolved ? down : .delivered(keep: nil) }
        for second in [50.0, 130, 230] { scene.repeatEnd(of: "A", 0...50, at: second) }
        scene.fire("A", at: 280)
        #expect(scene.pages(until: 600).last == "287 team +A first notification")
    }

    /// The receiver may have got it, and have closed the incident.
    @Test(arguments: [false, true])
    func `the next incident pages although it began while the resolved notification had no response`(
        isTakenOver: Bool
    ) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 9000)]), firing: "A", "B")
        scene.respond = { $0.alerts[0].isResolved ? nil : .delivered(keep: nil) }
        scene.resolve("A", at: 50)
        scene.fire("A", at: 120)
        if isTakenOver { scene.acknowledge("B", 125...3000) }
        #expect(scene.pages(until: 600).last?.contains("team +A") == true)
    }

    @Test(arguments: [1.0, 400])
    func `the next incident pages although a crash cost the response to the resolved notification`(
        away: Double
    ) {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.respond = { $0.alerts[0].isResolved ? nil : .delivered(keep: nil) }
        scene.resolve("A", at: 50)
        scene.advance(to: 111)
        scene.restart(after: away, dispatchAfter: 10)
        scene.fire("A", at: scene.seconds + 1)
        #expect(scene.pages(until: 900).last?.hasSuffix("team +A first notification") == true)
    }

    @Test func `a repeated end resolves a group whose last listed alert has ended under a silence`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 50...400), at: 50)
        scene.fire("B", at: 60)
        scene.set(SilenceDraft("B", 150...9_000), at: 150)
        for name in ["A", "B"] { scene.repeatEnd(of: name, 0...160, at: 160) }
        for second in [450.0, 570] { scene.repeatEnd(of: "A", 0...160, at: second) }
        #expect(scene.pages(until: 900).count { $0.hasSuffix("team -A all alerts resolved") } == 1)
    }

    @Test(arguments: [false, true], [false, true])
    func `without send_resolved, an alert that flaps beside another pages only on a route with on-call`(
        hasSteps: Bool, restarts: Bool
    ) {
        let steps = hasSteps ? [EscalationStep.to("backup", after: 9000)] : []
        var scene = EngineScene(
            .onCall(steps: steps, integration: { $0.sendResolved = false }), firing: "A", "B")
        scene.resolve("A", at: 50)
        if restarts { scene.restart(after: 60) }
        scene.fire("A", at: 150)
        #expect(
            scene.pages(until: 600)
                == (hasSteps ? ["\(restarts ? 160 : 210) team +A+B new alerts added"] : []))
    }

    @Test func `an end is noted by a flush that took over an attempt which never ends`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 50)]), firing: "A")
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        scene.fire("B", at: 20)
        scene.resolve("B", at: 30)
        #expect(scene.pages(until: 170).contains("160 team +A-B first notification"))
    }

    @Test func `a later start without an end is no new incident`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 50...130), at: 50)
        scene.fire("A", at: 140)
        #expect(scene.pages(until: 600) == [])
    }
}

extension EngineScene {
    fileprivate mutating func targetPages(until end: Double) -> [String] {
        pages(until: end).filter { !$0.contains("Source") }
    }
}
