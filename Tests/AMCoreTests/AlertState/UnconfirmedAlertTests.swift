import AMCore
import AMText
import Testing

/// What a single server does with alerts that nobody has posted since a gap.
@Suite struct UnconfirmedAlertTests {
    /// The alerts are posted as Prometheus does, have paged at 10, and the server stops at 60.
    private static func paged(_ names: String..., end: Double = 240) -> EngineScene {
        var scene = EngineScene(.onCall(repeatAfter: 500, steps: [.to("backup", after: 400)]))
        for name in names { scene.post(["alertname": name], until: end) }
        scene.advance(to: 60)
        return scene
    }

    @Test(arguments: [1000.0, 300_000], [0, 1, 3])
    func `an alert that no sender repeats is listed, pages nobody and is resolved`(
        away: Double, restarts: Int
    ) {
        var scene = Self.paged("A")
        scene.restart(after: away)
        for _ in 0..<restarts { scene.restart(after: 1) }
        #expect(scene.lifeOfFirst(at: away + 950) == .unconfirmed)
        #expect(scene.value.view().select(AlertQuery(), at: scene.now.wall) == [0])
        #expect(scene.disk.alerts[0]?.times.endsAt == scene.wall(240))
        #expect(scene.pages(until: away + 2000).map(\.withoutTime) == ["team -A all alerts resolved"])
    }

    @Test(arguments: [0.0, 2, 20])
    func `an alert that has run out does not page after a restart that came before its resolved notification`(
        late: Double
    ) {
        var scene = Self.paged("A")
        scene.restart(after: 1000)
        scene.respond = { _ in .refused }
        while scene.notifications.count < 2, scene.seconds < 2300 { scene.advance(to: scene.seconds + 1) }
        scene.advance(to: scene.seconds + late)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.restart(after: 10)
        #expect(Set(scene.pages(until: 3600).map(\.withoutTime)) == ["team -A all alerts resolved"])
    }

