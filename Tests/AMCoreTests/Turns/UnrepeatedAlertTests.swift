import AMCore
import AMTesting
import AMText
import Testing

/// Which alerts a safe start keeps, because nobody will post them again.
struct UnrepeatedAlertTests {
    /// Prometheus has posted a storm that is too large to load. The first flush is at 600.
    private static func stormy(_ change: (inout OverloadLimits) -> Void = { _ in }) -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.overload.harmlessStateSize = 2
        change(&options.limits.overload)
        var scene = EngineScene(.simple(wait: 600), options: options)
        scene.generatorURL = .prometheusURL
        for i in 0..<3 { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9_000) }
        scene.generatorURL = ""
        return scene
    }

    private static func namesAfterSafeStart(_ scene: inout EngineScene) -> [String] {
        scene.value = scene.disk.engine(
            scene.value.options, scene.value.settings, at: scene.now, shortStarts: 3)
        scene.turn([.wake])
        scene.advance(to: scene.seconds + 700)
        let paged = scene.notifications.flatMap(\.notification.alerts).filter { !$0.isResolved }
        return paged.map { $0.labels["alertname"] ?? "" }.sorted()
    }

    /// `Expired` runs out while the server is down, and is owed its page.
    @Test func `a safe start keeps the unresolved alerts of jobs, which then page`() {
        var scene = Self.stormy()
        for (name, end) in [("Firing", 9_000.0), ("Expired", 60), ("Resolved", 0), ("Over", 1)] {
            scene.post(["alertname": name], until: end)
        }
        scene.advance(to: 30)
        scene.turn([.stop])
        scene.now.wall = scene.wall(120)
        #expect(Self.namesAfterSafeStart(&scene) == ["Expired", "Firing"])
        let fields = scene.logs.first { $0.message.hasPrefix("Safe start") }?.fields ?? []
        #expect(fields.contains(LogField("dropped_alerts", .int(5))))
        #expect(fields.contains(LogField("kept_alerts", .int(2))))
    }

    @Test func `an expired alert pages after a safe start although its group has notified before`() {
        var scene = Self.stormy()
        scene.post(["alertname": "Job"], until: 700)
        scene.advance(to: 1_500)
        scene.post(["alertname": "Job", "run": "2"], until: 1_510)
        scene.turn([.stop])
        (scene.now.wall, scene.notifications) = (scene.wall(1_600), [])
        #expect(Self.namesAfterSafeStart(&scene) == ["Job"])
    }

    @Test(
        arguments: [(1, [1, 0, 0]), (2, [2, 0, 0]), (3, [2, 1, 0]), (5, [2, 2, 1]), (9, [2, 2, 2])]
            as [(Int, [Int])])
    func `a safe start keeps manual pages first, and then some alerts of each name`(limit: Int, kept: [Int]) {
        var scene = Self.stormy { ($0.unrepeatedAlerts, $0.unrepeatedAlertsPerName) = (limit, 2) }
        for name in ["A", "B"] {
            for i in 0..<3 { scene.post(["alertname": name, "i": "\(i)"], until: 9_000) }
        }
        for i in 0..<2 {
            scene.post(["alertname": ManualPage.alertname, ManualPage.idLabel: "\(i)"], until: 9_000)
        }
        scene.notifications = []
        _ = Self.namesAfterSafeStart(&scene)
        let names = scene.disk.alerts.values.map { $0.body.labelSet["alertname"] }
        #expect([ManualPage.alertname, "A", "B"].map { name in names.count { $0 == name } } == kept)
    }

    @Test func `the limit of a name does not apply to manual pages, and a large alert counts for its size`() {
        var scene = Self.stormy { ($0.unrepeatedAlerts, $0.unrepeatedAlertsPerName) = (4, 1) }
        scene.post(
            ["alertname": "A", "i": "large"], annotations: ["a": String(repeating: "x", count: 9_000)])
        scene.post(["alertname": "A"], until: 9_000)
        for i in 0..<3 {
            scene.post(["alertname": ManualPage.alertname, ManualPage.idLabel: "\(i)"], until: 9_000)
        }
        _ = Self.namesAfterSafeStart(&scene)
        #expect(
            scene.disk.alerts.count == 4 && scene.disk.alerts.values.allSatisfy { $0.body.bytes.count < 99 })
    }
}
