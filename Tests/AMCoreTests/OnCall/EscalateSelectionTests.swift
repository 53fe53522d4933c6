import AMCore
import AMTesting
import AMText
import Testing

extension EngineScene {
    /// A request to escalate the alerts with these names, or all alerts.
    fileprivate mutating func selecting(
        _ names: String..., by author: String = "me", seenAt: Double? = nil, at second: Double
    ) -> EscalationRequest {
        advance(to: second)
        let (view, wanted) = (value.view(), names.map { Fingerprint(of: ["alertname": $0]) })
        let slots = view.alerts.indices.filter { slot in
            view.alerts[slot].map { wanted.isEmpty || wanted.contains($0.fingerprint) } ?? false
        }
        return EscalationRequest(
            view.slotsByGroup(slots), by: author, seenAt: seenAt.map(wall), in: view, at: now.wall)
    }

    fileprivate mutating func submit(_ asked: EscalationRequest) { turn([.escalate(asked, request())]) }

    fileprivate mutating func hold(_ pattern: String, by author: String, at second: Int64) {
        var draft = SilenceDraft(pattern, second...5_000, SilenceDraft.acknowledging)
        draft.createdBy = author
        set(draft, at: Double(second))
    }

    /// Merges a peer's acknowledgement of `A`, with this list of escalated alerts.
    fileprivate mutating func mergeAcknowledgement(escalated: String, at second: Double) {
        let annotations: LabelSet = [
            "amserver_ack": wall(0).rfc3339Nano(), "amserver_ack_escalated": escalated,
        ]
        merge(SilenceDraft("A", 20...5_000, annotations, id: "7"), at: second)
    }

    /// The times and the receivers of the attempts.
    fileprivate mutating func woken(until end: Double, after start: Double) -> [String] {
        pages(until: end, after: start).map { $0.split(separator: " ").prefix(2).joined(separator: " ") }
    }

    fileprivate var acknowledgedCount: Int { value.view().acknowledgedCount(at: now.wall) }
}

/// "Escalate now" with several groups, routes and earlier escalations.
struct EscalateSelectionTests {
    private static let steps: [EscalationStep] = [
        .to("backup", after: 30), .to("all", after: 600), .to("one", after: 900),
    ]
    private static let down = DeliveryOutcome.Result.failed(text: "down", retry: false, reason: .other)

    private static func groupedByName(_ steps: EscalationStep...) -> Settings {
        .onCall(steps: steps, route: { $0.groupBy = .names(["alertname"]) })
    }

    /// All alerts go to `team`. `A` also goes to `one`.
    private static func twoRoutes(team: EscalationStep, one: EscalationStep) throws -> Settings {
        var settings = Settings.onCall(steps: [team])
        var (first, second) = (settings.route, settings.route)
        first.continues = true
        (second.receiver, second.escalation) = ("one", [one])
        second.matchers = [try Matcher(name: "alertname", op: .equal, value: "A")]
        settings.route.children = [first, second]
        return settings
    }

    @Test func `after an acknowledgement, the step that follows the last sent one is paged`() {
        var scene = EngineScene(.onCall(steps: Self.steps), firing: "A")
        scene.acknowledge("A", 50...5_000)
        #expect(scene.escalate(at: 100) == "Escalated to all")
        #expect(scene.escalate(by: "you", at: 100) == "Already escalated by me to all")
        #expect(scene.woken(until: 200, after: 50) == ["100 all"])
    }

    @Test func `a step from before an acknowledgement ran out is paged again`() {
        var scene = EngineScene(.onCall(steps: Self.steps), firing: "A")
        scene.acknowledge("A", 50...100)
        scene.acknowledge("A", 110...5_000)
        #expect(scene.escalate(at: 120) == "Escalated to backup")
    }

