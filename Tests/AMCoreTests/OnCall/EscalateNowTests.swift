import AMCore
import AMText
import Testing

extension EscalationRequest {
    /// For the only group of a scene.
    fileprivate init(by author: String, in view: AlertmanagerView, at second: Double) {
        self.init(groups: [0], by: author, in: view, at: EngineScene.epoch.wall + .seconds(Int64(second)))
    }
}

extension EngineScene {
    /// Returns: what the person is told.
    @discardableResult
    fileprivate mutating func escalate(by author: String = "me", at second: Double) -> String {
        advance(to: second)
        let asked = EscalationRequest(by: author, in: value.view(), at: second)
        turn([.escalate(asked.steps, request())])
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
        #expect(scene.escalate(at: 5).hasPrefix("no escalation is running"))
        scene.escalate(at: 50)
        scene.acknowledge("A", 60...200)
        #expect(scene.escalate(at: 100).hasPrefix("no escalation is running"))
        #expect(
            scene.pages(until: 900, after: 50) == [
                "200 team +A no longer muted", "800 backup +A not acknowledged",
            ])
    }

    @Test(arguments: [false, true]) func `a restart neither loses nor repeats it`(wasDelivered: Bool) {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.answer = { wasDelivered || $0.receiver == "team" ? .delivered(keep: nil) : nil }
        scene.escalate(at: 50)
        scene.advance(to: 51)
        scene.answer = { _ in .delivered(keep: nil) }
        scene.restart(after: 4)
        #expect(scene.pages(until: 800, after: 51) == (wasDelivered ? [] : ["55 backup +A escalated by me"]))
    }

    @Test(arguments: [[1], [0, 2], [1, 1]]) func `a cluster advances one step and sends it once`(nodes: [Int])
    {
        var scene = ClusterScene(Self.settings, count: 3)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1, 2])
        scene.run(to: 70)
        let asked = nodes.map { EscalationRequest(by: "me", in: scene.nodes[$0].value.view(), at: 70) }
        for (node, one) in zip(nodes, asked) { scene.turn(node, [.escalate(one.steps, scene.request())]) }
        scene.run(to: 800)
        let pages = scene.notifications.dropFirst().map { "\(Int($0.at)) \($0.notification.page)" }
        #expect(pages + scene.faults == ["70 backup +A escalated by me"])
    }
}
