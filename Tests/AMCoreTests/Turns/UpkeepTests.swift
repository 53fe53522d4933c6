import AMCore
import AMTesting
import AMText
import Testing

@Suite struct UpkeepTests {
    @Test func `repeated posts of a resolved alert create no groups and no notifications`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 3)
        scene.post(["alertname": "A"], until: 3)
        scene.advance(to: 20)
        let notifications = scene.notifications.count
        for second in stride(from: 20.0, to: 900, by: 30) {
            scene.advance(to: second)
            scene.post(["alertname": "A"], until: 3)
        }
        #expect(notifications == 2)
        #expect(scene.notifications.count == 2)
        #expect(scene.value.tableSizes.groups == 0)
    }

    @Test(.long) func `the timer queue does not grow with groups that come and go`() {
        var scene = EngineScene(.simple(interval: 86_400))
        var most = 0
        for round in 0..<3000 {
            let now = scene.seconds
            scene.post(["alertname": "A\(round)"], from: now - 100, until: now - 50)
            scene.advance(to: now + 1)
            most = max(most, scene.value.tableSizes.timers)
        }
        #expect(scene.value.tableSizes.groups == 0)
        #expect(most <= 150)
        #expect(scene.value.brokenInvariants() == [])
    }

    @Test(.long)
    func `a log entry is kept while its group exists, so that the end is reported after an outage`() {
        var scene = EngineScene(.simple(interval: 10, repeatAfter: 60))
        scene.post(["alertname": "A"], until: 5000)
        scene.advance(to: 5)
        scene.respond = { _ in .failed(text: "no", retry: true, reason: .serverError) }
        scene.advance(to: 4000)
        scene.post(["alertname": "A"], until: 4000)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 8000)
        #expect(scene.notifications.last?.notification.reason == .allAlertsResolved)
        #expect(scene.value.tableSizes.logEntries == 0)
    }

    @Test func `reused label ids are never mistaken for the old labels`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(10)
        options.limits.labelsBeforeReuse = 4
        var settings = Settings.simple(groupBy: .names(["alertname"]))
        var child = settings.route
        child.matchers = [try? Matcher(name: "i", op: .regexp, value: "keep.*")].compactMap { $0 }
        child.receiver = "team"
        settings.route.children = [child]
        settings.inhibitRules = [
            InhibitRule(
                source: [try? Matcher(name: "i", op: .regexp, value: "boss.*")].compactMap { $0 },
                target: [try? Matcher(name: "i", op: .regexp, value: "keep.*")].compactMap { $0 },
                equal: ["alertname"])
        ]
        var scene = EngineScene(settings, options: options)
        let draft = SilenceDraft(
            matchers: [.init(name: "i", value: "silenced.*", op: .regexp)], startsAt: scene.wall(0),
            endsAt: scene.wall(100_000))
        scene.turn([.setSilence(draft, scene.request())])
        var faults: [String] = []
        for round in 0..<60 {
            let start = scene.seconds
            let kinds = ["keep", "silenced", "boss", "other"]
            for (k, kind) in kinds.enumerated() {
                // The kinds rotate, so that a reused label id must give another match result.
                let name = k == 2 ? "A" : "B\(round % 7)"
                scene.post(
                    ["alertname": name, "i": "\(kinds[(k + round) % 4])\(round)-\(kind)"], until: start + 15)
            }
            let seen = scene.notifications.count
            scene.advance(to: start + 30)
            let sent = scene.notifications[seen...].flatMap {
                $0.notification.alerts.filter { !$0.isResolved }
            }
            let silenced = sent.filter { ($0.labels["i"] ?? "").hasPrefix("silenced") }
            if !silenced.isEmpty { faults.append("round \(round): a silenced alert was sent") }
            if sent.count < 2 { faults.append("round \(round): only \(sent.count) sent") }
            scene.advance(to: start + 60)
            faults += scene.value.brokenInvariants()
        }
        #expect(faults == [])
        #expect(scene.value.tableSizes.alerts == 0)
    }

    @Test func `a group lists the intervals that mute it now, whatever its last flush saw`() {
        var settings = Settings.simple(interval: 10) {
            $0.muteTimeIntervals = ["night", "always"]
            $0.activeTimeIntervals = ["never", "void"]
        }
        settings.timeIntervals = [
            NamedTimeInterval(name: "always", elements: [TimeInterval()]),
            NamedTimeInterval(name: "never", elements: []), NamedTimeInterval(name: "night", elements: []),
            NamedTimeInterval(name: "void", elements: []),
        ]
        var scene = EngineScene(settings)
        func marker() -> [String] {
            let view = scene.value.view()
            let names = view.groups(AlertQuery(), muted: true, at: scene.now.wall).flatMap(\.mutedBy)
            #expect(view.groups(AlertQuery(), muted: false, at: scene.now.wall).isEmpty != names.isEmpty)
            return names
        }
        scene.post(["alertname": "A"], until: 1000)
        let outside = marker()
        scene.advance(to: 2)
        settings.route.activeTimeIntervals = ["void", "always"]
        scene.turn([.reload(settings, generation: 1)])
        let reloaded = marker()
        scene.advance(to: 12)
        let muted = marker()
        settings.route.muteTimeIntervals = []
        scene.turn([.reload(settings, generation: 2)])
        scene.advance(to: 22)
        #expect(
            [outside, reloaded, muted, marker()] == [["never", "void"], ["always"], ["always"], []])
        #expect(scene.sent == ["12.0 +A - first notification"])
        #expect(scene.value.counters.suppressed[.activeTimeInterval] == 1)
        #expect(scene.value.counters.suppressed[.muteTimeInterval] == 2)
    }

    @Test func `outdated timers are removed, and the others still fire`() {
        var scene = EngineScene(.simple(interval: 1_000), firing: "A")
        scene.resolve("A", at: 2)
        for round in 0..<200 {
            scene.post(["alertname": "B\(round)"], from: -100, until: -50)
            scene.advance(to: scene.seconds + 0.01)
        }
        #expect(scene.value.tableSizes.timers <= 150)
        #expect(scene.pages(until: 1_010) == ["1001 team -A all alerts resolved"])
    }

    @Test func `the timer of a former group does not flush the next one early`() {
        var scene = EngineScene(.simple(interval: 60), firing: "A")
        scene.resolve("A", at: 0.5)
        scene.fire("B", at: 10)
        scene.resolve("B", at: 20)
        #expect(
            scene.pages(until: 80) == ["11 team +B first notification", "71 team -B all alerts resolved"])
    }

    @Test func `Alertmanager's files are not written unless that is asked for`() {
        var scene = ClusterScene(.simple())
        scene.add(peers: []) { $0.maintenanceInterval = .seconds(1) }
        scene.run(to: 2)
        scene.turn(0, [.stop])
        #expect(scene.nodes[0].exports.isEmpty)
    }

    @Test func `a turn says that a sender waits, and a slow disk that catches up releases it`() {
        var scene = EngineScene(.simple())
        let alert = PlainAlert(labels: ["alertname": "A"], endsAt: scene.wall(240))
        let batch = AlertBatch(alerts: [alert], now: scene.now.wall)
        let waiting = scene.step([.alerts(batch, scene.request())], durableUpTo: 0)
        let stillWaits = scene.step([.diskLag(.notifications)], durableUpTo: 0).hasWaitingSender
        #expect(waiting.hasWaitingSender && stillWaits)
        scene.post(["alertname": "B"])
        #expect(scene.replies.count == 2)
    }
}
