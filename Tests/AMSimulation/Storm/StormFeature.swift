internal import AMCore
internal import AMText

/// An alert storm: 200 groups fire at once, and later resolve at once. Their two receivers post to the same
/// rate-limited chat bot.
/// All times are in seconds of the run.
final class StormFeature: Feature {
    static let groups = 200
    static let teams = ["shop", "db"]
    /// The receiver of the escalation step with `if: failed`.
    static let fallback = "sms"
    static let pause = 3.2
    static let fallbackAfter = 120.0
    static let phases = (storm: 100.0, chatBotIsBack: 400.0, over: 1_600.0)

    let alertNames = ["Unreachable"]
    let timelines: [Workload.AlertTimeline]
    let outages: [Outage]
    let settings: Settings

    init(_ plan: TroublePlan, random: SeededRandom) {
        var random = random
        settings = Self.settings(interval: random.pick([60, 300]))
        timelines = (0..<Self.groups).map { number in
            // Some alerts resolve while their notifications still wait in the queue.
            let end = random.chance(0.1) ? Self.phases.storm + random.draw(150..<350) : Self.phases.over
            return Workload.AlertTimeline(
                labels: [
                    "alertname": "Unreachable", "service": "s\(number)", "team": Self.teams[number % 2],
                ],
                firing: [Self.phases.storm...end])
        }
        let outage = Outage(
            receivers: Self.teams, kind: random.pick(Outage.Kind.allCases),
            span: 0..<Self.phases.chatBotIsBack)
        outages = plan.switches.contains(.outages) ? [outage] : []
    }

    func settings(generation: Int) -> Settings { settings }

    func begin(in site: Site) { site.world.chatBot = RateLimitedChatBot(receivers: Self.teams) }

    func faults(in site: Site) -> [String] { StormChecks(self, site).faults }

    private static func settings(interval: Int64) -> Settings {
        var route = Route(receiver: teams[0])
        route.groupBy = .names(["service"])
        route.groupWait = .seconds(10)
        route.groupInterval = .seconds(interval)
        route.escalation = [
            EscalationStep(receiver: fallback, after: .seconds(Int64(fallbackAfter)), condition: .failed)
        ]
        var second = route
        second.receiver = teams[1]
        // The matcher is valid.
        second.matchers = [try? Matcher(name: "team", op: .equal, value: teams[1])].compactMap(\.self)
        route.children = [second]
        var chatBot = IntegrationRef(kind: "dingtalk", index: 0, sendResolved: true)
        (chatBot.pause, chatBot.destination) = (GoDuration(nanoseconds: Int64(pause * 1e9)), 1)
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: false)
        let receivers = teams.map { Receiver(name: $0, integrations: [chatBot]) }
        return Settings(
            route: route, receivers: receivers + [Receiver(name: fallback, integrations: [hook])])
    }
}
