import AMCore
import AMTesting
import AMText
import Testing

/// When a step is due if peers have paged, or have failed to.
struct StepPeerTests {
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

    @Test(arguments: [("team", "team"), ("rota", "one")])
    func `a new node counts from the failure that its peer has seen`(receiver: String, person: String) {
        var settings = Settings.onCall(steps: [.to("backup", after: 100, if: .failed)]).withMail
        settings.route.receiver = receiver
        settings.receivers[3].integrations = settings.receivers[0].integrations
        var (scene, peer) = (EngineScene(settings), EngineScene(settings, firing: "A"))
        peer.reject("\(person)/webhook[0]")
        peer.advance(to: 10)
        scene.reject("\(person)/webhook[0]")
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
}
