import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Several nodes know the same alerts, and each receiver is notified once.
@Suite struct PositionTests {
    private static func settled(
        _ count: Int, _ settings: Settings = .simple(),
        change: (Int, inout EngineOptions) -> Void = { _, _ in }
    ) -> ClusterScene {
        var scene = ClusterScene(settings, count: count) { number, options in
            options.cluster?.settleTimeout = .zero
            change(number, &options)
        }
        scene.run(to: 5)
        return scene
    }

    private static let failure = DeliveryOutcome.Result.failed(
        text: "down", retry: true, reason: .serverError)

    @Test func `each node waits for its position, and its deadline is later by that time`() {
        var scene = Self.settled(3)
        scene.respond = { number, _, _ in number == 2 ? .delivered(keep: nil) : Self.failure }
        scene.post(["alertname": "A"], until: 1000, to: [0, 1, 2])
        scene.run(to: 45)
        let firsts = (0..<3).map { number in scene.notifications.first { $0.node == number }?.at }
        #expect(firsts == [6, 21, 36])
        let deadlines = (0..<3).compactMap { number in
            scene.notifications.first { $0.node == number }.map {
                ($0.notification.deadline - ClusterScene.epoch.steady).inSeconds
            }
        }
        #expect(deadlines == [16, 31, 46])
    }

    @Test func `if the first node dies, the next one notifies`() {
        var scene = Self.settled(2)
        scene.post(["alertname": "A"], until: 1000, to: [0, 1])
        scene.run(to: 5.5)
        scene.kill(0)
        scene.run(to: 100)
        #expect(scene.sent == ["21 b +A -"] && scene.faults == [])
    }

