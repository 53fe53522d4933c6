import AMText
import Testing

@testable import AMCore

/// What a post, a resolution by hand and the garbage collection do with the stored alerts.
struct AlertIntakeTests {
    private static func scene(_ settings: Settings = .simple(), _ change: (inout EngineOptions) -> Void)
        -> EngineScene
    {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        change(&options)
        return EngineScene(settings, options: options)
    }

    /// An engine that removes resolved alerts within five seconds.
    private static func tidy(
        _ settings: Settings = .simple(), _ change: (inout EngineOptions) -> Void = { _ in }
    )
        -> EngineScene
    {
        scene(settings) {
            ($0.alertGCInterval, $0.limits.resolvedResendWait) = (.seconds(5), .zero)
            change(&$0)
        }
    }

    // MARK: Posts

    @Test(arguments: [false, true])
    func `a request in pieces is answered before a slow disk only if all its alerts will be repeated`(
        isRepeated: Bool
    ) {
        var scene = EngineScene(.simple())
        let alerts = [
            PlainAlert(labels: ["alertname": "A"], endsAt: scene.wall(isRepeated ? 240 : 9_000)),
            PlainAlert(labels: ["alertname": "B"], endsAt: scene.wall(240)),
        ]
        let (batch, request) = (AlertBatch(alerts: alerts, now: scene.now.wall), scene.request())
        let inputs: [Input] = [
            .alerts(batch.piece(0..<1), request), .alerts(batch.piece(1..<2), request), .diskLag(.posts),
        ]
        var replies = 0
        for case .reply in scene.step(inputs, durableUpTo: 0).effects { replies += 1 }
        #expect(replies == (isRepeated ? 1 : 0))
    }

    @Test func `an alert that the server has made waits for a slow disk, because nobody repeats it`() {
        var scene = EngineScene(.simple())
        var batch = AlertBatch(
            alerts: [PlainAlert(labels: ["alertname": "A"], endsAt: scene.wall(240))], now: scene.now.wall)
        batch.isOwn = true
        let inputs: [Input] = [.alerts(batch, scene.request()), .diskLag(.posts)]
        var replies = 0
        for case .reply in scene.step(inputs, durableUpTo: 0).effects { replies += 1 }
        #expect(replies == 0)
    }

    @Test func `the post that is accepted later wins, even if it was read earlier`() {
        var scene = EngineScene(.simple())
        scene.advance(to: 10)
        scene.post(["alertname": "A"], from: 0, until: 900)
        let end = PlainAlert(labels: ["alertname": "A"], startsAt: scene.wall(0), endsAt: scene.wall(9))
        scene.turn([.alerts(AlertBatch(alerts: [end], now: scene.wall(9.5)), scene.request())])
        #expect(scene.stored.map(\.times.endsAt) == [scene.wall(9)])
    }

    @Test func `a merged time keeps the UTC offset that it was posted with`() {
        let now = EngineScene.epoch.wall
        let old = AlertTimes(
            startsAt: now, endsAt: now + .hours(2), updatedAt: now, startOffset: 60, endOffset: 120)
        let new = AlertTimes(startsAt: now + .seconds(1), endsAt: now + .hours(1), updatedAt: now)
        #expect(AlertMerge.received(new, over: old, now: now).times == old)
    }

