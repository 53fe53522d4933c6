import AMCore
import AMTesting
import AMText
import Testing

/// An escalation runs once, whatever happens to nodes, configuration and senders meanwhile.
struct EscalationContinuityTests {
    private static let steps: [EscalationStep] = [.to("backup", after: 250), .to("all", after: 520)]
    private static let failure = DeliveryOutcome.Result.failed(
        text: "down", retry: true, reason: .serverError)

    /// `team`, its new name `pager`, and on-call receivers for it.
    private static func settings(_ receiver: String, steps: [EscalationStep] = steps) -> Settings {
        var settings = Settings.onCall(repeatAfter: 600, steps: steps, route: { $0.receiver = receiver })
        if receiver == "pager" { settings.receivers[0].name = receiver }
        for name in ["wrapper", "renamed wrapper"] where name == receiver {
            settings.receivers.append(Receiver(name: name))
            settings.schedules.append(Schedule(name: name, rotations: [Rotation(participants: ["team"])]))
        }
        return settings
    }

    private static let renames = [("team", "pager"), ("team", "wrapper"), ("wrapper", "renamed wrapper")]

    @Test func `an alert that has begun anew does not keep the count of an acknowledged one running`() {
        let settings = Settings.onCall(steps: Self.steps, integration: { $0.sendResolved = false })
        var scene = EngineScene(settings, firing: "A", "B")
        scene.resolve("B", at: 50)
        scene.fire("B", at: 150)
        scene.acknowledge("A", 160...9_000)
        #expect(!scene.pages(until: 400).contains { $0.contains("backup") })
        #expect(scene.pages(until: 500).contains { $0.contains("backup") })
    }

