import AMCore
import AMTesting
import AMText
import Testing

extension EngineScene {
    /// A server that has started, and has no alerts.
    fileprivate init(idle settings: Settings) {
        self.init(settings)
        turn([.wake])
    }

    /// Advances the time. Returns the attempts to send a notice, and broken invariants if there are any.
    fileprivate mutating func notices(until end: Double) -> [String] {
        advance(to: end)
        return notifications.filter { $0.notification.reason == .handover }.map { at, sent in
            let labels = sent.alerts[0].labels
            return "\(Int(at)) \(sent.receiver): \(labels["previous"] ?? "") to \(labels["member"] ?? "")"
        } + value.brokenInvariants()
    }
}

/// At second 300, `rota` passes from `one` to `two`.
struct HandoverNoticeTests {
    private static func settings(announce: [String] = [], change: (inout IntegrationRef) -> Void = { _ in })
        -> Settings
    {
        var settings = Settings.onCall(
            integration: {
                $0.notifyHandover = true
                change(&$0)
            }, route: { $0.receiver = "rota" })
        settings.schedules[0].announce = announce
        return settings
    }

    @Test func `the new participant and the announced receivers get it once, and no resolved notification`() {
        var settings = Self.settings(announce: ["team", "two", "backup"]) { $0.after = .minutes(5) }
        settings.receivers[1].integrations[0].notifyHandover = false
        var scene = EngineScene(settings, firing: "A")
        scene.set(SilenceDraft(".+", 0...9_000), at: 0)
        #expect(scene.notices(until: 9_000) == ["300 team: one to two", "300 two: one to two"])
        #expect(scene.notifications.count == 2)
    }

