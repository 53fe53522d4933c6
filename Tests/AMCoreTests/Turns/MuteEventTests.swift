import AMCore
import AMText
import Testing

/// What the history learns of muted alerts.
struct MuteEventTests {
    private static func scene(_ change: (inout Settings) -> Void = { _ in }) -> EngineScene {
        var (options, settings) = (EngineOptions(dispatchAt: EngineScene.epoch.steady), Settings.simple())
        options.events = .changes
        change(&settings)
        return EngineScene(settings, options: options)
    }

    private static func changes(_ scene: EngineScene) -> [MuteCause?] {
        var causes: [MuteCause?] = []
        for case .muteChanged(_, _, let cause) in scene.events { causes.append(cause) }
        return causes
    }

    @Test func `each cause is reported once, and so is the end of the last`() throws {
        let (source, target) = (
            try Matcher(name: "alertname", op: .equal, value: "B"),
            try Matcher(name: "alertname", op: .equal, value: "A")
        )
        var scene = Self.scene {
            $0.inhibitRules = [InhibitRule(name: "r", source: [source], target: [target], equal: [])]
        }
        var draft = SilenceDraft("A", 0...200)
        (draft.createdBy, draft.comment) = ("db", "work")
        let id = scene.set(draft, at: 0)
        scene.post(["alertname": "B"], until: 100)
        scene.post(["alertname": "A"], until: 300)
        scene.advance(to: 400)
        let labels: LabelSet = ["alertname": "B"]
        #expect(
            Self.changes(scene) == [
                .inhibition(rule: "r", source: Fingerprint(of: labels), labels),
                .silence(id: id, createdBy: "db", comment: "work"), nil,
            ])
    }

    @Test func `an alert that fires anew is reported anew, and its end is no end of the mute`() {
        var scene = Self.scene { settings in
            settings.timeIntervals = [NamedTimeInterval(name: "never", elements: [])]
            settings.route.activeTimeIntervals = ["never"]
        }
        for second in [0.0, 100] {
            scene.advance(to: second)
            scene.post(["alertname": "A"], from: second, until: second + 50)
        }
        scene.advance(to: 300)
        #expect(Self.changes(scene) == [.timeIntervals(["never"]), .timeIntervals(["never"])])
    }

    @Test func `an acknowledged alert is not muted`() {
        var scene = Self.scene()
        scene.fire("A", at: 0)
        scene.acknowledge("A", 20...5_000)
        scene.advance(to: 100)
        #expect(Self.changes(scene).isEmpty)
    }
}