    /// The alert ends between the flushes of the nodes: for nodes that flushed before it fires, for the
    /// others it is resolved.
    @Test(.long) func `after the resolved notification no node reports firing again`() {
        var sent: [String: Int] = [:]
        for offset in stride(from: -0.04, through: 0.04, by: 0.01) {
            for order in [[0, 1, 2], [2, 1, 0], [1, 2, 0]] {
                var scene = Self.settled(3, .simple(wait: 5, interval: 20))
                for number in order {
                    scene.post(["alertname": "A"], until: 500, to: [number])
                    scene.run(to: scene.seconds + 0.015)
                }
                scene.run(to: 10.02 + offset)
                for number in order {
                    scene.post(["alertname": "A"], until: scene.seconds, to: [number])
                    scene.run(to: scene.seconds + 0.003)
                }
                scene.run(to: 200)
                let states = scene.sent.map { $0.contains("+A") ? "firing" : "resolved" }
                sent[states.joined(separator: " "), default: 0] += 1
            }
        }
        #expect(
            Set(sent.keys).isSubset(of: ["", "firing resolved"]) && sent["firing resolved"] != nil, "\(sent)")
    }

    @Test(.long) func `a receiver that was down for all nodes is notified once`() {
        var counts: [Int: Int] = [:]
        for seed in 0..<6 {
            for count in [2, 3] {
                var scene = Self.settled(count, .simple(wait: 1, interval: 60))
                let back = 200.0 + Double(seed) * 7.3
                scene.respond = { _, _, at in at < back ? Self.failure : .delivered(keep: nil) }
                scene.deliveryTime = 0.3
                scene.post(["alertname": "A"], until: 10_000, to: Array(0..<count))
                scene.run(to: back)
                let before = scene.notifications.count
                scene.run(to: back + 200)
                counts[scene.notifications.count - before, default: 0] += 1
                if scene.faults != [] { counts[-1, default: 0] += 1 }
            }
        }
        #expect(counts == [1: 12])
    }

    @Test func `the first node retries without waiting for slots while no other has failed`() {
        var scene = Self.settled(2)
        scene.respond = { _, _, at in at < 7 ? Self.failure : .delivered(keep: nil) }
        scene.post(["alertname": "A"], until: 1000, to: [0, 1])
        scene.run(to: 60)
        let last = scene.notifications.last.map { ($0.node, $0.at) }
        #expect(last?.0 == 0 && (last?.1 ?? 100) < 9.5)
    }

    @Test func `a reload applies to an integration that waits for its position`() {
        // Only one node knows the alert.
        var scene = Self.settled(2, .simple(wait: 1, interval: 60)) { $1.cluster?.sharesAlerts = false }
        scene.post(["alertname": "A"], until: 1000, to: [1])
        scene.run(to: 10)
        var changed = Settings.simple(wait: 1, interval: 60)
        changed.receivers[0].integrations = [IntegrationRef(kind: "email", index: 0, sendResolved: true)]
        scene.turn(1, [.reload(changed, generation: 1)])
        scene.run(to: 60)
        // The integration that waited is gone. The new one waits for the node's position too.
        #expect(scene.sent == ["25 b +A -"] && scene.faults == [])
        scene.run(to: 120)
        #expect(scene.notifications.map(\.notification.integration.kind) == ["email"])
    }

    @Test func `after a restart a node waits for its position again`() {
        // Only one node knows the alert.
        var scene = Self.settled(2, .simple(wait: 1, interval: 60)) { $1.cluster?.sharesAlerts = false }
        scene.post(["alertname": "A"], until: 1000, to: [1])
        scene.run(to: 10)
        scene.restart(1)
        scene.run(to: 100)
        #expect(scene.sent == ["25 b +A -"] || scene.sent == ["26 b +A -"])
        #expect(scene.faults == [])
    }

    @Test func `an alert is released only after all integrations reported its end`() {
        var settings = Settings.simple(wait: 1, interval: 30)
        settings.receivers[0].integrations.append(IntegrationRef(kind: "email", index: 0, sendResolved: true))
        var scene = Self.settled(2, settings)
        // One integration is notified that the alert fires. The other one fails, and is retried when the
        // alert is resolved.
        scene.respond = { _, notification, at in
            notification.integration.kind == "email" && at < 12 ? Self.failure : .delivered(keep: nil)
        }
        scene.post(["alertname": "A"], until: 9, to: [0])
        scene.run(to: 200)
        let webhook = scene.notifications.filter { $0.notification.integration.kind == "webhook" }
        #expect(webhook.map { $0.notification.alerts.map(\.isResolved) } == [[false], [true]])
        #expect(scene.nodes[0].value.tableSizes.groups == 0)
    }

    @Test func `both sides of a partition notify, and neither repeats it afterwards`() {
        var scene = Self.settled(2, .simple(wait: 1, interval: 30))
        scene.move(1, to: 1)
        scene.run(to: 30)
        scene.post(["alertname": "A"], until: 10_000, to: [0, 1])
        scene.run(to: 60)
        let apart = scene.sent
        scene.move(1, to: 0)
        scene.run(to: 400)
        #expect(apart == ["31 a +A -", "31 b +A -"] && scene.sent == apart && scene.faults == [])
    }

    @Test(.long) func `a lossy and slow network causes few duplicates`() {
        var scene = Self.settled(3, .simple(wait: 1, interval: 60))
        scene.lossOneIn = 20
        scene.latency = 200_000_000
        for i in 0..<200 { scene.post(["alertname": "A\(i)"], until: 10_000, to: [0, 1, 2]) }
        scene.run(to: 100)
        let sent = Set(scene.notifications.compactMap { $0.notification.alerts.first?.labels["alertname"] })
        #expect(sent.count == 200 && scene.notifications.count <= 202, "\(scene.notifications.count)")
    }

    @Test(.long) func `hundreds of groups are notified of once each`() {
        var scene = Self.settled(3, .simple(wait: 1, interval: 60))
        for i in 0..<400 { scene.post(["alertname": "A\(i)"], until: 10_000, to: [0, 1, 2]) }
        scene.run(to: 100)
        #expect(scene.notifications.count == 400 && scene.notifications.allSatisfy { $0.node == 0 })
    }
}
