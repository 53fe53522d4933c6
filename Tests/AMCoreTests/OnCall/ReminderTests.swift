import AMCore
import AMText
import Testing

/// The shifts of `rota` last two hours. At second 300 it passes to `two`, and at 7,500 to `one`.
struct ReminderTests {
    private static func settings(hours: Int64 = 1) -> Settings {
        var settings = Settings.onCall(
            integration: { $0.notifyHandover = true }, route: { $0.receiver = "rota" })
        settings.schedules[0].rotations[0].days = 0
        settings.schedules[0].rotations[0].seconds = 7_200
        settings.schedules[0].announce = ["team"]
        settings.schedules[0].remindBefore = .hours(hours)
        return settings
    }

    /// The time, the receiver and the start of the shift, or nil if it is no reminder.
    private static func reminder(at: Double, _ sent: Notification) -> String? {
        guard sent.groupLabels["alertname"] == "OnCallReminder" else { return nil }
        return
            "\(Int(at)) \(sent.receiver) \(Int((sent.alerts[0].startsAt - EngineScene.epoch.wall).inSeconds))"
    }

    @Test func `each shift has one for its participant, also over a restart`() {
        var scene = EngineScene(Self.settings(hours: 5))
        scene.turn([.wake])
        scene.advance(to: 10_000)
        scene.restart(after: 2_000)
        scene.advance(to: 13_000)
        #expect(
            scene.notifications.compactMap(Self.reminder) == [
                "0 two 300", "0 one 7500", "0 two 14700", "3900 one 21900", "12000 two 29100",
            ])
        #expect(
            scene.notifications[0].notification.alerts[0].annotations["summary"]
                == "On Fri 15 Jan 08:05 UTC, two will take over rota from one until Fri 15 Jan 10:05 UTC.")
    }

    @Test func `a stand-in who is chosen later is told at once`() {
        var settings = Self.settings()
        settings.route.escalation = [.to("backup", after: 600)]
        var scene = EngineScene(settings)
        scene.turn([.wake])
        var draft = SilenceDraft("", 7_500...14_700, ["amserver_override": "backup"])
        draft.matchers = [.init(name: "amserver_on_call", value: "rota", op: .equal)]
        scene.set(draft, at: 5_000)
        scene.advance(to: 8_000)
        #expect(
            scene.notifications.compactMap(Self.reminder) == [
                "0 two 300", "3900 one 7500", "5000 backup 7500",
            ])
    }

    @Test func `one that keeps failing is tried once an hour`() {
        var scene = EngineScene(Self.settings(hours: 5))
        scene.respond = { _ in .failed(text: "down", retry: true, reason: .serverError) }
        scene.turn([.wake])
        scene.advance(to: 20_000)
        #expect(scene.notifications.compactMap(Self.reminder).count { $0.hasSuffix(" 14700") } == 14)
    }

    @Test func `one node of a cluster sends it`() {
        var scene = ClusterScene(Self.settings(), count: 3)
        scene.run(to: 250)
        #expect(scene.notifications.compactMap { Self.reminder(at: 0, $0.notification) } == ["0 two 300"])
    }
}
