import AMCore
import AMTesting
import AMText
import Testing

/// What `--alerts.resolve-grace` does with an alert of Prometheus that expires without being posted as resolved.
struct ResolveGraceTests {
    private static func options(grace: Int64 = 1_200) -> EngineOptions { .withGrace(grace) }

    /// `A` pages at 10, and expires at 240. The group is flushed every 100 seconds.
    private static func paged(_ settings: Settings = .onCall(repeatAfter: 500), grace: Int64 = 1_200)
        -> EngineScene
    {
        var scene = EngineScene.behindPrometheus(settings, options: options(grace: grace))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 20)
        return scene
    }

    @Test func `an expired alert causes no repeat, and is resolved after the grace`() {
        var scene = Self.paged()
        #expect(
            [239, 240, 1_439].map { scene.lifeOfFirst(at: $0) } == [.firing, .unconfirmed, .unconfirmed])
        #expect(scene.pages(until: 3_000) == ["1510 team -A all alerts resolved"])
    }

    @Test(.long, arguments: [1_200, 20_000] as [Int64])
    func `a new post continues the incident with its acknowledgement`(grace: Int64) {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 400)]), grace: grace)
        scene.acknowledge("A", 20...90_000)
        scene.fire("A", at: Double(grace))
        #expect(scene.pages(until: Double(grace) + 1_000) == [])
    }

    @Test func `a new post continues the incident with the clock of its steps`() {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 900)]))
        scene.fire("A", at: 700)
        #expect(scene.pages(until: 2_000) == ["910 backup +A not acknowledged"])
    }

    @Test(arguments: [(100.0, 110), (500, 501)])
    func `a posted resolution takes effect at once`(second: Double, sentAt: Int) {
        var scene = Self.paged()
        scene.resolve("A", at: second)
        #expect(scene.pages(until: 3_000) == ["\(sentAt) team -A all alerts resolved"])
    }

    @Test func `an alert under resolve_timeout has no grace`() {
        var scene = EngineScene.behindPrometheus(.onCall(), options: Self.options())
        scene.post(["alertname": "A"])
        #expect(scene.pages(until: 3_000) == ["310 team -A all alerts resolved"])
    }

    /// The sender's clock is half a second ahead, and it may repeat its resolution.
    @Test(arguments: [[50.0], [50, 50.1], [50, 80]])
    func `a post that shortens a timeout earns no grace`(posts: [Double]) {
        var scene = EngineScene.behindPrometheus(.onCall(), options: Self.options())
        scene.post(["alertname": "A"])
        for second in posts {
            scene.advance(to: second)
            scene.post(["alertname": "A"], until: second + 0.5)
        }
        scene.fire("A", at: 200)
        #expect(
            scene.pages(until: 300) == ["110 team -A all alerts resolved", "210 team +A first notification"])
    }

    @Test(arguments: [(60.0, Life.resolved), (120, .unconfirmed)])
    func `a shortened timeout merges like any endsAt, and an extension earns the grace`(
        end: Double, life: Life
    ) {
        var scene = EngineScene.behindPrometheus(.onCall(), options: Self.options())
        for end in [nil, 100, end] { scene.post(["alertname": "A"], until: end) }
        #expect([99, 121].map { scene.lifeOfFirst(at: $0) } == [.firing, life])
    }

    @Test func `an inbound alert has no grace`() {
        var scene = EngineScene.behindPrometheus(.onCall(), options: Self.options())
        let batch = AlertBatch(InboundPost("A", "critical", at: scene.now.wall), now: scene.now.wall)
        scene.turn([.alerts(batch, scene.request())])
        #expect(scene.lifeOfFirst(at: 3_700) == .resolved)
    }

    /// The server restarts before or after the expiry. Its own wait is 1,200 seconds.
    @Test(arguments: [100.0, 400], [300, 2_000] as [Int64])
    func `after a restart the wait is the longer of the usual one and the grace`(stop: Double, grace: Int64) {
        var scene = Self.paged(grace: grace)
        scene.advance(to: stop)
        scene.now.wall = scene.now.wall + .seconds(500)
        scene.restart(Self.options(grace: grace))
        let end = stop + Double(max(grace, 1_200))
        #expect([end - 1, end].map { scene.lifeOfFirst(at: $0) } == [.unconfirmed, .resolved])
    }

    @Test func `a start with a grace revives no alert that was reported as resolved`() {
        var scene = Self.paged(grace: 0)
        scene.advance(to: 400)
        scene.restart(Self.options())
        #expect(scene.lifeOfFirst(at: 401) == .resolved)
        #expect(scene.pages(until: 3_000, after: 400) == [])
    }

    /// The target is posted once. After a restart, the source is posted again before it expires.
    @Test(arguments: [false, true]) func `an unconfirmed alert inhibits nothing that fires`(restarts: Bool)
        throws
    {
        var settings = Settings.onCall()
        settings.inhibitRules = [try InhibitRule("A", inhibits: "B")]
        var scene = Self.paged(settings)
        scene.fire("B", at: 20)
        scene.advance(to: 100)
        if restarts { scene.restart(Self.options()) }
        scene.advance(to: 109)
        scene.post(["alertname": "A"], from: 0, until: 250)
        #expect(scene.pages(until: 400) == ["310 team -A+B new alerts added"])
    }

    @Test func `an alert that expired before its first flush pages when it returns`() {
        var scene = Self.paged(.onCall())
        scene.post(["alertname": "B"], until: 60)
        scene.fire("B", at: 150)
        #expect(scene.pages(until: 220) == ["210 team +A+B new alerts added"])
    }

    enum Mute: CaseIterable { case silence, lateSilence, sourceThatExpiresFirst }

    @Test(arguments: Mute.allCases) func `an alert that was muted when it expired is owed no page`(mute: Mute)
        throws
    {
        var settings = Settings.onCall()
        if mute == .sourceThatExpiresFirst { settings.inhibitRules = [try InhibitRule("A", inhibits: "B")] }
        var scene = Self.paged(settings)
        if mute == .silence { scene.set(SilenceDraft("B", 20...500), at: 20) }
        scene.advance(to: 220)
        scene.post(["alertname": "B"], until: 250)
        if mute == .lateSilence { scene.set(SilenceDraft("B", 230...280), at: 230) }
        #expect(!scene.pages(until: 3_000).contains { $0.contains("+B") })
    }

    @Test func `after the resolved notification of a peer, the next post pages`() {
        var scene = Self.paged(grace: 9_000)
        scene.advance(to: 5_000)
        scene.turn([.log(scene.entry(at: 5_000, resolved: "A"))])
        scene.fire("A", at: 5_200)
        #expect(scene.pages(until: 5_300) == ["5210 team +A first notification"])
    }

    @Test func `the resolved notification of a peer takes no grace from an alert that still fires here`() {
        var scene = Self.paged()
        scene.advance(to: 100)
        scene.turn([.log(scene.entry(at: 100, resolved: "A"))])
        #expect(scene.lifeOfFirst(at: 300) == .unconfirmed)
    }

    @Test func `a gap during the grace owes no page for an alert that was muted when it expired`() {
        var scene = EngineScene.behindPrometheus(.onCall(), options: Self.options())
        scene.set(SilenceDraft("A", 0...70), at: 0)
        scene.post(["alertname": "A"], until: 50)
        scene.advance(to: 200)
        scene.standStill(for: 100)
        #expect(scene.pages(until: 400, after: 0) == [])
    }

    @Test func `an alert that was in its grace at a gap is resolved although a later entry has listed it`() {
        var scene = Self.paged(.onCall(repeatAfter: 350), grace: 300)
        scene.fire("B", at: 20)
        scene.advance(to: 300)
        scene.standStill(for: 100)
        #expect(scene.attempts(until: 1_700).suffix(2) == ["1300 +B", "1600 -A+B"])
    }

    @Test(.long, arguments: [[], [0], [1, 2], [0, 1, 2]], [false, true])
    func `nodes with different graces send no more than nodes without one`(graced: [Int], sharesAlerts: Bool)
    {
        var scene = ClusterScene(.simple(wait: 10, interval: 100), count: 3) { node, options in
            options.cluster?.sharesAlerts = sharesAlerts
            options.resolveGrace = .seconds(graced.contains(node) ? 600 : 0)
        }
        scene.generatorURL = .prometheusURL
        for second in [20.0, 330] {
            scene.run(to: second)
            scene.post(["alertname": "A"], until: second == 20 ? 100 : 9_000, to: [0, 1, 2])
        }
        scene.run(to: 420)
        #expect(
            scene.notifications.map(\.notification.names)
                == (graced.count == 3 ? ["+A"] : ["+A", "-A", "+A"]))
    }

    /// The node has the log, as from a peer, and no alerts. `B` has resolved long after its start.
    @Test(arguments: [false, true])
    func `a node that starts empty during the grace does not resolve the group`(
        isPostedAgain: Bool
    ) {
        var scene = Self.paged(.onCall())
        scene.advance(to: 300)
        (scene.disk.alerts, scene.disk.groups, scene.disk.aliveAt, scene.disk.gaps) = ([:], [:], nil, [])
        scene.restart(Self.options())
        scene.repeatEnd(of: "B", 0...500, at: 500)
        if isPostedAgain { scene.fire("A", at: 1_000) }
        let expected =
            isPostedAgain ? "1010 team +A-B some alerts resolved" : "1500 team -B all alerts resolved"
        #expect(scene.pages(until: 2_000, after: 300) == [expected])
    }

    /// The second node starts at 60. Its resend window ends at 70, and its first grace at 110. Nobody has B.
    @Test func `a new node waits for no missing alert once a peer has supplied those in their grace`() {
        func configure(_ options: inout EngineOptions) {
            options.cluster?.sharesAlerts = true
            (options.resolveGrace, options.limits.resendWindow) = (.seconds(50), .seconds(10))
        }
        let settings = Settings.simple(groupBy: .names([]))
        var scene = ClusterScene(settings, count: 1) { configure(&$1) }
        scene.run(to: 60)
        scene.add(peers: [0], change: configure)
        scene.run(to: 75)
        scene.kill(0)
        scene.turn(1, [.log(EngineScene(settings).entry(at: 74, firing: "AB"))])
        scene.post(["alertname": "A"], from: 0, until: 75, to: [1])
        scene.run(to: 105)
        #expect(scene.notifications.map(\.notification.names) == ["-A"])
    }

    @Test func `an unconfirmed alert can be resolved by hand`() throws {
        var scene = Self.paged()
        scene.advance(to: 500)
        let view = scene.value.view()
        let alert = try #require(view.alerts[0])
        #expect(ResolvableAlerts(in: view, at: scene.now.wall).contains(alert))
        scene.turn([.resolve(Resolution(of: [alert], by: "me"), scene.request())])
        #expect(scene.pages(until: 3_000) == ["501 team -A all alerts resolved"])
    }

    @Test func `unconfirmed alerts give way first at the limit on alerts, and are reported`() {
        var options = Self.options()
        options.totalAlertLimit = 40
        var scene = EngineScene.behindPrometheus(.onCall(), options: options)
        for i in 0..<40 { scene.post(["alertname": "A", "old": "\(i)"], until: 240) }
        scene.advance(to: 300)
        for i in 0..<40 { scene.post(["alertname": "A", "new": "\(i)"], until: 9_000) }
        scene.advance(to: 400)
        let last = scene.notifications.last?.notification.alerts ?? []
        #expect(last.count { !$0.isResolved && $0.labels["new"] != nil } == 40)
        #expect(last.count { $0.isResolved } == 40)
        #expect(scene.value.brokenInvariants() == [])
    }

    @Test func `without a limit on alerts, an alert from a peer ends no grace`() {
        var scene = ClusterScene(.simple(), count: 2) { _, options in
            options.cluster?.sharesAlerts = true
            options.resolveGrace = .seconds(600)
        }
        scene.generatorURL = .prometheusURL
        for (second, name, end) in [(15.0, "A", 18.0), (20, "B", 9_000)] {
            scene.run(to: second)
            scene.post(["alertname": name], until: end, to: [1])
        }
        scene.run(to: 30)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "+B"])
    }

    /// After the gap all alerts are unconfirmed. Those without `endsAt` have expired first, but have no grace.
    @Test func `the limit on alerts ends only graces, the oldest first, and no more than it needs`() {
        var options = Self.options()
        options.totalAlertLimit = 20
        var scene = EngineScene.behindPrometheus(.onCall(), options: options)
        for i in 0..<20 {
            scene.post(["alertname": "A", "i": "\(i)"], until: i < 10 ? nil : 420 - Double(i))
        }
        scene.advance(to: 20)
        scene.standStill(for: 480)
        for i in 20..<22 { scene.post(["alertname": "A", "i": "\(i)"], until: 9_000) }
        scene.advance(to: 600)
        let alerts = scene.notifications.flatMap(\.notification.alerts)
        #expect(alerts.filter(\.isResolved).map { $0.labels["i"] } == ["18", "19"])
    }

    /// Each storm expires after five seconds, except the last, which is twice the limit.
    @Test func `storms that end each other's graces leave the limit on alerts as it was`() {
        var options = Self.options()
        options.totalAlertLimit = 10
        var scene = EngineScene.behindPrometheus(.simple(), options: options)
        for i in 0..<10 { scene.post(["alertname": "A", "i": "0 \(i)"], until: 5) }
        scene.advance(to: 10)
        // The first post ends the grace of the second alert, which returns at once and is then resolved.
        for (id, end) in [("new", 15.0), ("0 0", 15), ("0 0", 10)] {
            scene.post(["alertname": "A", "i": id], until: end)
        }
        for (start, count, end) in [(20.0, 10, 25.0), (40, 10, 45), (60, 20, 9_000)] {
            scene.advance(to: start)
            for i in 0..<count { scene.post(["alertname": "A", "i": "\(start) \(i)"], until: end) }
        }
        scene.advance(to: 62)
        scene.post(["alertname": "A", "i": "late"], until: 9_000)
        scene.advance(to: 70)
        let alerts = scene.notifications.filter { $0.at >= 60 }.flatMap(\.notification.alerts)
        #expect(alerts.count { !$0.isResolved } == 10 && alerts.count { $0.isResolved } == 10)
        #expect(scene.value.view().counters.alertLimit.refused == 11)
    }

    @Test func `a dead Prometheus still trips the heartbeat of its watchdog`() throws {
        var settings = Settings.simple(repeatAfter: 60)
        var heartbeat = Heartbeat(name: "prometheus", timeout: .seconds(300))
        heartbeat.matchers = [try Matcher(name: "alertname", op: .equal, value: "A")]
        settings.heartbeats = [heartbeat]
        var scene = Self.paged(settings)
        #expect(scene.pages(until: 340, after: 240) == ["301 team +HeartbeatMissing first notification"])
    }
}

extension EngineScene {
    /// A scene whose alerts are from a rule evaluator.
    static func behindPrometheus(_ settings: Settings, options: EngineOptions) -> EngineScene {
        var scene = EngineScene(settings, options: options)
        scene.generatorURL = .prometheusURL
        return scene
    }
}

extension EngineOptions {
    /// Without a grace, a node that has started empty waits only for the resend window.
    static func withGrace(_ seconds: Int64) -> EngineOptions {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.resolveGrace = .seconds(seconds)
        return options
    }
}