    @Test func `the end of an acknowledgement at a peer pages at once, although a step came due meanwhile`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 50)]), firing: "A", "B")
        scene.merge(SilenceDraft("A", 20...9_000, SilenceDraft.acknowledging, id: "a"), at: 20)
        scene.merge(SilenceDraft("A", 20...59, SilenceDraft.acknowledging, id: "a"), at: 61, delay: 2)
        #expect(scene.pages(until: 100, after: 60).contains("61 team +A+B no longer muted"))
    }

    @Test func `an acknowledgement stops it once the other sender has given the alert its earlier start`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.acknowledge("A", 20...9_000)
        scene.resolve("A", at: 105)
        scene.fire("A", at: 120)
        scene.advance(to: 150)
        scene.post(["alertname": "A"], from: 0, until: 1_000_000)
        scene.fire("B", at: 160)
        scene.resolve("A", at: 160.5)
        #expect(
            scene.pages(until: 400, after: 120) == [
                "130 team +A first notification", "230 team -A+B new alerts added",
                "380 backup +B not acknowledged",
            ])
    }

    @Test(arguments: [SilenceDraft.acknowledging, [:]])
    func `a count that began without a notification stops when its alert is held or muted`(
        annotations: LabelSet
    ) {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 100)], route: { $0.groupInterval = .minutes(5) })
        var scene = EngineScene(settings, firing: "A")
        scene.resolve("A", at: 50)
        scene.standStill(for: 200)
        scene.fire("A", at: 265)
        scene.fire("B", at: 270)
        scene.set(SilenceDraft("A", 280...9_000, annotations), at: 280)
        let steps = scene.pages(until: 500).filter { $0.hasSuffix("not acknowledged") }
        #expect(steps.map { $0.prefix(10) } == ["410 backup"])
    }

    /// The acknowledgement of the first incident ends last. Both end while one sender gives A a later start.
    @Test func `the end of an acknowledgement pages once the other sender has restored the start`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.acknowledge("A", 20...150)
        scene.resolve("A", at: 30)
        scene.fire("A", at: 40)
        scene.acknowledge("A", 120...145)
        scene.resolve("A", at: 130)
        scene.fire("A", at: 135)
        scene.advance(to: 180)
        scene.post(["alertname": "A"], from: 40, until: 1_000_000)
        #expect(
            scene.pages(until: 400, after: 120) == [
                "181 team +A no longer muted", "331 backup +A not acknowledged",
            ])
    }

    /// Settled nodes that share alerts; the first notifies of A at second 30.
    private static func cluster(_ settings: Settings, nodes: Int) -> ClusterScene {
        var scene = ClusterScene(settings, count: nodes) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 90_000, to: Array(0..<nodes))
        return scene
    }

    private static func rollOut(_ scene: inout ClusterScene, from start: Double) {
        for (i, node) in scene.nodes.indices.reversed().enumerated() {
            scene.run(to: start + 20 * Double(i))
            scene.replace(node)
        }
    }

    private static func steps(_ scene: inout ClusterScene, until end: Double) -> [String] {
        scene.run(to: end)
        return scene.notifications.filter { $0.notification.reason.escalation != nil }
            .map { "\(Int($0.at)) \($0.notification.page)" } + scene.faults
    }

    @Test(.long, arguments: [2, 3], [60.0, 300])
    func `it survives a rollout of nodes without volumes`(nodes: Int, start: Double) {
        var scene = Self.cluster(Self.settings("team"), nodes: nodes)
        Self.rollOut(&scene, from: start)
        let expected = ["280 backup +A not acknowledged", "550 all +A not acknowledged"]
        #expect(Self.steps(&scene, until: 1_500) == expected)
    }

    @Test(.long, arguments: renames) func `it survives a rollout that renames its receiver`(
        old: String, new: String
    ) {
        var scene = Self.cluster(Self.settings(old), nodes: 2)
        scene.settings = Self.settings(new)
        Self.rollOut(&scene, from: 60)
        let expected = ["280 backup +A not acknowledged", "550 all +A not acknowledged"]
        #expect(Self.steps(&scene, until: 700) == expected)
    }

    /// Only the second node has the alerts. It reviews the group while it waits to page the new name.
    @Test(.long, arguments: [15, 60] as [Int64])
    func `it survives a new name of its receiver while another alert is held`(heldAfter: Int64) {
        var scene = ClusterScene(Self.settings("team"), count: 2)
        scene.run(to: 20)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 9_000, to: [1]) }
        scene.run(to: Double(20 + heldAfter))
        let draft = SilenceDraft("A", 20 + heldAfter...9_000, SilenceDraft.acknowledging)
        scene.turn(1, [.setSilence(draft, scene.request())])
        scene.run(to: 100)
        scene.turn(1, [.reload(Self.settings("pager"), generation: 1)])
        scene.run(to: 105)
        scene.turn(1, [.reload(Self.settings("pager"), generation: 2)])
        #expect(Self.steps(&scene, until: 400) == ["310 backup ~A+B not acknowledged"])
    }

    /// The new node has an entry under the new name, for the alert that was acknowledged when it came.
    @Test(.long) func `a new node counts from a page that its peer sends under the former name`() {
        var scene = Self.cluster(Self.settings("team"), nodes: 2)
        scene.run(to: 60)
        scene.turn(0, [.setSilence(SilenceDraft("A", 60...300, SilenceDraft.acknowledging), scene.request())])
        scene.run(to: 80)
        scene.settings = Self.settings("pager")
        scene.replace(1)
        scene.run(to: 305)
        scene.kill(0)
        #expect(Self.steps(&scene, until: 600) == ["550 backup +A not acknowledged"])
    }

    @Test(.long) func `a new node does not count from before a silence`() {
        var scene = Self.cluster(Self.settings("team"), nodes: 2)
        scene.run(to: 60)
        scene.silence("A", until: 100, at: 0)
        Self.rollOut(&scene, from: 120)
        #expect(Self.steps(&scene, until: 500) == ["350 backup +A not acknowledged"])
    }

    @Test(arguments: renames, [false, true])
    func `it survives a new name of its receiver`(names: (String, String), isRestart: Bool) {
        for isFailing in [false, true] {
            var scene = EngineScene(Self.settings(names.0), firing: "A")
            scene.respond = {
                isFailing && ["team", "pager"].contains($0.receiver) ? Self.failure : .delivered(keep: nil)
            }
            scene.advance(to: 100)
            let disk = scene.disk
            scene.turn([.reload(Self.settings(names.1), generation: 1)])
            if isRestart {
                scene.disk = disk
                scene.restart()
            }
            let steps = scene.pages(until: 1_500).filter { $0.hasSuffix("not acknowledged") }
            #expect(steps == ["260 backup +A not acknowledged", "530 all +A not acknowledged"])
        }
    }

    @Test(arguments: renames)
    func `the resolved notification of a long acknowledgement survives a new name`(old: String, new: String) {
        var scene = EngineScene(Self.settings(old), firing: "A")
        scene.acknowledge("A", 20...9_000)
        scene.advance(to: 3_000)
        scene.turn([.reload(Self.settings(new), generation: 1)])
        scene.resolve("A", at: 3_050)
        let receiver = new == "pager" ? "pager" : "team"
        #expect(scene.pages(until: 4_000) == ["3100 \(receiver) -A all alerts resolved"])
    }

    @Test(.long, arguments: [[], steps])
    func `the resolved notification of a long acknowledgement survives a rollout`(steps: [EscalationStep]) {
        var scene = Self.cluster(Self.settings("team", steps: steps), nodes: 2)
        scene.run(to: 60)
        scene.turn(
            0, [.setSilence(SilenceDraft("A", 60...9_000, SilenceDraft.acknowledging), scene.request())])
        Self.rollOut(&scene, from: 1_400)
        scene.run(to: 1_500)
        scene.post(["alertname": "A"], until: 1_500, to: [0, 1])
        scene.run(to: 1_700)
        let expected = ["team +A first notification", "team -A all alerts resolved"]
        #expect(scene.notifications.map(\.notification.page) == expected)
    }

    @Test(.long) func `so does that of one that was muted at the last notification`() {
        var scene = Self.cluster(Self.settings("team", steps: []), nodes: 2)
        scene.post(["alertname": "B"], until: 200, to: [0, 1])
        scene.run(to: 60)
        scene.turn(
            0, [.setSilence(SilenceDraft("A", 60...9_000, SilenceDraft.acknowledging), scene.request())])
        scene.silence("A", until: 300, at: 0)
        Self.rollOut(&scene, from: 400)
        scene.run(to: 500)
        scene.post(["alertname": "A"], until: 500, to: [0, 1])
        scene.run(to: 700)
        #expect(scene.notifications.last?.notification.page.hasPrefix("team -A") == true)
    }

    @Test(
        .long, arguments: [EscalationStep.Condition.failed, .unacknowledged], [Int64(1), 5, 20, 40])
    func `a short step is sent once while every node fails`(condition: EscalationStep.Condition, after: Int64)
    {
        var scene = Self.cluster(
            Self.settings("team", steps: [.to("backup", after: after, if: condition)]), nodes: 3)
        scene.respond = { _, sent, _ in sent.receiver == "team" ? Self.failure : .delivered(keep: nil) }
        #expect(Self.steps(&scene, until: 300).map { $0.prefix { $0 != " " } } == ["\(30 + after)"])
    }

    @Test(.long) func `a node that already waits to notify a step's receiver waits anew for the step`() {
        var scene = Self.cluster(Self.settings("team", steps: [.to("backup", after: 14)]), nodes: 2)
        scene.deliveryTime = 2
        scene.run(to: 80)
        scene.silence("A", until: 90_000, at: 0)
        scene.post(["alertname": "B"], until: 90_000, to: [0, 1])
        scene.run(to: 500)
        let steps = scene.notifications.filter { $0.notification.reason.escalation != nil }
        #expect(steps.map(\.node) == [0, 0])
    }

    @Test func `the notice of an acknowledgement does not take the place of a step`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 30)]) { $0.notifyAcknowledged = true }
        var scene = EngineScene(settings, firing: "A")
        scene.fire("B", at: 50)
        scene.acknowledge("A", 60...9_000)
        let toBackup = scene.pages(until: 400).filter { $0.contains("backup") }
        #expect(toBackup.suffix(2) == ["60 backup ~A acknowledged", "90 backup ~A+B not acknowledged"])
    }

    @Test(arguments: [false, true])
    func `an acknowledgement does not stop the count for an alert whose page was refused`(restarts: Bool) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 50, if: .failed)]), firing: "A")
        scene.fire("B", at: 50)
        let rejection = DeliveryOutcome.Result.failed(text: "no", retry: false, reason: .clientError)
        scene.respond = { $0.receiver == "team" ? rejection : .delivered(keep: nil) }
        scene.acknowledge("A", 120...9_000)
        scene.advance(to: 130)
        if restarts { scene.restart() }
        let toBackup = scene.pages(until: 400).filter { $0.contains("backup") }
        #expect(toBackup == ["160 backup ~A+B notification failed: team/webhook[0]"])
    }

    @Test(arguments: [false, true])
    func `retries for an alert that is muted or over begin no count for a newer one`(isOver: Bool) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 20)]), firing: "A")
        scene.respond = { $0.receiver == "team" ? Self.failure : .delivered(keep: nil) }
        if isOver { scene.resolve("A", at: 12) } else { scene.set(SilenceDraft("A", 12...9_000), at: 12) }
        scene.fire("B", at: 16)
        let toBackup = scene.pages(until: 135).filter { $0.contains("backup") }
        #expect(toBackup.map { $0.prefix { $0 != " " } } == ["130"])
    }

    @Test func `a step that fails does not keep the count for an alert that fires anew`() {
        let steps: [EscalationStep] = [.to("backup", after: 5), .to("all", after: 8)]
        var scene = EngineScene(.onCall(steps: steps), firing: "A", "B")
        let rejection = DeliveryOutcome.Result.failed(text: "no", retry: false, reason: .clientError)
        scene.respond = { $0.receiver == "backup" ? rejection : .delivered(keep: nil) }
        scene.resolve("B", at: 50)
        scene.fire("B", at: 150)
        scene.acknowledge("A", 160...9_000)
        let toAll = scene.pages(until: 300, after: 150).filter { $0.contains(" all ") }
        #expect(toAll == ["226 all ~A+B not acknowledged"])
    }

    @Test func `a step does not wait for group_wait after a reload that wraps the receiver`() {
        var scene = EngineScene(Self.settings("team"), firing: "B", "A")
        scene.resolve("B", at: 20)
        scene.fire("B", at: 252)
        scene.advance(to: 255)
        scene.turn([.reload(Self.settings("wrapper"), generation: 1)])
        let toBackup = scene.pages(until: 300).filter { $0.contains("backup") }
        #expect(toBackup == ["260 backup +A+B not acknowledged"])
    }

    @Test(.long, arguments: [1, 3]) func `an attempt without a response has failed after 20 seconds`(
        nodes: Int
    ) {
        var scene = Self.cluster(
            Self.settings("team", steps: [.to("backup", after: 2, if: .failed)]), nodes: nodes)
        scene.respond = { _, sent, _ in sent.receiver == "team" ? nil : .delivered(keep: nil) }
        #expect(Self.steps(&scene, until: 400) == ["52 backup +A notification failed: team/webhook[0]"])
    }

    @Test(.long) func `an attempt without a response has not failed if a peer delivers`() {
        var scene = Self.cluster(
            Self.settings("team", steps: [.to("backup", after: 2, if: .failed)]), nodes: 2)
        scene.respond = { node, sent, _ in sent.receiver == "team" && node == 0 ? nil : .delivered(keep: nil)
        }
        #expect(Self.steps(&scene, until: 400) == [])
    }

    @Test(arguments: [25.0, 60]) func `a late response ends the failure`(respondedAt: Double) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 2, if: .failed)]), firing: "A")
        scene.respond = { $0.reason == .firstNotification ? nil : .delivered(keep: nil) }
        scene.advance(to: respondedAt)
        let id = scene.notifications[0].notification.id
        scene.turn([.delivered(DeliveryOutcome(id: id, result: .delivered(keep: nil), seconds: 15))])
        scene.fire("B", at: 70)
        let toBackup = scene.pages(until: 400).filter { $0.contains("backup") }
        #expect(toBackup == (respondedAt < 30 ? [] : ["32 backup +A notification failed: team/webhook[0]"]))
    }

    @Test(arguments: [100.0, 300]) func `seconds of resolved from one of two senders do not move it`(
        at: Double
    ) {
        var scene = EngineScene(Self.settings("team"), firing: "A")
        scene.resolve("A", at: at)
        scene.advance(to: at + 5)
        scene.post(["alertname": "A"], from: 0, until: 1_000_000)
        #expect(scene.pages(until: 600) == ["260 backup +A not acknowledged", "530 all +A not acknowledged"])
    }

    @Test func `nor do they after the alert has fired anew between two flushes`() {
        var scene = EngineScene(Self.settings("team"), firing: "A")
        scene.fire("B", at: 5)
        scene.resolve("B", at: 270)
        scene.fire("B", at: 280)
        scene.resolve("A", at: 290)
        scene.resolve("B", at: 400)
        scene.advance(to: 405)
        scene.post(["alertname": "B"], from: 280, until: 1_000_000)
        let steps = scene.pages(until: 900).filter { $0.hasSuffix("not acknowledged") }
        #expect(steps == ["260 backup +A+B not acknowledged", "530 all +B not acknowledged"])
    }

    @Test func `it goes on when the sender confirms an alert that timed out during a restart`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 350)]))
        scene.respond = { $0.receiver == "team" ? Self.failure : .delivered(keep: nil) }
        scene.post(["alertname": "A"], from: 0, until: 240)
        scene.advance(to: 100)
        scene.restart(after: 200)
        scene.advance(to: 330)
        scene.post(["alertname": "A"], from: 0, until: 570)
        #expect(
            scene.pages(until: 500).filter { $0.contains("backup") } == ["360 backup +A not acknowledged"])
    }

    @Test func `a step that came due while a late sender repeated the last end is sent at once`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 20)]))
        scene.advance(to: 100)
        scene.post(["alertname": "A"], from: 100, until: 1_000_000)
        scene.advance(to: 125)
        scene.post(["alertname": "A"], from: 0, until: 50)
        scene.advance(to: 140)
        scene.post(["alertname": "A"], from: 100, until: 1_000_000)
        #expect(
            scene.pages(until: 300) == ["110 team +A first notification", "141 backup +A not acknowledged"])
    }

    @Test(.long)
    func `a step that waits for its node's position does not pass for that of the next escalation`() {
        var scene = Self.cluster(.onCall(steps: [.to("backup", after: 50)]), nodes: 2)
        scene.run(to: 170)
        scene.post(["alertname": "B"], until: 90_000, to: [1])
        scene.run(to: 179.9)
        scene.kill(0)
        scene.run(to: 182)
        scene.turn(1, [.setSilence(SilenceDraft("A", 182...9_000), scene.request())])
        scene.run(to: 400)
        let pages = scene.notifications.filter { $0.at > 170 }.map { "\(Int($0.at)) \($0.notification.page)" }
        #expect(pages == ["195 team +A+B new alerts added", "245 backup +B not acknowledged"])
    }

    @Test(arguments: [SilenceDraft.acknowledging, [:]])
    func `an alert that nobody was notified of gets a count of its own`(annotations: LabelSet) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 80)]), firing: "A")
        scene.fire("B", at: 20)
        scene.set(SilenceDraft("A", 30...9_000, annotations), at: 30)
        let times = scene.pages(until: 900).map { $0.split(separator: " ").prefix(2).joined(separator: " ") }
        #expect(times == ["110 team", "190 backup"])
    }

    @Test func `the count goes on when notified alerts give way to new ones`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.fire("B", at: 20)
        scene.resolve("A", at: 30)
        #expect(scene.pages(until: 900).last == "160 backup +B not acknowledged")
    }

    @Test func `an acknowledgement does not stop the count of an alert whose page hangs`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A")
        scene.fire("B", at: 20)
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        scene.acknowledge("A", 120...9_000)
        #expect(scene.pages(until: 200).last == "160 backup ~A+B not acknowledged")
    }

    @Test(arguments: [false, true])
    func `an alert that has paged unconfirmed reaches its step over a reload or a restart`(restarts: Bool) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]))
        scene.post(["alertname": "A"], until: 240)
        scene.restart(after: 300)
        scene.advance(to: 310)
        if restarts { scene.restart() } else { scene.turn([.reload(scene.value.settings, generation: 1)]) }
        scene.advance(to: 360)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(
            scene.pages(until: 900) == ["300 team +A first notification", "450 backup +A not acknowledged"])
    }

    /// The first node has no on-call route, and the silence begins while the second waits for its position.
    @Test(.long, arguments: [false, true])
    func `an alert that was silenced while its page waited reaches its step afterwards`(isReplaced: Bool) {
        var network = SharingNetwork(settings: .onCall(steps: [.to("backup", after: 150)]))
        network.add("alpha", settings: .onCall(route: { $0.receiver = "nobody" }))
        network.add("bravo")
        network.run(to: 20)
        network.post("A", to: 1, from: 20, until: 9_000)
        network.run(to: 35)
        network.set(SilenceDraft("A", 35...300), on: 1)
        network.run(to: 100)
        network.stop(1)
        if isReplaced { network.add("charlie") } else { network.start(1) }
        network.run(to: 600)
        #expect(network.sent.map(\.notification.receiver) == ["team", "team", "backup"])
    }

    @Test func `after a time interval it begins anew`() {
        var settings = Settings.onCall(steps: [.to("backup", after: 250)]) { _ in
        } route: {
            $0.muteTimeIntervals = ["break"]
        }
        var minutes = TimeInterval()
        minutes.times = [.init(begin: 481, end: 485)]
        settings.timeIntervals = [NamedTimeInterval(name: "break", elements: [minutes])]
        var scene = EngineScene(settings, firing: "A")
        #expect(scene.pages(until: 900) == ["300 team +A no longer muted", "550 backup +A not acknowledged"])
    }
}
