import AMTesting
import AMText
import Testing

@testable import AMCore

/// The encoded alerts of notifications, compared with what was posted.
struct NotifiedAlertTests {
    /// Some of a few names, mostly with the same value.
    private static func labels(_ random: inout TestRandom) -> [Label] {
        ["a", "ab", "b", "namespace", "é"].compactMap { name in
            let choice = random.below(12)
            return choice == 0 ? nil : Label(name, choice == 1 ? String(repeating: "x", count: 200) : "same")
        }
    }

    @Test(arguments: 1...30)
    func `a notification keeps the texts of its flush, whatever is posted later`(seed: Int) throws {
        var random = TestRandom(seed: UInt64(seed))
        var scene = EngineScene(Settings.simple(interval: 300))
        var posted: [LabelSet: LabelSet] = [:]
        for number in 0...random.below(6) {
            let labels = LabelSet(Self.labels(&random) + [Label("alertname", "A"), Label("n", "\(number)")])
            posted[labels] = LabelSet(Self.labels(&random))
        }
        for labels in posted.keys.sorted() { scene.post(labels, annotations: posted[labels] ?? [:]) }
        scene.advance(to: 60)
        for labels in posted.keys.sorted() { scene.post(labels, annotations: ["a": "later"]) }

        let alerts = try #require(scene.notifications.first).notification.alerts
        #expect(Dictionary(uniqueKeysWithValues: alerts.map { ($0.labels, $0.annotations) }) == posted)
        #expect(alerts.map(\.decoded) == alerts)
        for list in [alerts, alerts.map(\.decoded)] {
            let common = (
                labels: CommonLabels.labels(of: list), annotations: CommonLabels.annotations(of: list)
            )
            #expect(common.labels == LabelSet(commonTo: Array(posted.keys)))
            #expect(common.annotations == LabelSet(commonTo: Array(posted.values)))
        }
    }

    @Test func `alerts are ordered by job, then by instance, and then by all labels`() {
        let ordered: [LabelSet] = [
            ["alertname": "F", "job": "api", "instance": "b"],
            ["alertname": "E", "job": "api-gateway-z", "instance": "a"],
            ["alertname": "D", "job": "database-a", "instance": "host-0001:9100"],
            ["alertname": "C", "job": "database-a", "instance": "host-0002:9100"],
            ["alertname": "B", "job": "database-a"], ["alertname": "A", "job": "db"], ["alertname": "A"],
            ["alertname": "B"],
        ]
        var scene = EngineScene(.simple(groupBy: .names([])))
        for labels in ordered.reversed() { scene.post(labels) }
        scene.advance(to: 2)
        #expect(scene.notifications.map { $0.notification.alerts.map(\.labels) } == [ordered])
    }

    @Test func `a notification says how long grouping may have held back its new alerts`() {
        var scene = EngineScene(.simple(wait: 2, interval: 7, groupBy: .names([])), firing: "A")
        scene.fire("B", at: 3)
        scene.advance(to: 10)
        #expect(scene.notifications.map(\.notification.groupingDelay) == [.seconds(2), .seconds(7)])
    }

    @Test func `a resolved alert is not reported as acknowledged`() {
        var scene = EngineScene(.onCall(), firing: "A", "B")
        scene.acknowledge("A|B", 20...900)
        scene.resolve("A", at: 30)
        scene.advance(to: 120)
        #expect(scene.notifications.last?.notification.alerts.map(\.acknowledgedBy) == ["", "me"])
    }

    @Test func `a manual page is reported as timed out only when it has`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "ManualPage", "__amserver_page__": "1"], until: 3)
        scene.advance(to: 10)
        let causes = scene.notifications.flatMap(\.notification.alerts).map {
            $0.annotations[EndAnnotation.cause]
        }
        #expect(causes == [nil, "timed out"])
    }

    @Test func `an alert that waits in a notification is small`() {
        #expect(MemoryLayout<NotifiedAlert>.stride <= 72)
    }
}
