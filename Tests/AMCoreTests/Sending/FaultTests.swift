import AMCore
import AMText
import Testing

/// Which groups a failed attempt counts against, and which notifications overtake others in a queue.
struct FaultTests {
    private static let rejection = DeliveryOutcome.Result.failed(text: "no", retry: false, reason: .authError)

    /// `backup` follows a failure at once.
    private static func scene(pause: Int64, groups: Int) -> EngineScene {
        var scene = EngineScene(.paced(pause, steps: [.to("backup", after: 0, if: .failed)]))
        for number in 0..<groups { scene.fire("N\(number)", at: 0) }
        return scene
    }

    private static func steps(_ scene: inout EngineScene, until end: Double = 900) -> [String] {
        scene.attempts(until: end, of: "backup/webhook[0]").sorted()
    }

    /// The service accepts every n-th request.
    private static func throttle(_ scene: inout EngineScene, takingOneIn period: Int) {
        var requests = 0
        scene.respond = {
            if $0.receiver == "team" { requests += 1 }
            return $0.receiver == "team" && requests % period != 0 ? .tooFast : .delivered(keep: nil)
        }
    }

    @Test(arguments: [0, 1] as [Int64]) func `too fast is no failure while messages are taken`(pause: Int64) {
        var scene = Self.scene(pause: pause, groups: 12)
        Self.throttle(&scene, takingOneIn: 3)
        #expect(Self.steps(&scene) == [])
        #expect(scene.disk.logEntries.count == 12)
        #expect(scene.value.counters.notifications.values.flatMap(\.failed).isEmpty)
    }

    @Test(arguments: [0, 1] as [Int64]) func `too fast is a failure after two minutes without a message`(
        pause: Int64
    ) {
        var scene = Self.scene(pause: pause, groups: 2)
        Self.throttle(&scene, takingOneIn: .max)
        #expect(Self.steps(&scene) == ["130 +N0", "130 +N1"])
    }

    @Test func `in a queue that is too fast, each page has its own two minutes`() {
        var scene = Self.scene(pause: 1, groups: 1)
        Self.throttle(&scene, takingOneIn: .max)
        scene.fire("N1", at: 35)
        scene.fire("N2", at: 175)
        #expect(Self.steps(&scene, until: 310) == ["130 +N0", "165 +N1", "305 +N2"])
    }

    /// N0 is rejected from 10 on, and another message is accepted after about a minute.
    @Test(arguments: [0, 1] as [Int64], [false, true])
    func `a message that the service accepts from any node restarts the two minutes`(
        pause: Int64, isOfPeer: Bool
    ) {
        var scene = Self.scene(pause: pause, groups: 1)
        scene.respond = { $0.receiver == "team" && $0.names == "+N0" ? .tooFast : .delivered(keep: nil) }
        if !isOfPeer { scene.fire("B", at: 50) }
        scene.advance(to: 60)
        if isOfPeer { scene.turn([.log(scene.entry(at: 59, firing: "B", group: "other"))]) }
        #expect(Self.steps(&scene, until: 175) == [])
        #expect(Self.steps(&scene, until: 240).count == 1)
    }

    @Test func `a peer's message from before the first rejection does not restart the two minutes`() {
        var scene = Self.scene(pause: 1, groups: 1)
        Self.throttle(&scene, takingOneIn: .max)
        scene.advance(to: 60)
        scene.turn([.log(scene.entry(at: 5, firing: "B", group: "other"))])
        #expect(Self.steps(&scene, until: 175) == ["130 +N0"])
    }

    /// The retry begins at 109. Its flush ends at 110, and the next one succeeds.
    @Test func `too fast is no failure if the flush ends during a retry`() throws {
        var scene = Self.scene(pause: 0, groups: 1)
        scene.respond = { _ in nil }
        scene.advance(to: 10)
        let id = try #require(scene.notifications.first?.notification.id)
        scene.turn([
            .delivered(DeliveryOutcome(id: id, result: .tooFast, seconds: 0, retryAfter: .seconds(99)))
        ])
        scene.advance(to: 109.5)
        scene.respond = { _ in .delivered(keep: nil) }
        #expect(Self.steps(&scene) == [])
        #expect(scene.cancelled.count == 1)
        #expect(scene.disk.logEntries.count == 1)
    }

