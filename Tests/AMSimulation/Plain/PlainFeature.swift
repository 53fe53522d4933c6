internal import AMCore
internal import AMText

/// A route without on-call settings. Its warnings often resolve while a silence or a critical alert mutes
/// them, and then fire again. All times are in seconds of the run.
final class PlainFeature: Feature {
    static let receiver = "desk"

    let alertNames = ["Outage", "Lag", "Errors"]
    private(set) var timelines: [Workload.AlertTimeline] = []
    private(set) var outages: [Outage] = []
    private(set) var route = Route(receiver: PlainFeature.receiver)
    private var random: SeededRandom

    init(_ plan: TroublePlan, random: SeededRandom) {
        self.random = random
        route.groupBy = .names(self.random.pick([["alertname"], ["alertname", "instance"]]))
        route.groupWait = .seconds(Int64(self.random.whole(0..<30)))
        route.groupInterval = .seconds(self.random.pick([20, 60, 60, 300]))
        route.repeatInterval = .minutes(self.random.pick([10, 240]))
        for instance in ["a", "b"] {
            for name in alertNames { planAlert(name, instance, backAt: plan.backAfterDays) }
        }
        if plan.switches.contains(.outages) { planOutages() }
    }

    var truth: [String] {
        ["desk has wait \(route.groupWait), interval \(route.groupInterval), repeat \(route.repeatInterval)"]
    }

    func settings(generation: Int) -> Settings {
        let hooks = [0, 1].map { IntegrationRef(kind: "webhook", index: $0, sendResolved: true) }
        let rule = InhibitRule(
            source: Matcher.list("severity", .equal, "critical"),
            target: Matcher.list("severity", .equal, "warning"), equal: ["instance"])
        return Settings(
            route: route, inhibitRules: [rule],
            receivers: [Receiver(name: Self.receiver, integrations: hooks)])
    }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? { (route, [Self.receiver]) }

    func begin(in site: Site) {
        for _ in 0..<3 {
            let (at, lasts) = (random.draw(60..<TroublePlan.phases.over - 600), random.draw(60..<600))
            let (name, isExpired) = (random.pick(alertNames), random.chance(0.4))
            guard site.plan.isCalm(at: at), site.plan.isCalm(at: at + lasts) else { continue }
            // Make no open-ended silence if its expiry may be lost, as by restoring a backup, because it
            // would then never end.
            let isOpenEnded = isExpired && site.plan.switches.isDisjoint(with: [.backups, .faults])
            let draft = SilenceDraft(
                matchers: [.init(name: "alertname", value: name, op: .equal)], startsAt: World.moment(at),
                endsAt: World.moment(at + (isOpenEnded ? 999 * 7 * 86_400 : lasts)), createdBy: "operator",
                comment: "maintenance")
            site.schedule(at: at) {
                guard let machine = site.anyReadyMachine(), let id = site.post(draft, on: machine), isExpired
                else { return }
                site.schedule(at: at + lasts) { site.anyReadyMachine().map { site.expire(id, on: $0) } ?? () }
            }
        }
    }

    func faults(in site: Site) -> [String] { PlainChecks(self, site).faults }

    /// Plans the firing periods of one alert.
    /// - Parameter backAt: When the nodes restart after days, or nil. Some alerts fire throughout that
    ///   downtime, and some begin around its end.
    private func planAlert(_ name: String, _ instance: String, backAt: Double?) {
        let over = TroublePlan.phases.over
        var periods: [ClosedRange<Double>] = []
        var at = random.draw(30..<700)
        while at < over - 60 {
            let end = min(at + random.draw(random.chance(0.7) ? 40..<500 : 500..<1_500), over)
            periods.append(at...end)
            at = end + random.draw(name == alertNames[0] ? 400..<1_500 : 60..<600)
        }
        if let backAt, random.chance(0.6) {
            let outlasts = periods.last?.upperBound == over
            let start = outlasts ? periods.removeLast().lowerBound : backAt + random.draw(-600..<300)
            periods.append(start...backAt + random.draw(400..<800))
        }
        let severity = name == alertNames[0] ? "critical" : "warning"
        timelines.append(
            .init(labels: ["alertname": name, "instance": instance, "severity": severity], firing: periods))
    }

    /// Plans outages: the first integration fails for a while, and the second may fail permanently.
    private func planOutages() {
        let begin = random.draw(0..<1_500)
        outages = [
            Outage(
                receivers: [Self.receiver], kind: random.pick(Outage.Kind.allCases),
                span: begin..<begin + random.draw(20..<500), index: 0)
        ]
        guard random.chance(0.5) else { return }
        let span = random.draw(300..<2_000)..<Double.infinity
        outages.append(Outage(receivers: [Self.receiver], kind: .refuses, span: span, index: 1))
    }
}
