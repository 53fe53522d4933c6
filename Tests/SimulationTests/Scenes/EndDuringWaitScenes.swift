import AMCore
import AMSimulation
import AMText
import Testing

struct EndDuringWaitScenes {
    /// The second node flushes every 30 seconds and waits 15 of them for the first, which lacks the alert.
    @Test(arguments: [100.0, 110, 120])
    func `a node that alone has an alert reports its end and its return`(end: Double) {
        var route = Route(receiver: "team")
        route.groupInterval = .seconds(30)
        let webhook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        let settings = Settings(route: route, receivers: [Receiver(name: "team", integrations: [webhook])])
        var cluster = ClusterPlan(nodes: 2)
        cluster.sharesAlerts = false
        cluster.probeInterval = 10
        var world = World(Plan(seconds: 300, cluster: cluster, workload: Workload(settings)))
        world.keepsNotifications = true
        for (at, from, until) in [(20.0, 20.0, 300.0), (end, 20, end), (200, 200, 900)] {
            world.run(until: at)
            world.post([Posted(["alertname": "Down"], from: from, until: until)], to: 1)
        }
        world.run(until: 300)
        #expect(world.notifications.flatMap(\.notification.alerts).map(\.isResolved) == [false, true, false])
    }

    /// The second node flushes at 50 and sends at 65. Alertmanager and a single node would page too.
    @Test func `a first page is sent although its alert resolves during the wait`() {
        var route = Route(receiver: "team")
        (route.groupWait, route.groupInterval) = (.seconds(30), .seconds(30))
        let webhook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        let settings = Settings(route: route, receivers: [Receiver(name: "team", integrations: [webhook])])
        var cluster = ClusterPlan(nodes: 2)
        cluster.sharesAlerts = false
        cluster.probeInterval = 10
        var world = World(Plan(seconds: 120, cluster: cluster, workload: Workload(settings)))
        world.keepsNotifications = true
        for (at, until) in [(20.0, 300.0), (55, 55)] {
            world.run(until: at)
            world.post([Posted(["alertname": "Down"], from: 20, until: until)], to: 1)
        }
        world.run(until: 120)
        #expect(world.notifications.map { Int($0.second) } == [65, 95])
        #expect(world.notifications.flatMap(\.notification.alerts).map(\.isResolved) == [false, true])
    }
}