    @Test(arguments: [0, 1] as [Int64]) func `a service that asks for an hour does not put off the step`(
        pause: Int64
    ) throws {
        var scene = Self.scene(pause: pause, groups: 1)
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        scene.advance(to: 10)
        let id = try #require(scene.notifications.first?.notification.id)
        scene.respond = { $0.receiver == "team" ? .tooFast : .delivered(keep: nil) }
        scene.turn([.delivered(DeliveryOutcome(id: id, result: .tooFast, seconds: 0, retryAfter: .hours(1)))])
        #expect(Self.steps(&scene) == ["130 +N0"])
    }

    @Test(arguments: [0, 1] as [Int64])
    func `a service that is down is tried again within seconds, whatever it asks for`(pause: Int64) throws {
        var scene = Self.scene(pause: pause, groups: 1)
        scene.respond = { _ in nil }
        scene.advance(to: 10)
        let id = try #require(scene.notifications.first?.notification.id)
        scene.respond = { _ in .delivered(keep: nil) }
        let down = DeliveryOutcome.Result.failed(text: "503", retry: true, reason: .serverError)
        scene.turn([.delivered(DeliveryOutcome(id: id, result: down, seconds: 0, retryAfter: .hours(1)))])
        #expect(scene.attempts(until: 900, of: "team/webhook[0]") == ["10 +N0", "13 +N0"])
    }

    @Test func `a refusal fails its own notification alone`() {
        var scene = Self.scene(pause: 5, groups: 4)
        scene.respond = {
            $0.receiver == "team" && $0.names == "+N0" ? Self.rejection : .delivered(keep: nil)
        }
        #expect(Self.steps(&scene) == ["10 +N0"])
    }

    @Test func `a topic that has been refused for long does not fail one that waits for a moment`() {
        var scene = Self.scene(pause: 5, groups: 3)
        scene.respond = {
            $0.receiver == "team" && $0.names != "+Page" ? Self.rejection : .delivered(keep: nil)
        }
        scene.fire("Page", at: 501)
        #expect(Self.steps(&scene).count == 3)
    }

    @Test func `behind a key that is always refused nothing waits for more than two minutes`() {
        var scene = Self.scene(pause: 10, groups: 30)
        scene.respond = { $0.receiver == "team" ? Self.rejection : .delivered(keep: nil) }
        #expect(Self.steps(&scene, until: 131).count == 30)
    }

    /// `team` and `backup` share a queue, and the alert `Page` goes to `backup`.
    private static func shared(priority: Int, steps: [EscalationStep] = []) throws -> EngineScene {
        var settings = Settings.paced(5) { $0.destination = 1 }
        settings.receivers[1].integrations[0] = settings.receivers[0].integrations[0]
        settings.receivers[1].integrations[0].priority = priority
        var child = settings.route
        child.matchers = [try Matcher(name: "alertname", op: .equal, value: "Page")]
        (child.receiver, child.escalation) = (steps.isEmpty ? "backup" : "all", steps)
        settings.route.children = [child]
        var scene = EngineScene(settings)
        for number in 0..<20 { scene.fire("N\(number)", at: 0) }
        scene.fire("Page", at: 11)
        return scene
    }

    @Test(arguments: [(1, "25 +Page"), (0, "110 +Page")])
    func `a higher priority passes the rest`(priority: Int, sent: String) throws {
        var scene = try Self.shared(priority: priority)
        #expect(Self.steps(&scene) == [sent])
    }

    @Test func `a step passes first notifications`() throws {
        var scene = try Self.shared(priority: 0, steps: [.to("backup", after: 10)])
        #expect(Self.steps(&scene) == ["35 +Page"])
    }

    @Test func `a page keeps its priority after too fast, but not when it alone keeps failing`() throws {
        var scene = try Self.shared(priority: 1)
        scene.failOnce("Page", with: .tooFast)
        #expect(Self.steps(&scene) == ["25 +Page", "55 +Page"])
        scene = try Self.shared(priority: 1)
        scene.respond = { $0.names == "+Page" ? .outage : .delivered(keep: nil) }
        #expect(scene.attempts(until: 200).count == 20)
    }
}
