import AMCore
import AMTesting
import AMText
import Testing

/// How the history records the end of an alert that its sender has not resolved.
struct ExpiryHistoryTests {
    private static func scene(_ change: (inout EngineOptions) -> Void = { _ in }) -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.events = .changes
        change(&options)
        return EngineScene(.onCall(), options: options)
    }

    /// The only post is at 0. An `endsAt` within five seconds of it is the recovery of a fast clock.
    @Test(arguments: [nil, 5, 5.1, 240] as [Double?], ["", String.prometheusURL])
    func `the history tells an expiry from a recovery, and notifications do not`(end: Double?, url: String) {
        var scene = Self.scene()
        scene.generatorURL = url
        scene.post(["alertname": "A"], until: end)
        scene.advance(to: 1_600)
        #expect(scene.recordedEnds == [end == 5 ? [:] : [EndAnnotation.cause: "timed out"]])
        #expect(scene.notifications.flatMap(\.notification.alerts).allSatisfy { $0.annotations == [:] })
    }

    @Test(arguments: [100.0, 500]) func `a recovery before or in the grace is no expiry`(second: Double) {
        var scene = Self.scene()
        scene.generatorURL = .prometheusURL
        scene.post(["alertname": "A"], until: 240)
        scene.resolve("A", at: second)
        scene.advance(to: 1_600)
        #expect(scene.recordedEnds == [[:]])
    }

    @Test(arguments: [false, true])
    func `the history shows a grace that is cut short as an expiry`(isByLimit: Bool) {
        var scene = Self.scene { $0.totalAlertLimit = isByLimit ? 1 : 0 }
        scene.generatorURL = .prometheusURL
        scene.post(["alertname": "A"], until: 240)
        scene.fire("B", at: 400)
        for second in [500.0, 2_000] {
            scene.advance(to: second)
            #expect(scene.recordedEnds == [[EndAnnotation.cause: "timed out"]])
        }
    }
}
