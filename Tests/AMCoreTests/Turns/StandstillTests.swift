import AMCore
import AMText
import Testing

/// A single node continues with the current state after it stood still.
@Suite struct StandstillTests {
    private static func entries(_ scene: EngineScene) -> [LogEntry] {
        scene.disk.logEntries.values.sorted { $0.key.text < $1.key.text }
    }

    @Test func `after a standstill, late flushes start at once, and silences that ended are over`() {
        var scene = EngineScene(.simple(wait: 20))
        scene.post(["alertname": "A"], until: 1000)
        scene.post(["alertname": "B"], until: 1000)
        let matcher = SilenceDraft.DraftMatcher(name: "alertname", value: "A", op: .equal)
        let draft = SilenceDraft(
            matchers: [matcher], startsAt: scene.wall(0), endsAt: scene.wall(60), createdBy: "me",
            comment: "c")
        scene.turn([.setSilence(draft, scene.request())])
        scene.advance(to: 10)
        scene.standStill(for: 100)
        #expect(
            scene.sent.sorted() == ["110.0 +A - first notification", "110.0 +B - first notification"])
    }

    /// The receiver was down, and both the next attempt and the deadline became due during the standstill.
    @Test func `a flush whose deadline passed meanwhile begins again`() {
        var scene = EngineScene(.simple(wait: 1, interval: 30))
        scene.respond = { _ in .failed(text: "down", retry: true, reason: .serverError) }
        scene.post(["alertname": "A"], until: 5000)
        scene.advance(to: 3)
        scene.respond = { _ in .delivered(keep: nil) }
        let before = scene.notifications.count
        scene.standStill(for: 200)
        let failures = scene.logs.filter { $0.level == .error }.map(\.message)
        #expect(
            scene.notifications.count == before + 1 && scene.notifications.last?.at == 203 && failures == [])
        #expect(scene.cancelled == [] && Self.entries(scene).map(\.timestamp) == [scene.wall(203)])
    }

    /// The outcome of a notification waited during the standstill, while other nodes sent further ones.
    @Test func `notifications of others during a standstill are newer than the one before it`() throws {
        var scene = EngineScene(.simple(wait: 1, interval: 100))
        scene.respond = { _ in nil }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 2)
        let notification = try #require(scene.notifications.first?.notification)
        let key = LogKey(
            groupKey: notification.groupKey, receiver: "team", integration: notification.integration.kind,
            index: 0)
        var state = PeerState()
        state.entries = [
            LogEntry(
                key: key, timestamp: scene.wall(20), firing: [], resolved: [7], receiverValues: [],
                expiresAt: scene.wall(5000))
        ]
        let outcome = DeliveryOutcome(id: notification.id, result: .delivered(keep: nil), seconds: 0.1)
        for isMergedFirst in [true, false] {
            var scene = scene
            let inputs: [Input] = [.mesh(state, isJoin: false), .delivered(outcome)]
            scene.standStill(for: 40, then: isMergedFirst ? inputs : inputs.reversed())
            let entry = Self.entries(scene).first
            #expect(entry?.timestamp == scene.wall(20) && entry?.resolved == [7], "\(isMergedFirst)")
        }
    }

    @Test func `a notification that is too late is decided again and counted once`() throws {
        var scene = EngineScene(.simple(wait: 1, interval: 100))
        scene.respond = { _ in nil }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 2)
        var notification = try #require(scene.notifications.first?.notification)
        // A single node may send at any time.
        #expect(
            notification.sendDeadline == nil
                && notification.outcome(ifTooLateAt: notification.deadline) == nil)
        notification.sendDeadline = scene.now.steady
        #expect(notification.outcome(ifTooLateAt: scene.now.steady) == nil)
        let later = scene.now.steady + .milliseconds(1)
        let outcome = try #require(notification.outcome(ifTooLateAt: later))
        scene.respond = { _ in .delivered(keep: nil) }
        scene.turn([.delivered(outcome)])
        let counts = scene.value.counters.notifications.values.map { [$0.notifications, $0.requests] }
        #expect(scene.notifications.map(\.notification.attempt) == [1, 1] && counts == [[1, 1]])
    }
}
