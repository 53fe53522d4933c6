import AMText
import Testing

@testable import AMCore

/// Groups, their timers, and what they remember of their alerts.
struct GroupingTests {
    @Test func `groups whose labels have the same hash stay apart`() {
        func digest(_ labels: UInt64...) -> UInt64 {
            var digest = ContentDigest()
            for number in [0] + labels { digest.add(number) }
            return digest.value
        }
        // The second label cancels the difference that the first has made.
        let (one, other): ([UInt64], [UInt64]) = ([1, digest(1) &+ 1], [2, digest(2) &+ 1])
        #expect(digest(one[0], one[1]) == digest(other[0], other[1]))
        var table = GroupTable()
        let index = table.insert(
            Group(
                number: 1, route: 0, labels: LabelRun(one), alerts: [], states: [],
                dueAt: EngineScene.epoch.steady, dueWall: .zero, wasFlushed: false, flush: nil,
                isOverdue: false,
                timer: 0))
        #expect([one, other].map { table.find(route: 0, labels: $0) } == [index, nil])
    }

    @Test func `a group that a reload has emptied is dropped`() {
        var scene = EngineScene(.simple(), firing: "A")
        scene.reloadSettings(at: 2) { $0.route.children = [Route(receiver: "team")] }
        scene.advance(to: 20)
        #expect(scene.disk.groups.count == 1)
    }

    @Test(arguments: ["", "Inhibited", "Silenced"], [false, true])
    func `only silenced and inhibited alerts count as suppressed, also after another has left`(
        muted: String, isInMuteTime: Bool
    ) throws {
        var settings = Settings.simple(groupBy: .names([])) {
            $0.muteTimeIntervals = isInMuteTime ? ["always"] : []
        }
        settings.timeIntervals = [NamedTimeInterval(name: "always", elements: [TimeInterval()])]
        settings.inhibitRules = [try InhibitRule("Source", inhibits: "Inhibited")]
        var scene = EngineScene(settings, firing: "Short", "Source", muted.isEmpty ? "Other" : muted)
        scene.set(SilenceDraft("Silenced", 0...900), at: 0)
        scene.resolve("Short", at: 3)
        scene.advance(to: 7)
        let counts = scene.value.view().alertCounts(at: scene.now.wall)
        // As in Alertmanager, a flush looks at silences only outside its mute times.
        let suppressed = muted == "Inhibited" || muted == "Silenced" && !isInMuteTime ? 1 : 0
        #expect([counts.active, counts.suppressed] == [2 - suppressed, suppressed])
    }

    @Test func `an alert that leaves its group is reported`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.events = .all
        var scene = EngineScene(.simple(), options: options)
        scene.post(["alertname": "A"], until: 3)
        scene.advance(to: 10)
        #expect(scene.events.count { if case .alertReleased = $0 { true } else { false } } == 1)
    }

    // MARK: Timers

    @Test func `a reload tries a corrected address at once although the group is overdue`() {
        var scene = EngineScene(hangingMail: .slowMail(interval: 1) { $0.minAttemptTime = .zero })
        scene.reloadSettings(at: 5) { $0.receivers[0].integrations[1].settingsHash = 1 }
        #expect(scene.mailAttempts(until: 9) == ["0 +A", "5 +A"])
    }

    /// The email hangs, so the new group's first flush is still running when `C` is posted.
    @Test func `the first post after a start has group_wait in a group that a reload has created`() {
        var settings = Settings.simple(wait: 10, interval: 300).withMail
        var scene = EngineScene(settings, firing: "A", "B")
        scene.advance(to: 20)
        scene.restart(after: 5)
        scene.respond = { $0.integration.kind == "email" ? nil : .delivered(keep: nil) }
        settings.route.groupBy = .names([])
        scene.turn([.reload(settings, generation: 1)])
        scene.fire("C", at: 40)
        #expect(scene.attempts(until: 60).last == "50 +A+B+C")
    }

    /// The page for `A` hangs, and fills the backlog of `team`.
    @Test func `neither a step nor a manual page waits in the backlog of the route's receiver`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.backlog = 1
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 5)]), options: options)
        scene.respond = { _ in nil }
        scene.fire("A", at: 0)
        scene.advance(to: 20)
        scene.post(["alertname": "ManualPage", "__amserver_page__": "1"], until: 900)
        #expect(
            scene.pages(until: 22) == [
                "15 backup +A not acknowledged", "20 team +ManualPage first notification",
            ])
    }
}
