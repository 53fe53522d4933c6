import AMCore
import AMText
import Testing

/// A node that has returned notifies before the senders have repeated all alerts of a group.
@Suite struct ReturningNodeTests {
    @Test(arguments: [false, true])
    func `a single node does not report a stored end of an alert that is back`(isBack: Bool) {
        var scene = EngineScene(.simple(wait: 2, interval: 10), firing: "A")
        scene.resolve("A", at: 5)
        scene.restart(after: 60)
        if isBack { scene.fire("A", at: 120) }
        let pages = scene.pages(until: 400)
        #expect(!pages.contains { $0.contains("-A") && isBack })
        #expect(isBack || pages == ["205 team -A all alerts resolved"])
    }

    @Test func `a crash loop does not hold a stored end for ever`() {
        var scene = EngineScene(.simple(wait: 2, interval: 10), firing: "A")
        scene.resolve("A", at: 5)
        for _ in 0..<10 {
            scene.restart(after: 200)
            scene.advance(to: scene.seconds + 50)
        }
        #expect(scene.notifications.map(\.notification.names) == ["+A", "-A"])
    }

    @Test func `a single node does not wait for an alert that has left the group`() throws {
        var scene = EngineScene(.simple(wait: 2, interval: 10, groupBy: .names([])), firing: "A", "B")
        scene.advance(to: 5)
        var (settings, child) = (scene.value.settings, scene.value.settings.route)
        child.matchers = [try Matcher(name: "alertname", op: .equal, value: "B")]
        settings.route.children = [child]
        scene.restart(with: settings)
        scene.resolve("A", at: 20)
        #expect(scene.pages(until: 40, after: 19) == ["22 team -A all alerts resolved"])
    }

    @Test func `a node that has missed an end counts the steps from its peer's page of the next incident`() {
        var scene = ClusterScene(.onCall(steps: [.to("backup", after: 400)]), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 260, to: [0, 1])
        scene.run(to: 60)
        scene.kill(1)
        scene.run(to: 900)
        scene.post(["alertname": "A"], until: 9000, to: [0])
        scene.run(to: 1000)
        scene.restart(1)
        scene.run(to: 1020)
        scene.post(["alertname": "A"], from: 900, until: 9000, to: [0, 1])
        scene.run(to: 1500)
        #expect(
            scene.notifications.filter { $0.notification.receiver == "backup" }.map { Int($0.at) } == [1310])
    }

    @Test func `the end of an alert that its notifications have left out is still reported`() {
        var scene = ClusterScene(.simple(wait: 2, interval: 10, repeatAfter: 10_000), count: 2) {
            $1.resolveGrace = .zero
        }
        func post(_ instance: String, until end: Double) {
            scene.post(["alertname": "A", "instance": instance], until: end, to: [0])
        }
        scene.run(to: 20)
        post("old", until: 1000)
        scene.run(to: 40)
        scene.kill(0)
        scene.replace(0)
        scene.run(to: 80)
        post("new", until: 1000)
        scene.run(to: 90)
        post("new", until: 90)
        scene.run(to: 120)
        post("old", until: 120)
        scene.run(to: 400)
        #expect(scene.sent.map { $0.drop { $0 != "+" } } == ["+A -", "+A -", "+ -A", "+ -A"])
    }
}
