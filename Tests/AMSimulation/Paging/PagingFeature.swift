internal import AMCore
internal import AMText

/// Participants take over shifts, are notified of that, and get a push message first and a call later.
final class PagingFeature: Feature {
    let alertNames = PagingPlan.groups
    private let plan: PagingPlan

    init(_ troubles: TroublePlan, random: SeededRandom) { plan = PagingPlan(troubles, random: random) }

    var timelines: [Workload.AlertTimeline] { plan.timelines }
    var outages: [Outage] { plan.outages }

    var truth: [String] {
        let route = plan.settings.route
        let timers =
            "first has wait \(route.groupWait), interval \(route.groupInterval), "
            + "call after \(plan.delays.call), steps \(route.escalation.map(\.after.inSeconds))"
        return [timers]
            + plan.rosters.map { "\($0.name): \($0.shifts.map { "\($0.participant) \($0.span)" })" }
    }

    func settings(generation: Int) -> Settings { plan.settings }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? {
        (plan.settings.route, plan.rosters[0].participants)
    }

    func begin(in site: Site) {
        for (at, action) in plan.actions {
            let draft =
                switch action {
                case .acknowledge(let group, let span):
                    Self.draft(Label("alertname", group), span, [SilenceAnnotation.acknowledgement: "true"])
                case .override(let cover, let name):
                    Self.draft(
                        Label(Override.receiverLabel, name), cover.span,
                        [SilenceAnnotation.override: cover.standIn])
                }
            site.schedule(at: at) {
                let id = site.anyReadyMachine().flatMap { site.post(draft, on: $0) }
                // A node rejects an acknowledgement if it does not know the alert yet. So allow a rejection
                // while a node may have missed updates.
                if id == nil, !site.plan.disruptedTimes(of: self.timelines).contains(at) {
                    site.world.reportFault("a post was refused at \(at.shown)")
                }
            }
        }
    }

    func faults(in site: Site) -> [String] {
        let record = PagingRecord(
            plan: plan, attempts: own(site.world.attempts), accepted: own(site.world.notifications))
        return CallChecks(record).faults + NoticeChecks(record).faults
    }

    private static func draft(_ matcher: Label, _ span: Range<Double>, _ annotations: LabelSet)
        -> SilenceDraft
    {
        SilenceDraft(
            matchers: [.init(name: matcher.name, value: matcher.value, op: .equal)],
            startsAt: World.moment(span.lowerBound), endsAt: World.moment(span.upperBound), createdBy: "user",
            comment: "paging", annotations: annotations)
    }
}
