import AMCore
import AMText
import Testing

struct PauseTests {
    @Test func `groups wait in order, beyond the deadline of their flush, and nothing fails`() {
        var scene = EngineScene(.paced(70), firing: "A", "B", "C")
        scene.fire("D", at: 300)
        #expect(scene.attempts(until: 500) == ["10 +A", "80 +B", "150 +C", "310 +D"])
        #expect(scene.logs.allSatisfy { $0.level < .warn })
        #expect(scene.value.counters.notifications.values.map(\.notifications) == [4])
    }

    @Test func `other integrations neither wait nor hear of a change before its flush`() {
        var scene = EngineScene(.paced().withMail, firing: "A", "B")
        scene.resolve("B", at: 20)
        #expect(scene.attempts(until: 300) == ["10 +A", "30 -B"])
        #expect(scene.attempts(until: 300, of: "team/email[0]") == ["10 +A", "10 +B", "110 -B"])
        #expect(scene.disk.groups.count == 1)
    }

    @Test(arguments: [nil, .outage] as [DeliveryOutcome.Result?])
    func `an integration that hangs or fails does not hold up the queue`(mail: DeliveryOutcome.Result?) {
        var scene = EngineScene(.paced().withMail, firing: "A", "B", "C")
        scene.respond = { $0.integration.kind == "email" ? mail : .delivered(keep: nil) }
        #expect(scene.attempts(until: 400) == ["10 +A", "30 +B", "50 +C"])
    }

    @Test(arguments: [(1, "50 +B"), (2, "10 +B")] as [(UInt64, String)])
    func `receivers with one destination share the longest pause`(destination: UInt64, sent: String) throws {
        var settings = Settings.paced { $0.destination = 1 }
        settings.receivers[1].integrations[0].pause = .seconds(40)
        settings.receivers[1].integrations[0].destination = destination
        var child = settings.route
        (child.receiver, child.matchers) = (
            "backup", [try Matcher(name: "alertname", op: .equal, value: "B")]
        )
        settings.route.children = [child]
        var scene = EngineScene(settings, firing: "A", "B")
        #expect(scene.attempts(until: 100, of: "backup/webhook[0]") == [sent])
    }

    @Test func `new firing alerts come before ends`() {
        var scene = EngineScene(.paced(), firing: "A", "B", "C")
        for name in ["A", "B", "C"] { scene.resolve(name, at: 60) }
        scene.fire("D", at: 105)
        #expect(scene.attempts(until: 300).dropFirst(3) == ["110 -A", "130 +D", "150 -B", "170 -C"])
        #expect(scene.disk.groups.count == 1)
    }

    @Test func `a resolved notification leaves although new alerts never stop`() {
        var scene = EngineScene(.paced(), firing: "A")
        scene.resolve("A", at: 20)
        for i in 0..<100 { scene.fire("N\(i)", at: 21 + 15 * Double(i)) }
        #expect(scene.attempts(until: 1_600).contains { $0.hasSuffix("-A") })
    }

    @Test(arguments: [SilenceDraft.acknowledging, [:]])
    func `what is silenced or acknowledged meanwhile costs no pause`(annotations: LabelSet) {
        var scene = EngineScene(.paced(), firing: "A", "B", "C")
        scene.set(SilenceDraft("B", 20...900, annotations), at: 20)
        #expect(scene.attempts(until: 300) == ["10 +A", "30 +C"])
        #expect(scene.disk.groups.values.allSatisfy { $0.missed.isEmpty && !$0.isFlushing })
    }

    @Test(arguments: [true, false]) func `an alert that ends while it waits`(sendResolved: Bool) {
        var scene = EngineScene(.paced(150) { $0.sendResolved = sendResolved }, firing: "A", "B", "C")
        scene.resolve("B", at: 20)
        #expect(scene.attempts(until: 600).dropFirst() == (sendResolved ? ["160 -B", "310 +C"] : ["160 +C"]))
        #expect(scene.disk.groups.count == 2)
    }

