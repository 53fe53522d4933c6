import AMCore
import AMText
import Testing

/// Notifications, the API, events and traces agree on what holds an alert back.
struct MutingTests {
    /// `A` is acknowledged, silenced, and too new for a second acknowledgement. Another silence is pending.
    private static func silencedAndAcknowledged() -> (scene: EngineScene, silence: String) {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.events = .all
        var settings = Settings.onCall()
        settings.tracedFraction = 1
        var scene = EngineScene(settings, options: options)
        scene.fire("B", at: 0)
        scene.acknowledge("A|B", 20...5_000)
        scene.fire("A", at: 30)
        scene.acknowledge("A", 40...5_000)
        let silence = scene.set(SilenceDraft("A", 50...5_000), at: 50)
        scene.set(SilenceDraft("A", 4_000...5_000), at: 50)
        scene.advance(to: 150)
        return (scene, silence)
    }

    @Test func `events name no acknowledgement among the silences that mute an alert`() {
        let (scene, silence) = Self.silencedAndAcknowledged()
        var named: [String] = []
        for case .alertSilenced(_, let cause) in scene.events { named.append(cause.id) }
        #expect(named == [silence])
    }

    @Test func `traces count no acknowledgement among the silences that mute an alert`() {
        let events = Self.silencedAndAcknowledged().scene.spans.flatMap(\.events)
        let muted = events.filter { $0.name == "Silencer mutes alert" }.map(\.attributes)
        #expect(muted.map { $0["alerting.silences.active.count"] } == [.int(1)])
        #expect(muted.map { $0["alerting.silences.pending.count"] } == [.int(1)])
        let others = events.filter { $0.name == "Silencer does not mute alert" }.map(\.attributes)
        #expect(others.map { $0["alerting.silences.total.count"] } == [.int(0), .int(0)])
    }

    @Test(arguments: [false, true])
    func `notifications and the API name the author whose acknowledgement began last`(isRenewed: Bool) throws
    {
        var scene = EngineScene(.onCall(integration: { $0.notifyAcknowledged = true }), firing: "A")
        var first = SilenceDraft("A|B", 20...5_000, SilenceDraft.acknowledging)
        var second = SilenceDraft("A", 40...5_000, SilenceDraft.acknowledging)
        (first.createdBy, second.createdBy) = ("primary", "secondary")
        first.id = scene.set(first, at: 20)
        scene.set(second, at: 40)
        if isRenewed {
            // The acknowledgement now covers another alert, and so starts again.
            scene.fire("B", at: 50)
            #expect(scene.set(first, at: 60) == first.id)
        }
        scene.advance(to: 100)
        let author = isRenewed ? "primary" : "secondary"
        let notice = try #require(scene.notifications.last).notification
        var reader = StatusReader(scene.value.view(), at: scene.now.wall)
        #expect(notice.alerts.first?.acknowledgedBy == author)
        #expect(reader.status(of: 0).acknowledgedBy == author)
    }
}