    @Test func `an acknowledgement does not change the start of other alerts`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.acknowledge("A", 0...900)
        for end in [300.0, 360] { scene.post(["alertname": "B"], from: end, until: end) }
        #expect(scene.stored.map(\.times.startsAt) == [scene.wall(0), scene.wall(360)])
    }

    @Test func `new annotations change the digest of a list of alerts`() {
        var scene = EngineScene(.simple())
        let digests = ["1", "2"].map { value in
            scene.post(["alertname": "A"], until: 900, annotations: ["value": value])
            return scene.value.view().digest(of: [0], at: scene.now.wall).value
        }
        #expect(digests[0] != digests[1])
    }

    // MARK: Limits

    @Test func `at the limit of a name, known alerts are repeated, and each end makes room for one more`() {
        var scene = Self.scene { $0.perAlertnameLimit = 2 }
        let posts: [(at: Double, host: String, until: Double, firing: String)] = [
            (0, "1", 20, "1"), (0, "2", 900, "12"), (0, "3", 900, "12"), (10, "1", 900, "12"),
            (30, "3", 900, "12"), (40, "2", 40, "1"), (41, "3", 900, "13"), (41, "4", 900, "13"),
        ]
        let firing = posts.map { post in
            scene.advance(to: post.at)
            scene.post(["alertname": "A", "host": post.host], from: 0, until: post.until)
            return scene.firing("host").joined()
        }
        #expect(firing == posts.map(\.firing))
    }

    @Test func `a resolution by hand makes room at the limit of a name`() {
        var scene = Self.scene { $0.perAlertnameLimit = 1 }
        scene.post(["alertname": "A", "host": "1"], until: 9_000)
        scene.advance(to: 2)
        #expect(scene.reply(to: Resolution(of: scene.stored, by: "primary")) == .done)
        scene.advance(to: 3)
        scene.post(["alertname": "A", "host": "2"], until: 9_000)
        #expect(scene.firing("host") == ["2"])
    }

    @Test func `without limits, inbound alerts need no reserve`() {
        var scene = Self.scene { $0.limits.inbound.reserve = 0 }
        scene.report("A", "critical", at: 0)
        #expect(scene.firing() == ["A"])
    }

    @Test func `a collected inbound alert leaves its place in the reserve`() {
        var scene = Self.tidy { ($0.perAlertnameLimit, $0.limits.inbound.reserve) = (1, 1) }
        scene.post(["alertname": "A", "severity": "other"], until: 900)
        scene.report("A", "first", at: 0)
        scene.report("A", nil, at: 3)
        scene.report("A", "second", at: 30)
        #expect(scene.firing("severity") == ["other", "second"])
    }

    @Test func `the end of an alert in the reserve makes no room at the limit of its name`() {
        var scene = Self.scene { ($0.perAlertnameLimit, $0.limits.inbound.reserve) = (1, 1) }
        scene.post(["alertname": "A", "severity": "other"], until: 900)
        scene.report("A", "first", at: 0)
        scene.report("A", nil, at: 3)
        scene.advance(to: 4)
        scene.post(["alertname": "A", "severity": "third"], until: 900)
        #expect(scene.firing("severity") == ["other"])
    }

    /// Otherwise the resolved alerts that wait for a receiver could grow without bound.
    @Test func `an inbound alert keeps its place in the reserve until its end is notified`() {
        var scene = Self.scene(.simple(interval: 20)) {
            ($0.perAlertnameLimit, $0.limits.inbound.reserve) = (1, 1)
        }
        scene.post(["alertname": "A", "severity": "other"], until: 900)
        scene.report("A", "first", at: 0)
        scene.report("A", nil, at: 3)
        scene.report("A", "early", at: 10)
        #expect(scene.firing("severity") == ["other"])
        scene.report("A", "second", at: 30)
        #expect(scene.firing("severity") == ["other", "second"])
    }

    @Test func `at the limit on all alerts, a resolved one gives way although its sender may repeat it`() {
        var scene = Self.scene { $0.totalAlertLimit = 1 }
        scene.post(["alertname": "A", "host": "1"], until: 900)
        scene.advance(to: 3)
        scene.post(["alertname": "A", "host": "1"], from: 0, until: 3)
        scene.advance(to: 10)
        scene.post(["alertname": "A", "host": "2"], until: 900)
        #expect(scene.firing("host") == ["2"])
    }

    @Test(arguments: [false, true])
    func `an alert that gave way at the limit counts again only when it fires again`(firesAgain: Bool) {
        var scene = Self.scene(.onCall()) { ($0.totalAlertLimit, $0.resolveGrace) = (11, .seconds(900)) }
        scene.generatorURL = .prometheusURL
        for host in 0..<11 { scene.post(["alertname": "A", "host": "\(host)"], until: host < 2 ? 15 : 900) }
        scene.advance(to: 20)
        // Both expired alerts give way, so there is room for one more after this.
        scene.post(["alertname": "A", "host": "next"], until: 900)
        scene.post(["alertname": "A", "host": "0"], from: 0, until: firesAgain ? 900 : 15)
        scene.post(["alertname": "A", "host": "last"], until: 900)
        #expect(scene.firing("host").contains("last") == !firesAgain)
    }

    // MARK: Ends

    @Test func `a resolution by hand ends nothing if one of its alerts has begun again`() {
        var scene = EngineScene(.onCall(), firing: "A", "B")
        let outdated = Resolution(of: scene.stored, by: "primary")
        scene.resolve("B", at: 20)
        scene.fire("B", at: 30)
        #expect(scene.reply(to: outdated) == .notFound && scene.firing() == ["A", "B"])
        #expect(scene.reply(to: Resolution(of: scene.stored, by: "primary")) == .done && scene.firing() == [])
    }

    @Test func `the limit of a name does not prevent a resolution by hand`() {
        var scene = Self.scene { $0.perAlertnameLimit = 1 }
        scene.post(["alertname": "A", "severity": "other"], until: 900)
        scene.report("A", "critical", at: 0)
        scene.advance(to: 10)
        #expect(scene.firing("severity") == ["critical", "other"])
        #expect(scene.reply(to: Resolution(of: scene.stored.suffix(1), by: "primary")) == .done)
        #expect(scene.firing("severity") == ["other"])
    }

    @Test
    func `an inbound alert can be resolved by hand shortly before it expires, unlike one that is repeated`() {
        var scene = EngineScene(.onCall())
        scene.report("A", "critical", at: 0)
        scene.post(["alertname": "B"], until: 3_600)
        let resolvable = [0, 3_000].map { second in
            scene.stored.map(ResolvableAlerts(in: scene.value.view(), at: scene.wall(second)).contains)
        }
        #expect(resolvable == [[true, true], [true, false]])
    }

    @Test func `a repeated recovery keeps the time of the first`() {
        var scene = EngineScene(.onCall())
        scene.report("A", "critical", at: 0)
        for second in [20.0, 30] { scene.recover(["alertname": "A", "severity": "critical"], at: second) }
        #expect(scene.stored.map(\.times.endsAt) == [scene.wall(20)])
    }

    @Test func `an ordinary alert that expires is not notified as timed out`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 3)
        scene.advance(to: 10)
        #expect(scene.notifications.map { $0.notification.alerts.map(\.annotations) } == [[[:]], [[:]]])
    }

    @Test func `the recovery of a lost alert is notified to the receiver that was paged`() {
        var scene = EngineScene(.onCall())
        scene.report("A", "critical", at: 0)
        scene.advance(to: 20)
        scene.disk.alerts = [:]
        scene.restart()
        scene.recover(["alertname": "A", "severity": "critical"], at: 500)
        #expect(scene.pages(until: 700) == ["510 team -A all alerts resolved"])
    }

    // MARK: Garbage collection

    @Test func `the recovery of an unknown alert is not notified because a collected one was muted`() {
        var scene = Self.tidy(.onCall())
        scene.set(SilenceDraft("B", 0...900), at: 0)
        scene.fire("A", at: 0)
        scene.post(["alertname": "B"], until: 5)
        scene.recover(["alertname": "C"], at: 30)
        #expect(scene.pages(until: 300) == [])
    }

    @Test func `a silence counts from an end that its sender no longer repeats, also after a restart`() {
        var scene = Self.tidy(.simple(interval: 10))
        let id = scene.set(SilenceDraft("A", 0...9_000, ["amserver_until_resolved": "5m"]), at: 0)
        scene.fire("A", at: 0)
        scene.resolve("A", at: 20)
        scene.advance(to: 60)
        scene.restart()
        scene.advance(to: 400)
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(320))
    }

    @Test func `an alert can be collected while its new annotations wait to be written`() {
        var scene = Self.tidy()
        scene.post(["alertname": "A"], until: 900)
        for second in [2.0, 9] {
            scene.advance(to: second)
            scene.post(["alertname": "A"], from: 0, until: 2, annotations: ["value": "\(second)"])
        }
        scene.advance(to: 15)
        #expect(scene.stored.isEmpty && scene.disk.alerts.isEmpty)
    }

    @Test func `no alert is collected while a reload moves it to another group`() throws {
        var before = Settings.simple(interval: 100)
        before.route.children = [before.route]
        before.route.children[0].matchers = [try Matcher(name: "alertname", op: .regexp, value: ".+")]
        var scene = Self.tidy(before) { $0.limits.slice = 1 }
        for name in ["A", "B", "C", "D", "E"] {
            scene.post(["alertname": name], until: name == "E" ? 900 : 3)
        }
        scene.advance(to: 4.5)
        let settings = Settings.simple(interval: 100, groupBy: .names([]))
        scene.standStill(for: 0.5, then: [.reload(settings, generation: 1)])
        scene.advance(to: 20)
        #expect(scene.notifications.last?.notification.page == "team -A-B-C-D+E first notification")
    }

    @Test func `collected alerts free their slots, their labels and their places as inhibitors`() throws {
        var settings = Settings.simple(groupBy: .names([]))
        settings.inhibitRules = [try InhibitRule("A", inhibits: "B")]
        var scene = Self.tidy(settings)
        let labelsOfRule = scene.value.tableSizes.labels
        for round in 0..<3 {
            let alerts = (0..<70).map {
                PlainAlert(
                    labels: ["alertname": "A", "host": "\(round) \($0)"], endsAt: scene.now.wall + .seconds(2)
                )
            }
            scene.turn([.alerts(AlertBatch(alerts: alerts, now: scene.now.wall), scene.request())])
            #expect(scene.disk.alerts.count == 70 && scene.value.view().alerts.count == 70)
            scene.advance(to: scene.seconds + 20)
            #expect(scene.value.view().inhibition.bucketCount == 0)
            let labels = scene.value.view().labels.entries
            #expect(
                scene.value.tableSizes.labels == labelsOfRule
                    && labels.indices.allSatisfy { labels[$0].slots.isEmpty })
        }
    }
}