    @Test func `a step from before the alert began is paged again`() {
        var scene = EngineScene(.onCall(steps: Self.steps), firing: "B")
        scene.acknowledge("B", 50...5_000)
        scene.fire("A", at: 60)
        scene.acknowledge("A", 70...5_000)
        #expect(scene.escalate(at: 80) == "Escalated to backup")
    }

    @Test func `a step whose alerts were all resolved is paged again, even for an older alert`() {
        var scene = EngineScene(.onCall(steps: Self.steps), firing: "B")
        scene.resolve("B", at: 50)
        scene.advance(to: 150)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        scene.acknowledge("A", 165...5_000)
        #expect(scene.escalate(at: 170) == "Escalated to backup")
    }

    @Test func `a request that arrives after the same one changes nothing`() {
        var scene = EngineScene(.onCall(steps: Self.steps), firing: "A")
        scene.acknowledge("A", 20...5_000)
        let (first, second) = (scene.selecting(at: 50), scene.selecting(by: "you", at: 50))
        scene.submit(first)
        scene.advance(to: 55)
        scene.submit(second)
        #expect(scene.disk.silences.values.allSatisfy { $0.updatedAt < scene.wall(55) })
        #expect(scene.escalate(by: "you", at: 55) == "Already escalated by me to backup")
        #expect(scene.pages(until: 700) == ["50 backup +A escalated by me", "650 all +A not acknowledged"])
    }

    @Test func `an unacknowledged alert without a next step holds no acknowledged one back`() {
        var scene = EngineScene(Self.groupedByName(.to("backup", after: 30)), firing: "A", "B")
        scene.acknowledge("A", 20...5_000)
        scene.submit(scene.selecting(at: 100))
        #expect(scene.pages(until: 200, after: 50) == ["100 backup +A escalated by me"])
    }

    @Test func `an alert stays acknowledged if only another group has a next step`() {
        var scene = EngineScene(Self.groupedByName(.to("backup", after: 600)), firing: "A", "B")
        scene.hold("A", by: "backup", at: 20)
        scene.hold("B", by: "me", at: 20)
        scene.submit(scene.selecting(at: 50))
        #expect(scene.pages(until: 100) == ["50 backup +B escalated by me"])
        #expect(scene.acknowledgedCount == 1)
    }

    @Test func `an alert stays acknowledged if its step was paged after the author saw it`() {
        var scene = EngineScene(Self.groupedByName(.to("backup", after: 100)), firing: "A")
        scene.fire("B", at: 50)
        scene.acknowledge("A|B", 120...5_000)
        scene.submit(scene.selecting(seenAt: 100, at: 130))
        #expect(scene.pages(until: 200, after: 120) == ["130 backup +B escalated by me"])
        #expect(scene.acknowledgedCount == 1)
    }

    @Test func `a route that has no next step does not begin again with its first`() throws {
        let settings = try Self.twoRoutes(team: .to("backup", after: 600), one: .to("two", after: 30))
        var scene = EngineScene(settings, firing: "A")
        scene.hold("A", by: "two", at: 60)
        scene.escalate(at: 100)
        #expect(scene.woken(until: 300, after: 60) == ["100 backup"])
    }

    @Test func `a route that has no next step keeps the timer of its other alerts`() throws {
        let settings = try Self.twoRoutes(team: .to("backup", after: 200), one: .to("all", after: 600))
        var scene = EngineScene(settings, firing: "A", "B")
        scene.hold("A", by: "backup", at: 20)
        scene.escalate(at: 50)
        #expect(scene.woken(until: 250, after: 20) == ["50 all", "210 backup"])
    }

    @Test(arguments: [(50.0, "backup"), (210, "all")])
    func `a step for failures reaches its receiver only once it is due`(second: Double, next: String) {
        let steps: [EscalationStep] = [
            .to("backup", after: 200, if: .failed), .to("backup", after: 600), .to("all", after: 900),
        ]
        var scene = EngineScene(.onCall(steps: steps), firing: "A")
        scene.respond = { $0.receiver == "team" ? Self.down : .delivered(keep: nil) }
        #expect(scene.escalate(at: second) == "Escalated to " + next)
    }

