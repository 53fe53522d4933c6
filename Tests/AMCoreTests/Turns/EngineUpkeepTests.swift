import AMCore
import AMText
import Testing

/// What the engine's timers and reloads do to groups and pages that are under way.
struct EngineUpkeepTests {
    /// The alert takes the routes to `team` and `one`. Only the first of them has a step.
    @Test(arguments: [["team", "one"], ["two", "one", "team"], ["one", "two", "team"]])
    func `a group keeps its escalation when a reload moves its route`(order: [String]) throws {
        let base = Settings.onCall()
        func settings(_ receivers: [String]) throws -> Settings {
            var settings = base
            settings.route.children = try receivers.map { name in
                var route = base.route
                (route.receiver, route.continues) = (name, true)
                if name == "team" { route.escalation = [.to("backup", after: 100)] }
                if name != "one" {
                    route.matchers = [
                        try Matcher(name: "alertname", op: .equal, value: name == "team" ? "A" : "B")
                    ]
                }
                return route
            }
            return settings
        }
        var scene = EngineScene(try settings(["two", "team", "one"]), firing: "A")
        scene.advance(to: 50)
        scene.turn([.reload(try settings(order), generation: 1)])
        #expect(scene.pages(until: 200) == ["110 backup +A not acknowledged"])
    }

    @Test func `a page that runs out soon after a restart is resolved without waiting for a sender`() {
        var scene = EngineScene(.onCall(repeatAfter: 1_000_000, route: { $0.receiver = "rota" }))
        let sender = PageSender(identity: "user:support")
        let route = PageRoute(
            to: "rota", pageID: sender.pageID(forRequest: "1"), in: scene.value.view(), at: scene.now.wall)
        let page = PageRequest(labels: route.labels, summary: "Help", link: "", by: sender, named: "support")
        scene.turn([.page(page, scene.request())])
        scene.advance(to: 20)
        scene.restart(after: 86_370)
        scene.advance(to: 86_700)
        let last = scene.notifications.last?.notification.alerts.first
        #expect(last?.annotations[EndAnnotation.cause] == "timed out")
    }
}
