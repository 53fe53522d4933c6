import AMCore
import AMSimulation
import AMText

/// Helpers for scenes.
enum SceneSetup {
    /// Groups by alert name. Times are in seconds.
    static func settings(wait: Int64 = 5, interval: Int64 = 60, repeats: Int64 = 14_400) -> Settings {
        var route = Route(receiver: "team")
        route.groupBy = .names(["alertname"])
        route.groupWait = .seconds(wait)
        route.groupInterval = .seconds(interval)
        route.repeatInterval = .seconds(repeats)
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        return Settings(route: route, receivers: [Receiver(name: "team", integrations: [hook])])
    }

    /// A world without faults, in which duplicate notifications are errors from the start.
    static func world(
        nodes: Int, seconds: Double, _ workload: Workload = Workload(settings()), seed: UInt64 = 1,
        change: (inout Plan) -> Void = { _ in }
    ) -> World {
        var plan = Plan(
            seconds: seconds, cluster: ClusterPlan(nodes: nodes), workload: workload, seed: seed)
        plan.strictFrom = 0
        change(&plan)
        var world = World(plan)
        world.keepsNotifications = true
        return world
    }

    /// The labels of an alert with its own group.
    static func labels(_ name: String) -> LabelSet { ["alertname": name, "instance": "one"] }

    /// The notifications of each group: `F` with a firing alert, `R` with resolved ones only.
    /// In the order of arrival.
    static func received(_ world: World) -> [String: [Character]] {
        var received: [String: [Character]] = [:]
        for one in world.notifications {
            let fires = one.notification.alerts.contains { !$0.isResolved }
            received[one.notification.groupKey, default: []].append(fires ? "F" : "R")
        }
        return received
    }

    /// A silence for one alert name. Times are in seconds of the run.
    static func silence(
        of name: String, from start: Double, until end: Double, comment: String = "", id: String = ""
    ) -> SilenceDraft {
        SilenceDraft(
            id: id, matchers: [.init(name: "alertname", value: name, op: .equal)],
            startsAt: World.moment(start), endsAt: World.moment(end), createdBy: "scene", comment: comment)
    }

    /// Runs until a condition holds. Returns the time taken in seconds, or nil if it exceeds `span`.
    static func wait(_ world: inout World, atMost span: Double, until holds: (World) -> Bool) -> Double? {
        let start = world.second
        while world.second - start <= span {
            if holds(world) { return world.second - start }
            world.run(until: world.second + 0.5)
        }
        return nil
    }

    /// The id in the reply to a new silence.
    static func id(_ request: RequestID, _ world: World) -> String {
        if case .silence(let id) = world.reply(request) { id } else { "" }
    }
}