    @Test(arguments: [false, true])
    func `a route without steps, or in a mute time, escalates nothing`(isMuted: Bool) {
        var settings = Settings.onCall(steps: isMuted ? Self.steps : [])
        var minutes = TimeInterval()
        minutes.times = [.init(begin: 481, end: 489)]
        settings.timeIntervals = [NamedTimeInterval(name: "break", elements: [minutes])]
        if isMuted { settings.route.muteTimeIntervals = ["break"] }
        var scene = EngineScene(settings, firing: "A")
        #expect(isMuted || scene.selecting(at: 15).obstacle == .noNextStep)
        scene.acknowledge("A", 20...5_000)
        #expect(scene.selecting(at: 100).obstacle == (isMuted ? .muted : .noNextStep))
    }

    @Test(arguments: [9_999, 10_000])
    func `an acknowledgement lists at most 10,000 escalated alerts`(listed: Int) {
        var scene = EngineScene(.onCall(steps: Self.steps), firing: "A")
        let others = (0..<listed).map { String(1_000_000_000_000_000 + $0) }.joined(separator: ",")
        scene.mergeAcknowledgement(escalated: "\(scene.wall(20).rfc3339Nano())=\(others)", at: 20)
        let asked = scene.selecting(at: 21)
        #expect(asked.obstacle == (listed < 10_000 ? nil : .tooMany))
        guard asked.obstacle != nil else { return }
        scene.submit(asked)
        #expect(scene.pages(until: 22) == [] && scene.acknowledgedCount == 1)
    }

    @Test(.long, arguments: [1_000, 1_001]) func `a request escalates at most 1,000 groups`(count: Int) {
        var scene = EngineScene(Self.groupedByName(.to("backup", after: 600)))
        let alerts = (0..<count).map { PlainAlert(labels: ["alertname": "A\($0)"]) }
        scene.turn([.alerts(AlertBatch(alerts: alerts, now: scene.now.wall), scene.request())])
        #expect(scene.selecting(at: 50).obstacle == (count > 1_000 ? .tooMany : nil))
    }

    @Test func `a malformed list of escalated alerts leaves them acknowledged`() {
        var scene = EngineScene(.onCall(steps: Self.steps), firing: "A")
        scene.mergeAcknowledgement(escalated: "\(scene.wall(20).rfc3339Nano()) = x=y", at: 20)
        #expect(scene.pages(until: 100) == [])
    }

    @Test func `the asker gets no repeat while the requested step is on its way from a peer`() {
        var scene = EngineScene(.onCall(repeatAfter: 50, steps: Self.steps), firing: "A")
        scene.mergeAcknowledgement(escalated: "", at: 20)
        let escalated = "\(scene.wall(109).rfc3339Nano())=\(Fingerprint(of: ["alertname": "A"]))"
        scene.mergeAcknowledgement(escalated: escalated, at: 109)
        #expect(scene.acknowledgedCount == 0 && scene.pages(until: 110.5) == [])
    }

    @Test func `a peer that is first in the cluster pages the step for an acknowledged alert`() {
        var scene = ClusterScene(.onCall(steps: [.to("backup", after: 600)]), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 40)
        scene.turn(
            0, [.setSilence(SilenceDraft("A", 40...5_000, SilenceDraft.acknowledging), scene.request())])
        scene.run(to: 50)
        let view = scene.nodes[1].value.view()
        let all = view.slotsByGroup(view.alerts.indices.filter { view.alerts[$0] != nil })
        let asked = EscalationRequest(all, by: "me", in: view, at: scene.wall(50))
        scene.turn(1, [.escalate(asked, scene.request())])
        scene.run(to: 80)
        let pages = scene.notifications.dropFirst().map { "\(Int($0.at)) \($0.node) \($0.notification.page)" }
        #expect(pages == ["52 0 backup +A escalated by me"])
    }

