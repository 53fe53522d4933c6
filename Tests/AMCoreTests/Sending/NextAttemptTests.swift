import AMCore
import AMTesting
import AMText
import Testing

extension EngineScene {
    /// Reports that the last notification has missed its `sendDeadline`.
    fileprivate mutating func missSendDeadline() throws {
        var notification = try #require(notifications.last?.notification)
        notification.sendDeadline = now.steady
        let outcome = try #require(notification.outcome(ifTooLateAt: now.steady + .seconds(1)))
        turn([.delivered(outcome)])
    }
}

/// What the next attempt of a delivery sends, after something has changed since it was decided.
@Suite struct NextAttemptTests {
    /// The step at 40 replaces the flush while `team` waits for a retry.
    @Test func `a retry has the alerts of the flush that has taken it over`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 30)]), firing: "A")
        scene.respond = { $0.receiver == "team" ? .outage : .delivered(keep: nil) }
        scene.fire("A", at: 12)
        scene.fire("B", at: 20)
        scene.advance(to: 40)
        scene.respond = { _ in .delivered(keep: nil) }
        let sent = scene.attempts(until: 100).count
        #expect(scene.notifications.last?.notification.page == "team +A+B first notification")
        #expect(scene.attempts(until: 300).count == sent)
    }

    @Test func `without send_resolved, a retry omits a known alert that has resolved`() {
        var scene = EngineScene(.onCall(integration: { $0.sendResolved = false }), firing: "A")
        scene.fire("B", at: 50)
        scene.respond = { $0.attempt == 1 ? .outage : .delivered(keep: nil) }
        scene.resolve("A", at: 110)
        #expect(scene.attempts(until: 200) == ["10 +A", "110 +A+B", "110 +B"])
    }

    @Test func `an outdated notification that is too late is replaced by the current state`() throws {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.fire("B", at: 50)
        scene.respond = { _ in nil }
        scene.resolve("A", at: 111)
        scene.turn([.reload(.onCall(), generation: 1)])
        scene.advance(to: 112)
        try scene.missSendDeadline()
        #expect(scene.attempts(until: 113) == ["10 +A", "110 +A+B", "112 -A+B"])
    }

    @Test func `a page that a reload has interrupted stays due when it is too late`() throws {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.respond = { _ in nil }
        scene.resolve("A", at: 11)
        scene.turn([.reload(.onCall(integration: { $0.settingsHash = 1 }), generation: 1)])
        scene.advance(to: 12)
        try scene.missSendDeadline()
        #expect(scene.attempts(until: 13) == ["10 +A", "11 +A", "12 +A"])
    }

    /// A second deadline could keep a slow node from ever sending.
    @Test func `in a cluster, a notification that is held up is decided again, but only once`() throws {
        var scene = ClusterScene(.simple(wait: 2, interval: 60), count: 2)
        scene.respond = { _, _, _ in nil }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0])
        scene.run(to: 23)
        let later = ClusterScene.epoch.steady + .seconds(40)
        let outcome = try #require(scene.notifications.first?.notification.outcome(ifTooLateAt: later))
        scene.turn(0, [.delivered(outcome)])
        #expect(
            scene.notifications.map { $0.notification.outcome(ifTooLateAt: later) != nil } == [true, false])
    }

    /// Only the second node has the alert, and it waits for its position from 22 to 37.
    @Test func `a delivery that waits for its position keeps its time at a reload, with the new settings`() {
        var settings = Settings.simple(wait: 2, interval: 60)
        var scene = ClusterScene(settings.withMail, count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [1])
        scene.run(to: 30)
        settings.receivers[0].labels = ["tier": "new"]
        settings.receivers[0].integrations[0].sendResolved = false
        scene.turn(1, [.reload(settings, generation: 1)])
        scene.run(to: 50)
        #expect(scene.sent == ["37 b +A -"])
        #expect(scene.notifications.map(\.notification.receiverLabels) == [["tier": "new"]])
        #expect(scene.notifications.map(\.notification.integration.sendResolved) == [false])
    }

    /// The next flush is overdue when the attempt is cancelled.
    @Test func `an attempt that a shutdown cancels is followed by no other`() throws {
        var scene = EngineScene(.simple(), firing: "A")
        scene.respond = { _ in nil }
        scene.advance(to: 7)
        scene.turn([.stop])
        let id = try #require(scene.cancelled.first)
        let result = DeliveryOutcome.Result.failed(text: "canceled", retry: false, reason: .contextCanceled)
        scene.turn([.delivered(DeliveryOutcome(id: id, result: result, seconds: 6))])
        #expect(scene.notifications.count == 1)
    }

    // MARK: What an integration has stored

    private static let thread = LogEntry.ReceiverPair(key: "thread", value: .text("1"))

    @Test func `the resolution of an alert that ended under a silence goes to the thread of its page`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.respond = { _ in .delivered(keep: [Self.thread]) }
        scene.set(SilenceDraft("A", 20...150), at: 20)
        scene.resolve("A", at: 50)
        scene.repeatEnd(of: "A", 0...50, at: 170)
        #expect(scene.attempts(until: 200) == ["10 +A", "170 -A"])
        #expect(scene.notifications.last?.notification.receiverValues.contains(Self.thread) == true)
    }

    @Test func `the page at a handover begins a new thread although a step has paged the same receiver`() {
        let settings = Settings.onCall(steps: [.to("two", after: 50)], route: { $0.receiver = "rota" })
        var scene = EngineScene(settings, firing: "A")
        scene.respond = { _ in .delivered(keep: [Self.thread]) }
        #expect(scene.attempts(until: 320, of: "two/webhook[0]") == ["60 +A", "300 +A"])
        #expect(scene.notifications.last?.notification.receiverValues.contains(Self.thread) == false)
    }
}
