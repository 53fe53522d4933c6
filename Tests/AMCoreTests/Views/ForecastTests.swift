import AMCore
import AMText
import Testing

struct ForecastTests {
    private static func settings(using random: inout SeededRandom) throws -> Settings {
        let steps: [EscalationStep] = [
            .to("backup", after: 250), .to("all", after: 700), .to("two", after: 150, if: .failed),
        ].filter { _ in Bool.random(using: &random) }
        var settings = Settings.onCall(
            repeatAfter: [300, 450, 2_000].randomElement(using: &random) ?? 0, steps: steps)
        if Bool.random(using: &random) { settings.route.receiver = "rota" }
        settings.route.notifyWhenUnmuted = Int.random(in: 0..<4, using: &random) == 0
        settings.inhibitRules = [try InhibitRule("B", inhibits: "C")]
        var call = IntegrationRef(kind: "call", index: 0, sendResolved: false)
        call.after = .seconds(130)
        for i in 0..<5 {
            settings.receivers[i].integrations[0].notifyAcknowledged =
                Int.random(in: 0..<4, using: &random) == 0
            if Int.random(in: 0..<4, using: &random) == 0 { settings.receivers[i].integrations.append(call) }
        }
        if Int.random(in: 0..<4, using: &random) == 0 {
            var morning = TimeInterval()
            morning.times = [TimeInterval.Range(begin: 8 * 60 + 4, end: 8 * 60 + 14)]
            settings.timeIntervals = [NamedTimeInterval(name: "morning", elements: [morning])]
            settings.route.muteTimeIntervals = ["morning"]
        }
        return settings
    }

    /// Alerts, silences, acknowledgements and escalations at random times.
    private static func story(seed: UInt64) throws -> EngineScene {
        var random = SeededRandom(seed: seed)
        var scene = EngineScene(try settings(using: &random), firing: "A")
        if Int.random(in: 0..<5, using: &random) == 0 {
            scene.respond = { $0.receiver == "team" ? .refused : .delivered(keep: nil) }
        }
        var second: Int64 = 0
        for _ in 0..<Int.random(in: 0..<6, using: &random) {
            second += Int64.random(in: 15..<150, using: &random)
            let (name, span) = (
                ["A", "B", "C"].randomElement(using: &random) ?? "A",
                second...second + Int64.random(in: 100..<1_500, using: &random)
            )
            switch Int.random(in: 0..<7, using: &random) {
            case 0, 1: scene.fire(name, at: Double(second))
            case 2: scene.resolve(name == "A" ? "B" : name, at: Double(second))
            case 3: scene.set(SilenceDraft(name, span), at: Double(second))
            case 4: scene.acknowledge("A|B|C", span)
            case 5: scene.escalate(at: Double(second))
            default:
                scene.acknowledge("A", span)
                second += 5
                scene.escalate(at: Double(second))
            }
        }
        scene.advance(to: Double(second) + Double.random(in: 0.1..<40, using: &random))
        return scene
    }

    @Test(arguments: UInt64(1)...150)
    func `if nothing else happens, the next pages are those that were announced`(seed: UInt64) throws {
        var scene = try Self.story(seed: seed)
        let pages = scene.forecast.pages
        let last = try #require(pages.last, "an alert that goes on firing pages somebody")
        scene.notifications = []
        scene.advance(to: (last.dueAt - scene.wall(0)).inSeconds + 0.01)
        var paged = Set<IntegrationID>()
        let firstPages = scene.notifications.map(\.notification).filter {
            $0.needsAcknowledgement && !$0.reason.isNotice && $0.reason != .someAlertsResolved
                && paged.insert(IntegrationID($0)).inserted
        }
        #expect(
            firstPages.map {
                "\(($0.flushedAt - scene.wall(0)).inSeconds) \(IntegrationID($0).name) \($0.reason)"
            }
                == pages.map { "\(($0.dueAt - scene.wall(0)).inSeconds) \($0.integration.name) \($0.reason)" }
        )
    }

    @Test func `the asker of an escalation is announced nothing until the acknowledgement runs out`() {
        var scene = EngineScene(.onCall(repeatAfter: 300, steps: [.to("backup", after: 600)]), firing: "A")
        scene.acknowledge("A", 20...5_000)
        scene.escalate(at: 50)
        scene.advance(to: 60)
        #expect(scene.forecast.pages.filter { $0.addressee == "team" }.map(\.dueAt) == [scene.wall(5_000)])
    }

    @Test func `a repeat is found although thousands of flushes come before it`() {
        var scene = EngineScene(.simple(interval: 1, repeatAfter: 14_400), firing: "A")
        scene.advance(to: 5)
        #expect(scene.forecast.pages.map(\.dueAt) == [scene.wall(14_402)])
    }

    @Test func `an unconfirmed alert announces nothing`() {
        var scene = EngineScene(.onCall(repeatAfter: 300, steps: [.to("backup", after: 600)]))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        scene.restart(after: 200)
        #expect(scene.forecast.pages.isEmpty)
    }
}
