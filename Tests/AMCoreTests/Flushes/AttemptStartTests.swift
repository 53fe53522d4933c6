import AMCore
import AMText
import Testing

/// If a flush is replaced during an attempt, or the node is suspended, the log entry has the attempt's start.
@Suite struct AttemptStartTests {
    enum Cause: CaseIterable { case takeover, cancelledAcknowledgement, silence }

    /// Each receiver has a webhook, and an SMS with a queue.
    private static func settings(repeatAfter: Int64 = 36_000) -> Settings {
        var settings = Settings.onCall(
            repeatAfter: repeatAfter, integration: { $0.notifySilenced = true },
            route: { $0.receiver = "rota" })
        var sms = IntegrationRef(kind: "twilio", index: 0, sendResolved: true)
        (sms.pause, sms.sender, sms.notifySilenced) = (.seconds(1), 1, true)
        for i in settings.receivers.indices where !settings.receivers[i].integrations.isEmpty {
            settings.receivers[i].integrations.append(sms)
        }
        return settings
    }

    private static func holdWebhooks(_ scene: inout EngineScene) {
        scene.respond = { $0.integration.kind == "webhook" ? nil : .delivered(keep: nil) }
    }

    private static func replaceFlush(_ scene: inout EngineScene) {
        scene.turn([.reload(scene.value.settings, generation: 1)])
    }

    /// Ends the webhook's attempt, after the wall clock has moved by `shift` against the steady clock.
    private static func respond(_ scene: inout EngineScene, shift: GoDuration) throws {
        let held = try #require(scene.notifications.last { $0.notification.integration.kind == "webhook" })
        let outcome = DeliveryOutcome(id: held.notification.id, result: .delivered(keep: nil), seconds: 0.4)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.now.wall = scene.now.wall + shift
        scene.turn([.delivered(outcome)])
    }

    /// The two clocks are read one after the other, so their difference varies.
    @Test(arguments: Cause.allCases, [-50_000_000, -1, 0, 1] as [Int64])
    func `an event is notified once, however the clocks are read`(cause: Cause, nanoseconds: Int64) throws {
        var scene = EngineScene(Self.settings(), firing: "A")
        let acknowledgement = cause == .cancelledAcknowledgement ? scene.acknowledge("A", 20...900) : ""
        scene.advance(to: 50)
        Self.holdWebhooks(&scene)
        switch cause {
        case .takeover: scene.set(.override(by: "two", 50...900), at: 50)
        case .cancelledAcknowledgement: scene.expire(acknowledgement, at: 50)
        case .silence: scene.set(SilenceDraft("A", 50...900), at: 50)
        }
        scene.advance(to: 50.4)
        Self.replaceFlush(&scene)
        try Self.respond(&scene, shift: GoDuration(nanoseconds: nanoseconds))
        let (person, first) = cause == .takeover ? ("two", []) : ("one", ["10 +A"])
        #expect(scene.attempts(until: 290, of: "\(person)/webhook[0]") == first + ["50 +A"])
        #expect(scene.attempts(until: 290, of: "\(person)/twilio[0]") == first + ["50 +A"])
    }

    @Test(arguments: [-3000, 0, 3000] as [Int64])
    func `a clock that is set during an attempt does not move the repeat`(seconds: Int64) throws {
        var settings = Self.settings(repeatAfter: 150)
        settings.route.receiver = "team"
        var scene = EngineScene(settings, firing: "A")
        Self.holdWebhooks(&scene)
        scene.advance(to: 10.4)
        Self.replaceFlush(&scene)
        try Self.respond(&scene, shift: .seconds(seconds))
        #expect(scene.attempts(until: 290) == ["10 +A", "210 +A"])
    }

    @Test func `a standstill during an attempt does not postpone the repeat`() throws {
        var scene = EngineScene(.onCall(repeatAfter: 190), firing: "A")
        Self.holdWebhooks(&scene)
        scene.advance(to: 10.4)
        scene.standStill(for: 80)
        try Self.respond(&scene, shift: .zero)
        #expect(scene.attempts(until: 290) == ["10 +A", "210 +A"])
    }
}
