package import AMCore
internal import AMText

/// A world in which members take turns, are told so, and get a push message first and a call later. Nodes
/// crash or come back empty, and one may stand for an Alertmanager. Network, disks and clocks work, so that
/// the time of each call and notice can be checked.
package struct PagingRun {
    package var world: World
    private let plan: PagingPlan

    /// - Parameter spoil: Changes what the nodes are configured with, to show that the checks notice it.
    package init(
        seed: UInt64, nodes: Int? = nil, spoil: (inout Settings) -> Void = { _ in },
        injectedBug: InjectedBug? = nil
    ) {
        plan = PagingPlan(seed: seed, nodes: nodes)
        var settings = plan.settings
        spoil(&settings)
        let workload = Workload(settings, stories: plan.timelines, resend: PagingPlan.resend)
        var base = Plan(seconds: PagingPlan.phases.end, cluster: plan.cluster, workload: workload, seed: seed)
        base.injectedBug = injectedBug
        world = World(base)
        world.keepsNotifications = true
        world.checkers.followsOnCall = true
        world.outages = plan.outages
        world.originals = Set([plan.original].compactMap(\.self))
        world.originalSettings = plan.originalSettings
    }

    package mutating func run() -> Report {
        var requests: [RequestID] = []
        for (at, action) in plan.actions.sorted(by: { $0.at < $1.at }) {
            world.run(until: at)
            if let request = perform(action) { requests.append(request) }
        }
        world.beStrict()
        world.run(until: PagingPlan.phases.end)
        if world.isTraced { traceTruth() }
        for reply in requests.map(world.reply) {
            guard case .silence = reply else {
                world.reportFault("a post was answered with \(reply.map { "\($0)" } ?? "nothing")")
                continue
            }
        }
        let record = PagingRecord(
            plan: plan, attempts: world.attempts, accepted: world.notifications,
            race: world.isCluster ? world.raceWindow : 0)
        for fault in CallChecks(record).faults + NoticeChecks(record).faults { world.reportFault(fault) }
        return world.finish()
    }

    /// Returns: the request, if it is a post.
    private mutating func perform(_ action: PagingPlan.Action) -> RequestID? {
        let ours = world.clusterNodes.filter { $0 != plan.original }
        let machine = ours[Int(world.second) % ours.count]
        switch action {
        case .acknowledge(let group, let span):
            let draft = Self.draft(
                Label("alertname", group), span, [SilenceAnnotation.acknowledgement: "true"])
            return world.setSilence(draft, on: machine)
        case .override(let cover, let name):
            let matcher = Label(Override.receiverLabel, name)
            let draft = Self.draft(matcher, cover.span, [SilenceAnnotation.override: cover.standIn])
            return world.setSilence(draft, on: machine)
        case .stop(let machine, let isKilled):
            if isKilled { world.kill(machine) } else { world.stop(machine) }
        case .start(let machine, let isEmpty):
            world.kill(machine)
            if isEmpty { world.wipe(machine) }
            world.start(machine, renamed: isEmpty, moved: isEmpty)
        case .reload: world.turn(machine, [.reload(world.workload.settings[0], generation: world.generation)])
        }
        return nil
    }

    private static func draft(_ matcher: Label, _ span: Range<Double>, _ annotations: LabelSet)
        -> SilenceDraft
    {
        SilenceDraft(
            matchers: [.init(name: matcher.name, value: matcher.value, op: .equal)],
            startsAt: World.moment(span.lowerBound), endsAt: World.moment(span.upperBound), createdBy: "user",
            comment: "paging", annotations: annotations)
    }

    private mutating func traceTruth() {
        let route = plan.settings.route
        var lines = [
            "wait \(route.groupWait), interval \(route.groupInterval), call after \(plan.delays.call), "
                + "steps \(route.escalation.map(\.after.inSeconds)), original \(plan.original ?? -1)"
        ]
        lines += plan.rosters.map { "\($0.name): \($0.turns.map { "\($0.member) \($0.span)" })" }
        lines += plan.freeSpans.map { "\($0.group) is free in \($0.span), ends: \($0.resolvedAt ?? -1)" }
        lines += plan.outages.map { "\($0.receivers) \($0.kind) in \($0.span)" }
        lines += plan.restarts.map {
            "node \($0.machine) is away in \($0.span), empty: \($0.isEmpty), killed: \($0.isKilled)"
        }
        for line in lines { world.trace("truth: \(line)") }
    }
}
