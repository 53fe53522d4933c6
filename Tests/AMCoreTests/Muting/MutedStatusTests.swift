import AMCore
import AMText
import Testing

/// What the API shows as muted.
struct MutedStatusTests {
    private static func silences(of slot: AlertSlot, _ scene: EngineScene) -> [String] {
        var reader = StatusReader(scene.value.view(), at: scene.now.wall)
        return reader.status(of: slot).silencedBy
    }

    @Test func `an acknowledgement suppresses neither a later alert nor an escalated one`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 600)]), firing: "A")
        let id = scene.acknowledge("A|B", 20...900)
        scene.fire("B", at: 30)
        #expect([Self.silences(of: 0, scene), Self.silences(of: 1, scene)] == [[id], []])
        scene.acknowledge("B", 31...900)
        scene.escalate(at: 50)
        scene.advance(to: 55)
        #expect(Self.silences(of: 0, scene) == [])
    }

    @Test func `only a muted route has an end of its mute`() {
        var (settings, minutes) = (Settings.simple { $0.muteTimeIntervals = ["minutes"] }, TimeInterval())
        minutes.times = [.init(begin: 482, end: 485)]
        settings.timeIntervals = [NamedTimeInterval(name: "minutes", elements: [minutes])]
        let scene = EngineScene(settings)
        let ends = [60.0, 180].map { second in
            var reader = MutingReader(scene.value.view(), at: scene.wall(second))
            return reader.muting(route: 0).until
        }
        #expect(ends == [nil, scene.wall(300)])
    }
}
