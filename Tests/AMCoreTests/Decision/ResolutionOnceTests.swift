import AMText
import Testing

@testable import AMCore

/// A resolved alert stays in its group, or returns to it, until it is reported, and no longer.
struct ResolutionOnceTests {
    /// Each email hangs. `B` fires from 3 to 13, during the email for `A`. The group is flushed every ten seconds.
    private static func slowEmail(sendsResolved: Bool) -> EngineScene {
        var settings = Settings.simple(wait: 0, interval: 10, groupBy: .names([])).withMail
        settings.receivers[0].integrations[1].minAttemptTime = .minutes(5)
        settings.receivers[0].integrations[1].sendResolved = sendsResolved
        var scene = EngineScene(settings)
        scene.respond = { $0.integration.kind == "email" ? nil : .delivered(keep: nil) }
        scene.fire("A", at: 0)
        scene.fire("B", at: 3)
        scene.resolve("B", at: 13)
        return scene
    }

    @Test func `an alert that joins and resolves during a slow email is in the next one`() throws {
        var scene = Self.slowEmail(sendsResolved: true)
        scene.advance(to: 45)
        let id = try #require(scene.notifications.first { $0.notification.integration.kind == "email" })
            .notification.id
        scene.turn([.delivered(DeliveryOutcome(id: id, result: .delivered(keep: nil), seconds: 45))])
        #expect(scene.attempts(until: 46, of: "team/email[0]") == ["0 +A", "45 +A-B"])
    }

    @Test func `a slow email without send_resolved makes no other integration repeat a resolution`() {
        var scene = Self.slowEmail(sendsResolved: false)
        scene.fire("C", at: 43)
        #expect(scene.attempts(until: 55) == ["0 +A", "10 +A+B", "20 +A-B", "50 +A+C"])
    }

    /// The page for `B` keeps the queue busy until 125.
    @Test func `a resolution that has waited in a queue is not in the next message`() {
        var scene = EngineScene(.paced(20))
        for host in ["1", "2"] {
            scene.post(["alertname": "A", "host": host], until: host == "1" ? 50 : 900)
        }
        scene.fire("B", at: 95)
        scene.fire("A", at: 150)
        #expect(scene.attempts(until: 250) == ["10 +A+A", "105 +B", "125 -A+A", "210 +A+A"])
    }

    @Test func `a muted end that was notified after the mute is not notified again`() {
        var scene = EngineScene(.onCall(), firing: "A", "B")
        scene.set(SilenceDraft("A", 50...200), at: 50)
        for second in [60.0, 250] { scene.repeatEnd(of: "A", 0...60, at: second) }
        scene.fire("C", at: 320)
        scene.repeatEnd(of: "A", 0...60, at: 450)
        #expect(
            scene.pages(until: 600) == [
                "310 team -A+B some alerts resolved", "410 team +B+C new alerts added",
            ])
    }

    enum Mute: CaseIterable { case inhibition, timeInterval }

    /// The message at 110 leaves `A` out. It is muted from 120 to 300, and the flush at 210 releases it.
    @Test(arguments: Mute.allCases) func `an end under any mute is reported after a restart`(mute: Mute)
        throws
    {
        var (settings, minutes) = (Settings.onCall(), TimeInterval())
        minutes.times = [.init(begin: 482, end: 485)]
        settings.timeIntervals = [NamedTimeInterval(name: "minutes", elements: [minutes])]
        switch mute {
        case .inhibition: settings.inhibitRules = [try InhibitRule("Source", inhibits: "A")]
        case .timeInterval: settings.route.muteTimeIntervals = ["minutes"]
        }
        var scene = EngineScene(settings, firing: "A")
        scene.set(SilenceDraft("A", 50...120), at: 50)
        scene.set(SilenceDraft("Source", 50...9_000), at: 50)
        scene.fire("B", at: 60)
        scene.advance(to: 120)
        scene.post(["alertname": "Source"], until: 300)
        scene.repeatEnd(of: "A", 0...150, at: 150)
        scene.stop(during: 280...281)
        scene.resolve("Source", at: 300)
        scene.repeatEnd(of: "A", 0...150, at: 320)
        #expect(
            scene.pages(until: 600, after: 110).map { $0.drop { $0 != " " } } == [
                " team -A+B some alerts resolved"
            ])
    }

    @Test(arguments: [0, 100] as [UInt64])
    func `a released alert returns to its group if a peer keeps it open, however long the entry`(
        others: UInt64
    ) {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.resolve("A", at: 50)
        for (second, open) in [(120.0, ""), (160, "A")] {
            scene.advance(to: second)
            var entry = scene.entry(at: second, open: open)
            entry.firing = Array(0..<others)
            entry.keepOpen(Set(entry.stillOpen), isOwn: true)
            scene.turn([.log(entry)])
            scene.repeatEnd(of: "A", 0...50, at: second + 10)
        }
        #expect(scene.pages(until: 400, after: 110) == ["170 team -A all alerts resolved"])
    }

    @Test func `the retention of a refused resolution counts from its post`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.retention = .seconds(300)
        var scene = EngineScene(.onCall(), options: options)
        scene.respond = { $0.alerts[0].isResolved ? .refused : .delivered(keep: nil) }
        scene.fire("A", at: 0)
        scene.repeatEnd(of: "A", 0...50, at: 400)
        #expect(scene.attempts(until: 550) == ["10 +A", "410 -A", "510 -A"])
    }

    @Test func `an alert that fires again pages at the retry if some recipients have its resolution`() throws
    {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.respond = { $0.alerts[0].isResolved ? nil : .delivered(keep: nil) }
        scene.resolve("A", at: 50)
        scene.fire("A", at: 111)
        let id = try #require(scene.notifications.last).notification.id
        var outcome = DeliveryOutcome(id: id, result: .outage, seconds: 1, retryAfter: .seconds(1))
        outcome.hasReachedSome = true
        scene.turn([.delivered(outcome)])
        #expect(scene.attempts(until: 115) == ["10 +A", "110 -A", "112 +A"])
    }
}
