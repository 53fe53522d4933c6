import AMCore
import AMText
import Testing

/// Who is notified while overrides begin and end.
struct OverrideTests {
    private static let steps: [EscalationStep] = [
        .to("second", after: 50), .to("all", after: 150), .to("backup", after: 250),
    ]

    @Test(arguments: [20.0, 40], [false, true])
    func
        `start and end page at once, and any stand-in gets the resolved notification`(
            postedAt: Double, restarts: Bool
        )
    {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.set(.override(by: "team", 40...70), at: postedAt)
        for second in restarts ? [postedAt + 1, 80] : [] {
            scene.advance(to: second)
            scene.restart()
        }
        scene.resolve("A", at: 100)
        let flush = restarts ? 110 : 170
        #expect(
            scene.pages(until: 290) == [
                "40 team +A first notification", "70 one +A first notification",
                "\(flush) one -A all alerts resolved", "\(flush) team -A all alerts resolved",
            ])
    }

    @Test func `an early end is a handover`() {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.expire(scene.set(.override(by: "two", 40...9_000), at: 40), at: 60)
        #expect(scene.pages(until: 290) == ["40 two +A first notification", "60 one +A first notification"])
    }

    @Test(arguments: [
        (SilenceDraft.override(by: "all", 59...9_000, id: "a"), "61 all +A+B first notification"),
        (.override(by: "team", 20...59, id: "b"), "61 one +A+B first notification"),
    ])
    func `a change at a peer pages at once, although a step has come due while it was on its way`(
        change: SilenceDraft, page: String
    ) {
        var scene = EngineScene(.rotating(steps: Self.steps), firing: "A", "B")
        scene.merge(.override(by: "team", 20...9_000, id: "b"), at: 20)
        scene.merge(change, at: 61, delay: 2)
        #expect(scene.pages(until: 100, after: 60) == [page])
    }

    @Test func `a start that fell into a downtime pages when the node is back`() {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.set(.override(by: "two", 40...9_000), at: 20)
        scene.restart(after: 30)
        #expect(scene.pages(until: 290) == ["50 two +A first notification"])
    }

    @Test func `nobody is paged for what is acknowledged, or when the participant stays the same`() {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.set(.override(by: "one", 20...30), at: 20)
        scene.acknowledge("A", 40...9_000)
        scene.set(.override(by: "two", 50...60), at: 50)
        #expect(scene.pages(until: 290) == [])
    }

    @Test func `steps keep their times, and one that is due follows an override at once`() {
        var scene = EngineScene(.rotating(steps: Self.steps), firing: "A")
        scene.set(.override(by: "team", 30...40), at: 30)
        scene.set(.override(by: "team", of: "second", 80...9_000), at: 80)
        #expect(
            scene.pages(until: 290) == [
                "30 team +A first notification", "40 one +A first notification", "60 two +A not acknowledged",
                "80 team +A first notification", "160 all +A not acknowledged",
                "260 backup +A not acknowledged",
            ])
    }

    @Test(arguments: [
        SilenceDraft.override(by: "two", 0...9_000), .override(by: "one", of: "second", 0...9_000),
        // The stand-in was paged, and has handed back before the step.
        .override(by: "two", 0...30),
    ])
    func `if the backup is the same person, the next step takes its time and later ones keep theirs`(
        draft: SilenceDraft
    ) {
        var scene = EngineScene(.rotating(steps: Self.steps), firing: "A")
        scene.set(draft, at: 0)
        scene.advance(to: 35)
        #expect(scene.forecast.steps.prefix(2).map(\.dueAt) == [60, 260].map(scene.wall))
        #expect(
            scene.pages(until: 290, after: 30) == [
                "60 all +A not acknowledged", "260 backup +A not acknowledged",
            ])
    }

    @Test func `a step with another condition keeps its time`() {
        let steps: [EscalationStep] = [.to("second", after: 50), .to("all", after: 150, if: .failed)]
        var scene = EngineScene(.rotating(steps: steps), firing: "A")
        scene.respond = {
            $0.receiver == "two" ? .failed(text: "down", retry: false, reason: .other) : .delivered(keep: nil)
        }
        scene.set(.override(by: "two", 0...9_000), at: 0)
        #expect(scene.pages(until: 200).first { $0.contains("all") }?.hasPrefix("160 ") == true)
    }

    @Test func `a step that the file itself spends brings no other forward`() {
        var scene = EngineScene(
            .rotating(steps: [.to("one", after: 50), .to("all", after: 150)]), firing: "A")
        scene.set(.override(by: "team", of: "second", 0...9_000), at: 0)
        #expect(scene.pages(until: 290) == ["160 all +A not acknowledged"])
    }

    @Test func `an override for a person takes their shifts everywhere, also those that they took over`() {
        var scene = EngineScene(.rotating(steps: Self.steps))
        scene.set(.override(by: "two", of: nil, for: "one", 0...400), at: 0)
        scene.set(.override(by: "team", for: "two", 10...400), at: 0)
        #expect(scene.participants(at: 0, 299, 300, 400) == ["two", "team", "team", "two"])
        #expect(scene.participants(of: "second", at: 0, 300, 400) == ["two", "two", "one"])
    }

    @Test(arguments: [0, 30] as [Int64], ["two", "team"])
    func `the shift of a stand-in who is away goes on, whichever override starts first`(
        awayFrom: Int64, standIn: String
    ) {
        var scene = EngineScene(.rotating(steps: Self.steps))
        scene.set(.override(by: "all", of: nil, for: standIn, awayFrom...100), at: 0)
        scene.set(.override(by: standIn, 20...200), at: 0)
        scene.restart()
        #expect(scene.participants(at: 10, 30, 100, 200) == ["one", "all", standIn, "one"])
    }

    @Test func `the substitute of a stand-in is paged at once`() {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.set(.override(by: "two", 20...9_000), at: 20)
        scene.set(.override(by: "team", of: nil, for: "two", 40...9_000), at: 40)
        #expect(scene.pages(until: 100) == ["20 two +A first notification", "40 team +A first notification"])
    }

    @Test(arguments: [["one", "two"], ["one", "two", "team"]])
    func `overrides that lead back to the same person are a swap`(ring: [String]) {
        var scene = EngineScene(.rotating())
        for (i, person) in ring.enumerated() {
            scene.set(.override(by: ring[(i + 1) % ring.count], of: nil, for: person, Int64(i)...200), at: 0)
        }
        #expect(scene.participants(at: 50) == ["two"])
        #expect(scene.participants(of: "second", at: 50) == [ring[2 % ring.count]])
    }

    @Test func `the later start wins, then the greater id`() {
        var scene = EngineScene(.rotating())
        scene.merge(.override(by: "two", 20...90, id: "b"), at: 0)
        scene.merge(.override(by: "team", 20...90, id: "a"), at: 0)
        scene.merge(.override(by: "one", 40...50, id: "0"), at: 0)
        #expect(scene.participants(at: 20, 40, 50) == ["two", "one", "two"])
    }

    @Test func `a shift goes on through overrides, while periods end with them`() throws {
        var scene = EngineScene(.rotating())
        scene.set(.override(by: "two", 100...400), at: 0)
        let schedule = try #require(scene.value.view().settings.schedule(named: "rota"))
        let moment = scene.wall(500_000)
        #expect(schedule.lastHandover(after: scene.wall(0), until: moment) == scene.wall(100))
        #expect(
            schedule.handover(after: moment, until: scene.wall(1_000_000)) == scene.wall(300 + 7 * 86_400))
        let periods = schedule.periods(from: scene.wall(100), to: scene.wall(500))
        #expect(periods.map(\.startsAt) == [100, 300, 400].map(scene.wall))
        #expect(periods.map(\.cover?.replaces) == ["one", "two", nil])
    }

    @Test(arguments: [false, true]) func `it mutes no alert that has its labels`(isAlertFirst: Bool) {
        var scene = EngineScene(.rotating())
        let labels: LabelSet = ["alertname": "A", "amserver_on_call": "rota"]
        if isAlertFirst { scene.post(labels) }
        scene.set(.override(by: "two", 0...9_000), at: 0)
        scene.post(labels)
        #expect(scene.pages(until: 100, after: 0) == ["10 two +A first notification"])
    }

    @Test func `an ended override is forgotten with its silence`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.retention = .minutes(1)
        var scene = EngineScene(.rotating(), options: options)
        scene.set(.override(by: "team", 0...10), at: 0)
        scene.advance(to: 2_000)
        #expect(scene.participants(at: 5) == ["one"])
        #expect(scene.value.view().routes.entries[0].recipients.map(\.name) == ["rota", "two", "one"])
    }

    @Test func `one node of a cluster pages the stand-in, whichever got the post`() {
        var scene = ClusterScene(.rotating(), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 60)
        scene.turn(1, [.setSilence(.override(by: "team", 60...100), scene.request())])
        scene.run(to: 250)
        let pages = scene.notifications.map {
            "\(Int($0.at)) \(ClusterScene.name($0.node)) \($0.notification.receiver)"
        }
        #expect(pages + scene.faults == ["30 a one", "60 a team", "100 a one"])
    }
}
