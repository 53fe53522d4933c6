import AMCore
import AMText
import Testing

/// Handover and change notices that fail, hang or meet a reload. At second 300, `rota` passes to `two`.
struct NoticeRetryTests {
    private static let takeover = SilenceDraft.override(by: "team", 7_200...10_800)
    private static let down = DeliveryOutcome.Result.failed(text: "down", retry: true, reason: .serverError)

    /// Only this receiver gets notices.
    private static func settings(for name: String, _ change: (inout IntegrationRef) -> Void = { _ in })
        -> Settings
    {
        var settings = Settings.rotating()
        (settings.schedules[0].notifiesChanges, settings.schedules[0].announce) = (true, ["team"])
        for i in settings.receivers.indices where settings.receivers[i].name == name {
            settings.receivers[i].integrations[0].notifyHandover = true
            change(&settings.receivers[i].integrations[0])
        }
        return settings
    }

    private static func started(_ settings: Settings) -> EngineScene {
        var scene = EngineScene(settings)
        scene.turn([.wake])
        return scene
    }

    @Test func `a rejected notice is tried every five minutes, as the same message`() {
        var scene = Self.started(Self.settings(for: "two"))
        scene.respond = { _ in .failed(text: "no such chat", retry: false, reason: .other) }
        scene.advance(to: 1_000)
        #expect(scene.notifications.map(\.at) == [300, 600, 900])
        #expect(scene.notifications.allSatisfy { $0.notification.firstFlushedAt == scene.wall(300) })
    }

    @Test func `the notice of the next shift waits for a hung attempt, for a minute`() {
        var settings = Self.settings(for: "team")
        settings.schedules[0].notifiesChanges = false
        var scene = EngineScene(settings)
        scene.respond = { $0.alerts[0].labels["member"] == "two" ? nil : .delivered(keep: nil) }
        scene.set(.override(by: "two", 100...110), at: 100)
        scene.advance(to: 290)
        let sent = scene.notifications.map {
            "\(Int($0.at)) \($0.notification.alerts[0].labels["member"] ?? "")"
        }
        #expect(sent == ["100 two", "160 one"])
    }

    @Test(arguments: [false, true])
    func `a reload that removes the pause neither loses nor doubles a notice`(hangs: Bool) {
        var scene = Self.started(Self.settings(for: "two") { $0.pause = .seconds(20) })
        scene.respond = { _ in hangs ? nil : Self.down }
        scene.advance(to: 300)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.turn([.reload(Self.settings(for: "two"), generation: 1)])
        scene.advance(to: 350)
        #expect(scene.notifications.count == (hangs ? 1 : 2))
    }

    @Test func `after a reload, waiting notices use the new settings of their integration`() {
        var scene = EngineScene(Self.settings(for: "two"))
        scene.respond = { $0.generation == 1 ? .delivered(keep: nil) : Self.down }
        scene.expire(scene.set(Self.takeover, at: 0), at: 0)
        scene.turn([.reload(Self.settings(for: "two") { $0.medium = "text message" }, generation: 1)])
        scene.advance(to: 100)
        #expect(
            scene.notifications.map(\.notification.integration.medium) == [
                "", "text message", "text message",
            ])
    }

    @Test func `a reload that turns only notify_changes off ends the retries`() {
        var settings = Self.settings(for: "two")
        var scene = EngineScene(settings)
        scene.respond = { _ in Self.down }
        scene.set(Self.takeover, at: 0)
        settings.schedules[0].notifiesChanges = false
        scene.turn([.reload(settings, generation: 1)])
        scene.advance(to: 100)
        #expect(scene.notifications.count == 1)
    }

    @Test func `a change after a restart is not taken for an earlier one`() {
        var scene = EngineScene(Self.settings(for: "two"))
        let id = scene.set(Self.takeover, at: 0)
        scene.restart(after: 10)
        scene.expire(id, at: 20)
        #expect(scene.notifications.map(\.at) == [0, 20])
    }

    @Test func `a notice counts no alert that is inhibited, in a mute time, or for another receiver`() throws
    {
        func named(_ name: String) throws -> [Matcher] {
            [try Matcher(name: "alertname", op: .equal, value: name)]
        }
        var settings = Self.settings(for: "two")
        var (other, muted) = (Route(receiver: "team"), Route(receiver: "rota"))
        (other.matchers, muted.matchers, muted.muteTimeIntervals) = (
            try named("B"), try named("C"), ["always"]
        )
        settings.route.children = [other, muted]
        settings.timeIntervals = [NamedTimeInterval(name: "always", elements: [TimeInterval()])]
        settings.inhibitRules = [InhibitRule(source: try named("A"), target: try named("D"), equal: [])]
        var scene = EngineScene(settings, firing: "A", "B", "C", "D")
        scene.advance(to: 300)
        let notice = try #require(scene.notifications.map(\.notification).first { $0.reason == .handover })
        #expect(
            notice.alerts[0].annotations["summary"]?.hasSuffix(" 1 alert fires and is not acknowledged.")
                == true)
    }
}
