import AMCore
import AMText
import Testing

/// Attempts that fail although some recipients have the notification.
@Suite struct PartlyNotifiedTests {
    private static let failure = DeliveryOutcome.Result.failed(text: "later", retry: true, reason: .other)

    /// Lets the next attempt, which is due at this second, fail, and all until the next flush.
    private static func fail(_ scene: inout EngineScene, at second: Double, hasReachedSome: Bool) throws {
        scene.respond = { _ in nil }
        scene.advance(to: second)
        let id = try #require(scene.notifications.last).notification.id
        var outcome = DeliveryOutcome(id: id, result: failure, seconds: 0.01)
        outcome.hasReachedSome = hasReachedSome
        scene.respond = { _ in failure }
        scene.turn([.delivered(outcome)])
    }

    /// The reasons of the notifications that follow, when the receiver works again after the flush.
    private static func following(_ scene: inout EngineScene, nextFlush: Double) -> [NotifyReason] {
        scene.advance(to: nextFlush - 0.001)
        scene.notifications = []
        scene.respond = { $0.attempt == 1 ? .delivered(keep: nil) : failure }
        scene.advance(to: 600)
        return scene.notifications.map(\.notification).filter { $0.attempt == 1 }.map(\.reason)
    }

    @Test(arguments: [true, false])
    func `those who know of an alert are notified of its end`(_ hasReachedSome: Bool) throws {
        var scene = EngineScene(.simple(interval: 60))
        scene.post(["alertname": "A"], until: 30)
        try Self.fail(&scene, at: 1, hasReachedSome: hasReachedSome)
        let reasons = Self.following(&scene, nextFlush: 61)
        #expect(reasons == (hasReachedSome ? [.allAlertsResolved] : []))
    }

    @Test(arguments: [true, false])
    func `an alert that fires anew is notified, whoever has got its end`(_ hasReachedSome: Bool) throws {
        var scene = EngineScene(.simple(interval: 60))
        scene.post(["alertname": "A"], until: 30)
        scene.advance(to: 30)
        try Self.fail(&scene, at: 61, hasReachedSome: hasReachedSome)
        scene.post(["alertname": "A"], until: 10_000)
        let reasons = Self.following(&scene, nextFlush: 121)
        #expect(reasons == [.firstNotification])
    }
}
