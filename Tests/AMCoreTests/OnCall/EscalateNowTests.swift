import AMCore
import AMTesting
import AMText
import Testing

extension EscalationRequest {
    /// For the alert `A`.
    fileprivate init(by author: String, seenAt: Int64? = nil, in view: AlertmanagerView, at second: Double) {
        let (epoch, wanted) = (EngineScene.epoch.wall, Fingerprint(of: ["alertname": "A"]))
        let slots = view.alerts.indices.filter { view.alerts[$0]?.fingerprint == wanted }
        self.init(
            view.slotsByGroup(slots), by: author, seenAt: seenAt.map { epoch + .seconds($0) }, in: view,
            at: epoch + .seconds(Int64(second)))
    }
}

extension EngineScene {
    /// Returns the response that the user gets.
    @discardableResult
    mutating func escalate(by author: String = "me", seenAt: Int64? = nil, at second: Double)
        -> String
    {
        advance(to: second)
        let asked = EscalationRequest(by: author, seenAt: seenAt, in: value.view(), at: second)
        turn([.escalate(asked, request())])
        return asked.obstacle?.rawValue ?? asked.notice.title
    }
}

struct EscalateNowTests {
    private static let settings = Settings.onCall(steps: [.to("backup", after: 600), .to("all", after: 900)])

    @Test func `the next step is due at once, and later ones keep their times`() {
        var scene = EngineScene(Self.settings, firing: "A")
        #expect(scene.escalate(at: 50) == "Escalated to backup")
        #expect(scene.pages(until: 2_000) == ["50 backup +A escalated by me", "910 all +A not acknowledged"])
    }