    /// The log is changed as a peer would have: only the first integration has got the end of B.
    @Test(arguments: [10.0, 300], [false, true])
    func `the old entry of a failing integration brings no unconfirmed alert back`(
        writtenAt: Double, hasSeenEnd: Bool
    ) throws {
        var settings = Settings.onCall()
        settings.receivers[0].integrations.append(IntegrationRef(kind: "slack", index: 0, sendResolved: true))
        var scene = EngineScene(settings)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 240) }
        scene.advance(to: 60)
        var entry = try #require(scene.disk.logEntries.values.first { $0.key.integration == "webhook" })
        (entry.timestamp, entry.resolved) = (scene.wall(500), [entry.firing.removeLast()])
        var old = try #require(scene.disk.logEntries.values.first { $0.key.integration == "slack" })
        old.timestamp = scene.wall(writtenAt)
        if hasSeenEnd { old.stillOpen = [old.firing.removeLast()] }
        scene.disk.logEntries[old.key] = old
        scene.disk.logEntries[entry.key] = entry
        scene.restart(after: 5000)
        scene.post(["alertname": "A"], from: 0, until: 9000)
        scene.advance(to: 5300)
        #expect(scene.notifications.count == 2)
    }

    @Test func `a short resolve_timeout is not prolonged by the length of the stop`() {
        var settings = Settings.simple(interval: 1)
        settings.resolveTimeout = .seconds(8)
        var scene = EngineScene(settings)
        scene.post(["alertname": "A"], until: 8)
        scene.advance(to: 3)
        scene.restart(after: 97)
        #expect(scene.pages(until: 300) == ["132 team -A all alerts resolved"])
    }

    @Test func `what was due is sent as soon as a sender confirms the alert`() {
        var scene = Self.paged("A")
        scene.restart(after: 1000)
        scene.advance(to: 1100)
        scene.post(["alertname": "A"], from: 0, until: 1340)
        #expect(
            scene.pages(until: 1102).map(\.withoutTime).sorted() == [
                "backup +A not acknowledged", "team +A repeat interval elapsed",
            ])
    }

    @Test func `an alert whose end lies ahead repeats and escalates after any stop`() {
        var scene = Self.paged("A", end: 10_000_000)
        scene.restart(after: 300_000)
        #expect(
            scene.pages(until: 300_100) == [
                "300060 team +A repeat interval elapsed", "300060 backup +A not acknowledged",
            ])
    }

    @Test func `an end does not wait for an unconfirmed alert of its group`() {
        var scene = Self.paged("A", "B")
        scene.resolve("B", at: 60)
        scene.restart(after: 1000)
        #expect(
            scene.pages(until: 3000).map(\.withoutTime) == [
                "team +A-B some alerts resolved", "team -A all alerts resolved",
            ])
    }

    @Test func `a new alert of the same group pages, and its escalation counts from then`() {
        var scene = Self.paged("A")
        scene.restart(after: 1000)
        scene.fire("B", at: 1070)
        let pages = scene.pages(until: 1600)
        #expect(pages.first == "1080 team +A+B new alerts added")
        #expect(pages.filter { $0.contains("backup") } == ["1480 backup +B not acknowledged"])
    }

    @Test(arguments: [(600.0, true), (3590, true), (3700, false), (300_000, false)])
    func `an alert of which nobody was told is notified after a stop of up to an hour`(
        away: Double, isTold: Bool
    ) {
        var scene = EngineScene(.onCall())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 5)
        scene.restart(after: away)
        let expected = ["team +A first notification", "team -A all alerts resolved"]
        #expect(scene.pages(until: away + 1300).map(\.withoutTime) == (isTold ? expected : []))
    }

    /// The node cannot tell such a backup from a crash before the first notification.
    @Test func `a backup from before the first notification pages again, and resolves`() {
        var scene = EngineScene(.onCall())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 5)
        let backup = scene.disk
        scene.advance(to: 1_000)
        scene.disk = backup
        scene.restart()
        let incident = ["team +A first notification", "team -A all alerts resolved"]
        #expect(scene.pages(until: 2_400, after: 0).map(\.withoutTime) == incident + incident)
    }

    @Test func `an alert that was silenced at the stop is not notified when the silence is over`() {
        var scene = EngineScene(.onCall())
        scene.set(SilenceDraft("A", 0...500), at: 0)
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        scene.restart(after: 1000)
        #expect(scene.pages(until: 2000) == [])
    }

    @Test(arguments: [false, true])
    func `a later silence does not change whether a notification is owed`(wasSilenced: Bool) {
        var scene = EngineScene(.onCall())
        scene.set(SilenceDraft(wasSilenced ? "A" : "B", 0...500), at: 0)
        scene.set(SilenceDraft("A", 400...800), at: 0)
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 5)
        scene.restart(after: 1000)
        #expect(scene.pages(until: 1100).count == (wasSilenced ? 0 : 1))
    }

    @Test(arguments: [false, true])
    func `an alert that runs out just after a gap waits for its sender`(isStandstill: Bool) {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        if isStandstill { scene.standStill(for: 175) } else { scene.restart(after: 175) }
        scene.advance(to: 354)
        scene.post(["alertname": "A"], from: 0, until: 594)
        #expect(scene.pages(until: 590) == [])
    }

    @Test func `an alert that runs out just after a gap waits for its sender over a second restart`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        scene.restart(after: 175)
        scene.advance(to: 330)
        scene.restart(after: 30)
        scene.advance(to: 480)
        scene.post(["alertname": "A"], from: 0, until: 720)
        #expect(scene.pages(until: 700) == [])
    }

    @Test(arguments: [false, true], [1, 3])
    func `an alert that waits for its sender goes on waiting over standstills`(
        restarts: Bool, standstills: Int
    ) {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        if restarts { scene.restart(after: 175) } else { scene.standStill(for: 175) }
        for _ in 0..<standstills {
            scene.advance(to: scene.seconds + 20)
            scene.standStill(for: 15)
        }
        scene.advance(to: 360)
        scene.post(["alertname": "A"], from: 0, until: 720)
        #expect(scene.pages(until: 700) == [])
    }

    @Test func `a new alert does not wait for the senders of others after a standstill`() {
        var scene = EngineScene(.simple(groupBy: .names([])))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        scene.standStill(for: 500)
        scene.fire("B", at: 561)
        #expect(scene.pages(until: 600) == ["562 team +A+B new alerts added"])
    }

    @Test(arguments: [false, true])
    func `an alert that was inhibited before a gap is owed no notification`(isStandstill: Bool) throws {
        var settings = Settings.simple()
        let source = try Matcher(name: "alertname", op: .equal, value: "B")
        let target = try Matcher(name: "alertname", op: .equal, value: "A")
        settings.inhibitRules = [InhibitRule(name: "", source: [source], target: [target], equal: [])]
        var scene = EngineScene(settings)
        for name in ["B", "A"] { scene.post(["alertname": name], until: 240) }
        scene.advance(to: 60)
        if isStandstill { scene.standStill(for: 500) } else { scene.restart(after: 500) }
        #expect(!scene.pages(until: 2000).contains { $0.contains("+A") })
    }

    @Test func `a post is no memory, even if the clock is set back to before the gap`() {
        var scene = EngineScene(.onCall())
        scene.advance(to: 60)
        scene.restart(after: 10)
        scene.post(["alertname": "A"])
        scene.advance(to: 1000)
        scene.now.wall = scene.now.wall - .hours(1)
        scene.post(["alertname": "A"])
        scene.advance(to: 1100)
        #expect(scene.notifications.map { $0.notification.alerts[0].isResolved } == [false, true, false])
    }

    /// The rule is pending for 15 minutes, and fires two evaluations later, with a later start.
    @Test(arguments: [60.0, 600], [false, true])
    func `a restart of sender and server together sends nothing`(away: Double, isAcknowledged: Bool) {
        var scene = EngineScene(.onCall(steps: isAcknowledged ? [.to("backup", after: 400)] : []))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        if isAcknowledged { scene.acknowledge("A", 60...10_000) }
        scene.restart(after: away)
        for second in stride(from: away + 1080, to: 3000, by: 120) {
            scene.advance(to: second)
            scene.post(["alertname": "A"], from: away + 1080, until: second + 240)
        }
        #expect(scene.pages(until: 3000) == [])
    }

    /// The stored alert expires at 240, and the node is away from 60 to 1060.
    @Test(arguments: [
        (230.0, 0, 0.0), (250, 0, 700), (1050, 0, 700), (1065, 0, 0), (250, 600, 0), (850, 600, 700),
    ])
    func `an alert has the start of its sender if a peer has notified since it expired`(
        notifiedAt: Double, grace: Int, start: Double
    ) {
        var scene = Self.paged("A")
        scene.disk.alerts[0]?.times.isFromRuleEvaluator = true
        scene.restart(after: 1000)
        var options = scene.value.options
        options.resolveGrace = .seconds(Int64(grace))
        scene.restart(options)
        scene.advance(to: 1070)
        scene.turn([.log(scene.entry(at: notifiedAt, firing: "A"))])
        scene.post(["alertname": "A"], from: 700, until: 1300)
        #expect(scene.value.view().alerts[0]?.times.startsAt == scene.wall(start))
    }

    @Test func `the steps go on when a restarted sender confirms the alert`() {
        var scene = Self.paged("A")
        scene.restart(after: 60)
        scene.fire("A", at: 400)
        #expect(scene.pages(until: 500) == ["410 backup +A not acknowledged"])
    }

    @Test func `a message marks an alert while it is unconfirmed, and the mark causes none`() {
        var scene = EngineScene(.onCall())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        scene.restart(after: 300)
        scene.fire("B", at: 400)
        scene.fire("A", at: 450)
        scene.fire("C", at: 550)
        scene.advance(to: 900)
        let marks = scene.notifications.filter { $0.0 > 60 }.map {
            $0.notification.alerts.map(\.isUnconfirmed)
        }
        #expect(marks == [[true, false], [false, false, false]])
    }

    @Test func `a retry does not mark an alert that was confirmed meanwhile`() {
        var scene = EngineScene(.onCall())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        scene.restart(after: 300)
        scene.respond = { _ in .failed(text: "down", retry: true, reason: .serverError) }
        scene.fire("B", at: 400)
        scene.fire("A", at: 411)
        #expect(scene.notifications.last?.notification.alerts.map(\.isUnconfirmed) == [true, false])
        scene.advance(to: 420)
        #expect(scene.notifications.last?.notification.alerts.map(\.isUnconfirmed) == [false, false])
    }

    @Test func `beside an unconfirmed alert, a new incident pages without send_resolved`() {
        var scene = EngineScene(.onCall(integration: { $0.sendResolved = false }))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        scene.restart(after: 300)
        scene.fire("B", at: 400)
        scene.resolve("B", at: 450)
        scene.fire("B", at: 550)
        #expect(
            scene.pages(until: 900) == ["410 team +A+B new alerts added", "560 team +A+B new alerts added"])
    }

    @Test(arguments: [3.0, 5, 9.5])
    func `a standstill below ten seconds is no gap, so the next failure of a job pages`(length: Double) {
        var scene = EngineScene(.simple(wait: 0, interval: 1))
        scene.post(["alertname": "A"], until: 25)
        scene.advance(to: 2)
        scene.standStill(for: length)
        scene.fire("A", at: 50)
        #expect(
            scene.pages(until: 60) == ["25 team -A all alerts resolved", "50 team +A first notification"])
    }

    @Test func `a post that has waited out a short standstill is read before its alert runs out`() {
        var scene = EngineScene(.simple(wait: 0, interval: 1))
        scene.post(["alertname": "A"], until: 15)
        scene.advance(to: 12)
        scene.standStill(for: 5)
        scene.advance(to: 17.1)
        scene.post(["alertname": "A"], from: 0, until: 100)
        #expect(scene.pages(until: 60) == [])
    }

    enum RouteChange: CaseIterable { case groupBy, receiver, furtherRoute }

    @Test(arguments: RouteChange.allCases, [false, true])
    func `an unconfirmed alert that was told does not page because a route changes`(
        change: RouteChange, comesWithStart: Bool
    ) {
        var settings = Settings.onCall(route: { $0.children = [$0] })
        settings.route.children[0].continues = true
        var scene = EngineScene(settings)
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        switch change {
        case .groupBy: settings.route.children[0].groupBy = .all
        case .receiver: settings.route.children[0].receiver = "backup"
        case .furtherRoute: settings.route.children.append(Route(receiver: "backup"))
        }
        scene.restart(after: 300, with: comesWithStart ? settings : nil)
        scene.turn([.reload(settings, generation: 1)])
        #expect(!scene.pages(until: 2000).contains { $0.contains("+A") })
    }

    @Test func `a page stays owed although another route has told its own receiver`() {
        var settings = Settings.onCall(route: { $0.children = [$0, Route(receiver: "backup")] })
        settings.route.children[0].continues = true
        var scene = EngineScene(settings)
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 20)
        scene.restart(after: 300)
        #expect(scene.pages(until: 400) == ["320 backup +A first notification"])
    }

    @Test func `an incident that begins after a long gap has its own start`() {
        var scene = Self.paged("A")
        scene.restart(after: 300_000)
        scene.fire("A", at: 300_100)
        #expect(scene.value.view().alerts[0]?.times.startsAt == scene.wall(300_100))
        #expect(!scene.pages(until: 300_400).contains { $0.contains("backup") })
    }
}

extension String {
    fileprivate var withoutTime: String { String(drop { $0 != " " }.dropFirst()) }
}
