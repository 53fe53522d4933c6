internal import AMCore
internal import AMText

/// Tests heartbeats: Prometheus and two jobs send beats, and stop doing so now and then.
/// All times are in seconds of the run.
final class HeartbeatsFeature: Feature {
    let alertNames = ["Watchdog", "HeartbeatMissing"]
    let timelines: [Workload.AlertTimeline] = []
    private let plan: HeartbeatPlan
    private var checks: HeartbeatChecks
    private var random: SeededRandom

    init(_ troubles: TroublePlan, random: SeededRandom) {
        self.random = random
        plan = HeartbeatPlan(troubles, random: SeededRandom(seed: self.random.next()))
        checks = HeartbeatChecks(plan)
    }

    var truth: [String] { checks.truth }

    func settings(generation: Int) -> Settings { plan.settings }

    func begin(in site: Site) {
        site.world.known.formUnion(plan.heartbeats.map { Fingerprint(of: $0.alertLabels) })
        for (at, action) in plan.actions { site.schedule(at: at) { self.perform(action, site) } }
        site.schedule(every: 10, from: 20) { [self] in
            for machine in site.world.clusterNodes.filter(site.isResponsive) {
                checks.sightings.append(
                    .init(second: site.second, machine: machine, firing: site.world.firing(machine)))
            }
        }
    }

    func faults(in site: Site) -> [String] {
        checks.awaitedSince =
            site.plan.ours.compactMap { site.world.machines[$0].positions.first?.second }.min() ?? 0
        return checks.faults(own(site.world.notifications))
    }

    private func perform(_ action: HeartbeatPlan.Action, _ site: Site) {
        let (now, reachable) = (site.second, site.world.clusterNodes.filter(site.isResponsive))
        let anyNode = reachable.isEmpty ? [] : [random.pick(reachable)]
        let firing = [Posted(HeartbeatPlan.watchdog, from: 0, until: now + Prometheus.alertLife)]
        switch action {
        case .watchdog:
            let targets = site.plan.cluster.senderRoute == .anyNode ? anyNode : reachable
            for machine in targets { site.world.post(firing, to: machine) }
            if !targets.isEmpty { checks.beats["prometheus", default: []].append(now) }
        case .noBeat:
            if let original = site.plan.original { site.world.post(firing, to: original) }
            for machine in anyNode {
                site.world.post([Posted(HeartbeatPlan.watchdog, from: 0, until: now - 1)], to: machine)
            }
        case .beat(let name):
            for machine in anyNode {
                site.world.ask(machine, .anything) { .beat(name, $0) }
                checks.beats[name, default: []].append(now)
            }
        }
    }
}
