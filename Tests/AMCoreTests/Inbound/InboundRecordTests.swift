import AMCore
import AMTesting
import AMText
import Testing

/// Which alerts an inbound event ends: at the limits, after a crash, and when it comes from a peer.
struct InboundRecordTests {
    private static let a: LabelSet = ["alertname": "A"]
    private static let critical: LabelSet = ["alertname": "A", "severity": "critical"]

    private static func scene(_ change: (inout EngineOptions) -> Void = { _ in }) -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        change(&options)
        return EngineScene(.simple(interval: 60, repeatAfter: 90_000), options: options)
    }

    @Test(arguments: [(nil, 10, "up"), (a, 10, "down"), (a, 0, "up")] as [(LabelSet?, Int, String)])
    func `a recovery with the same labels resolves once, and keeps the texts of an identified alert`(
        identity: LabelSet?, records: Int, summary: String
    ) {
        var scene = Self.scene { $0.limits.inbound.records = records }
        scene.fail(Self.a, identity: identity, at: 0)
        for second in [10.0, 20, 100] { scene.recover(Self.a, identity: identity, at: second) }
        scene.advance(to: 200)
        #expect(scene.ends.map(\.annotations) == [["summary": summary]])
    }

    @Test func `a recovery that was read just before the clock was set back is no timeout`() {
        var scene = Self.scene()
        scene.fail(Self.a, at: 0)
        scene.advance(to: 10)
        let post = InboundPost(Self.a, identity: nil, lasts: .zero, at: scene.wall(11))
        scene.turn([.alerts(AlertBatch(post, now: scene.wall(11)), scene.request())])
        scene.advance(to: 100)
        #expect(scene.ends.map(\.annotations) == [["summary": "up"]])
    }

    @Test func `a recovery needs the same value of each identifying label`() {
        var scene = Self.scene()
        for labels: LabelSet in [["alertname": "A", "host": "2"], ["alertname": "B", "host": "1"]] {
            scene.fail(labels, identity: labels, at: 0)
        }
        let labels: LabelSet = ["alertname": "A", "host": "1"]
        scene.recover(labels, identity: labels, at: 10)
        #expect(scene.firing.count == 2)
    }

    @Test func `a new failure does not replace an alert that has recovered`() {
        var scene = Self.scene()
        scene.fail(Self.critical, identity: Self.a, at: 0)
        scene.recover(Self.a, identity: Self.a, at: 10)
        scene.fail(["alertname": "A", "severity": "warning"], identity: Self.a, at: 20)
        scene.advance(to: 100)
        #expect(scene.ends.map(\.annotations) == [["summary": "down"]])
    }

    @Test(arguments: [(nil, 0), (a, 10)] as [(LabelSet?, Int)])
    func `a node that has lost the alert still notifies of its recovery`(identity: LabelSet?, records: Int) {
        var scene = Self.scene { $0.limits.inbound.records = records }
        scene.fail(Self.a, identity: identity, at: 0)
        scene.advance(to: 10)
        (scene.disk.alerts, scene.disk.groups) = ([:], [:])
        scene.restart(scene.value.options)
        scene.recover(Self.a, identity: identity, at: 20)
        scene.advance(to: 100)
        #expect(scene.ends.map(\.labels) == [Self.a])
    }

    @Test func `at the limit on alerts, a repeat is accepted and an unknown recovery is not stored`() {
        var scene = Self.scene { ($0.totalAlertLimit, $0.limits.inbound.reserve) = (1, 0) }
        for second in [0.0, 10] { scene.fail(Self.a, at: second) }
        scene.recover(["alertname": "B"], at: 20)
        #expect(scene.replies.values.allSatisfy { $0 == .done } && scene.value.tableSizes.alerts == 1)
    }

    @Test func `a repeat extends the alert, even if the server crashes at once`() {
        var scene = Self.scene()
        for second in [0.0, 100] { scene.fail(Self.a, at: second) }
        scene.restart()
        #expect(scene.firing.map(\.times.endsAt) == [scene.wall(3_700)])
    }

    @Test func `repeats keep the records alive for the recovery`() {
        var scene = Self.scene {
            ($0.limits.inbound.recordLife, $0.limits.aliveInterval) = (.minutes(1), .minutes(10))
        }
        for second in [0.0, 3_000] { scene.fail(Self.critical, identity: Self.a, at: second) }
        scene.recover(Self.a, identity: Self.a, at: 5_500)
        #expect(scene.firing.isEmpty)
    }

    @Test func `at the limit on records no more are added, and known ones follow their events`() {
        var scene = Self.scene { $0.limits.inbound.records = 2 }
        for time: Int64 in [1_000, 1_020] { scene.fail(Self.a, identity: Self.a, time: time, at: 0) }
        scene.fail(["alertname": "B"], at: 0)
        scene.recover(Self.a, identity: Self.a, time: 1_010, at: 10)
        #expect(scene.firing.count == 2 && scene.recordCount == 2)
    }

    @Test(arguments: [(2_038, 100, 2), (2_048, 1, 1), (1, 101, 1)])
    func `an identity that is too large, or has too many alerts, gets no record`(
        bytes: Int, alerts: Int, records: Int
    ) {
        var scene = Self.scene()
        let labels: LabelSet = ["alertname": String(repeating: "A", count: bytes)]
        var post = InboundPost(labels, identity: labels, lasts: .hours(1), at: scene.now.wall)
        post.events[0].firing += (1..<alerts).map { Fingerprint(of: ["alertname": "\($0)"]) }
        scene.turn([.alerts(AlertBatch(post, now: scene.now.wall), scene.request())])
        #expect(scene.firing.count == 1 && scene.recordCount == records)
    }

    @Test func `recoveries with the same labels make room for records at once`() {
        var scene = Self.scene { $0.limits.inbound.records = 2 }
        for name in ["B", "C", "D"] { scene.fail(["alertname": name], at: 0) }
        for name in ["B", "C", "D"] { scene.recover(["alertname": name], at: 0.5) }
        scene.fail(Self.critical, identity: Self.a, at: 0.5)
        scene.recover(Self.a, identity: Self.a, at: 10)
        #expect(scene.firing.isEmpty)
    }

    @Test func `making room for records repeats no notification`() {
        var scene = Self.scene { $0.limits.inbound.records = 2 }
        scene.post(["alertname": "P"], until: 9_000)
        scene.recoverOthers(count: 4, from: 10)
        scene.advance(to: 200)
        #expect(scene.sent == ["1.0 +P - first notification"] && scene.recordCount <= 2)
    }

    @Test func `an alert that has run out is reported as timed out, although records give way`() {
        var scene = Self.scene { $0.limits.inbound.records = 2 }
        scene.fail(Self.a, lasts: .seconds(10), at: 0)
        scene.recoverOthers(count: 4, from: 20)
        scene.advance(to: 100)
        #expect(scene.ends.map { $0.annotations[EndAnnotation.cause] } == ["timed out"])
    }

    @Test func `a safe start keeps as many firing alerts as the reserve holds`() {
        var scene = Self.scene { ($0.limits.inbound.reserve, $0.limits.overload.harmlessStateSize) = (2, 1) }
        for host in ["1", "2", "3", "4"] { scene.fail(["alertname": "A", "host": host], at: 0) }
        scene.recover(["alertname": "A", "host": "1"], at: 5)
        for limit in [0, 1] {
            var (options, started) = (scene.value.options, scene)
            (options.totalAlertLimit, options.limits.overload.unrepeatedAlerts) = (limit, 0)
            started.value = scene.disk.engine(options, scene.value.settings, at: scene.now, shortStarts: 3)
            #expect(started.firing.count == 2)
        }
    }

    @Test func `an inbound alert is a beat`() throws {
        var settings = Settings.simple()
        let matcher = try Matcher(name: "alertname", op: .equal, value: "A")
        settings.heartbeats = [Heartbeat(name: "job", matchers: [matcher], timeout: .minutes(5))]
        var scene = EngineScene(settings)
        scene.fail(Self.a, at: 10)
        #expect(scene.value.view().heartbeats.map(\.lastSeen) == [scene.wall(10)])
    }

    // MARK: Peers

    @Test(arguments: [(1_010, false), (1_030, true)] as [(Int64, Bool)])
    func `a recovery at a peer ends the alert at its own time, unless its event is older`(
        time: Int64, ends: Bool
    ) {
        var (scene, peer) = (Self.scene(), Self.scene())
        for time: Int64 in [1_000, 1_020] { scene.fail(Self.critical, identity: Self.a, time: time, at: 0) }
        peer.recover(Self.a, identity: Self.a, time: time, at: 20)
        scene.merge(peer, at: 30)
        scene.advance(to: 100)
        #expect(scene.ends.map(\.endsAt) == (ends ? [scene.wall(20)] : []))
    }

    @Test func `a peer's recovery that arrives late does not end the next incident`() {
        var scene = ClusterScene(.simple(interval: 60), count: 2) { $1.cluster?.sharesAlerts = true }
        func report(lasts: GoDuration, at second: Double) {
            scene.run(to: second)
            let post = InboundPost(Self.a, identity: Self.a, lasts: lasts, at: scene.wall(second))
            scene.turn(1, [.alerts(AlertBatch(post, now: scene.wall(second)), scene.request())])
        }
        report(lasts: .hours(1), at: 20)
        scene.run(to: 30)
        scene.move(1, to: 1)
        report(lasts: .zero, at: 30)
        let log = ClusterSnapshot(
            silences: [],
            entries: scene.nodes[1].disk.logEntries.values.sorted { $0.key.groupKey < $1.key.groupKey })
        report(lasts: .hours(1), at: 30.5)
        scene.run(to: 31)
        scene.turn(0, [.mesh(PeerState(decoding: log.encoded()), isJoin: false)])
        scene.move(1, to: 0)
        scene.run(to: 100)
        for node in scene.nodes {
            let alerts = node.value.view().alerts
            #expect(alerts.indices.compactMap { alerts[$0]?.times.endsAt } == [scene.wall(3_630.5)])
        }
    }

    @Test func `a peer's event ends neither the alert that it repeats nor a later one`() {
        var (scene, peer) = (Self.scene(), Self.scene())
        scene.fail(Self.critical, identity: Self.a, at: 0)
        peer.fail(Self.critical, identity: Self.a, at: 10)
        peer.recover(["alertname": "B"], identity: ["alertname": "B"], at: 10)
        scene.fail(["alertname": "B"], at: 20)
        scene.merge(peer, at: 30)
        #expect(scene.firing.count == 2)
    }

    @Test func `a node that has made room still takes a peer's entries that matter`() {
        var (scene, peer) = (Self.scene { $0.limits.inbound.records = 10 }, Self.scene())
        let late: LabelSet = ["alertname": "Late"]
        peer.post(["alertname": "P"], until: 9_000)
        peer.fail(Self.critical, identity: Self.a, at: 0)
        peer.recover(late, identity: late, time: 1_010, at: 19.5)
        scene.post(Self.critical, until: 9_000)
        scene.recoverOthers(count: 12, from: 10)
        scene.merge(peer, at: 30)
        scene.post(["alertname": "P"], from: 0, until: 9_000)
        scene.fail(late, identity: late, time: 1_000, at: 30)
        scene.recover(Self.a, identity: Self.a, at: 30)
        scene.advance(to: 100)
        #expect(scene.sent == ["1.0 +A - first notification", "61.0 + -A all alerts resolved"])
    }

    @Test(arguments: [-7_200, 7_200] as [Double])
    func `an event and its recovery are notified although their node has a wrong clock`(skew: Double) {
        var scene = ClusterScene(.simple(), count: 3) { $1.cluster?.sharesAlerts = true }
        scene.skew(0, skew)
        scene.run(to: 35)
        // The messages about these tell the first node the time of the others.
        for node in [1, 2] { scene.post(["alertname": "P\(node)"], until: 900, to: [node]) }
        for (second, severity) in [(100.0, "critical"), (120, nil)] {
            scene.run(to: second)
            let shown = scene.wall(second + skew)
            scene.turn(
                0, [.alerts(AlertBatch(InboundPost("A", severity, at: shown), now: shown), scene.request())])
        }
        scene.run(to: 140)
        let sent = scene.notifications.filter { $0.at >= 100 }.map(\.notification.page)
        #expect(sent == ["team +A first notification", "team -A all alerts resolved"])
    }
}

