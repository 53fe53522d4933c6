import AMCore
import AMTesting
import AMText
import Testing

/// An integration without a `pause`, of which only the rate-limited notifications wait in a queue.
struct RateLimitPauseTests {
    private static func settings(_ pause: Int64 = 2, steps: [EscalationStep] = []) -> Settings {
        .paced(0, steps: steps) { $0.rateLimitPause = .seconds(pause) }
    }

    /// Groups whose first attempts, at second 10, are rejected. The service accepts their second attempts.
    private static func rejected(_ names: [String], _ settings: Settings = settings()) -> EngineScene {
        var scene = EngineScene(settings)
        for name in names { scene.fire(name, at: 0) }
        scene.respond = { $0.receiver == "team" && $0.attempt == 1 ? .tooFast : .delivered(keep: nil) }
        scene.advance(to: 10)
        return scene
    }

    private static let storm: [String] = (10..<40).map { "S\($0)" }

    @Test func `messages that the service accepts do not wait`() {
        var scene = EngineScene(Self.settings(), firing: "A", "B", "C")
        #expect(scene.attempts(until: 300) == ["10 +A", "10 +B", "10 +C"])
    }

    @Test func `rejected messages are retried one pause apart`() {
        var scene = Self.rejected(["A", "B", "C"])
        #expect(scene.value.view().waitingCounts.map(\.count) == [3])
        #expect(scene.attempts(until: 300) == ["10 +A", "10 +B", "10 +C", "12 +A", "14 +B", "16 +C"])
    }

    @Test(arguments: [DeliveryOutcome.Result.outage, .failed(text: "no", retry: false, reason: .clientError)])
    func `other failures are retried as without a queue`(result: DeliveryOutcome.Result) {
        let sent: [[String]] = [Self.settings(), .paced(0)].map { settings in
            var scene = EngineScene(settings, firing: "A", "B", "C")
            scene.respond = { _ in result }
            scene.advance(to: 150)
            return scene.sent
        }
        #expect(sent[0] == sent[1] && sent[0].count >= 6)
    }

    @Test func `a first attempt does not wait for the queue, and does not delay it`() {
        var scene = Self.rejected(Self.storm)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.fire("Page", at: 11)
        #expect(scene.attempts(until: 22).suffix(3) == ["20 +S14", "21 +Page", "22 +S15"])
    }

    @Test func `a rejected page overtakes the storm that was rejected before it`() {
        var scene = Self.rejected(Self.storm)
        scene.fire("Page", at: 11)
        #expect(scene.attempts(until: 25).suffix(4) == ["20 +S14", "21 +Page", "23 +Page", "25 +S15"])
    }

    @Test func `a rejected page stays ahead of resolutions that are rejected after it`() {
        var scene = Self.rejected(["A", "B"])
        for name in ["A", "B"] { scene.resolve(name, at: 50) }
        scene.fire("Page", at: 99)
        #expect(scene.attempts(until: 300).suffix(3) == ["112 +Page", "114 -A", "116 -B"])
    }

    @Test func `a queue for a pause puts a rejected page behind one that has not been tried`() {
        var scene = Self.rejected(["A"], .paced(20))
        scene.respond = { _ in .delivered(keep: nil) }
        scene.fire("B", at: 11)
        #expect(scene.attempts(until: 100) == ["10 +A", "40 +B", "60 +A"])
    }

