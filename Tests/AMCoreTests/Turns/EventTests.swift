import AMCore
import AMText
import Testing

/// The events that the history gets from the engine.
@Suite struct EventTests {
    private static func scene(_ settings: Settings = .simple()) -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.events = .changes
        return EngineScene(settings, options: options)
    }

    private static func summary(_ event: Event) -> String {
        switch event {
        case .alertCreated: return "created"
        case .alertEnded(let alert):
            return "ended at \((alert.times.endsAt - EngineScene.epoch.wall).inSeconds)"
        case .alertFiredAgain: return "fired again"
        case .notification(let sent):
            let alerts = sent.alerts.map { ($0.isResolved ? "-" : "+") + ($0.labels["alertname"] ?? "") }
                .joined()
            guard case .own(let attempt) = sent.origin else { return "\(alerts) by a peer" }
            return "\(alerts) \(attempt.number) \(attempt.failure ?? "delivered")"
        case .silence(let change): return "silence \(change.action)" + (change.isByPeer ? " by a peer" : "")
        case .node(let node): return node.hasJoined ? "joined" : "left"
        default: return "other"
        }
    }

    @Test func `refreshes and repeated ends make no events, also after a restart`() {
        var scene = Self.scene()
        for second in [0.0, 2] {
            scene.advance(to: second)
            scene.post(["alertname": "A"], from: 0, until: 100 + second)
        }
        for second in [3.0, 4, 200] {
            scene.advance(to: second)
            scene.post(["alertname": "A"], from: 0, until: 3)
            scene.restart(scene.value.options)
        }
        scene.post(["alertname": "A"], until: 300)
        #expect(
            scene.events.map(Self.summary) == [
                "created", "+A 1 delivered", "ended at 3.0", "-A 1 delivered", "fired again",
            ])
    }

    @Test(arguments: [0, 56, 63])
    func `the events of new alerts keep at most twice their own bytes in memory`(known: Int) {
        var scene = Self.scene()
        func batch(_ count: Int) -> AlertBatch {
            var batch = AlertBatch()
            for number in 100..<100 + count {
                let body = AlertBody(labels: ["alertname": "A\(number)"], annotations: [:], generatorURL: "")
                let times = AlertTimes(
                    startsAt: scene.wall(0), endsAt: scene.wall(99), updatedAt: scene.wall(0))
                batch.alerts.append(
                    PostedAlert(
                        fingerprint: body.fingerprint, times: times, bodyStart: batch.bytes.count,
                        bodyEnd: batch.bytes.count + body.bytes.count, detailsOffset: body.detailsOffset))
                batch.bytes += body.bytes
            }
            return batch
        }
        let (first, second) = (batch(known), batch(64))
        scene.turn([.alerts(first, scene.request())])
        scene.events = []
        scene.turn([.alerts(second, scene.request())])
        let bodies = scene.events.compactMap {
            if case .alertCreated(let new) = $0 { new.body.bytes } else { nil }
        }
        // A slice has the indices of the array that it keeps.
        let kept = bodies.map(\.endIndex).max() ?? .max
        #expect(bodies.count == 64 - known && kept <= 2 * bodies.joined().count)
    }

    @Test func `a timeout is reported once although the receiver keeps failing`() {
        var scene = Self.scene()
        scene.post(["alertname": "A"], until: 3)
        scene.advance(to: 2)
        scene.respond = { _ in .failed(text: "refused", retry: false, reason: .clientError) }
        scene.advance(to: 12)
        #expect(
            scene.events.dropFirst(2).map(Self.summary) == ["ended at 3.0", "-A 1 refused", "-A 1 refused"])
    }

    @Test func `a timeout that no flush saw is reported when the alert fires again`() {
        var scene = Self.scene(.simple(wait: 30))
        scene.post(["alertname": "A"], until: 3)
        scene.advance(to: 4)
        scene.post(["alertname": "A"], until: 100)
        #expect(scene.events.map(Self.summary) == ["created", "ended at 3.0", "fired again"])
    }

    @Test func `every attempt is reported, also one that the deadline ends`() {
        var scene = Self.scene(.simple(interval: 20))
        scene.respond = { $0.attempt == 1 ? .failed(text: "busy", retry: true, reason: .serverError) : nil }
        scene.post(["alertname": "A"], until: 100)
        scene.advance(to: 21)
        #expect(
            scene.events.prefix(3).map(Self.summary) == [
                "created", "+A 1 busy", "+A 2 context deadline exceeded",
            ])
    }

    @Test func `an event waits until its change is on disk`() {
        var scene = Self.scene()
        let draft = SilenceDraft(
            matchers: [.init(name: "a", value: "b", op: .equal)], startsAt: scene.wall(0),
            endsAt: scene.wall(9))
        let first = scene.step([.setSilence(draft, RequestID(number: 1))], durableUpTo: 0)
        let second = scene.step([], durableUpTo: first.number)
        #expect(
            first.events.isEmpty && second.events.flatMap(\.events).map(Self.summary) == ["silence created"])
    }

    @Test func `a change of a silence names its user, or the server`() {
        var scene = Self.scene()
        var draft = SilenceDraft("A", 0...9_000)
        draft.user = "author"
        let id = scene.set(draft, at: 0)
        (draft.id, draft.user) = (id, "editor")
        scene.set(draft, at: 0)
        scene.turn([.expireSilence(id: id, scene.request(), user: "other")])
        scene.set(SilenceDraft("B", 0...9_000, ["amserver_until_resolved": "1m"]), at: 1)
        scene.fire("B", at: 10)
        scene.resolve("B", at: 20)
        scene.advance(to: 1_000)
        let actors = scene.events.compactMap { event -> SilenceEvent.Actor? in
            if case .silence(let change) = event { change.actor } else { nil }
        }
        #expect(actors == [.user("author"), .user("editor"), .user("other"), .unknown, .server, .server])
    }

    @Test(arguments: [true, false]) func `a node reports what its peer did`(sendResolved: Bool) {
        var scene = ClusterScene(.simple(sendResolved: sendResolved), count: 2) { _, options in
            options.cluster?.settleTimeout = .zero
            options.events = .changes
        }
        scene.run(to: 5)
        scene.post(["alertname": "A"], until: 30, to: [0, 1])
        scene.run(to: 100)
        scene.post(["alertname": "B"], until: 1000, to: [0, 1])
        scene.run(to: 110)
        let id = scene.silence("C", until: 1000, at: 0)
        scene.run(to: 115)
        scene.expire(id, at: 0)
        scene.run(to: 120)
        scene.kill(0)
        scene.run(to: 200)
        let seen = scene.nodes[1].events.map(Self.summary).filter {
            $0 != "created" && !$0.hasPrefix("ended")
        }
        let byPeer = ["+A"] + (sendResolved ? ["-A"] : []) + ["+B", "silence created", "silence expired"]
        let expected = ["joined"] + byPeer.map { "\($0) by a peer" } + ["left"]
        #expect(seen == expected)
    }
}
