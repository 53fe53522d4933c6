package import AMCore
internal import AMText

/// A simulation that combines on-call features with troubles (planned crashes, partitions and the like), as
/// selected by `Switch`. The features share the nodes and the senders. `ReceiverChecks` checks all
/// notifications, and each feature checks the timing of its own.
package struct OnCallRun {
    let site: Site
    private let features: [any Feature]

    /// Creates a run.
    /// - Parameters:
    ///   - nodes: The number of nodes. If nil, the seed decides, as it does for `switches`.
    ///   - mutateSettings: Changes each feature's part of the configuration, so that a test can show that the
    ///     checks notice it.
    ///   - mutateDraft: The same for the silences that users and clients post.
    package init(
        seed: UInt64, nodes: Int? = nil, switches: Set<Switch>? = nil, injectedBug: InjectedBug? = nil,
        mutateSettings: (inout Settings) -> Void = { _ in },
        mutateDraft: @escaping (inout SilenceDraft) -> Void = { _ in }
    ) {
        let plan = TroublePlan(seed: seed, nodes: nodes, switches ?? Switch.draw(seed: seed))
        var names = Switch.features.filter(plan.switches.contains) + (plan.hasResolveGrace ? [.grace] : [])
        if plan.switches.contains(.refires), plan.troubles.contains(where: { $0.kind == .restart }) {
            names.append(.refires)
        }
        let features = names.map { Self.feature($0, plan, seed) }
        var configurations = (0...plan.configurations.count).map {
            Self.settings(features, $0, mutateSettings)
        }
        configurations.append(Self.withoutPeriodicNotifications(configurations[configurations.count - 1]))
        var workload = Workload(configurations[0], stories: features.flatMap(\.timelines))
        (workload.settings, workload.senders, workload.resend) = (configurations, 0, Prometheus.resend)
        var base = Plan(seconds: plan.end, cluster: plan.cluster, workload: workload, seed: seed)
        (base.faultPlan, base.network, base.injectedBug) = (plan.faultPlan, plan.network, injectedBug)
        if plan.switches.contains(.faults) { base.faultsEndAt = TroublePlan.phases.calm }
        base.upkeep = .minutes(3)
        var world = World(base)
        (world.keepsNotifications, world.checkers.isOnCallRun) = (true, true)
        world.outages = features.flatMap(\.outages)
        world.originals = Set([plan.original].compactMap(\.self))
        // The Alertmanager node routes all alerts to a receiver without integrations.
        world.originalSettings = Self.settings([], 0, mutateSettings)
        (site, self.features) = (Site(plan, world: world), features)
        site.mutateDraft = mutateDraft
    }

    /// Runs the simulation. Returns the result, and all events if `isTraced`.
    package func run(isTraced: Bool = false) -> (report: Report, trace: [String]) {
        site.world.isTraced = isTraced
        beginSenders()
        for feature in features { feature.begin(in: site) }
        site.run(until: site.plan.end)
        if isTraced { traceTruth() }
        // With wrong clocks, the times of notifications cannot be checked. So skip all features except
        // `MutesFeature`, which has some checks that need no times.
        for feature in features where !site.plan.hasWrongClocks || feature is MutesFeature {
            let general = ReceiverChecks(feature, site).faults + ReminderChecks(feature, site).faults
            for fault in general + feature.faults(in: site) {
                site.world.reportFault(fault)
            }
        }
        site.world.beStrict()
        site.run(until: site.plan.end + 1)
        var report = site.world.finish()
        if site.plan.switches.contains(.retention) { report.faults += RetentionCheck(site).run() }
        site.close()
        report.unjudged = site.world.notifications.count { site.plan.unknown.contains($0.second) }
        report.judged = site.world.notifications.count - report.unjudged
        let disruptedTimes = site.plan.disruptedTimes
        report.timed = site.world.notifications.count { !disruptedTimes.contains($0.second) }
        report.switches = Switch.allCases.filter(site.plan.switches.contains)
        return (report, site.world.trace)
    }

    private static func feature(_ name: Switch, _ plan: TroublePlan, _ seed: UInt64) -> any Feature {
        let random = SeededRandom(seed: seed, for: name.rawValue)
        return switch name {
        case .teams: TeamsFeature(plan, random: random)
        case .mutes: MutesFeature(plan, random: random)
        case .paging: PagingFeature(plan, random: random)
        case .overrides: OverridesFeature(plan, random: random)
        case .heartbeats: HeartbeatsFeature(plan, random: random)
        case .calls: CallsFeature(random: random)
        case .help: HelpFeature(plan, random: random)
        case .jobs: JobsFeature(plan, random: random)
        case .grace: GraceFeature(plan, random: random)
        case .refires: RefiresFeature(plan, random: random)
        case .storm: StormFeature(plan, random: random)
        default: PlainFeature(plan, random: random)
        }
    }

    /// One configuration with a child route for each feature.
    private static func settings(
        _ features: [any Feature], _ generation: Int, _ mutateSettings: (inout Settings) -> Void
    ) -> Settings {
        var all = Settings(route: Route(receiver: "nobody"), receivers: [Receiver(name: "nobody")])
        for feature in features {
            var part = feature.settings(generation: generation)
            mutateSettings(&part)
            part.route.matchers = Matcher.list(
                "alertname", .regexp, feature.alertNames.joined(separator: "|"))
            all.route.children.append(part.route)
            all.receivers += part.receivers
            all.schedules += part.schedules
            all.inhibitRules += part.inhibitRules
            all.heartbeats += part.heartbeats
            all.ackKeys = all.ackKeys ?? part.ackKeys
        }
        return all
    }

    /// Removes heartbeats and handover notices, which notify even when no alert is posted.
    private static func withoutPeriodicNotifications(_ settings: Settings) -> Settings {
        var resting = settings
        resting.heartbeats = []
        for i in resting.receivers.indices {
            for k in resting.receivers[i].integrations.indices {
                resting.receivers[i].integrations[k].notifyHandover = false
            }
        }
        return resting
    }

    private func beginSenders() {
        var random = SeededRandom(seed: site.world.plan.seed, for: "senders")
        let first = random.draw(0..<Prometheus.evaluation)
        var views = [features.flatMap(\.timelines)]
        if site.plan.switches.contains(.senders) { views.append(features.flatMap(\.secondTimelines)) }
        for (i, timelines) in views.enumerated() {
            let sender = Prometheus(timelines, random: SeededRandom(seed: random.next()))
            sender.begin(in: site, at: first + Double(i) * site.plan.lag)
            site.senders.append(sender)
        }
    }

    private func traceTruth() {
        var lines = site.world.workload.timelines.map { alert in
            "\(Fingerprint(of: alert.labels)) \(alert.labels) fires \(alert.edges.map(\.shown))"
        }
        lines += site.plan.troubles.map {
            "\($0.kind) of \($0.machine) in \($0.span), killed: \($0.isKilled), empty: \($0.isEmpty), "
                + "backup of \($0.backupAt?.shown ?? "nothing")"
        }
        lines += site.world.outages.map { "\($0.receivers) \($0.kind) in \($0.span)" }
        lines += site.postedSilences.map {
            "silence \($0.id ?? "") of \($0.matchers.map(\.value)) \($0.span)"
        }
        lines.append("configurations at \(site.plan.reloads), original: \(site.plan.original ?? -1)")
        for line in lines + features.flatMap(\.truth) { site.world.trace("truth: \(line)") }
    }
}
