import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// State that is kept on purpose is eventually removed.
@Suite struct BoundTests {
    private static var options: EngineOptions {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.retention = .seconds(1000)
        (options.maintenanceInterval, options.alertGCInterval) = (.seconds(100), .seconds(100))
        return options
    }

    @Test func `a refused resolved notification is given up after the retention, also over restarts`() {
        var scene = EngineScene(.onCall(), options: Self.options)
        scene.respond = { $0.alerts[0].isResolved ? .refused : .delivered(keep: nil) }
        scene.fire("A", at: 0)
        scene.resolve("A", at: 50)
        scene.advance(to: 500)
        scene.restart(Self.options)
        scene.advance(to: 1400)
        #expect(scene.notifications.last?.at == 1100)
        #expect(scene.logs.count { $0.message.contains("Dropped a resolved notification") } == 1)
        #expect(
            [scene.disk.alerts.count, scene.disk.groups.count, scene.disk.logEntries.count] == [0, 0, 0])
    }

    @Test func `a dead integration keeps no resolved alert in its group for longer than the retention`() {
        var settings = Settings.onCall()
        settings.receivers[0].integrations.append(
            IntegrationRef(kind: "webhook", index: 1, sendResolved: true))
        var scene = EngineScene(settings, options: Self.options)
        scene.respond = { $0.integration.index == 1 ? .refused : .delivered(keep: nil) }
        scene.fire("Lasting", at: 0)
        for number in 0..<40 {
            scene.fire("\(number)", at: 100 * Double(number) + 1)
            scene.resolve("\(number)", at: 100 * Double(number) + 50)
        }
        #expect(scene.notifications.map(\.notification.alerts.count).max() == 13)
    }

    @Test(arguments: [60.0, 120, 300])
    func `an end that its sender repeats is reported once, and collected after the last repeat`(
        period: Double
    ) {
        var scene = EngineScene(.onCall(), options: Self.options)
        for name in ["A", "B"] { scene.fire(name, at: 0) }
        scene.repeatEnd(of: "B", 0...100, at: 100)
        scene.fire("C", at: 120)
        for second in stride(from: 100 + period, through: 1000, by: period) {
            scene.repeatEnd(of: "B", 0...100, at: second)
        }
        #expect(
            scene.pages(until: 1500) == [
                "110 team +A-B some alerts resolved", "210 team +A+C new alerts added",
            ])
        #expect(scene.disk.alerts.count == 2)
    }

    @Test func `the counts of removed receivers stay in the sum, and their names go`() {
        var scene = EngineScene(.simple(), options: Self.options)
        scene.fire("A", at: 0)
        for number in 1...20 {
            scene.advance(to: 10 * Double(number))
            var settings = Settings.simple { $0.receiver = "team-\(number)" }
            settings.receivers[0].name = "team-\(number)"
            scene.turn([.reload(settings, generation: number)])
        }
        let counts = scene.value.counters.notifications
        #expect(counts.keys.map(\.receiver).sorted() == ["", "team-20"])
        #expect(counts.values.reduce(0) { $0 + Int($1.requests) } == scene.notifications.count)
    }

    @Test func `refused names are forgotten with their alerts`() {
        var options = Self.options
        options.perAlertnameLimit = 1
        var scene = EngineScene(.simple(), options: options)
        for host in ["one", "two"] { scene.post(["alertname": "A", "host": host], until: 50) }
        #expect(scene.value.counters.limited == ["A": 1])
        scene.advance(to: 200)
        #expect(scene.value.counters.limited == [:])
    }

    @Test func `the series of a departed peer go`() {
        var scene = ClusterScene(.simple(), count: 2)
        func peers() -> [Int] {
            let cluster = scene.nodes[0].value.view().cluster
            return [cluster?.counters.pings.count ?? -1, cluster?.gossip.aliveMessages.count ?? -1]
        }
        scene.run(to: 10)
        #expect(peers() == [1, 2])
        scene.kill(1)
        scene.run(to: 120)
        #expect(peers() == [0, 1])
    }

    @Test func `silences that were expired early leave the exchanged state after the retention`() {
        var scene = ClusterScene(.simple(), count: 1) { _, options in
            (options.retention, options.maintenanceInterval) = (.seconds(10), .seconds(10))
            options.exportsFiles = true
        }
        let ids = (0..<5).map { scene.silence("\($0)", until: 600_000_000, comment: "long", at: 0) }
        for id in ids.dropFirst() { scene.expire(id, at: 0) }
        scene.run(to: 30)
        #expect(scene.nodes[0].exports.last?.silences.map(\.id) == [ids[0]])
        #expect(scene.nodes[0].disk.silences.values.count { !$0.comment.isEmpty } == 1)
    }

    @Test(.long) func `a state of over 20 MiB is exchanged`() {
        var scene = ClusterScene(.simple())
        scene.add(peers: []) { $0.cluster?.gossip.form.isCompressing = false }
        let id = scene.silence("A", until: 1000, comment: String(repeating: "x", count: 21 << 20), at: 0)
        scene.add(peers: [0]) { $0.cluster?.gossip.form.isCompressing = false }
        scene.run(to: 0.05)
        #expect(scene.nodes[1].disk.silences.values.map(\.id) == [id])
    }

    @Test(.long) func `a state that is too large to be exchanged is a warning on both sides`() {
        var scene = ClusterScene(.simple())
        scene.add(peers: []) { $0.cluster?.gossip.form.isCompressing = false }
        scene.silence("A", until: 1000, comment: String(repeating: "x", count: GossipLimits.userState), at: 0)
        scene.add(peers: [0])
        scene.run(to: 0.05)
        let warnings = scene.nodes.map { $0.value.view().cluster?.warnings.joined() ?? "" }
        #expect(warnings[0].contains("of this node take more than 100 MiB"))
        #expect(warnings[1].contains("of a peer take more than 100 MiB"))
    }
}
