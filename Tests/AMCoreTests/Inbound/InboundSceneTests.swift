import AMCore
import AMTesting
import AMText
import Testing

struct InboundSceneTests {
    private static func scene(sendResolved: Bool = true, _ change: (inout EngineOptions) -> Void = { _ in })
        -> EngineScene
    {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.events = .changes
        change(&options)
        return EngineScene(
            .simple(repeatAfter: 9_000, groupBy: .names([]), sendResolved: sendResolved), options: options)
    }

    @Test func `a changed severity replaces the alert, and a bare recovery ends it with its texts`() {
        var scene = Self.scene()
        scene.report("A", "warning")
        scene.report("A", "critical")
        #expect(scene.firing == ["critical"])
        scene.restart(scene.value.options)
        scene.report("A", nil)
        #expect(scene.firing == [])
        let ends: [LabelSet] = [
            ["amserver_ended": "replaced", "summary": "warning"], ["summary": "critical"],
        ]
        #expect(scene.notifiedEnds == ends && scene.recordedEnds == ends && scene.warnings == [])
    }

    @Test func `a recovery ends no alert of another sender`() {
        var scene = Self.scene()
        scene.post(["alertname": "A", "severity": "of Prometheus"], until: 900)
        scene.report("A", "of another entry", webhook: "other")
        scene.report("A", nil)
        #expect(scene.firing.count == 2 && scene.warnings == [])
    }

    @Test(arguments: [true, false])
    func `a recovery that ends nothing notifies nobody, also after a restart or a reload`(isIdentified: Bool)
    {
        var scene = Self.scene()
        scene.report("A", "critical", isIdentified: isIdentified)
        for id in ["B", "C", "B"] { scene.report(id, nil, isIdentified: isIdentified) }
        scene.turn([.reload(scene.value.settings, generation: 1)])
        #expect(scene.warnings == [])
        scene.restart()
        scene.advance(to: 200)
        #expect(scene.sent == ["1.0 +A - first notification"])
    }

    @Test func `a recovery that nearly matches warns, and works once the identity is named`() {
        var scene = Self.scene()
        scene.report("A", "critical", isIdentified: false)
        scene.report("A", nil, isIdentified: false)
        #expect(scene.firing == ["critical"] && scene.warnings.first?.contains("identified_by") == true)
        scene.report("A", nil)
        #expect(scene.firing == [])
    }

