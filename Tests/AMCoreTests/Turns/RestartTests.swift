import AMCore
import AMText
import Testing

@Suite struct RestartTests {
    @Test func `a refresh that the journal missed does not end an alert at the next start`() {
        var scene = EngineScene(.simple(interval: 1000))
        scene.post(["alertname": "A"], until: 10)
        scene.advance(to: 9.5)
        scene.post(["alertname": "A"], until: 60)
        scene.advance(to: 10.5)
        // Another change records that the node was still running, while the refresh waits to be written.
        scene.post(["alertname": "B"], until: 1000)
        scene.restart(after: 2)
        scene.advance(to: 20)
        scene.post(["alertname": "A"], until: 100)
        scene.advance(to: 90)
        let alertA = scene.notifications.filter { $0.notification.alerts.first?.labels["alertname"] == "A" }
        #expect(alertA.map(\.notification.reason) == [.firstNotification])
    }

    @Test(arguments: [false, true])
    func `an alert that damage has left in two slots is restored once, from the later one`(isLaterFirst: Bool)
        throws
    {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 1, annotations: ["value": "1"])
        scene.advance(to: 10)
        let earlier = try #require(scene.disk.alerts[0])
        scene.post(["alertname": "A"], until: 1000, annotations: ["value": "2"])
        let later = try #require(scene.disk.alerts[0])
        scene.disk.alerts = isLaterFirst ? [0: later, 5: earlier] : [0: earlier, 5: later]
        scene.restart()
        scene.advance(to: 30)
        #expect(scene.disk.alerts.mapValues(\.body) == [0: later.body])
        #expect(scene.disk.alerts[0]?.times == later.times)
        #expect(scene.notifications.last?.notification.alerts.map(\.isResolved) == [false])
    }

    @Test func `an alert that its sender resolved stays resolved after a restart`() {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 3)
        scene.post(["alertname": "A"], until: 3)
        scene.restart(after: 5)
        scene.advance(to: 150)
        #expect(scene.sent.last?.hasSuffix("+ -A all alerts resolved") == true)
        #expect(scene.notifications.count == 2)
    }

    @Test func `after a restart a running flush begins again, and the others keep their time`() {
        var scene = EngineScene(.simple(wait: 5, interval: 100))
        scene.respond = { _ in nil }
        scene.post(["alertname": "A"], until: 1000)
        scene.advance(to: 3)
        scene.post(["alertname": "B"], until: 1000)
        scene.advance(to: 6)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.restart(after: 0.5)
        scene.advance(to: 90)
        #expect(
            scene.sent == [
                "5.0 +A - first notification", "6.5 +A - first notification", "8.0 +B - first notification",
            ])
    }

    @Test func `the limit of alerts per name also applies after a restart`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.perAlertnameLimit = 2
        var scene = EngineScene(.simple(), options: options)
        for i in 0..<4 { scene.post(["alertname": "A", "i": "\(i)"], until: 100) }
        let before = scene.value.tableSizes.alerts
        scene.restart(options)
        scene.post(["alertname": "A", "i": "5"], until: 100)
        scene.post(["alertname": "B", "i": "5"], until: 100)
        let after = scene.value.tableSizes.alerts
        scene.advance(to: 101)
        scene.post(["alertname": "A", "i": "6"], until: 500)
        #expect([before, after, scene.value.tableSizes.alerts] == [2, 3, 4])
        #expect(scene.value.counters.limited == ["A": 1])
    }

    @Test func `a journal that works again holds everything, including refreshes and running flushes`() {
        var scene = EngineScene(.simple(wait: 1, interval: 50))
        scene.respond = { _ in nil }
        scene.post(["alertname": "A"], until: 30)
        scene.advance(to: 2)
        scene.turn([.journal(failure: "full")])
        let kept = scene.disk
        scene.post(["alertname": "A"], until: 600)
        scene.post(["alertname": "B", "i": "1"], until: 500)
        scene.disk = kept
        scene.turn([.journal(failure: nil)])
        let whole = scene.value.wholeState().reduce(into: JournalContents()) { $0.apply($1) }
        #expect(scene.disk.alerts == whole.alerts && scene.disk.groups == whole.groups)
        #expect(scene.disk.alerts.values.map(\.times.endsAt).max() == scene.wall(600))
        #expect(scene.disk.groups.values.contains { $0.isFlushing })
        #expect(scene.disk.aliveAt == scene.now.wall)
    }
}
