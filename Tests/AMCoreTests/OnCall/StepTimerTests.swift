import AMCore
import AMTesting
import AMText
import Testing

extension Settings {
    /// The same, with a call of `receiver` that waits this long.
    fileprivate func calling(_ receiver: String, after seconds: Int64) -> Settings {
        var (settings, call) = (self, IntegrationRef(kind: "call", index: 0, sendResolved: false))
        call.after = .seconds(seconds)
        for i in receivers.indices where receivers[i].name == receiver {
            settings.receivers[i].integrations.append(call)
        }
        return settings
    }

    /// The same, muted from second 60 to 300.
    fileprivate var withBreak: Settings {
        var (settings, minutes) = (self, TimeInterval())
        minutes.times = [.init(begin: 481, end: 485)]
        settings.timeIntervals = [NamedTimeInterval(name: "break", elements: [minutes])]
        settings.route.muteTimeIntervals = ["break"]
        return settings
    }

    /// The same, with two child routes that take every alert.
    fileprivate func twoRoutes(_ change: (inout Route, inout Route) -> Void) -> Settings {
        var (settings, first, second) = (self, route, route)
        first.continues = true
        change(&first, &second)
        settings.route.children = [first, second]
        return settings
    }
}

extension EngineScene {
    /// Advances the time. Returns the seconds of the attempts to notify a receiver or an integration.
    fileprivate mutating func times(of name: String, until end: Double) -> [Int] {
        advance(to: end)
        return notifications.filter { [$1.receiver, $1.integration.kind].contains(name) }.map { Int($0.at) }
    }

    fileprivate mutating func mergeLog(of peer: EngineScene) {
        let state = ClusterSnapshot(silences: [], entries: Array(peer.disk.logEntries.values))
        turn([.mesh(PeerState(decoding: state.encoded()), isJoin: true)])
    }

    fileprivate mutating func hang(_ name: String) {
        respond = { [$0.receiver, IntegrationID($0).name].contains(name) ? nil : .delivered(keep: nil) }
    }

    fileprivate mutating func reject(_ name: String) {
        respond = {
            [$0.receiver, IntegrationID($0).name].contains(name)
                ? .failed(text: "no", retry: false, reason: .clientError) : .delivered(keep: nil)
        }
    }
}