    /// A peer sends at 15, while the attempt that this node began at 10 is in flight.
    @Test func `a pause counts from a peer's message although this node delivers later`() {
        var scene = EngineScene(.paced(20), firing: "A", "B")
        scene.respond = { $0.names == "+A" ? nil : .delivered(keep: nil) }
        scene.advance(to: 15)
        scene.turn([.log(scene.entry(at: 15, firing: "C", group: #"{}:{alertname="C"}"#))])
        let id: DeliveryID = scene.notifications[0].notification.id
        scene.turn([.delivered(DeliveryOutcome(id: id, result: .delivered(keep: nil), seconds: 5))])
        #expect(scene.attempts(until: 100) == ["10 +A", "35 +B"])
    }

    @Test func `a new alert moves its waiting group ahead of the others`() {
        var scene = Self.rejected(["A", "B", "C", "D"], Self.settings(60))
        scene.post(["alertname": "D", "host": "2"], until: 9_000)
        #expect(scene.attempts(until: 300).dropFirst(4) == ["25 +A", "85 +B", "145 +D+D", "205 +C"])
    }

    @Test func `later flushes add no attempts for what waits`() {
        var scene = Self.rejected(["A", "B", "C"])
        scene.respond = { _ in .tooFast }
        #expect(
            scene.times(of: "team", until: 250) == [10, 10] + Array(stride(from: 10, through: 250, by: 2)))
    }

    @Test func `a message that fails in another way leaves the queue for the usual backoff`() {
        var scene = Self.rejected(["A", "B"])
        scene.respond = { $0.names == "+A" && $0.attempt == 2 ? .outage : .delivered(keep: nil) }
        scene.advance(to: 13.9)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "+B", "+A", "+A"])
        #expect(scene.attempts(until: 300).dropFirst(4) == ["14 +B"])
    }

    /// The next flush is at 110. A queue for a `pause` waits as long as it is asked to.
    @Test(
        arguments: [(0, 30, [10, 40]), (0, 250, [10, 110]), (2, 250, [10, 260])] as [(Int64, Int64, [Int])])
    func `a long wait that the service asks for ends at the next flush`(
        pause: Int64, asked: Int64, times: [Int]
    ) {
        var scene = EngineScene(pause > 0 ? .paced(pause) : Self.settings(), firing: "A")
        scene.respond = { $0.attempt == 1 ? nil : .delivered(keep: nil) }
        scene.advance(to: 10)
        let id: DeliveryID = scene.notifications[0].notification.id
        scene.turn([
            .delivered(DeliveryOutcome(id: id, result: .tooFast, seconds: 0, retryAfter: .seconds(asked)))
        ])
        #expect(scene.times(of: "team", until: 300) == times)
    }

    // MARK: Escalations

    private static let fallback: Settings = settings(steps: [.to("backup", after: 5, if: .failed)])

    private static func escalated(_ scene: inout EngineScene, until end: Double) -> [String] {
        scene.advance(to: end)
        let steps = scene.notifications.filter { $0.notification.receiver == "backup" }
        return steps.map(\.notification.names).sorted()
    }

    @Test func `a rate limit is a failure only after two minutes without a success`() {
        var busy = Self.rejected(Self.storm, Self.fallback)
        #expect(Self.escalated(&busy, until: 200) == [])
        var banned = Self.rejected(["A", "B"], Self.fallback)
        banned.respond = { $0.receiver == "team" ? .tooFast : .delivered(keep: nil) }
        #expect(Self.escalated(&banned, until: 125) == [])
        #expect(Self.escalated(&banned, until: 140) == ["+A", "+B"])
    }

    @Test func `an outage fails all messages that wait`() {
        var scene = Self.rejected(Self.storm, Self.fallback)
        scene.respond = { $0.receiver == "team" ? .outage : .delivered(keep: nil) }
        #expect(Self.escalated(&scene, until: 20) == Self.storm.map { "+" + $0 })
    }

    @Test func `an earlier outage does not turn a rate limit into a failure`() {
        var scene = EngineScene(Self.fallback, firing: "A")
        scene.respond = {
            guard $0.receiver == "team" else { return .delivered(keep: nil) }
            return $0.names == "+A" ? .failed(text: "down", retry: false, reason: .serverError) : .tooFast
        }
        scene.fire("B", at: 20)
        #expect(Self.escalated(&scene, until: 60) == ["+A"])
    }

    // MARK: Other integrations, reloads and peers

    /// The emails are delivered, so the groups are flushed. The webhook's first attempts hang.
    @Test func `first attempts wait in the backlog, and the queue's attempts do not`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.attempts = 16
        var scene = EngineScene(Self.settings().withMail, options: options)
        scene.respond = {
            guard $0.integration.kind == "webhook", $0.attempt == 1 else { return .delivered(keep: nil) }
            return $0.names == "+A" ? .tooFast : nil
        }
        scene.fire("A", at: 0)
        for name in Self.storm { scene.fire(name, at: 1.5) }
        let attempts: [String] = scene.attempts(until: 12.25)
        #expect(attempts.count == 1 + 16 + 1 && attempts.last == "12 +A")
    }

