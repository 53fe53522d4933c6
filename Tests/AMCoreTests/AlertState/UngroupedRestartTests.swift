import AMCore
import AMTesting
import AMText
import Testing

/// A start takes the grace only from an alert that would otherwise be revived.
struct UngroupedRestartTests {
    private static func posted(grace: Int64) -> EngineScene {
        var scene = EngineScene.behindPrometheus(.onCall(), options: .withGrace(grace))
        scene.post(["alertname": "A"], until: 240)
        return scene
    }

    /// An alert is in no group if the limit on groups has rejected it, or a damaged journal has lost the record.
    @Test func `a firing alert that is stored without a group keeps its grace`() {
        var scene = Self.posted(grace: 20_000)
        scene.advance(to: 100)
        scene.disk.apply(.membership(slot: 0, groups: []))
        scene.restart(.withGrace(20_000))
        #expect(scene.lifeOfFirst(at: 10_000) == .unconfirmed)
    }

    @Test func `a start without a grace does not rewrite a resolved alert`() {
        var scene = Self.posted(grace: 0)
        scene.advance(to: 400)
        scene.restart(.withGrace(0))
        scene.advance(to: 410)
        #expect(scene.disk.alerts.values.map(\.times.isFromRuleEvaluator) == [true])
    }
}
