import AMCore
import AMTesting
import AMText
import Testing

/// When a step is due, and whom it wakes.
struct StepTimerTests {
    // MARK: Failures

    @Test func `a later page without a response has failed after 20 seconds`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 2, if: .failed)]), firing: "A")
        scene.fire("B", at: 50)
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        #expect(scene.times(of: "backup", until: 200) == [132])
    }

    @Test func `a delivery from before the clock was set back does not end a failure`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 30, if: .failed)]), firing: "A")
        scene.advance(to: 20)
        scene.now.wall = scene.now.wall - .hours(1)
        scene.reject("team")
        scene.fire("B", at: 50)
        #expect(scene.times(of: "backup", until: 200) == [140])
    }

    @Test func `a queue that recovers does not end the failure of another integration`() {
        let settings = Settings.paced(steps: [.to("backup", after: 40, if: .failed)]).withMail
        var scene = EngineScene(settings, firing: "A", "B")
        scene.respond = {
            if $0.integration.kind == "email" { return .failed(text: "no", retry: false, reason: .other) }
            return $0.receiver == "team" && $0.names == "+A" && $0.attempt == 1
                ? .outage : .delivered(keep: nil)
        }
        #expect(scene.times(of: "backup", until: 100) == [50, 50])
    }

    /// A is rejected at 10, and is queued again at 110. Which message ends the outage depends on its length.
    @Test(arguments: [112, 116, 122, 130] as [Double])
    func `a queue that recovers does not end a failure from before its outage`(end: Double) {
        var scene = EngineScene(.paced(steps: [.to("backup", after: 150, if: .failed)]), firing: "A")
        let rejectsA = { (sent: Notification) -> DeliveryOutcome.Result? in
            sent.receiver == "team" && sent.names == "+A" ? .refused : .delivered(keep: nil)
        }
        scene.respond = rejectsA
        scene.fire("C", at: 30)
        scene.fire("B", at: 90)
        scene.respond = { $0.receiver == "team" ? .outage : .delivered(keep: nil) }
        scene.advance(to: end)
        scene.respond = rejectsA
        #expect(scene.times(of: "backup", until: 200) == [160])
    }

    @Test func `a failure in an earlier shift of the same participant does not count`() {
        var settings = Settings.onCall(
            steps: [.to("backup", after: 60, if: .failed)], route: { $0.receiver = "rota" })
        settings.receivers[3].integrations = settings.withMail.receivers[0].integrations
        var scene = EngineScene(settings, firing: "A")
        scene.reject("one/webhook[0]")
        scene.set(.override(by: "two", 50...100), at: 0)
        #expect(scene.times(of: "backup", until: 200) == [160])
    }

    @Test func `a failure that a busy node reads just after a step became due does not delay the step`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 5)]).withMail.calling("team", after: 900)
        var scene = EngineScene(settings, firing: "A")
        scene.hang("team/webhook[0]")
        scene.advance(to: 12)
        let failure = DeliveryOutcome(id: scene.notifications[0].notification.id, result: .outage, seconds: 6)
        scene.standStill(for: 4, then: [.delivered(failure)])
        #expect(scene.times(of: "backup", until: 50) == [16])
    }

    // MARK: Answers

    @Test func `a call of the last escalation does not count as a page in this one`() {
        var scene = EngineScene(Settings.onCall().calling("team", after: 30), firing: "A", "B")
        scene.acknowledge("A", 50...60)
        scene.set(SilenceDraft("B", 50...70), at: 50)
        scene.acknowledge("A", 80...900)
        #expect(scene.times(of: "call", until: 200) == [40, 190])
    }

    @Test func `a message of another route to a step's receiver does not count as a page`() {
        let settings = Settings.onCall().twoRoutes {
            $0.escalation = [.to("all", after: 150)]
            ($1.receiver, $1.groupInterval) = ("all", .seconds(20))
        }
        var scene = EngineScene(settings, firing: "A")
        scene.fire("B", at: 20)
        scene.acknowledge("A", 50...900)
        let steps = scene.pages(until: 300).filter { $0.hasSuffix("not acknowledged") }
        #expect(steps == ["260 all ~A+B not acknowledged"])
    }

    @Test func `an older acknowledgement does not answer a page that a restart has interrupted`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.acknowledge("A", 20...900)
        scene.fire("B", at: 50)
        scene.hang("team")
        scene.advance(to: 115)
        scene.restart(after: 10)
        #expect(scene.times(of: "backup", until: 300) == [260])
    }

    @Test(arguments: [false, true])
    func `the timer keeps running for a new alert while no page has arrived since it started`(hangs: Bool) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.acknowledge("A", 20...900)
        scene.fire("B", at: 50)
        if hangs { scene.hang("team") } else { scene.reject("team") }
        scene.fire("C", at: 112)
        scene.set(SilenceDraft("B", 115...900), at: 115)
        #expect(scene.times(of: "backup", until: 300) == [260])
    }

    @Test func `the timer keeps running for an unmuted alert if the paged ones resolve unanswered`() {
        var scene = EngineScene(Settings.onCall().calling("team", after: 250), firing: "A", "B")
        scene.set(SilenceDraft("B", 20...120), at: 20)
        scene.fire("C", at: 50)
        for name in ["A", "C"] { scene.resolve(name, at: 130) }
        #expect(scene.times(of: "call", until: 300) == [260])
    }

    /// After the pause, the timer starts again at 265 without a page, and B is first paged at 335.
    @Test func `an acknowledgement stops the timer although the page of a step hangs`() {
        let steps: [EscalationStep] = [.to("backup", after: 60), .to("all", after: 100)]
        var scene = EngineScene(.onCall(steps: steps, route: { $0.groupInterval = .hours(1) }), firing: "A")
        scene.hang("backup")
        scene.resolve("A", at: 50)
        scene.standStill(for: 200)
        scene.fire("A", at: 265)
        scene.fire("B", at: 330)
        scene.acknowledge("A", 335...900)
        #expect(scene.times(of: "all", until: 450) == [435])
    }

    /// Only the second node has B, and waits from 130 to 145 to page for it.
    @Test func `a page that waits for the node's position does not keep the timer running`() {
        var scene = ClusterScene(.onCall(steps: [.to("backup", after: 150)]), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 60)
        scene.post(["alertname": "B"], until: 9_000, to: [1])
        scene.run(to: 135)
        scene.turn(
            1, [.setSilence(SilenceDraft("A", 135...900, SilenceDraft.acknowledging), scene.request())])
        #expect(scene.times(of: "backup", until: 320) == [310])
    }

    @Test func `an acknowledgement of all alerts that arrives after its end starts the timer again`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 250)]), firing: "A", "B")
        scene.acknowledge("A", 50...100)
        scene.merge(SilenceDraft("A|B", 120...150, SilenceDraft.acknowledging, id: "a"), at: 210, delay: 90)
        #expect(scene.times(of: "backup", until: 500) == [460])
    }

    // MARK: Queues

    /// The queue's turn for B comes at 30, and the steps are due at 32.
    @Test func `a step is on time if a busy node serves a queue first, while another integration hangs`() {
        var scene = EngineScene(Settings.paced(steps: [.to("backup", after: 22)]).withMail, firing: "A", "B")
        scene.hang("team/email[0]")
        scene.advance(to: 25)
        scene.standStill(for: 10)
        #expect(scene.times(of: "backup", until: 60) == [35, 35])
    }

    @Test func `an acknowledgement at a queue's turn ends the retries of the other integrations`() {
        var scene = EngineScene(Settings.paced(steps: [.to("backup", after: 900)]).withMail, firing: "A", "B")
        scene.respond = {
            $0.integration.kind == "email" && $0.names == "+B" ? .outage : .delivered(keep: nil)
        }
        scene.advance(to: 29.9)
        let draft = SilenceDraft("B", 30...900, SilenceDraft.acknowledging)
        scene.standStill(for: 0.2, then: [.setSilence(draft, scene.request())])
        #expect(scene.pages(until: 100, after: 31) == [])
    }

    @Test func `the end of an inhibition at a queue's turn pages the other integrations too`() throws {
        var settings = Settings.paced(steps: [.to("backup", after: 900)]).withMail
        (settings.route.groupBy, settings.inhibitRules) = (
            .names(["team"]), [try InhibitRule("S", inhibits: "C")]
        )
        var scene = EngineScene(settings, firing: "A")
        scene.set(SilenceDraft("S", 0...900), at: 0)
        scene.post(["alertname": "S"], until: 29.5)
        scene.advance(to: 1)
        for name in ["B", "C"] { scene.post(["alertname": name, "team": "2"], until: 9_000) }
        #expect(scene.times(of: "email", until: 100) == [10, 11, 30])
    }

    // MARK: Escalate now

    @Test
    func `after the notice of an acknowledgement, a request pages the step after the one that was sent`() {
        let steps: [EscalationStep] = [.to("backup", after: 30), .to("all", after: 900)]
        var scene = EngineScene(.onCall(steps: steps) { $0.notifyAcknowledged = true }, firing: "A")
        scene.acknowledge("A", 60...5_000)
        #expect(scene.escalate(at: 100) == "Escalated to all")
        #expect(scene.times(of: "all", until: 200) == [100])
    }

    @Test func `a request leaves the time of a step that was due before it`() {
        let steps: [EscalationStep] = [.to("backup", after: 30), .to("all", after: 900)]
        var scene = EngineScene(Settings.onCall(steps: steps).calling("backup", after: 100), firing: "A")
        scene.escalate(at: 100)
        #expect(scene.times(of: "call", until: 250) == [140])
    }

    @Test(
        arguments: [
            ("nothing", nil), ("new", 150), ("silenced", nil), ("acknowledged", nil), ("resolved", nil),
            ("freed", 200), ("escalated", 300),
        ] as [(String, Int?)])
    func `the step to whoever escalates waits for a new alert or the end of an acknowledgement`(
        what: String, second: Int?
    ) {
        let steps: [EscalationStep] = [.to("backup", after: 600), .to("all", after: 900)]
        var settings = Settings.onCall(steps: steps)
        settings.receiversByUser = [ByteKey("backup"): "backup"]
        var scene = EngineScene(settings, firing: "A", "C")
        if what == "freed" { scene.acknowledge("C", 20...200) }
        if what == "escalated" {
            scene.acknowledge("A", 20...300)
            scene.acknowledge("C", 20...5_000)
        }
        #expect(scene.escalate(by: "backup", at: 50) == "Escalated to all")
        if ["new", "silenced", "acknowledged", "resolved"].contains(what) { scene.fire("B", at: 60) }
        if what == "silenced" { scene.set(SilenceDraft("B", 70...900), at: 70) }
        if what == "acknowledged" { scene.acknowledge("B", 70...900) }
        if what == "resolved" { scene.resolve("B", at: 70) }
        #expect(scene.times(of: "backup", until: 320).first == second)
    }

    @Test func `a request wins over an acknowledgement from a peer whose clock is ahead`() throws {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 600)]), firing: "A")
        scene.merge(SilenceDraft("A", 20...900, SilenceDraft.acknowledging, id: "a"), at: 20, delay: -5)
        #expect(scene.escalate(at: 22) == "Escalated to backup")
        #expect(try #require(scene.disk.silences["a"]).updatedAt > scene.wall(25))
    }

    @Test func `a peer's earlier edit of the acknowledgement does not undo a request`() {
        let steps: [EscalationStep] = [.to("backup", after: 100), .to("all", after: 200)]
        var scene = EngineScene(.onCall(steps: steps), firing: "A")
        let id = scene.acknowledge("A", 20...900)
        scene.escalate(at: 50)
        scene.merge(SilenceDraft("A", 20...950, SilenceDraft.acknowledging, id: id), at: 55, delay: 10)
        #expect(scene.times(of: "all", until: 260) == [250])
    }

    @Test func `a request does not bring forward the step of the next escalation`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 100)], route: { $0.receiver = "nobody" })
        var scene = EngineScene(settings, firing: "A")
        scene.escalate(at: 20)
        scene.acknowledge("A", 30...60)
        #expect(scene.times(of: "backup", until: 170) == [20, 160])
    }

    // MARK: Mutes

    @Test func `after a time interval, the steps of an escalated alert start again`() {
        let steps: [EscalationStep] = [.to("backup", after: 100), .to("all", after: 200)]
        var scene = EngineScene(Settings.onCall(steps: steps).withBreak, firing: "A")
        scene.acknowledge("A", 20...5_000)
        scene.escalate(at: 50)
        #expect(scene.times(of: "all", until: 520) == [500])
    }

    /// Nothing records the end of these mutes, so the node may notice it only at its next flush.
    @Test(arguments: [false, true])
    func `after a time interval or an inhibition, a delayed integration waits anew`(isInhibited: Bool) throws
    {
        var settings = Settings.onCall(route: { $0.groupBy = .names(["alertname"]) }).calling(
            "team", after: 150)
        if isInhibited { settings.inhibitRules = [try InhibitRule("S", inhibits: "A")] }
        var scene = EngineScene(isInhibited ? settings : settings.withBreak, firing: "A")
        scene.advance(to: 60)
        scene.post(["alertname": "S"], until: 300)
        scene.acknowledge("S", 60...900)
        let calls = scene.times(of: "call", until: 500)
        #expect(calls.map((450...460).contains) == [true], "\(calls)")
    }

    @Test func `an alert whose acknowledgement has ended keeps the count, even if its page fails`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 250)]), firing: "A", "B")
        scene.acknowledge("A", 50...100)
        scene.reject("team")
        scene.resolve("B", at: 150)
        #expect(scene.times(of: "backup", until: 300) == [260])
    }

    @Test(arguments: [false, true])
    func `an alert that no message had gets its own count, even if it is old or an integration fails`(
        fails: Bool
    ) {
        var scene = EngineScene(Settings.onCall(steps: [.to("backup", after: 80)]).withMail, firing: "A")
        if fails { scene.reject("team/webhook[0]") }
        scene.advance(to: 20)
        scene.post(["alertname": "B"], from: 0, until: 9_000)
        scene.acknowledge("A", 30...9_000)
        #expect(scene.times(of: "backup", until: 200) == [190])
    }

    // MARK: Two senders

    @Test func `a short resolution does not move the steps of a second incident whose page has failed`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.resolve("A", at: 20)
        scene.fire("A", at: 150)
        scene.reject("team")
        scene.resolve("A", at: 170)
        scene.advance(to: 175)
        scene.post(["alertname": "A"], from: 150, until: 9_000)
        #expect(scene.times(of: "backup", until: 450) == [310])
    }

    /// B keeps the group alive. At 110, the flush that reports the end is the first to notice it.
    @Test(arguments: [105.0, 110])
    func `an alert that a sender repeats after its resolved notification starts the steps again`(end: Double)
    {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "B")
        scene.set(SilenceDraft("B", 0...5_000), at: 0)
        scene.post(["alertname": "A"], until: end)
        scene.advance(to: 120)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "backup", until: 400) == [360])
    }

    @Test func `a short resolution does not move the steps if only a step's receiver was told of it`() {
        let steps: [EscalationStep] = [.to("backup", after: 30), .to("all", after: 250)]
        var scene = EngineScene(.onCall(steps: steps), firing: "A", "B")
        scene.reject("team")
        scene.set(SilenceDraft("B", 0...900), at: 0)
        scene.resolve("A", at: 100)
        scene.advance(to: 150)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "all", until: 300) == [260])
    }

    @Test func `a peer's page during a short resolution does not move the steps`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.reject("team")
        scene.resolve("A", at: 50)
        scene.advance(to: 55)
        scene.turn([.log(scene.entry(at: 55, firing: "A"))])
        scene.advance(to: 60)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "backup", until: 250) == [160])
    }

    // MARK: Notices

    @Test func `only a notice waits for the previous one`() {
        let settings = Settings.onCall(
            integration: { $0.notifyAcknowledged = true }, route: { $0.groupInterval = .seconds(2) })
        var scene = EngineScene(settings, firing: "A")
        scene.fire("B", at: 11)
        scene.fire("C", at: 13)
        scene.acknowledge("A", 15...900)
        #expect(scene.times(of: "team", until: 30) == [10, 12, 14, 15])
    }

    @Test func `a silence causes no notice during a time interval`() {
        var scene = EngineScene(Settings.onCall { $0.notifySilenced = true }.withBreak, firing: "A")
        scene.set(SilenceDraft("A", 100...900), at: 100)
        #expect(scene.pages(until: 290) == [])
    }

    @Test func `of two pending silences, the one that begins first is announced on time`() {
        var scene = EngineScene(.onCall { $0.notifySilenced = true }, firing: "A")
        for start in [500, 50] as [Int64] { scene.set(SilenceDraft("A", start...900), at: 20) }
        #expect(scene.pages(until: 100) == ["50 team +A silenced"])
    }

    @Test func `a peer's silence that arrives after a later one is announced at once`() {
        var scene = EngineScene(.onCall { $0.notifySilenced = true }, firing: "A", "B")
        scene.set(SilenceDraft("B", 50...900), at: 50)
        scene.merge(SilenceDraft("A", 45...900, id: "a"), at: 70, delay: 25)
        #expect(scene.times(of: "team", until: 100) == [10, 50, 70])
    }

    @Test func `the end of a silence pages at once, even just after its notice`() {
        let settings = Settings.onCall(
            integration: { $0.notifySilenced = true }, route: { $0.notifyWhenUnmuted = true })
        var scene = EngineScene(settings, firing: "A")
        let id = scene.set(SilenceDraft("A", 50...900), at: 50)
        scene.expire(id, at: 50.5)
        #expect(scene.pages(until: 100) == ["50 team +A silenced", "50 team +A no longer muted"])
    }

    @Test func `an override from a peer causes its handover notice at once`() {
        var scene = EngineScene(
            .onCall(integration: { $0.notifyHandover = true }, route: { $0.receiver = "rota" }))
        scene.turn([.wake])
        scene.merge(.override(by: "two", 100...200, id: "a"), at: 100)
        #expect(scene.times(of: "two", until: 150) == [100])
    }
}