    @Test func `presses at the same time advance one step, and later ones the next`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.escalate(at: 50)
        #expect(scene.escalate(by: "you", at: 53) == "Already escalated by me to backup")
        #expect(scene.escalate(by: "you", at: 70) == "Escalated to all")
        #expect(scene.escalate(at: 90) == "there is no next step")
        #expect(scene.pages(until: 2_000) == ["50 backup +A escalated by me", "70 all +A escalated by you"])
    }

    @Test func `a step that reaches nobody new is passed over, and one for failures is none`() {
        let steps: [EscalationStep] = [
            .to("all", after: 5, if: .failed), .to("one", after: 600), .to("backup", after: 900),
        ]
        var scene = EngineScene(.onCall(steps: steps, route: { $0.receiver = "rota" }), firing: "A")
        #expect(scene.escalate(at: 50) == "Escalated to backup")
        #expect(scene.pages(until: 200) == ["50 backup +A escalated by me"])
    }

    @Test func `it needs a running escalation, and ends with it`() {
        var scene = EngineScene(Self.settings, firing: "A")
        #expect(scene.escalate(at: 5) == "the first notification has yet to be sent")
        scene.escalate(at: 50)
        scene.set(SilenceDraft("A", 60...200), at: 60)
        #expect(scene.escalate(at: 100).hasPrefix("the alerts are silenced"))
        #expect(
            scene.pages(until: 900, after: 51) == [
                "200 team +A no longer muted", "800 backup +A not acknowledged",
            ])
    }

    @Test(arguments: [nil, "somebody", "team", "backup"])
    func `a press goes no further than its page promised`(acknowledgedBy: String?) {
        var scene = EngineScene(Self.settings, firing: "A")
        if let acknowledgedBy {
            var draft = SilenceDraft("A", 620...5_000, SilenceDraft.acknowledging)
            draft.createdBy = acknowledgedBy
            scene.set(draft, at: 620)
        }
        #expect(scene.escalate(seenAt: 600, at: 700) == "Already escalated to backup")
        #expect(scene.pages(until: 900) == ["610 backup +A not acknowledged"])
    }

    /// Each receiver also gets a call after 100 seconds.
    private static var withCalls: Settings {
        var settings = settings
        var call = IntegrationRef(kind: "twilio", index: 0, sendResolved: false)
        call.after = .seconds(100)
        for i in 0..<3 { settings.receivers[i].integrations.append(call) }
        return settings
    }

    @Test(arguments: [false, true])
    func `after an acknowledgement the steps go on without the asker, and other alerts stay held`(
        restarts: Bool
    ) {
        var scene = EngineScene(Self.withCalls, firing: "B", "A")
        scene.acknowledge("A|B", 20...5_000)
        #expect(scene.escalate(at: 50) == "Escalated to backup")
        #expect(scene.escalate(at: 55) == "Already escalated by me to backup")
        if restarts { scene.restart() }
        #expect(
            scene.pages(until: 2_000) == [
                "50 backup +A~B escalated by me", "150 backup +A~B not acknowledged",
                "950 all +A~B not acknowledged", "1050 all +A~B not acknowledged",
            ])
        #expect(
            scene.notifications.map(\.notification.stepCause?.sentence) == [
                nil, "Escalated by me.", "Escalated by me.", "Not acknowledged for 15 minutes.",
                "Not acknowledged for 17 minutes.",
            ])
        #expect(
            scene.notifications.map(\.notification.nextReceivers) == [["backup"], ["all"], ["all"], [], []])
    }

    @Test(arguments: [false, true]) func `the backup takes over, and can ask in turn`(reusesID: Bool) {
        var scene = EngineScene(Self.withCalls, firing: "A")
        let id = scene.acknowledge("A", 20...5_000)
        scene.escalate(at: 50)
        scene.acknowledge("A", 60...5_000, id: reusesID ? id : "")
        #expect(scene.escalate(by: "you", at: 2_000) == "Escalated to all")
        #expect(
            scene.pages(until: 4_000, after: 51) == [
                "2000 all +A escalated by you", "2100 all +A not acknowledged",
            ])
    }

    @Test func `the request pages no earlier receiver on any route until the acknowledgement runs out`() {
        var settings = Self.settings
        var paging = settings.route
        paging.continues = true
        var copy = paging
        (copy.receiver, copy.escalation) = ("one", [])
        settings.route.children = [paging, copy]
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 20...600)
        scene.escalate(at: 50)
        #expect(
            scene.pages(until: 2_000).sorted() == [
                "50 backup +A escalated by me", "600 one +A no longer muted", "600 team +A no longer muted",
                "950 all +A not acknowledged",
            ])
    }

    @Test(arguments: ["critical", "warning", "info"])
    func `beside a new alert, an acknowledged group is escalated only if it is more severe`(severity: String)
    {
        var scene = EngineScene(
            .onCall(steps: [.to("backup", after: 600)], route: { $0.groupBy = .names(["alertname"]) }))
        scene.post(["alertname": "A", "severity": severity], until: 9_000)
        scene.acknowledge("A", 20...5_000)
        scene.post(["alertname": "B", "severity": "warning"], until: 9_000)
        scene.advance(to: 50)
        let view = scene.value.view()
        let all = view.slotsByGroup(view.alerts.indices.filter { view.alerts[$0] != nil })
        scene.turn([
            .escalate(EscalationRequest(all, by: "me", in: view, at: scene.now.wall), scene.request())
        ])
        let escalated = severity == "critical" ? ["A", "B"] : ["B"]
        #expect(
            scene.pages(until: 500, after: 40).sorted()
                == escalated.map { "50 backup +\($0) escalated by me" })
    }

    @Test func `a new alert still pages the asker`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.acknowledge("A", 20...5_000)
        scene.escalate(at: 50)
        scene.fire("B", at: 60)
        #expect(scene.pages(until: 200, after: 51).contains("150 team +A+B new alerts added"))
    }

    @Test(arguments: ["team", "backup", "somebody@example.org", "all"])
    func `after the last step, whoever else has acknowledged can ask for it again`(asker: String) {
        var scene = EngineScene(Self.settings, firing: "A")
        var draft = SilenceDraft("A", 1_000...5_000, SilenceDraft.acknowledging)
        draft.createdBy = asker
        scene.set(draft, at: 1_000)
        scene.escalate(at: 1_100)
        #expect(
            scene.pages(until: 3_000, after: 1_000) == (asker == "all" ? [] : ["1100 all +A escalated by me"])
        )
    }

    @Test(arguments: [false, true]) func `a restart neither loses nor repeats it`(wasDelivered: Bool) {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.respond = { wasDelivered || $0.receiver == "team" ? .delivered(keep: nil) : nil }
        scene.escalate(at: 50)
        scene.advance(to: 51)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.restart(after: 4)
        #expect(scene.pages(until: 800, after: 51) == (wasDelivered ? [] : ["55 backup +A escalated by me"]))
    }

    @Test(.long, arguments: [[1], [0, 2], [1, 1]])
    func `a cluster advances one step and sends it once`(nodes: [Int]) {
        var scene = ClusterScene(Self.settings, count: 3)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1, 2])
        scene.run(to: 70)
        let asked = nodes.map { EscalationRequest(by: "me", in: scene.nodes[$0].value.view(), at: 70) }
        for (node, one) in zip(nodes, asked) { scene.turn(node, [.escalate(one, scene.request())]) }
        scene.run(to: 800)
        let pages = scene.notifications.dropFirst().map { "\(Int($0.at)) \($0.notification.page)" }
        #expect(pages + scene.faults == ["70 backup +A escalated by me"])
    }

    @Test(.long, arguments: [0, 1]) func `in a cluster, the asker can acknowledge a moment later`(
        node: Int
    ) {
        var scene = ClusterScene(Self.settings, count: 3)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1, 2])
        scene.run(to: 70)
        let asked = EscalationRequest(by: "me", in: scene.nodes[node].value.view(), at: 70)
        scene.turn(node, [.escalate(asked, scene.request())])
        scene.run(to: 71)
        let acknowledgement = SilenceDraft("A", 71...5_000, SilenceDraft.acknowledging)
        scene.turn(node, [.setSilence(acknowledgement, scene.request())])
        scene.run(to: 200)
        let pages = scene.notifications.dropFirst().map { "\(Int($0.at)) \($0.notification.page)" }
        #expect(pages + scene.faults == ["70 backup +A escalated by me"])
    }
}