    @Test(
        arguments: [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]],
        [["warning", nil, "critical"], [nil, "critical", nil]])
    func `the newest event decides, in any order and over restarts`(order: [Int], severities: [String?]) {
        var scene = Self.scene()
        for index in order {
            scene.report("A", severities[index], time: 1_000 + Int64(index))
            scene.restart()
        }
        #expect(scene.firing == severities.suffix(1).compactMap(\.self))
    }

    @Test func `only an inbound alert that runs out is notified as timed out`() {
        var scene = Self.scene()
        scene.post(["alertname": "B"], until: 60)
        scene.report("A", "critical")
        scene.advance(to: 3_700)
        let ends: [LabelSet] = [[:], ["amserver_ended": "timed out", "summary": "critical"]]
        #expect(
            scene.notifiedEnds == ends && scene.recordedEnds == [["amserver_ended": "timed out"], ends[1]])
    }

    @Test(arguments: [true, false], [0.1, 30])
    func `after a person has resolved it, the next post notifies`(sendResolved: Bool, pause: Double) {
        var scene = Self.scene(sendResolved: sendResolved)
        scene.report("A", "critical")
        let resolution = Resolution(of: scene.alerts, by: "primary")
        scene.report("B", "warning")
        scene.turn([.resolve(resolution, scene.request())])
        #expect(scene.recordedEnds == [["amserver_resolved_by": "primary", "summary": "critical"]])
        scene.advance(to: scene.seconds + pause)
        let count = scene.sent.count
        scene.report("A", "critical")
        #expect(scene.sent.count == count + 1 && scene.sent.last?.contains("+A,B -") == true)
        scene.turn([.resolve(resolution, scene.request())])
        #expect(scene.firing == ["critical", "warning"])
    }

    @Test(arguments: [true, false])
    func `during a storm a post is kept or refused, and a start keeps it`(isByName: Bool) {
        var scene = Self.scene {
            ($0.perAlertnameLimit, $0.totalAlertLimit) = isByName ? (20, 0) : (0, 20)
            $0.limits.inbound.reserve = 3
            $0.limits.overload.harmlessStateSize = 10
        }
        scene.generatorURL = .prometheusURL
        for i in 0..<40 { scene.post(["alertname": "A", "i": "\(i)"], until: 900) }
        let replies = (1...4).map { scene.report("A", "\($0)", isIdentified: false) }
        let rejection = Reply.unavailable("a limit on alerts is reached: 1 of 1 firing alerts were rejected")
        #expect(replies == [.done, .done, .done, rejection])
        for shortStarts in [0, 3] {
            scene.value = scene.disk.engine(
                scene.value.options, scene.value.settings, at: scene.now, shortStarts: shortStarts)
            scene.turn([.wake])
            #expect(scene.firing.filter { !$0.isEmpty } == ["1", "2", "3"])
        }
        #expect(scene.disk.alerts.count == 3)
    }

    @Test func `the records are bounded and expire, and an alert beyond them fires`() {
        var scene = Self.scene {
            $0.limits.inbound.records = 4
            $0.limits.inbound.recordLife = .minutes(1)
        }
        for id in ["A", "B", "C"] { scene.report(id, "critical") }
        #expect(scene.firing.count == 3 && scene.warnings.first?.contains("limit of 4 records") == true)
        scene.advance(to: 5_000)
        scene.report("D", "critical")
        #expect(scene.warnings == [])
    }

    enum End: CaseIterable { case recovery, person, timeout }

    @Test(.long, arguments: ["records", "name", "total", "reserve"], End.allCases)
    func `alerts that are over leave their room to those that fire`(limit: String, end: End) {
        var scene = Self.scene {
            $0.alertGCInterval = .hours(24)
            $0.limits.inbound.reserve = limit == "reserve" ? 1 : 0
            if limit == "records" { $0.limits.inbound.records = 3 }
            if limit == "total" { $0.totalAlertLimit = 1 }
            if limit == "name" || limit == "reserve" { $0.perAlertnameLimit = 1 }
        }
        if limit == "reserve" { scene.post(["alertname": "A", "severity": "other"], until: 90_000) }
        let (others, count) = (scene.firing, scene.alerts.count)
        for round in 0..<4 {
            let reply = scene.report("A", "\(round)")
            #expect(reply == .done && scene.warnings == [])
            switch end {
            case .recovery: scene.report("A", nil)
            case .timeout: scene.advance(to: scene.seconds + 3_600)
            case .person:
                let resolution = Resolution(of: Array(scene.alerts.dropFirst(count)), by: "primary")
                scene.turn([.resolve(resolution, scene.request())])
            }
            scene.advance(to: scene.seconds + 10)
            #expect(scene.firing == others && scene.value.brokenInvariants() == [])
        }
    }

    @Test func `a storm beyond the limit leaves its room as soon as it has recovered`() {
        var scene = Self.scene {
            ($0.limits.inbound.records, $0.limits.overload.searchPause) = (20, .hours(1))
        }
        for severity in ["critical", nil] {
            for i in 0..<15 { scene.report("A\(i)", severity) }
        }
        scene.report("New", "warning")
        scene.report("New", nil)
        #expect(!scene.firing.contains("warning"))
    }

    @Test func `at the limit, an old firing alert and a recent recovery keep their records`() {
        var scene = Self.scene { $0.limits.inbound.records = 10 }
        scene.report("Old", "warning", webhook: "other")
        for i in 0..<20 {
            scene.report("A\(i)", "critical", time: 1_000)
            scene.report("A\(i)", nil, time: 1_010)
        }
        scene.restart(scene.value.options)
        #expect(scene.disk.logEntries.values.count { $0.key.receiver == "inbound" } <= 10)
        scene.report("A18", "late", time: 1_005)
        scene.report("Old", nil, webhook: "other")
        #expect(scene.firing == [])
    }

    @Test func `a request in pieces gets one response for all of them`() {
        var scene = Self.scene { ($0.perAlertnameLimit, $0.limits.inbound.reserve) = (1, 0) }
        var post = InboundPost(webhook: "monitor")
        for (id, severity) in [("A", "1"), ("A", "2"), ("B", "3")] {
            post.events += InboundPost(id, severity, at: scene.now.wall).events
        }
        let (batch, request) = (AlertBatch(post, now: scene.now.wall), scene.request())
        for range in [0..<2, 2..<3] { scene.turn([.alerts(batch.piece(range), request)]) }
        #expect(scene.firing == ["1", "3"])
        #expect(
            scene.replies == [
                request: .unavailable("a limit on alerts is reached: 1 of 3 firing alerts were rejected")
            ])
    }
}

extension EngineScene {
    /// Posts an event, and lets ten seconds pass.
    @discardableResult
    fileprivate mutating func report(
        _ id: String, _ severity: String?, time: Int64? = nil, isIdentified: Bool = true,
        webhook: String = "monitor"
    ) -> Reply? {
        let post = InboundPost(
            id, severity, time: time, isIdentified: isIdentified, webhook: webhook, at: now.wall)
        let request = request()
        turn([.alerts(AlertBatch(post, now: now.wall), request)])
        advance(to: seconds + 10)
        return replies[request]
    }

    fileprivate var alerts: [Alert] {
        let all = value.view().alerts
        return all.indices.compactMap { all[$0] }.filter { !$0.times.isResolved(at: now.wall) }
    }

    /// Their severities.
    fileprivate var firing: [String] {
        alerts.map { value.view().labels.value(of: "severity", in: $0.labels) }.sorted()
    }

    fileprivate var warnings: [String] { value.view().inboundWarnings.sentences(at: now.steady) }

    fileprivate var notifiedEnds: [LabelSet] {
        notifications.flatMap(\.notification.alerts).filter(\.isResolved).map(\.annotations)
    }

    var recordedEnds: [LabelSet] {
        events.compactMap { event in
            guard case .alertEnded(let alert) = event else { return nil }
            return alert.body.details.withUnsafeBytes { raw in
                var cursor = BodyCursor(raw)
                return LabelSet(&cursor)
            }
        }
    }
}