extension ClusterScene {
    /// Advances the time. Returns the seconds of all nodes' attempts to notify a receiver.
    fileprivate mutating func times(of name: String, until end: Double) -> [Int] {
        run(to: end)
        return notifications.filter { $0.notification.receiver == name }.map { Int($0.at) }
    }
}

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

    /// The timer starts again at 65 without a page, and B is first paged at 135.
    @Test func `an acknowledgement stops the timer although the page of a step hangs`() {
        var scene = EngineScene(
            .onCall(steps: [.to("backup", after: 60), .to("all", after: 100)]), firing: "A")
        scene.hang("backup")
        scene.resolve("A", at: 50)
        scene.fire("A", at: 65)
        scene.fire("B", at: 130)
        scene.acknowledge("A", 135...900)
        #expect(scene.times(of: "all", until: 250) == [235])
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

    // MARK: Reloads

    @Test func `a first step waits for the next notification, also on a route with other on-call settings`() {
        var settings = Settings.onCall { $0.notifyAcknowledged = true }
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 20)
        settings.route.escalation = [.to("backup", after: 30)]
        scene.turn([.reload(settings, generation: 1)])
        scene.resolve("A", at: 60)
        scene.fire("A", at: 70)
        #expect(scene.pages(until: 105) == [])
    }

    @Test func `a step that a reload makes overdue is sent at once`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 900)]), firing: "A")
        scene.advance(to: 50)
        let next = Settings.onCall(steps: [.to("backup", after: 30)], route: { $0.groupWait = .minutes(10) })
        scene.turn([.reload(next, generation: 1)])
        #expect(scene.times(of: "backup", until: 100) == [50])
    }

    @Test func `a step does not wait for the group_wait of a route that a reload has replaced`() {
        let steps: [EscalationStep] = [.to("backup", after: 150)]
        var scene = EngineScene(.onCall(steps: steps), firing: "A")
        scene.advance(to: 50)
        let next = Settings.onCall(
            steps: steps, route: { ($0.receiver, $0.groupWait) = ("one", .minutes(10)) })
        scene.turn([.reload(next, generation: 1)])
        #expect(scene.times(of: "backup", until: 200) == [160])
    }

    @Test func `a reload that moves the alerts in several turns keeps the time`() {
        let steps: [EscalationStep] = [.to("backup", after: 150)]
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.slice = 1
        var scene = EngineScene(.onCall(steps: steps), options: options)
        scene.reject("team")
        for name in ["A", "B", "C"] { scene.fire(name, at: 0) }
        scene.acknowledge("A|B", 5...900)
        scene.advance(to: 50)
        scene.turn([.reload(.onCall(steps: steps, route: { $0.receiver = "one" }), generation: 1)])
        #expect(scene.times(of: "backup", until: 250) == [160])
    }

    @Test func `routes with equal matchers each keep their own time when their receivers change`() {
        func settings(_ first: String, _ second: String) -> Settings {
            Settings.onCall().twoRoutes {
                ($0.receiver, $0.escalation) = (first, [.to("all", after: 200)])
                ($1.receiver, $1.escalation, $1.groupWait) = (
                    second, [.to("backup", after: 200)], .seconds(50)
                )
            }
        }
        var scene = EngineScene(settings("team", "one"), firing: "A")
        scene.advance(to: 100)
        scene.turn([.reload(settings("two", "nobody"), generation: 1)])
        #expect(scene.times(of: "all", until: 280) == [210])
        #expect(scene.times(of: "backup", until: 280) == [250])
    }

    @Test func `a request is served at once after a reload has removed a route with equal matchers`() {
        var settings = Settings.onCall(steps: [.to("backup", after: 600)]).twoRoutes { $1.receiver = "one" }
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 20)
        settings.route.children.removeLast()
        scene.turn([.reload(settings, generation: 1)])
        scene.escalate(at: 50)
        #expect(scene.times(of: "backup", until: 100) == [50])
    }

    @Test func `an acknowledged alert that resolves just before a rename gets its resolved notification`() {
        var settings = Settings.onCall()
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 20...60)
        scene.resolve("A", at: 50)
        scene.advance(to: 70)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.pages(until: 200).map { $0.drop { $0 != " " } } == [" crew -A all alerts resolved"])
    }

    @Test func `an acknowledged alert stays open after a rename, although a message omits it`() {
        var settings = Settings.onCall()
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 20...900)
        scene.advance(to: 50)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        scene.turn([.reload(settings, generation: 1)])
        scene.set(SilenceDraft("A", 70...170), at: 70)
        scene.fire("B", at: 80)
        scene.resolve("A", at: 200)
        #expect(scene.pages(until: 300).last == "250 crew -A+B some alerts resolved")
    }

    @Test func `a peer's later page to the former name of a receiver causes no other`() {
        var settings = Settings.onCall()
        var peer = EngineScene(settings)
        for name in ["A", "B"] { peer.fire(name, at: 20) }
        peer.advance(to: 30)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        var scene = EngineScene(settings, firing: "A", "B")
        scene.acknowledge("A", 35...900)
        scene.mergeLog(of: peer)
        #expect(scene.pages(until: 250) == [])
    }

    // MARK: Several routes and groups

    @Test func `a step is sent although a route with other matchers sends its receiver the same alert`()
        throws
    {
        let matcher = try Matcher(name: "alertname", op: .equal, value: "A")
        let settings = Settings.onCall(steps: [.to("backup", after: 50)]).twoRoutes {
            $1.matchers = [matcher]
        }
        var scene = EngineScene(settings, firing: "A")
        #expect(scene.times(of: "backup", until: 100) == [60, 60])
    }

    @Test func `routes with equal matchers each notify the receiver of their step, also of the end`() {
        let settings = Settings.onCall().twoRoutes {
            $0.escalation = [.to("backup", after: 50)]
            ($1.receiver, $1.escalation) = ("one", [.to("all", after: 50)])
        }
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 70...900)
        scene.resolve("A", at: 80)
        for name in ["backup", "all"] { #expect(scene.times(of: name, until: 200) == [60, 160]) }
    }

    @Test(arguments: [["1", "2"], ["2", "1"]])
    func `a group that returns while the place of another is free omits a silenced alert`(teams: [String]) {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 900)], route: { $0.groupBy = .names(["team"]) })
        var scene = EngineScene(settings)
        for team in teams { scene.post(["alertname": "A", "team": team], until: 20) }
        scene.advance(to: 200)
        for name in ["A", "B"] { scene.post(["alertname": name, "team": "1"], until: 9_000) }
        scene.set(SilenceDraft("A", 250...900), at: 250)
        scene.post(["alertname": "C", "team": "1"], until: 9_000)
        #expect(scene.pages(until: 320, after: 250) == ["310 team +B+C new alerts added"])
    }

    @Test func `a step is sent although the same step of a route with equal matchers has failed`() {
        let settings = Settings.onCall().twoRoutes {
            $0.escalation = [.to("backup", after: 30)]
            ($1.receiver, $1.escalation) = ("one", [.to("backup", after: 50)])
        }
        var scene = EngineScene(settings, firing: "A")
        scene.respond = {
            if $0.receiver == "backup" { return .failed(text: "no", retry: false, reason: .clientError) }
            return $0.receiver == "team" ? nil : .delivered(keep: nil)
        }
        #expect(scene.times(of: "backup", until: 100) == [40, 60])
    }

    @Test(arguments: [false, true], [false, true])
    func `a step's receiver that has a route of its own gets one resolved notification`(
        isMuted: Bool, isReversed: Bool
    ) {
        var settings = Settings.onCall { $0.notifyResolvedWhenMuted = isMuted }.withBreak.twoRoutes {
            ($0.escalation, $0.muteTimeIntervals) = ([.to("backup", after: 900)], [])
            ($1.receiver, $1.continues, $1.muteTimeIntervals) = ("backup", true, isMuted ? ["break"] : [])
        }
        if isReversed { settings.route.children.reverse() }
        var scene = EngineScene(settings, firing: "A")
        scene.resolve("A", at: 50)
        #expect(scene.times(of: "backup", until: 250) == [10, 110])
    }

    @Test func `an end that a former participant has yet to learn is reported to the next only once`() {
        var scene = EngineScene(.onCall(route: { $0.receiver = "rota" }), firing: "A", "B")
        scene.resolve("A", at: 350)
        scene.fire("C", at: 450)
        #expect(
            scene.pages(until: 550, after: 350) == [
                "400 two -A+B some alerts resolved", "500 two +B+C new alerts added",
            ])
    }

    // MARK: Peers

    @Test func `the steps count from the page of a peer that records no escalation`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 50)]), firing: "A")
        scene.advance(to: 5)
        scene.turn([.log(scene.entry(at: 5, firing: "A"))])
        #expect(scene.pages(until: 100, after: 0) == ["55 backup +A not acknowledged"])
    }

    @Test(arguments: [false, true])
    func `an alert that only a peer has paged for is counted from the end of its silence, over a reload`(
        recordsEscalation: Bool
    ) {
        let settings = Settings.onCall().calling("team", after: 100)
        var scene = EngineScene(settings, firing: "A")
        var peer = EngineScene(recordsEscalation ? settings : .onCall(), firing: "A")
        peer.advance(to: 10)
        scene.set(SilenceDraft("A", 5...50), at: 5)
        scene.advance(to: 12)
        scene.mergeLog(of: peer)
        scene.advance(to: 20)
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.times(of: "call", until: 200) == [150])
    }

    @Test func `a new node counts from a page to the former name of its receiver`() {
        var settings = Settings.onCall(steps: [.to("backup", after: 100)])
        var peer = EngineScene(settings, firing: "A")
        peer.advance(to: 10)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        var scene = EngineScene(settings)
        scene.advance(to: 50)
        scene.mergeLog(of: peer)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "backup", until: 200) == [110])
    }

    /// The node pages at 10, and is down from 100 to 400. It keeps the alert's old start.
    @Test(arguments: [(15, 510), (210, 710), (450, 510)] as [(Double, Int)])
    func `a peer's later count replaces the own only if it began during a long stop`(page: Double, step: Int)
    {
        let settings = Settings.onCall(steps: [.to("backup", after: 500)])
        var (scene, peer) = (EngineScene(settings, firing: "A"), EngineScene(settings))
        peer.fire("A", at: page - 10)
        peer.advance(to: page)
        scene.advance(to: 100)
        scene.restart(after: 300)
        scene.advance(to: 460)
        scene.mergeLog(of: peer)
        #expect(scene.times(of: "backup", until: 720) == [step])
    }

    @Test func `a node that has missed the end of all its alerts counts from its peer's page`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 150)])
        var (scene, peer) = (EngineScene(settings, firing: "A"), EngineScene(settings))
        peer.fire("B", at: 115)
        peer.advance(to: 125)
        scene.advance(to: 20)
        scene.restart(after: 110)
        scene.mergeLog(of: peer)
        scene.post(["alertname": "B"], from: 115, until: 9_000)
        scene.post(["alertname": "A"], from: 0, until: 30)
        #expect(scene.times(of: "backup", until: 300) == [275])
    }

    @Test func `a new node counts from the failure that its peer has seen`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 100, if: .failed)]).withMail
        var (scene, peer) = (EngineScene(settings), EngineScene(settings, firing: "A"))
        peer.reject("team/webhook[0]")
        peer.advance(to: 10)
        scene.reject("team/webhook[0]")
        scene.advance(to: 50)
        scene.mergeLog(of: peer)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "backup", until: 200) == [110])
    }

    @Test func `a log entry with an unreadable escalation counts as one without`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 50)]), firing: "A")
        scene.advance(to: 20)
        var entry = scene.entry(at: 20, firing: "A")
        entry.receiverValues = [
            .init(key: "amserver_escalation", value: .text(scene.wall(20).rfc3339Nano() + " 0"))
        ]
        scene.turn([.log(entry)])
        #expect(scene.times(of: "backup", until: 100) == [60])
    }

    /// The attempt of `a` fails at second 30, and `b` delivers at 45. The other route first pages at 55.
    @Test func `a new node counts each route from its first attempt, even if that has failed`() {
        let settings = Settings.onCall().twoRoutes {
            $0.escalation = [.to("backup", after: 90)]
            ($1.receiver, $1.escalation, $1.groupWait) = ("one", [.to("all", after: 75)], .seconds(35))
        }
        var scene = ClusterScene(settings, count: 2) { $1.cluster?.sharesAlerts = true }
        scene.respond = { node, sent, _ in
            node == 0 && sent.receiver == "team"
                ? .failed(text: "no", retry: false, reason: .clientError) : .delivered(keep: nil)
        }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 60)
        scene.replace(1)
        scene.run(to: 75)
        scene.stop(0)
        scene.run(to: 140)
        let steps = scene.notifications.filter { $0.notification.reason.escalation != nil }
        #expect(steps.map { "\(Int($0.at)) \($0.notification.receiver)" } == ["120 backup", "130 all"])
    }

    @Test func `of two counts that peers began during a long stop, the earlier one holds`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 500)])
        var scene = EngineScene(settings, firing: "A")
        scene.resolve("A", at: 1)
        scene.advance(to: 100)
        scene.restart(after: 300)
        for page in [150.0, 210] {
            var peer = EngineScene(settings)
            peer.fire("A", at: page - 10)
            peer.advance(to: page)
            scene.mergeLog(of: peer)
            scene.post(["alertname": "A"], from: 140, until: 9_000)
            scene.advance(to: scene.seconds + 20)
        }
        #expect(scene.times(of: "backup", until: 720) == [650])
    }

    @Test func `a new node counts from a failure that outlasts the retry of another integration`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 100, if: .failed)]).withMail
        var (scene, peer) = (EngineScene(settings), EngineScene(settings, firing: "A"))
        peer.respond = {
            if $0.integration.kind == "email" { return .failed(text: "no", retry: false, reason: .other) }
            return $0.attempt == 1 ? .outage : .delivered(keep: nil)
        }
        peer.advance(to: 20)
        scene.reject("team/email[0]")
        scene.advance(to: 50)
        scene.mergeLog(of: peer)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "backup", until: 200) == [110])
    }

    /// The log is cleaned at 900, before the node has the alert.
    @Test func `a new node counts from an unanswered call that is older than several repeats`() {
        let settings = Settings.onCall(repeatAfter: 90, steps: [.to("backup", after: 900, if: .failed)])
        var (scene, peer) = (EngineScene(settings), EngineScene(settings, firing: "A"))
        peer.advance(to: 70)
        let call = peer.notifications[0].notification
        peer.turn([.finalStatus(FinalStatus(of: call, .failed("no-answer"), after: .seconds(60)))])
        peer.advance(to: 850)
        scene.advance(to: 850)
        scene.mergeLog(of: peer)
        scene.advance(to: 910)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "backup", until: 1_000) == [970])
    }

    /// The step is due at 80, and the attempt of the first node hangs.
    @Test func `a clock that is set back does not lengthen a step's wait for the position`() {
        var scene = ClusterScene(.onCall(steps: [.to("backup", after: 50)]), count: 2)
        scene.respond = { node, sent, _ in
            node == 0 && sent.receiver == "backup" ? nil : .delivered(keep: nil)
        }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 85)
        scene.skew(1, -20)
        #expect(scene.times(of: "backup", until: 130) == [80, 95])
    }

    /// All nodes flush at 60 and 160. The second still waits when the acknowledgement ends, and its page takes
    /// three seconds.
    @Test func `the nodes keep their turns for the end of an acknowledgement although the first one dies`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 900)]) { $0.notifyAcknowledged = true }
        var scene = ClusterScene(settings, count: 3)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1, 2])
        scene.run(to: 60)
        scene.turn(0, [.setSilence(SilenceDraft("A", 60...174, SilenceDraft.acknowledging), scene.request())])
        scene.run(to: 173)
        scene.kill(0)
        scene.deliveryTime = 3
        #expect(scene.times(of: "team", until: 210) == [30, 60, 189])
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
