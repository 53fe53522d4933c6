import AMTesting
import AMText
import Testing

@testable import AMCore

/// What is written when, and what waits for that.
@Suite struct DiskWaitTests {
    /// A scene at second 2, with the alert A notified and on disk.
    private static func scene() -> EngineScene {
        var scene = EngineScene(.simple(interval: 300))
        scene.post(["alertname": "A"], until: 240, annotations: ["value": "1"])
        scene.advance(to: 2)
        return scene
    }

    private static func batch(_ scene: EngineScene, _ name: String = "A", value: String = "2", until: Double?)
        -> AlertBatch
    {
        let alert = PlainAlert(
            labels: ["alertname": name], annotations: ["value": value], startsAt: scene.wall(0),
            endsAt: until.map(scene.wall))
        return AlertBatch(alerts: [alert], now: scene.now.wall)
    }

    /// The effects that a turn releases while the disk writes nothing.
    private static func leaving(_ scene: inout EngineScene, _ inputs: Input...) -> [String] {
        let turn = scene.step(inputs, durableUpTo: 0)
        return turn.effects.compactMap { effect in
            switch effect {
            case .reply(let id, _): "answer \(id.number)"
            case .deliver: "page"
            default: nil
            }
        }
    }

    private static func post(_ batch: AlertBatch, _ number: UInt64) -> Input {
        .alerts(batch, RequestID(number: number))
    }

    private static func isWritten(_ scene: EngineScene) -> Bool {
        var whole = JournalContents()
        for change in scene.value.wholeState() { whole.apply(change) }
        return whole.alerts == scene.disk.alerts
    }

    @Test(arguments: [242.0, 3602]) func `a repeat is answered at once and written within two seconds`(
        end: Double
    ) {
        var scene = Self.scene()
        let post = Self.post(Self.batch(scene, until: end), 7)
        #expect(Self.leaving(&scene, .stateFiles(SnapshotFileStamps()), post) == ["answer 7"])
        #expect(!Self.isWritten(scene))
        scene.standStill(for: 2)
        #expect(Self.isWritten(scene))
    }

    @Test(
        arguments: [(2, false), (3603, false), (nil, false), (242, true)] as [(Double?, Bool)], ["2", "3"])
    func `an end, or a post that may not come again, waits and takes the repeat before it along`(
        post: (end: Double?, isOwn: Bool), value: String
    ) {
        var scene = Self.scene()
        scene.turn([Self.post(Self.batch(scene, until: 241), 7)])
        var batch = Self.batch(scene, value: value, until: post.end)
        batch.isOwn = post.isOwn
        #expect(Self.leaving(&scene, Self.post(batch, 8)) == [])
        #expect(Self.isWritten(scene))
    }

    @Test func `a repeat in the last seconds of its alert is written at once, and does not wait`() {
        var scene = Self.scene()
        scene.advance(to: 239)
        let post = Self.post(Self.batch(scene, until: 479), 7)
        #expect(Self.leaving(&scene, post) == ["answer 7"])
        #expect(Self.isWritten(scene))
    }

    @Test func `the second sender of a new alert waits as the first does`() {
        var scene = Self.scene()
        let batch = Self.batch(scene, "B", until: 242)
        #expect(Self.leaving(&scene, Self.post(batch, 7)) == [])
        #expect(Self.leaving(&scene, Self.post(batch, 8)) == [])
    }

    @Test func `a slow disk lets pages go first, then senders that repeat, and never the others`() {
        var scene = Self.scene()
        let (repeated, single) = (Self.batch(scene, "B", until: 242), Self.batch(scene, until: 9000))
        #expect(Self.leaving(&scene, Self.post(single, 7), Self.post(repeated, 8)) == [])
        #expect(Self.leaving(&scene, .diskLag(.notifications)) == ["page"])
        #expect(scene.value.pending.hasWaitingSender)
        #expect(Self.leaving(&scene, .diskLag(.posts)) == ["answer 8"])
        let next = Self.post(Self.batch(scene, "C", until: 242), 9)
        #expect(Self.leaving(&scene, next) == ["answer 9", "page"])
        scene.turn([.diskLag(.nothing)])
        #expect(scene.replies.keys.map(\.number).sorted() == [1, 7] && !scene.value.pending.hasWaitingSender)
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `late writes fit the journal through ends, reused slots and rewrites`(seed: UInt64) {
        var random = TestRandom(seed: seed)
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.alertGCInterval, options.limits.lateDetails) = (.seconds(1), 300)
        var scene = EngineScene(.simple(interval: 1), options: options)
        for step in 1...600 {
            let end = [1, 1, scene.seconds + 3][random.below(3)]
            let texts: LabelSet = ["a": "\(random.below(3) * 50)", "b": "\(random.below(3) * 50)"]
            scene.post(["alertname": "\(random.below(5))"], from: 0, until: end, annotations: texts)
            if random.below(40) == 0 { scene.turn([.journal(failure: nil)]) }
            scene.advance(to: scene.seconds + (step.isMultiple(of: 20) ? 2.25 : 0.25))
            if step.isMultiple(of: 20) { #expect(Self.isWritten(scene)) }
        }
    }

    @Test(arguments: [0, 1] as [Int64]) func `retries write nothing`(pause: Int64) {
        var settings = Settings.simple(interval: 300)
        var integration = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        integration.pause = .seconds(pause)
        settings.receivers = [Receiver(name: "team", integrations: [integration])]
        var scene = EngineScene(settings)
        scene.respond = { _ in .failed(text: "503", retry: true, reason: .serverError) }
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 1)
        // Each commit would change `aliveAt`.
        let before = scene.disk
        scene.advance(to: 30)
        #expect(scene.notifications.count > 5 && scene.disk == before)
    }
}