    @Test func `a request from a peer pages at once, although a handover came while it was on its way`() {
        var scene = EngineScene(.rotating(steps: [.to("backup", after: 600)]), firing: "A")
        var peer = scene
        peer.escalate(at: 299)
        let advances = peer.disk.logEntries.values.filter {
            $0.timestamp == peer.now.wall && $0.firing.isEmpty
        }
        scene.advance(to: 305)
        let state = PeerState(decoding: ClusterSnapshot(silences: [], entries: advances).encoded())
        scene.turn([.mesh(state, isJoin: false)])
        #expect(scene.woken(until: 308, after: 20) == ["300 two", "305 backup"])
    }

    @Test func `a receiver that knows only another alert of the group is paged at its handover`() {
        let settings = Settings.rotating(steps: [.to("backup", after: 600)])
        var scene = EngineScene(settings, firing: "B")
        scene.set(.override(by: "two", 0...20), at: 0)
        scene.fire("A", at: 30)
        scene.acknowledge("A|B", 150...5_000)
        scene.escalate(at: 160)
        #expect(scene.woken(until: 310, after: 150) == ["160 backup", "300 two"])
    }

    @Test func `the asker is left alone again after the page for a new alert`() {
        let steps: [EscalationStep] = [.to("backup", after: 6_000), .to("all", after: 9_000)]
        var scene = EngineScene(.onCall(repeatAfter: 200, steps: steps), firing: "A", "C")
        scene.acknowledge("A|C", 20...5_000)
        scene.submit(scene.selecting("A", at: 50))
        scene.submit(scene.selecting("C", at: 70))
        scene.fire("B", at: 80)
        scene.acknowledge("B", 200...5_000)
        #expect(scene.woken(until: 800, after: 20).count { $0.hasSuffix("team") } == 1)
    }

    @Test func `the asker gets repeats again once a later step names them`() {
        let steps: [EscalationStep] = [.to("backup", after: 200), .to("team", after: 400)]
        var scene = EngineScene(.onCall(repeatAfter: 150, steps: steps), firing: "A")
        scene.acknowledge("A", 20...5_000)
        scene.escalate(at: 50)
        #expect(!scene.woken(until: 440, after: 20).contains { $0.hasSuffix("team") })
        #expect(scene.woken(until: 700, after: 440).contains { $0.hasSuffix("team") })
    }

    @Test func `a repeat to the receiver of a step says why it is paged`() {
        var scene = EngineScene(.onCall(repeatAfter: 150, steps: [.to("backup", after: 30)]), firing: "A")
        scene.advance(to: 300)
        let sent = scene.notifications.map(\.notification).filter { $0.receiver == "backup" }
        #expect(sent.map(\.reason) == [.notAcknowledged, .repeatIntervalElapsed])
        #expect(sent.allSatisfy { $0.stepCause != nil })
    }

    @Test func `a step to the asker is paged after a reload has removed the one that they asked for`() {
        let steps: [EscalationStep] = [
            .to("two", after: 5_000, if: .failed), .to("one", after: 600), .to("backup", after: 700),
            .to("all", after: 800),
        ]
        var settings = Settings.onCall(steps: steps)
        settings.receiversByUser = [ByteKey("backup"): "backup"]
        var scene = EngineScene(settings, firing: "A")
        scene.respond = { $0.receiver == "team" ? Self.down : .delivered(keep: nil) }
        scene.escalate(by: "backup", at: 50)
        scene.escalate(by: "backup", at: 70)
        #expect(scene.woken(until: 90, after: 20).filter { !$0.hasSuffix("team") } == ["50 one", "70 all"])
        settings.route.escalation.removeLast()
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.woken(until: 300, after: 80).contains { $0.hasSuffix("backup") })
    }
}