extension EngineScene {
    fileprivate var stored: [Alert] {
        let all = value.view().alerts
        return all.indices.compactMap { all[$0] }
    }

    /// The sorted values of a label of the firing alerts.
    fileprivate func firing(_ label: String = "alertname") -> [String] {
        stored.filter { !$0.times.isResolved(at: now.wall) }
            .map { value.view().labels.value(of: label, in: $0.labels) }.sorted()
    }

    /// Posts an event to an inbound webhook. Without a severity it is a recovery.
    fileprivate mutating func report(_ name: String, _ severity: String?, at second: Double) {
        advance(to: second)
        turn([.alerts(AlertBatch(InboundPost(name, severity, at: now.wall), now: now.wall), request())])
    }

    /// Posts the recovery of exactly these labels to an inbound webhook.
    fileprivate mutating func recover(_ labels: LabelSet, at second: Double) {
        advance(to: second)
        var post = InboundPost(webhook: "monitor")
        post.events = [InboundEvent(PlainAlert(labels: labels, startsAt: now.wall, endsAt: now.wall))]
        turn([.alerts(AlertBatch(post, now: now.wall), request())])
    }

    fileprivate mutating func reply(to resolution: Resolution) -> Reply? {
        let request = request()
        turn([.resolve(resolution, request)])
        return replies[request]
    }
}
