import AMCore
import AMTesting
import AMText
import Testing

/// Work on very many alerts is done in slices, and other input is handled between them.
@Suite struct SliceTests {
    private static func options(_ slice: Int) -> EngineOptions {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(30)
        options.limits.slice = slice
        return options
    }

    private static func equal(_ name: String, _ value: String) throws -> Matcher {
        try Matcher(name: name, op: .equal, value: value)
    }

    @Test func `many resolved alerts are dropped in slices`() {
        var scene = EngineScene(.simple(groupBy: .names([])), options: Self.options(8))
        for i in 0..<50 { scene.post(["alertname": "A", "i": "\(i)"], until: 5) }
        scene.advance(to: 29.99)
        var counts = [scene.value.tableSizes.alerts]
        while counts.count < 9 {
            scene.advance(to: scene.seconds + 0.02)
            counts.append(scene.value.tableSizes.alerts)
        }
        #expect(counts == [50, 42, 34, 26, 18, 10, 2, 0, 0])
        #expect(scene.value.brokenInvariants() == [] && scene.disk.alerts.isEmpty)
        scene.post(["alertname": "B"], until: 35)
        scene.advance(to: 62)
        #expect(scene.value.tableSizes.alerts == 0)
    }

    @Test func `while a reload moves many alerts, others are accepted, and no partial group is sent`() throws
    {
        var settings = Settings.simple(interval: 10, groupBy: .names([]))
        var scene = EngineScene(settings, options: Self.options(8))
        for i in 0..<50 { scene.post(["alertname": i % 2 == 0 ? "A" : "B", "i": "\(i)"], until: 1000) }
        scene.advance(to: 5)
        var child = settings.route
        child.matchers = [try Self.equal("alertname", "A")]
        child.groupWait = .zero
        settings.route.children = [child]
        scene.turn([.reload(settings, generation: 1)])
        let request = scene.request()
        scene.turn([
            .alerts(AlertBatch(alerts: [PlainAlert(labels: ["a": "b"])], now: scene.now.wall), request)
        ])
        let hasReply = scene.replies[request] != nil
        let before = scene.notifications.count
        // The process may end between two slices.
        var other = scene
        other.restart()
        for i in 0..<2 {
            if i == 1 { swap(&scene, &other) }
            scene.advance(to: 9)
            let sent = scene.notifications[before...].map {
                "\($0.notification.groupKey) \($0.notification.alerts.count)"
            }
            // The reload also flushes the old group, which has the new alert. A restart waits for an update.
            #expect(sent == [#"{}/{alertname="A"}:{} 25"#] + (i == 0 ? ["{}:{} 26"] : []))
            #expect(scene.value.brokenInvariants() == [])
        }
        #expect(hasReply && before == 1)
    }

    private static func randomSettings(_ random: inout SeededRandom, wait: Int64) throws -> Settings {
        var settings = Settings.simple(
            wait: wait, interval: 5, groupBy: .names(Bool.random(using: &random) ? ["a"] : []))
        for name in ["a", "b", "c"] where Bool.random(using: &random) {
            var child = settings.route
            child.children = []
            child.matchers = [try equal(name, "1")]
            child.continues = Bool.random(using: &random)
            child.groupBy = .names(Bool.random(using: &random) ? ["b"] : [])
            settings.route.children.append(child)
        }
        return settings
    }

    /// Alerts begin and end while the routes change again and again, also between two slices. The last alerts
    /// keep firing.
    private static func outcome(seed: UInt64, slice: Int, wait: Int64) throws -> (
        scene: EngineScene, faults: [String]
    ) {
        var random = SeededRandom(seed: seed)
        var scene = EngineScene(try randomSettings(&random, wait: wait), options: options(slice))
        var faults: [String] = []
        for step in 1...12 {
            for i in 0..<20 where Bool.random(using: &random) {
                let labels = ["a", "b", "c"].map { Label($0, "\(Int.random(in: 0..<3, using: &random))") }
                let end = Double(7 * step + Int.random(in: 0..<40, using: &random)) + 0.5
                scene.post(LabelSet(labels + [Label("i", "\(i % 4)")]), until: end)
            }
            if step.isMultiple(of: 2) {
                scene.turn([.reload(try randomSettings(&random, wait: wait), generation: step)])
            }
            scene.advance(to: scene.seconds + 0.03)
            for i in 0..<8 {
                let labels: LabelSet = ["a": "\(i & 1)", "b": "\(i >> 1 & 1)", "c": "\(i >> 2)"]
                let name = step == 12 ? "last" : "\(i % 4)"
                scene.post(
                    LabelSet(labels.labels + [Label("i", name)]), until: step == 12 ? 1000 : 7 * Double(step))
            }
            faults += scene.value.brokenInvariants()
            scene.advance(to: Double(step) * 7)
            faults += scene.value.brokenInvariants()
        }
        scene.advance(to: 100)
        return (scene, faults + scene.value.brokenInvariants())
    }

    /// The alerts of each group, with the position of its route.
    private static func members(_ scene: EngineScene) -> Set<String> {
        let view = scene.value.view()
        var members: Set<String> = []
        view.groups.forEach { _, group in
            for slot in group?.alerts ?? [] {
                let alert = view.labels.set(view.alerts[taken: slot].labels)
                members.insert("\(group?.route ?? -1) \(view.labels.set(group?.labels ?? [])): \(alert)")
            }
        }
        return members
    }

    @Test(.long, arguments: 0..<12)
    func `slices put every alert into the same groups as one large step`(seed: UInt64) throws {
        // No group is flushed, so none releases an alert.
        let whole = try Self.outcome(seed: seed, slice: 4096, wait: 10_000)
        let sliced = try Self.outcome(seed: seed, slice: 3, wait: 10_000)
        #expect(whole.faults + sliced.faults == [])
        #expect(Self.members(whole.scene).symmetricDifference(Self.members(sliced.scene)) == [])
    }

    @Test(.long, arguments: 0..<12)
    func `slices cause the same notifications as one large step`(seed: UInt64) throws {
        let sent = try [4096, 3].map { slice in
            let (scene, faults) = try Self.outcome(seed: seed, slice: slice, wait: 1)
            let lines = scene.notifications.flatMap { notification in
                notification.notification.alerts.filter { $0.labels["i"] == "last" }
                    .map { "\(notification.notification.groupKey) \($0.labels) \($0.isResolved)" }
            }
            return Set(faults + lines)
        }
        #expect(sent[0].count >= 8 && sent[0].symmetricDifference(sent[1]) == [])
    }
}
