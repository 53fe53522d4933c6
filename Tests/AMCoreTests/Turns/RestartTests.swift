import AMCore
import AMText
import Testing

@Suite struct RestartTests {
    @Test func `a refresh that the journal missed does not end an alert at the next start`() {
        var scene = EngineScene(.simple(interval: 1000))
        scene.post(["alertname": "A"], until: 10)
        scene.advance(to: 9.5)
        scene.post(["alertname": "A"], until: 60)
        scene.advance(to: 10.5)
        // Another change records that the node was still running, while the refresh waits to be written.
        scene.post(["alertname": "B"], until: 1000)
        scene.restart(after: 2)
        scene.advance(to: 20)
        scene.post(["alertname": "A"], until: 100)
        scene.advance(to: 90)
        let alertA = scene.notifications.filter { $0.notification.alerts.first?.labels["alertname"] == "A" }
        #expect(alertA.map(\.notification.reason) == [.firstNotification])
    }

    @Test(arguments: [false, true])
    func `an alert that damage has left in two slots is restored once, from the later one`(isLaterFirst: Bool)
        throws
    {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 1, annotations: ["value": "1"])
        scene.advance(to: 10)
        let earlier = try #require(scene.disk.alerts[0])
        scene.post(["alertname": "A"], until: 1000, annotations: ["value": "2"])
        let later = try #require(scene.disk.alerts[0])
        scene.disk.alerts = isLaterFirst ? [0: later, 5: earlier] : [0: earlier, 5: later]
        scene.restart()
        scene.advance(to: 30)
        #expect(scene.disk.alerts.mapValues(\.body) == [0: later.body])
        #expect(scene.disk.alerts[0]?.times == later.times)
        #expect(scene.notifications.last?.notification.alerts.map(\.isResolved) == [false])
    }

    @Test func `an alert that its sender resolved stays resolved after a restart`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 3)
        scene.post(["alertname": "A"], until: 3)
        scene.restart(after: 5)
        scene.advance(to: 150)
        #expect(scene.sent.last?.hasSuffix("+ -A all alerts resolved") == true)
        #expect(scene.notifications.count == 2)
    }

    @Test func `after a restart a running flush begins again, and the others keep their time`() {
        var scene = EngineScene(.simple(wait: 5, interval: 100))
        scene.respond = { _ in nil }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 3)
        scene.post(["alertname": "B"], until: 1000)
        scene.advance(to: 6)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.restart(after: 0.5)
        scene.advance(to: 90)
        #expect(
            scene.sent == [
                "5.0 +A - first notification", "6.5 +A - first notification", "8.0 +B - first notification",
            ])
    }

    @Test func `the limit of alerts per name also applies after a restart`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.perAlertnameLimit = 2
        var scene = EngineScene(.simple(), options: options)
        for i in 0..<4 { scene.post(["alertname": "A", "i": "\(i)"], until: 100) }
        let before = scene.value.tableSizes.alerts
        scene.restart(options)
        scene.post(["alertname": "A", "i": "5"], until: 100)
        scene.post(["alertname": "B", "i": "5"], until: 100)
        let after = scene.value.tableSizes.alerts
        scene.advance(to: 101)
        scene.post(["alertname": "A", "i": "6"], until: 500)
        #expect([before, after, scene.value.tableSizes.alerts] == [2, 3, 4])
        #expect(scene.value.counters.limited == ["A": 1])
    }

    @Test func `a journal that works again holds everything, including refreshes and running flushes`() {
        var scene = EngineScene(.simple(wait: 1, interval: 50))
        scene.respond = { _ in nil }
        scene.post(["alertname": "A"], until: 30)
        scene.advance(to: 2)
        scene.turn([.journal(failure: "full")])
        let kept = scene.disk
        scene.post(["alertname": "A"], until: 600)
        scene.post(["alertname": "B", "i": "1"], until: 500)
        scene.disk = kept
        scene.turn([.journal(failure: nil)])
        let whole = scene.value.wholeState().reduce(into: JournalContents()) { $0.apply($1) }
        #expect(scene.disk.alerts == whole.alerts && scene.disk.groups == whole.groups)
        #expect(scene.disk.alerts.values.map(\.times.endsAt).max() == scene.wall(600))
        #expect(scene.disk.groups.values.contains { $0.isFlushing })
        #expect(scene.disk.aliveAt == scene.now.wall)
    }

    @Test func `of two rows that damage has left of a silence, the later one counts`() throws {
        var scene = EngineScene(.simple())
        let id = scene.set(SilenceDraft("A", 0...1_000), at: 0)
        let earlier = try #require(scene.disk.silences[id])
        scene.expire(id, at: 5)
        var damaged = scene.disk
        damaged.silences["another row"] = earlier
        scene.value = damaged.engine(scene.value.options, .simple(), at: scene.now, shortStarts: 0)
        scene.fire("A", at: 6)
        #expect(scene.pages(until: 10, after: 0) == ["7 team +A first notification"])
    }

    @Test func `a silence that is the last record of the journal still mutes`() {
        var scene = EngineScene(.simple())
        scene.set(SilenceDraft("A", 0...1_000), at: 0)
        scene.value = scene.disk.engine(scene.value.options, .simple(), at: scene.now, shortStarts: 0)
        scene.fire("A", at: 1)
        #expect(scene.pages(until: 10, after: 0) == [])
    }

    /// Otherwise each start would import Alertmanager's files again.
    @Test func `the stamps of Alertmanager's files outlast a start and a rewrite of the journal`() {
        var scene = EngineScene(.simple())
        let stamps = SnapshotFileStamps(silences: .init(size: 1, modifiedAt: scene.now.wall, digest: [1]))
        scene.turn([.stateFiles(stamps)])
        scene.restart()
        scene.turn([.journal(failure: "full"), .journal(failure: nil)])
        scene.restart()
        #expect(scene.value.stateFiles == stamps)
    }

    /// The group's flush and a handover are due at second 300.
    @Test func `a node that stops writes its last repeats, and begins no notification`() {
        var scene = EngineScene(.onCall(integration: { $0.notifyHandover = true }))
        scene.turn([.wake])
        scene.advance(to: 290)
        scene.post(["alertname": "A"], until: 400)
        scene.advance(to: 299)
        scene.post(["alertname": "A"], until: 500)
        scene.turn([.stop])
        #expect(scene.disk.alerts.values.map(\.times.endsAt) == [scene.wall(500)])
        scene.standStill(for: 1.5)
        #expect(scene.sent == [])
    }

    @Test func `an alert that expired just before a stop is resolved, not unconfirmed`() {
        var scene = EngineScene(.simple(interval: 20))
        scene.post(["alertname": "A"], until: 5)
        scene.advance(to: 6)
        scene.turn([.stop])
        scene.restart(after: 1)
        #expect(scene.pages(until: 200, after: 1).map { $0.hasSuffix("-A all alerts resolved") } == [true])
    }

    @Test func `a start from the records of the journal keeps mutes and overrides, and pages a new route`()
        throws
    {
        var settings = Settings.onCall(route: { $0.receiver = "rota" })
        var scene = EngineScene(settings, firing: "A", "B")
        scene.set(.override(by: "two", 0...9_000), at: 0)
        scene.set(SilenceDraft("B", 0...9_000), at: 0)
        scene.advance(to: 20)
        var child = settings.route
        child.matchers = [try Matcher(name: "alertname", op: .regexp, value: "A|B")]
        settings.route.children = [child]
        scene.value = scene.disk.engine(scene.value.options, settings, at: scene.now, shortStarts: 0)
        scene.turn([.wake])
        #expect(scene.value.tableSizes.groups == 1)
        #expect(scene.pages(until: 40) == ["20 two +A first notification"])
    }

    enum Damage: CaseIterable { case lostMembership, repeatedGroup }

    @Test(arguments: Damage.allCases) func `an alert pages once although its groups are damaged`(
        damage: Damage
    ) {
        var scene = EngineScene(.simple(wait: 5), firing: "A")
        if damage == .lostMembership {
            scene.disk.alerts[0]?.groups = []
            scene.disk.groups = [:]
        }
        var records = scene.disk
        if damage == .repeatedGroup { records.groups[99] = records.groups.values.first }
        scene.value = records.engine(scene.value.options, scene.value.settings, at: scene.now, shortStarts: 0)
        scene.turn([.wake])
        #expect(scene.pages(until: 20, after: -1).map { $0.hasSuffix("+A first notification") } == [true])
    }

    @Test func `a firing alert keeps its resolve grace although damage has left it in no group`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.resolveGrace = .hours(1)
        var scene = EngineScene.behindPrometheus(.simple(interval: 500), options: options)
        scene.post(["alertname": "A"], until: 30)
        scene.advance(to: 5)
        scene.disk.alerts[0]?.groups = []
        scene.disk.groups = [:]
        scene.restart(options)
        #expect(scene.pages(until: 2_000, after: 1) == [])
    }

    enum Start: CaseIterable { case ordinary, withoutTimeOfStop, withClockSetBack, fromFormat6 }

    @Test(arguments: Start.allCases) func `a start keeps the times of stored alerts`(start: Start) {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"])
        scene.fire("B", at: 0)
        scene.resolve("B", at: 2)
        scene.advance(to: 10)
        let before = scene.disk.alerts
        switch start {
        case .ordinary: break
        case .withoutTimeOfStop: scene.disk.aliveAt = nil
        case .withClockSetBack: scene.now.wall = scene.wall(-600)
        case .fromFormat6: scene.disk.alerts[0]?.times.hasFormat6Flag = true
        }
        scene.restart(after: 1)
        #expect(scene.disk.alerts.mapValues(\.times) == before.mapValues(\.times))
    }

    @Test func `after a safe start, a group waits for the resolve grace of the alerts that were dropped`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.resolveGrace, options.limits.overload.harmlessStateSize) = (.seconds(400), 1)
        var scene = EngineScene.behindPrometheus(.simple(interval: 60, groupBy: .names([])), options: options)
        for name in ["A", "B"] { scene.fire(name, at: 0) }
        scene.advance(to: 5)
        scene.value = scene.disk.engine(options, scene.value.settings, at: scene.now, shortStarts: 3)
        scene.post(["alertname": "B"], from: 0, until: 5)
        #expect(scene.pages(until: 300, after: 1) == [])
    }

    @Test func `a rewrite of the journal does not apply late changes of annotations twice`() {
        var scene = EngineScene(.simple(wait: 60))
        let text = "of the requests to this service have failed in the last five minutes"
        for value in ["1", "22222", "333"] {
            scene.post(["alertname": "A"], until: 240, annotations: ["text": "\(value) \(text)"])
        }
        scene.turn([.journal(failure: "full"), .journal(failure: nil)])
        let rewritten = scene.disk.alerts
        scene.advance(to: 3)
        #expect(scene.disk.alerts == rewritten)
    }
}
