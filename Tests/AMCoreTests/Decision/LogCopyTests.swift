import AMCore
import AMText
import Testing

/// What the engine copies from log entries is dropped again, or it would grow with each group that has ever existed.
@Suite struct LogCopyTests {
    @Test func `the cached alerts of a long entry go with the next collection of alerts`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(300)
        var scene = EngineScene(.onCall(), options: options)
        for number in 0..<70 { scene.fire("A\(number)", at: 0) }
        scene.resolve("A0", at: 50)
        scene.repeatEnd(of: "A0", 0...50, at: 170)
        #expect(scene.value.tableSizes.cachedLogEntries == 1)
        scene.advance(to: 1300)
        #expect(scene.value.tableSizes.cachedLogEntries == 0)
    }

    @Test func `a replaced resolution is forgotten when no delivery can wait for it any more`() {
        var scene = ClusterScene(.simple(wait: 1, interval: 30), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 40, to: [0])
        scene.run(to: 60)
        scene.post(["alertname": "A"], until: 9_000, to: [0])
        scene.run(to: 70)
        #expect(scene.nodes[1].value.tableSizes.replacedLogEntries == 1)
        scene.run(to: 130)
        scene.post(["alertname": "B"], until: 150, to: [0])
        scene.run(to: 170)
        #expect(scene.nodes[1].value.tableSizes.replacedLogEntries == 0)
    }
}