extension InboundPost {
    /// One event, which is a recovery if it lasts no time.
    fileprivate init(
        _ labels: LabelSet, identity: LabelSet?, time: Int64? = nil, lasts: GoDuration, at now: Timestamp
    ) {
        self.init(webhook: "monitor")
        let texts: LabelSet = ["summary": lasts == .zero ? "up" : "down"]
        var event = InboundEvent(
            PlainAlert(labels: labels, annotations: texts, startsAt: now, endsAt: now + lasts))
        (event.identity, event.time) = (identity, time.map { Timestamp(seconds: $0) })
        if !event.isRecovery { event.firing = [Fingerprint(of: labels)] }
        events = [event]
    }
}

extension EngineScene {
    fileprivate mutating func fail(
        _ labels: LabelSet, identity: LabelSet? = nil, time: Int64? = nil, lasts: GoDuration = .hours(1),
        at second: Double
    ) {
        advance(to: second)
        let post = InboundPost(labels, identity: identity, time: time, lasts: lasts, at: now.wall)
        turn([.alerts(AlertBatch(post, now: now.wall), request())])
    }

    fileprivate mutating func recover(
        _ labels: LabelSet, identity: LabelSet? = nil, time: Int64? = nil, at second: Double
    ) {
        fail(labels, identity: identity, time: time, lasts: .zero, at: second)
    }

    /// One recovery in each second, which leaves one record each.
    fileprivate mutating func recoverOthers(count: Int, from start: Double) {
        for i in 0..<count {
            let labels: LabelSet = ["alertname": "Other\(i)"]
            recover(labels, identity: labels, at: start + Double(i))
        }
    }

    /// Merges the notification log of a peer.
    fileprivate mutating func merge(_ peer: EngineScene, at second: Double) {
        advance(to: second)
        let entries = peer.disk.logEntries.values.sorted { $0.key.groupKey < $1.key.groupKey }
        turn([
            .mesh(
                PeerState(decoding: ClusterSnapshot(silences: [], entries: entries).encoded()), isJoin: false)
        ])
    }

    fileprivate var firing: [Alert] {
        let all = value.view().alerts
        return all.indices.compactMap { all[$0] }.filter { !$0.times.isResolved(at: now.wall) }
    }

    fileprivate var ends: [NotifiedAlert] {
        notifications.flatMap(\.notification.alerts).filter(\.isResolved)
    }

    fileprivate var recordCount: Int { disk.logEntries.values.count { $0.key.receiver == "inbound" } }
}
