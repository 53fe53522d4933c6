import AMCore
import AMTesting
import AMText
import Testing

/// A new rotation or a reload changes who is on call. `one` has `rota` until second 300.
struct RotationChangeTests {
    private static func settings(startingAt second: Int64, minutes: TimeInterval.Range? = nil) -> Settings {
        var (settings, rotation) = (Settings.rotating(), Rotation(participants: ["all", "backup"]))
        rotation.start = LocalTime(EngineScene.epoch.wall + .seconds(second), in: .utc)
        if let minutes {
            var interval = TimeInterval()
            interval.times = [minutes]
            rotation.intervals = [interval]
        }
        settings.schedules[0].rotations.insert(rotation, at: 0)
        return settings
    }

    @Test func `a rotation takes over at its start, with a handover`() {
        var scene = EngineScene(Self.settings(startingAt: 150), firing: "A")
        #expect(
            scene.pages(until: 400, after: 0) == [
                "10 one +A first notification", "150 all +A first notification",
            ])
    }

    @Test func `a rotation with intervals needs both its start and an interval`() {
        let scene = EngineScene(Self.settings(startingAt: 150, minutes: .init(begin: 480, end: 484)))
        #expect(scene.participants(at: 149, 150, 239, 240) == ["one", "all", "all", "one"])
    }

    @Test func `the last rotation applies before its start`() {
        #expect(
            EngineScene(Self.settings(startingAt: 900)).participants(at: 0, 300, 900) == [
                "one", "two", "all",
            ])
    }

    private static func warnings(_ scene: EngineScene) -> [[LogField]] {
        scene.logs.filter { $0.level == .warn }.map(\.fields)
    }

    @Test func `a reload that changes who is on call now is logged with both names`() {
        var scene = EngineScene(.rotating())
        scene.advance(to: 100)
        for generation in 1...2 {
            scene.turn([.reload(Self.settings(startingAt: 50), generation: generation)])
        }
        #expect(
            Self.warnings(scene) == [
                [LogField("receiver", "rota"), LogField("member", "all"), LogField("previous", "one")]
            ])
    }

    @Test(arguments: ["later", "overridden", "removed", "handed over", "restarted"])
    func `other changes are not logged`(change: String) {
        var scene = EngineScene(.rotating())
        var settings: Settings = Self.settings(
            startingAt: ["later", "handed over"].contains(change) ? 900 : 50)
        if change == "overridden" { scene.set(.override(by: "team", 0...900), at: 0) }
        if change == "removed" { settings.schedules = [Settings.rotating().schedules[0]] }
        scene.advance(to: change == "handed over" ? 400 : 100)
        if change == "restarted" {
            scene.restart(with: settings)
        } else {
            scene.turn([.reload(settings, generation: 1)])
        }
        #expect(Self.warnings(scene) == [])
    }
}
