import AMCore
import AMTesting
import AMText
import Testing

private let pager = "team/email[0]"

/// When one integration decides afresh, the others keep their alerts, timers and deadlines.
@Suite struct PartialFlushTests {
    /// `First` makes the chat's queue busy until 30. The pager's attempts about `Short` end with `failure`.
    private static func scene(pause: Int64, _ failure: DeliveryOutcome.Result? = .outage) -> EngineScene {
        var scene = EngineScene(.paced(pause).withMail)
        scene.respond = {
            $0.integration.kind == "email" && $0.names != "+First" ? failure : .delivered(keep: nil)
        }
        scene.fire("First", at: 0)
        scene.fire("Short", at: 5)
        return scene
    }

    @Test(arguments: [0, 20] as [Int64])
    func `a pager retries a short alert although the chat's queue has seen it resolved`(pause: Int64) {
        var scene = Self.scene(pause: pause)
        scene.resolve("Short", at: 20)
        scene.advance(to: 40)
        scene.respond = { _ in .delivered(keep: nil) }
        #expect(
            scene.attempts(until: 400, of: pager).suffix(2).map { $0.split(separator: " ")[1] } == [
                "+Short", "-Short",
            ])
        #expect(scene.value.tableSizes.groups == 1)
    }

    @Test func `a pager that hangs fails at its own deadline`() {
        var scene = Self.scene(pause: 20, nil)
        #expect(scene.attempts(until: 120, of: pager) == ["10 +First", "15 +Short", "115 +Short"])
        #expect(scene.attempts(until: 120) == ["10 +First", "30 +Short"])
    }

    @Test func `a pager's second incident is resolved although the chat reports that first`() {
        var scene = EngineScene(.paced(150).withMail)
        scene.fire("A", at: 0)
        scene.resolve("A", at: 20)
        scene.advance(to: 200)
        scene.respond = { $0.integration.kind == "email" ? .outage : .delivered(keep: nil) }
        scene.fire("A", at: 250)
        scene.resolve("A", at: 280)
        scene.advance(to: 312)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 900)
        let last = scene.notifications.filter { $0.at > 312 && $0.notification.integration.kind == "email" }
        #expect(last.map(\.notification.names).suffix(1) == ["-A"])
        #expect(scene.value.tableSizes.groups == 0)
    }

    /// The pager's attempts in a random story of one group. Its first alert never resolves.
    private static func pages(seed: UInt64, pause: Int64, slowChat: Bool) -> [String] {
        var random = TestRandom(seed: seed)
        var settings = Settings.simple(wait: 1, interval: 30, groupBy: .names([])).withMail
        settings.receivers[0].integrations[0].pause = .seconds(pause)
        settings.receivers[0].integrations[0].minAttemptTime = .minutes(5)
        var scene = EngineScene(settings)
        scene.fire("Base", at: 0)
        for step in 1...60 {
            let (second, isDown) = (Double(step * 7) + 0.25, random.below(3) > 0)
            scene.respond = {
                guard $0.integration.kind == "email" else { return slowChat ? nil : .delivered(keep: nil) }
                return isDown ? .outage : .delivered(keep: nil)
            }
            if step % 2 == 1 {
                scene.fire("A\(step)", at: second)
            } else {
                scene.resolve("A\(step - 1)", at: second)
            }
            if slowChat, step % 6 == 0,
                let sent = scene.notifications.last(where: { $0.notification.integration.kind != "email" })
            {
                scene.turn([
                    .delivered(
                        DeliveryOutcome(id: sent.notification.id, result: .delivered(keep: nil), seconds: 1))
                ])
            }
        }
        let pages = scene.notifications.filter { $0.notification.integration.kind == "email" }.map {
            at, page in
            let firing = page.alerts.filter { !$0.isResolved }.map { $0.labels["alertname"] ?? "" }
            return "\(at) \(page.attempt) \(page.flushedAt) \(page.deadline) \(firing)"
        }
        return pages + scene.value.brokenInvariants()
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func `a pager makes the same attempts whatever the chat beside it does`(seed: UInt64) {
        let alone = Self.pages(seed: seed, pause: 0, slowChat: false)
        #expect(alone.count > 10)
        #expect(Self.pages(seed: seed, pause: 45, slowChat: false) == alone)
        #expect(Self.pages(seed: seed, pause: 0, slowChat: true) == alone)
    }
}
