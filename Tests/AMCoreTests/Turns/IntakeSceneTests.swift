import AMCore
import AMText
import Testing

@Suite struct IntakeSceneTests {
    /// What Alertmanager stores after two updates. Times are in seconds from now, or nil if not given.
    private struct Case {
        var first: (Double?, Double?)
        var second: (Double?, Double?)
        var stored: (Double, Double)
    }

    private let cases = [
        Case(first: (nil, nil), second: (nil, nil), stored: (0, 300)),
        Case(first: (-100, nil), second: (-50, nil), stored: (-100, 300)),
        Case(first: (-100, 100), second: (-50, 50), stored: (-100, 100)),
        Case(first: (-100, 50), second: (-50, 100), stored: (-100, 100)),
        Case(first: (-100, nil), second: (-50, 50), stored: (-100, 50)),
        Case(first: (-100, 1000), second: (-50, nil), stored: (-100, 1000)),
        Case(first: (-100, 50), second: (60, 100), stored: (60, 100)),
        Case(first: (-100, 50), second: (-200, 100), stored: (-200, 100)),
        Case(first: (-100, 50), second: (-200, -150), stored: (-200, -150)),
        Case(first: (-100, -50), second: (-200, -150), stored: (-200, -150)),
        Case(first: (-100, 50), second: (-200, 20), stored: (-200, 50)),
        Case(first: (-100, 50), second: (nil, -1), stored: (-100, -1)),
    ]

    @Test func `an alert received again is stored as Alertmanager stores it`() {
        var got: [String] = []
        var expected: [String] = []
        for one in cases {
            var scene = EngineScene(.simple(wait: 1000))
            scene.post(["alertname": "A"], from: one.first.0, until: one.first.1)
            // Without a start, a resolved alert starts at its end.
            scene.post(
                ["alertname": "A"], from: one.second.0 ?? min(one.second.1 ?? 0, 0), until: one.second.1)
            let view = scene.value.view()
            let times = view.alerts.indices.compactMap { view.alerts[$0]?.times }.first
            got.append(times.map { "\($0.startsAt) \($0.endsAt)" } ?? "nothing")
            expected.append("\(scene.wall(one.stored.0)) \(scene.wall(one.stored.1))")
        }
        #expect(got == expected)
    }

    @Test func `replies and notifications wait for the commit of the changes that they confirm`() {
        var value = EngineScene(.simple(wait: 0)).value
        let scene = EngineScene(.simple(wait: 0))
        let body = AlertBody(labels: ["alertname": "A"], annotations: [:], generatorURL: "")
        let times = AlertTimes(
            startsAt: scene.now.wall - .seconds(10), endsAt: scene.now.wall + .hours(1),
            updatedAt: scene.now.wall)
        let posted = PostedAlert(
            fingerprint: body.fingerprint, times: times, bodyStart: 0, bodyEnd: body.bytes.count,
            detailsOffset: body.detailsOffset)
        let intake = AlertBatch(bytes: Array(body.bytes), alerts: [posted], firing: 1)
        let turn = value.turn([.alerts(intake, RequestID(number: 1))], at: scene.now, durableUpTo: 0)
        let later = value.turn([], at: scene.now, durableUpTo: turn.number)
        let kinds = later.effects.map { effect in
            switch effect {
            case .reply: "reply"
            case .deliver: "deliver"
            case .cancel: "cancel"
            case .log: "log"
            default: "cluster"
            }
        }
        let journal = turn.changes.reduce(into: JournalContents()) { $0.apply($1) }
        #expect(kinds == ["reply", "deliver"])
        #expect(turn.effects.isEmpty)
        #expect(journal.alerts.count == 1 && journal.groups.values.allSatisfy { $0.isFlushing })
        #expect(journal.aliveAt == scene.now.wall)
    }

    @Test func `an alert in two groups is released by each group when its end is reported`() {
        var settings = Settings.simple(interval: 10)
        var first = settings.route
        first.matchers = [try? Matcher(name: "alertname", op: .equal, value: "A")].compactMap { $0 }
        first.continues = true
        first.groupInterval = .seconds(40)
        var second = settings.route
        second.matchers = [try? Matcher(name: "alertname", op: .regexp, value: "A|B")].compactMap { $0 }
        settings.route.children = [first, second]
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(5)
        options.limits.resolvedResendWait = .zero
        var scene = EngineScene(settings, options: options)
        scene.post(["alertname": "A"], until: 500)
        scene.advance(to: 3)
        scene.post(["alertname": "A"], until: 3)
        scene.advance(to: 30)
        let between = scene.value.tableSizes.alerts
        scene.advance(to: 60)
        #expect(
            scene.notifications.map { "\($0.at) \($0.notification.reason.rawValue)" } == [
                "1.0 first notification", "1.0 first notification", "11.0 all alerts resolved",
                "41.0 all alerts resolved",
            ])
        #expect([between, scene.value.tableSizes.alerts] == [1, 0])
        #expect(scene.value.brokenInvariants() == [])
    }
}