    /// The queue for a `pause` waits 30 seconds after a rate limit.
    @Test(arguments: [(0, [10, 10, 12, 14]), (60, [10, 10, 12, 40])] as [(Int64, [Int])])
    func `integrations with one destination share the queue, unless one has a pause`(
        pause: Int64, times: [Int]
    ) {
        var settings = Self.settings()
        settings.receivers[0].integrations[0].destination = 1
        var second: IntegrationRef = settings.receivers[0].integrations[0]
        (second.index, second.pause) = (1, .seconds(pause))
        settings.receivers[0].integrations.append(second)
        var scene = Self.rejected(["A"], settings)
        #expect(scene.times(of: "team", until: 100) == times)
        #expect(scene.value.view().waitingCounts.map(\.kind) == ["webhook"])
    }

    /// The reload flushes the groups that wait, which ends the wait for the service.
    @Test(arguments: [(0, [11, 13, 15]), (20, [11, 31, 51])] as [(Int64, [Int])])
    func `a reload keeps the queue, unless it adds a pause`(pause: Int64, times: [Int]) {
        var scene = Self.rejected(["A", "B", "C"])
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 11)
        scene.turn([.reload(pause > 0 ? .paced(pause) : Self.settings(), generation: 1)])
        #expect(Array(scene.times(of: "team", until: 100).dropFirst(3)) == times)
    }

    @Test func `a reload that removes the pause releases what was never rejected`() {
        var scene = EngineScene(.paced(), firing: "A", "B", "C")
        scene.advance(to: 11)
        scene.turn([.reload(Self.settings(), generation: 1)])
        #expect(scene.attempts(until: 100).sorted() == ["10 +A", "11 +B", "11 +C"])
    }

    @Test func `the status says that a message waits for the rate limit`() {
        var scene = Self.rejected(["A", "B", "C"], Self.settings(200))
        scene.advance(to: 320)
        #expect(
            scene.value.view().waitingWarnings(at: scene.now.wall) == [
                "notifications to team/webhook[0] have waited more than 5m for the service's rate limit"
            ])
    }

    /// The service accepts one message in two seconds, so the peers are rejected too.
    @Test(.long, arguments: [false, true])
    func `three nodes deliver each group once, also if the first dies`(dies: Bool) {
        var scene = ClusterScene(Self.settings(), count: 3)
        var (delivered, acceptsFrom): ([String], Double) = ([], 0)
        scene.respond = { _, notification, second in
            guard second >= acceptsFrom else { return .tooFast }
            acceptsFrom = second + 1.9
            delivered.append(notification.names)
            return .delivered(keep: nil)
        }
        scene.run(to: 20)
        for name in Self.storm { scene.post(["alertname": name], until: 9_000, to: [0, 1, 2]) }
        scene.run(to: 41)
        if dies { scene.kill(0) }
        scene.run(to: 220)
        #expect(delivered.sorted() + scene.faults == Self.storm.map { "+" + $0 })
        #expect(scene.notifications.count < 4 * Self.storm.count)
    }

    /// The peer delivers a message at 45, so the first node leaves the queue to it. A first attempt at 53 makes
    /// that node the last sender again, for which the peer waits.
    @Test(arguments: [(true, 53), (false, 62)])
    func `the node that has delivered last does not wait for its peers`(delivers: Bool, next: Int) {
        var scene = ClusterScene(Self.settings(), count: 2)
        scene.respond = { node, notification, second in
            let isAccepted =
                notification.names == "+A" ? second > 52 : node == 1 || notification.names == "+Own"
            return isAccepted ? .delivered(keep: nil) : .tooFast
        }
        scene.run(to: 20)
        scene.post(["alertname": "Peer"], until: 9_000, to: [0, 1])
        scene.run(to: 30)
        scene.post(["alertname": "A"], until: 9_000, to: [0])
        scene.run(to: 43)
        if delivers { scene.post(["alertname": "Own"], until: 9_000, to: [0]) }
        scene.run(to: 100)
        let accepted = scene.notifications.filter { $0.notification.names == "+A" && $0.at > 52 }
        #expect(accepted.map { Int($0.at) } == [next])
    }
}