    @Test func `a resolved notification that is only logged neither waits nor counts`() {
        var scene = EngineScene(.paced { $0.sendResolved = false }, firing: "A")
        scene.resolve("A", at: 20)
        scene.fire("B", at: 105)
        #expect(scene.attempts(until: 200) == ["10 +A", "115 +B"])
    }

    @Test(
        arguments: [(20, .outage, 25), (5, .outage, 15), (5, .tooFast, 40)]
            as [(Int64, DeliveryOutcome.Result, Int64)])
    func `a failure slows the queue and goes last`(
        pause: Int64, result: DeliveryOutcome.Result, next: Int64
    ) {
        var scene = EngineScene(.paced(pause), firing: "A", "B")
        scene.failOnce("A", with: result)
        #expect(scene.attempts(until: 100) == ["10 +A", "\(next) +B", "\(next + pause) +A"])
        #expect(scene.notifications.last?.notification.firstFlushedAt == scene.wall(10))
    }

    @Test func `the queue waits as long as the service asks`() throws {
        var scene = EngineScene(.paced(5), firing: "A", "B")
        scene.respond = { $0.names == "+A" && $0.attempt == 1 ? nil : .delivered(keep: nil) }
        scene.advance(to: 11)
        let id = try #require(scene.notifications.first?.notification.id)
        scene.turn([
            .delivered(DeliveryOutcome(id: id, result: .tooFast, seconds: 1, retryAfter: .seconds(50)))
        ])
        #expect(scene.attempts(until: 100) == ["10 +A", "61 +B", "66 +A"])
    }

    @Test func `a notification that keeps failing is counted at each flush`() {
        var scene = EngineScene(.paced(), firing: "A")
        scene.respond = { _ in .outage }
        scene.advance(to: 250)
        #expect(scene.value.counters.notifications.values.map(\.failed) == [[.serverError: 2]])
    }

    @Test func `after a restart the groups enter the queue at once, and the pause goes on`() {
        var scene = EngineScene(.paced(), firing: "A", "B", "C")
        scene.resolve("C", at: 15)
        scene.restart(after: 2)
        #expect(scene.attempts(until: 300) == ["10 +A", "30 +B", "50 -C"])
    }

    @Test(
        arguments: [(30, ["40 +B", "70 +C"]), (7, ["17 +B", "24 +C"]), (0, ["15 +B", "15 +C"])]
            as [(Int64, [String])])
    func `a reload keeps the order, or sends at once`(pause: Int64, expected: [String]) {
        var scene = EngineScene(.paced(), firing: "A", "B", "C")
        scene.advance(to: 15)
        scene.turn([.reload(.paced(pause), generation: 1)])
        #expect(scene.attempts(until: 300).dropFirst() == expected[...])
    }

