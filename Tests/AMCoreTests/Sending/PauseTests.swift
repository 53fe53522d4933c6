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

    @Test(arguments: [(30, ["40 +B", "70 +C"]), (0, ["15 +B", "15 +C"])] as [(Int64, [String])])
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
