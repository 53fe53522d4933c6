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