    @Test func `a reload that regroups loses no alert that waits`() {
        var scene = EngineScene(.paced(), firing: "A", "B", "C")
        scene.advance(to: 15)
        var settings = Settings.paced()
        settings.route.groupBy = .names([])
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.attempts(until: 300) == ["10 +A", "30 +A+B+C"])
    }

    /// `team` has two webhooks, with these pauses and destinations.
    private static func twoHooks(_ pauses: [Int64], to destinations: [UInt64]) -> Settings {
        var settings = Settings.paced()
        settings.receivers[0].integrations = (0..<2).map { index in
            var hook = settings.receivers[0].integrations[0]
            (hook.index, hook.pause, hook.destination) = (index, .seconds(pauses[index]), destinations[index])
            return hook
        }
        return settings
    }

    @Test func `the queues of one receiver do not disturb each other`() {
        var scene = EngineScene(Self.twoHooks([20, 30], to: [1, 2]), firing: "A", "B", "C")
        #expect(scene.attempts(until: 100) == ["10 +A", "30 +B", "50 +C"])
        #expect(scene.attempts(until: 100, of: "team/webhook[1]") == ["10 +A", "40 +B", "70 +C"])
    }

    @Test func `a reload that joins two queues loses nothing, and the longer pause applies`() {
        var scene = EngineScene(Self.twoHooks([20, 10], to: [1, 2]), firing: "A", "B", "C")
        scene.advance(to: 15)
        scene.turn([.reload(Self.twoHooks([20, 10], to: [1, 1]), generation: 1)])
        #expect(scene.attempts(until: 100) == ["10 +A", "30 +B", "50 +C"])
        #expect(scene.attempts(until: 100, of: "team/webhook[1]") == ["10 +A", "70 +B", "90 +C"])
    }

    /// The queue is due at 30, after the move or during it. The hanging email keeps the emptied group alive.
    @Test(arguments: [15, 29.99])
    func `alerts that a reload moves away are not sent by their former queue, and do not block it`(
        second: Double
    ) throws {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.slice = 1
        var scene = EngineScene(.paced().withMail, options: options)
        scene.respond = { $0.integration.kind == "email" ? nil : .delivered(keep: nil) }
        for (i, name) in "ABBBBC".enumerated() {
            scene.post(["alertname": "\(name)", "i": "\(i)"], until: 900)
        }
        scene.advance(to: second)
        var (settings, child) = (scene.value.settings, scene.value.settings.route)
        child.receiver = "backup"
        child.matchers = [try Matcher(name: "alertname", op: .equal, value: "B")]
        settings.route.children = [child]
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.attempts(until: 35).map { $0.dropFirst(3) } == ["+A", "+C"])
    }

    @Test func `a group that is due together with the queue does not overtake it`() {
        var scene = EngineScene(.paced(), firing: "A", "B")
        scene.fire("C", at: 19)
        scene.standStill(for: 26)
        #expect(scene.attempts(until: 100) == ["10 +A", "45 +B", "65 +C"])
    }

    @Test func `a page that replaces a waiting notice is urgent`() {
        var scene = EngineScene(.paced(100) { $0.notifyAcknowledged = true }, firing: "A")
        scene.acknowledge("A", 20...60)
        scene.fire("B", at: 65)
        #expect(scene.attempts(until: 220) == ["10 +A", "110 +A", "210 +B"])
    }

    @Test func `the failure of an earlier attempt does not shorten the wait that the service asks for`() {
        var scene = EngineScene(.paced(5), firing: "A", "B")
        scene.respond = { _ in nil }
        scene.advance(to: 16)
        let ids = scene.notifications.map(\.notification.id)
        scene.turn([
            .delivered(DeliveryOutcome(id: ids[1], result: .tooFast, seconds: 1, retryAfter: .seconds(50))),
            .delivered(DeliveryOutcome(id: ids[0], result: .outage, seconds: 6)),
        ])
        #expect(scene.attempts(until: 70) == ["10 +A", "15 +B", "66 +B"])
    }

    @Test(arguments: [false, true])
    func `a failed page that a silence takes out of the queue is reported only with notify_missed`(
        notifyMissed: Bool
    ) {
        var scene = EngineScene(.paced { $0.notifyMissed = notifyMissed }, firing: "A")
        scene.failOnce("A")
        scene.set(SilenceDraft("A", 20...150), at: 20)
        scene.resolve("A", at: 160)
        #expect(scene.attempts(until: 300).dropFirst() == (notifyMissed ? ["210 -A"] : []))
    }

    @Test func `a silenced group leaves the queue at its next flush`() {
        var scene = EngineScene(.paced(400), firing: "A", "B", "C")
        scene.set(SilenceDraft("B", 20...900), at: 20)
        scene.advance(to: 110)
        #expect(scene.value.view().waitingCounts.map(\.count) == [1])
    }

    @Test func `readers see the positions`() {
        var scene = EngineScene(.paced(400), firing: "A", "B", "C")
        scene.advance(to: 300)
        let view = scene.value.view()
        #expect(view.waitingCounts.map { "\($0.kind) \($0.count)" } == ["webhook 2"])
        #expect(view.explain(2, at: scene.wall(300)).flatMap(\.waiting).map(\.position) == [2])
        #expect(view.waitingWarnings(at: scene.wall(300)) == [])
        #expect(
            view.waitingWarnings(at: scene.wall(311)) == [
                "notifications to team/webhook[0] have waited more than 5m for its pause of 6m40s"
            ])
    }
}
