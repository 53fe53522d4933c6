import AMCore
import AMText
import Testing

struct PauseEscalationTests {
    private static let fallback = Settings.paced(steps: [.to("backup", after: 40, if: .failed)])

    private static func steps(_ scene: inout EngineScene) -> [String] {
        scene.attempts(until: 400, of: "backup/webhook[0]").sorted()
    }

    @Test func `a step counts from entering the queue`() {
        var scene = EngineScene(.paced(70, steps: [.to("backup", after: 40)]), firing: "A", "B", "C")
        #expect(Self.steps(&scene) == ["50 +A", "50 +B", "50 +C"])
    }

    @Test func `a step that is due when the queue sends is on time`() {
        var scene = EngineScene(.paced(40, steps: [.to("backup", after: 40)]), firing: "A", "B")
        #expect(Self.steps(&scene) == ["50 +A", "50 +B"])
    }

    @Test(arguments: [DeliveryOutcome.Result.outage, .tooFast], [false, true])
    func `a busy queue escalates nothing, even after a failure`(result: DeliveryOutcome.Result, mails: Bool) {
        var scene = EngineScene(
            mails ? Self.fallback.withMail : Self.fallback, firing: "A", "B", "C", "D", "E")
        scene.failOnce("A", with: result)
        #expect(Self.steps(&scene) == [])
    }

    @Test(arguments: [(.outage, 50), (nil, 70)] as [(DeliveryOutcome.Result?, Int)])
    func `a dead queue escalates all`(result: DeliveryOutcome.Result?, second: Int) {
        var scene = EngineScene(Self.fallback, firing: "A", "B", "C", "D", "E")
        scene.respond = { $0.receiver == "team" ? result : .delivered(keep: nil) }
        #expect(Self.steps(&scene) == ["A", "B", "C", "D", "E"].map { "\(second) +\($0)" })
    }

    @Test func `a page that enters a dead queue has failed at once`() {
        var scene = EngineScene(Self.fallback, firing: "A")
        scene.respond = { $0.receiver == "team" ? .outage : .delivered(keep: nil) }
        scene.fire("B", at: 17)
        #expect(Self.steps(&scene) == ["50 +A", "67 +B"])
    }

    @Test func `a restart does not start the step of a page in a dead queue anew`() {
        var scene = EngineScene(Self.fallback, firing: "A", "B", "C")
        scene.respond = { $0.receiver == "team" ? .outage : .delivered(keep: nil) }
        scene.advance(to: 12)
        scene.restart()
        #expect(Self.steps(&scene) == ["50 +A", "50 +B", "50 +C"])
    }

    /// The service goes down at 110, when each group has a second alert. That of B resolves before its turn.
    @Test func `a page that is no longer needed has not failed with its queue`() {
        let settings = Settings.paced(steps: [.to("backup", after: 60, if: .failed)]) {
            $0.sendResolved = false
        }
        var scene = EngineScene(settings, firing: "A", "B")
        scene.advance(to: 50)
        scene.post(["alertname": "A", "i": "2"], until: 9_000)
        scene.post(["alertname": "B", "i": "2"], until: 112)
        scene.respond = { _ in .outage }
        scene.advance(to: 112)
        scene.respond = { _ in .delivered(keep: nil) }
        #expect(Self.steps(&scene) == [])
    }

    /// A is retried every 15 seconds, and flushed again at 110. B enters the queue at 111.
    @Test(arguments: [(false, "115 +B"), (true, "115 +A+A")])
    func `a page that keeps failing stays failed after a flush, and only a new alert makes it urgent`(
        hasNewAlert: Bool, next: String
    ) {
        var scene = EngineScene(.paced(steps: [.to("backup", after: 150, if: .failed)]), firing: "A")
        scene.respond = { $0.receiver == "team" && $0.names != "+B" ? .outage : .delivered(keep: nil) }
        scene.fire("B", at: 101)
        if hasNewAlert { scene.post(["alertname": "A", "i": "2"], until: 9_000) }
        #expect(scene.attempts(until: 115).last == next)
        #expect(scene.attempts(until: 200, of: "backup/webhook[0]").map { $0.prefix(6) } == ["160 +A"])
    }

    /// Both pages count as failed at 130. The first is accepted at 160, and the second waits until 230.
    @Test func `a rate limit that ends cancels the steps of the pages that still wait`() {
        var scene = EngineScene(.paced(70, steps: [.to("backup", after: 60, if: .failed)]), firing: "A", "B")
        scene.respond = { _ in .tooFast }
        scene.advance(to: 135)
        scene.respond = { _ in .delivered(keep: nil) }
        #expect(Self.steps(&scene) == [])
    }

    @Test(arguments: [true, false]) func `a message that alone fails escalates alone`(retry: Bool) {
        var scene = EngineScene(Self.fallback, firing: "A", "B")
        scene.respond = {
            $0.receiver == "team" && $0.names == "+A"
                ? .failed(text: "no", retry: retry, reason: .serverError) : .delivered(keep: nil)
        }
        for i in 1...8 { scene.fire("N\(i)", at: 40 * Double(i)) }
        #expect(Self.steps(&scene).map { $0.suffix(2) } == ["+A"])
    }
}
