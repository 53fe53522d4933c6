import AMCore
import AMText
import Testing

@Suite struct TurnTests {
    @Test func `a retry has the texts of the first attempt, and the next flush has the new ones`() {
        var scene = EngineScene(.simple(interval: 60, repeatAfter: 30) { $0.labels = ["a": "{{ . }}"] })
        scene.respond = {
            $0.attempt == 1 ? .failed(text: "down", retry: true, reason: .other) : .delivered(keep: nil)
        }
        scene.post(["alertname": "A"], until: 1000, annotations: ["value": "1"])
        scene.advance(to: 1)
        scene.post(["alertname": "A"], from: 0, until: 1000, annotations: ["value": "2"])
        scene.advance(to: 70)
        #expect(
            scene.notifications.map { $0.notification.alerts[0].annotations["value"] } == [
                "1", "1", "2", "2",
            ])
        #expect(scene.notifications.allSatisfy { $0.notification.flushAlerts == $0.notification.alerts })
    }

    @Test func `a view counts the current groups`() {
        var scene = EngineScene(.simple())
        let before = scene.value.view().counters.groups
        scene.post(["alertname": "A"], until: 20)
        scene.post(["alertname": "B"], until: 1000)
        let during = scene.value.view().counters.groups
        scene.advance(to: 60)
        #expect([before, during, scene.value.view().counters.groups] == [0, 2, 1])
    }

    @Test func `a group is reported after its wait, at changes, and when it is resolved`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A", "i": "1"])
        scene.advance(to: 0.9)
        let before = scene.sent
        scene.advance(to: 3)
        scene.post(["alertname": "A", "i": "2"])
        scene.advance(to: 12)
        scene.post(["alertname": "A", "i": "1"], until: 12)
        scene.advance(to: 20)
        scene.post(["alertname": "A", "i": "2"], until: 20)
        scene.advance(to: 100)
        #expect(before == [])
        #expect(
            scene.sent == [
                "1.0 +A - first notification", "6.0 +A,A - new alerts added",
                "16.0 +A -A some alerts resolved", "21.0 + -A all alerts resolved",
            ])
        #expect(scene.disk.groups.isEmpty)
    }

    @Test func `an unchanged group is reported again after its repeat interval`() {
        var scene = EngineScene(.simple(repeatAfter: 12))
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 30)
        #expect(
            scene.sent == [
                "1.0 +A - first notification", "16.0 +A - repeat interval elapsed",
            ])
    }

    @Test func `a restart keeps the time of a flush and repeats no notification`() {
        var scene = EngineScene(.simple(wait: 10))
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 4)
        scene.restart(after: 2)
        scene.advance(to: 12)
        scene.restart()
        scene.advance(to: 60)
        #expect(scene.sent == ["10.0 +A - first notification"])
    }

    @Test func `an alert that expired while the node was down gets extra time`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 50)
        scene.advance(to: 10)
        scene.restart(after: 100)
        scene.advance(to: 1400)
        #expect(scene.sent.count == 2 && scene.sent.last?.hasSuffix("all alerts resolved") == true)
        #expect((1310...1321).contains(scene.notifications.last?.at ?? 0))
    }

    @Test func `the pause after a slow failure counts from its end, and the log names the receiver`() throws {
        var scene = EngineScene(.simple(interval: 60))
        scene.respond = { $0.attempt == 1 ? nil : .failed(text: "no", retry: false, reason: .clientError) }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 20)
        let failed = DeliveryOutcome.Result.failed(text: "slow", retry: true, reason: .serverError)
        let first = scene.notifications[0].notification.id
        scene.turn([.delivered(DeliveryOutcome(id: first, result: failed, seconds: 19))])
        scene.advance(to: 30)
        #expect(scene.notifications.dropFirst().map { (20.25...20.75).contains($0.at) } == [true])
        let line = try #require(scene.logs.first { $0.level == .error })
        #expect(line.fields.contains(LogField("receiver", "team")))
    }

    @Test func `a failing receiver is retried with growing pauses and notified once`() {
        var scene = EngineScene(.simple())
        var failures = 3
        scene.respond = { _ in
            failures -= 1
            return failures >= 0
                ? .failed(text: "no", retry: true, reason: .serverError) : .delivered(keep: nil)
        }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 60)
        #expect(scene.notifications.map(\.notification.attempt) == [1, 2, 3, 4])
        #expect(scene.logs.filter { $0.level == .warn }.count == 1)
    }

    @Test func `silenced and inhibited alerts are not reported`() {
        var settings = Settings.simple()
        let source = try? Matcher(name: "sev", op: .equal, value: "high")
        let target = try? Matcher(name: "sev", op: .equal, value: "low")
        settings.inhibitRules = [
            InhibitRule(
                source: [source].compactMap { $0 }, target: [target].compactMap { $0 }, equal: ["host"])
        ]
        var scene = EngineScene(settings)
        let draft = SilenceDraft(
            matchers: [.init(name: "host", value: "b.*", op: .regexp)], startsAt: scene.wall(0),
            endsAt: scene.wall(20))
        scene.turn([.setSilence(draft, scene.request())])
        scene.post(["alertname": "A", "sev": "low", "host": "a"], until: 1000)
        scene.post(["alertname": "B", "sev": "high", "host": "a"], until: 1000)
        scene.post(["alertname": "C", "sev": "high", "host": "b"], until: 1000)
        scene.advance(to: 30)
        #expect(
            scene.sent.map { String($0.drop { $0 != "+" }) } == [
                "+B - first notification", "+C - first notification",
            ])
        #expect((scene.notifications.last?.at ?? 0) > 20)
    }

    @Test func `a reload keeps groups and timers of routes that still exist`() {
        var scene = EngineScene(.simple(wait: 10))
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 5)
        var other = Settings.simple(wait: 10)
        var child = other.route
        child.matchers = [(try? Matcher(name: "alertname", op: .equal, value: "B"))].compactMap { $0 }
        other.route.children = [child]
        scene.turn([.reload(other, generation: 1)])
        scene.advance(to: 60)
        #expect(scene.sent == ["10.0 +A - first notification"])
    }
}