    @Test func `it spans the shift, counts the alerts that are not muted, and has no link`() throws {
        var scene = EngineScene(Self.settings(), firing: "A", "B", "C", "D")
        scene.acknowledge("A", 20...900)
        scene.set(SilenceDraft("B", 20...900), at: 20)
        scene.advance(to: 300)
        let sent = try #require(scene.notifications.last?.notification)
        let alert = try #require(sent.alerts.first)
        #expect(sent.groupKey == "oncall/rota")
        #expect(
            alert.labels == [
                "alertname": "OnCallHandover", "on_call": "rota", "member": "two", "previous": "one",
            ])
        #expect([alert.startsAt, alert.endsAt] == [scene.wall(300), scene.wall(300 + 7 * 86_400)])
        #expect(
            alert.annotations["summary"]
                == "two takes over rota from one until Fri 22 Jan 08:05 UTC. 3 alerts fire, 1 is acknowledged."
        )
        #expect(alert.annotations["description"] == alert.annotations["summary"])
        #expect(AckLink(sent, sentAt: scene.now.wall) == nil)
    }

    @Test(arguments: [
        (1, 2, "1 alert fires and is not acknowledged. 2 more are"), (0, 1, "1 alert is"),
        (0, 2, "2 alerts are"),
    ])
    func `it tells unconfirmed alerts from firing ones`(firing: Int, expired: Int, counts: String) throws {
        var scene = EngineScene(idle: Self.settings())
        scene.generatorURL = .prometheusURL
        for number in 0..<firing + expired {
            scene.post(["alertname": "A\(number)"], until: number < firing ? 900 : 200)
        }
        scene.advance(to: 300)
        let notice = try #require(scene.notifications.last { $0.notification.reason == .handover })
        let summary: String = try #require(notice.notification.alerts[0].annotations["summary"])
        #expect(
            summary.hasSuffix("UTC. \(counts) unconfirmed: no longer sent, but not resolved."), "\(summary)")
    }

    @Test(
        arguments: [(290.0, 3_000.0, [3_290]), (290, 3_700, []), (310, 5, [300])] as [(Double, Double, [Int])]
    )
    func `a restart neither repeats it nor loses it within an hour`(
        at: Double, downtime: Double, seconds: [Int]
    ) {
        var scene = EngineScene(idle: Self.settings())
        scene.advance(to: at)
        scene.restart(after: downtime)
        #expect(scene.notices(until: 9_000) == seconds.map { "\($0) two: one to two" })
    }

    @Test(arguments: [(true, false, 91.0), (false, false, 300), (true, true, 151)])
    func `failures are retried for an hour, and then reported`(
        mayRetry: Bool, hangs: Bool, longestGap: Double
    ) {
        var scene = EngineScene(idle: Self.settings())
        scene.respond = { _ in hangs ? nil : .failed(text: "down", retry: mayRetry, reason: .serverError) }
        scene.advance(to: 9_000)
        let times = scene.notifications.map(\.at)
        #expect(zip(times, times.dropFirst() + [3_900]).allSatisfy { (0...longestGap).contains($1 - $0) })
        #expect(times.first == 300)
        #expect(scene.cancelled.count == (hangs ? times.count : 0))
        #expect(scene.logs.filter { $0.level >= .warn }.map(\.level) == [.warn, .error])
        #expect(scene.value.counters.notifications.values.map { $0.failed.values.reduce(0, +) } == [1])
    }

    @Test func `each attempt is an event for the history`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.events = .all
        var scene = EngineScene(Self.settings(), options: options)
        scene.respond = {
            $0.attempt == 1 ? .failed(text: "down", retry: true, reason: .other) : .delivered(keep: nil)
        }
        scene.turn([.wake])
        scene.advance(to: 9_000)
        let recorded = scene.events.compactMap { event -> String? in
            guard case .notification(let sent) = event, case .own(let attempt) = sent.origin else {
                return nil
            }
            return "\(sent.group.key) \(attempt.reason) \(attempt.number) \(attempt.failure ?? "delivered")"
        }
        #expect(recorded == ["oncall/rota handover 1 down", "oncall/rota handover 2 delivered"])
    }

    @Test func `both ends of an override are told, in order, and nothing is kept for an update`() {
        var scene = EngineScene(Self.settings(announce: ["team"]))
        scene.respond = { _ in .delivered(keep: [.init(key: "message", value: .text("1"))]) }
        var draft = SilenceDraft("", 100...290, [SilenceAnnotation.override: "two"])
        draft.matchers = [.init(name: Override.receiverLabel, value: "rota", op: .equal)]
        let id = scene.set(draft, at: 100)
        scene.expire(id, at: 200)
        #expect(
            scene.notices(until: 290) == [
                "100 team: one to two", "100 two: one to two", "200 team: two to one", "200 one: two to one",
            ])
        #expect(scene.notifications.allSatisfy { $0.notification.receiverValues.isEmpty })
    }

    @Test(arguments: [100.0, 400]) func `a reload that names another participant is no handover`(at: Double) {
        var settings = Self.settings(announce: ["team"])
        var scene = EngineScene(idle: settings)
        scene.advance(to: at)
        let before = scene.notices(until: at)
        settings.schedules[0].rotations[0].participants = ["backup"]
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.notices(until: 9_000) == before)
    }

    @Test func `after a rate limit it waits in the queue of a rate limit pause`() {
        var scene = EngineScene(idle: Self.settings(announce: ["team"]) { $0.rateLimitPause = .seconds(7) })
        scene.respond = { $0.attempt == 1 ? .tooFast : .delivered(keep: nil) }
        #expect(scene.attempts(until: 400) == ["300 +OnCallHandover", "307 +OnCallHandover"])
    }

    @Test func `it keeps the pause of its integration, behind the alerts that wait`() {
        var settings = Self.settings(announce: ["team"]) { $0.pause = .seconds(20) }
        (settings.route.receiver, settings.route.groupBy) = ("team", .names(["alertname"]))
        var scene = EngineScene(settings)
        for name in ["A", "B"] { scene.fire(name, at: 285) }
        scene.fire("C", at: 330)
        #expect(scene.attempts(until: 400) == ["295 +A", "315 +B", "335 +OnCallHandover", "355 +C"])
    }

    @Test(
        .long,
        arguments: [("nothing", "300 a"), ("death", "300 b"), ("failure", "315 b"), ("rollout", "300 a")])
    func `in a cluster one node sends it`(trouble: String, expected: String) {
        var scene = ClusterScene(Self.settings(), count: 2) { $1.events = .all }
        let fails = trouble == "failure"
        scene.respond = { node, _, _ in
            fails && node == 0 ? .failed(text: "down", retry: true, reason: .other) : .delivered(keep: nil)
        }
        scene.run(to: 200)
        if trouble == "death" { scene.kill(0) }
        for node in [1, 0] where trouble == "rollout" {
            scene.run(to: 400 - 40 * Double(node))
            scene.replace(node)
        }
        scene.run(to: 600)
        let delivered = scene.notifications.filter { !fails || $0.node == 1 }
        #expect(delivered.map { "\(Int($0.at)) \(ClusterScene.name($0.node))" } == [expected])
    }

    /// The page for `A` makes the notice wait until 315.
    @Test func `a node that was paused does not repeat a queued notice that a peer has sent`() {
        var settings = Self.settings(announce: ["team"]) { $0.pause = .seconds(20) }
        settings.route.receiver = "team"
        var scene = ClusterScene(settings, count: 2)
        scene.run(to: 285)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 305)
        scene.pause(0)
        scene.run(to: 360)
        scene.resume(0)
        scene.run(to: 380)
        let sent = scene.notifications.filter { $0.notification.receiver == "team" }
        #expect(
            sent.map { "\(ClusterScene.name($0.node)) \($0.notification.names)" } == [
                "a +A", "b +OnCallHandover",
            ])
    }

    @Test func `a peer records the notice with its alert`() {
        var scene = ClusterScene(Self.settings(), count: 2) { $1.events = .all }
        scene.run(to: 400)
        let recorded = scene.nodes[1].events.compactMap { event -> String? in
            guard case .notification(let sent) = event, case .peer(_, _, _, let reason) = sent.origin else {
                return nil
            }
            return "\(reason?.rawValue ?? "") \(sent.alerts.compactMap { $0.labels["member"] })"
        }
        #expect(recorded == [#"handover ["two"]"#])
    }
}
