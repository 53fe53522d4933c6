package import AMCore
internal import AMText

/// A world in which Prometheus and two jobs fall silent now and then, while nodes crash, stand still, lose
/// their disks and come back empty. Network and clocks work, so that each deadline can be checked.
package struct HeartbeatRun {
    package var world: World
    private let plan: HeartbeatPlan
    private var checks: HeartbeatChecks
    private var actions = EventQueue<HeartbeatPlan.Action>()
    private var random: SeededRandom

    /// - Parameter spoil: Changes what the nodes are configured with, to show that the checks notice it.
    package init(seed: UInt64, nodes: Int? = nil, spoil: (inout Settings) -> Void = { _ in }) {
        plan = HeartbeatPlan(seed: seed, nodes: nodes)
        checks = HeartbeatChecks(plan)
        var settings = plan.settings
        spoil(&settings)
        world = World(
            Plan(seconds: HeartbeatPlan.end, cluster: plan.cluster, workload: Workload(settings), seed: seed))
        world.keepsNotifications = true
        // A node that comes back empty may repeat a notification.
        world.checkers.followsOnCall = true
        world.known.formUnion(plan.heartbeats.map { Fingerprint(of: $0.alertLabels) })
        if let original = plan.original { world.originals = [original] }
        random = SeededRandom(seed: seed &* 37)
        for (at, action) in plan.actions + [(20, .look)] { actions.add(action, at: Int64(at * 1e9)) }
    }

    package mutating func run() -> Report {
        while let (at, action) = actions.next(upTo: Int64(HeartbeatPlan.end * 1e9)) {
            world.run(until: Double(at) / 1e9)
            perform(action)
        }
        world.run(until: HeartbeatPlan.end)
        for line in checks.truth { world.trace("truth: \(line)") }
        for fault in checks.faults(world.notifications) { world.reportFault(fault) }
        return world.finish()
    }

    /// The nodes of AMServer that answer.
    private var reachable: [Int] {
        world.clusterNodes.filter {
            $0 != plan.original && world.machines[$0].node != nil && world.machines[$0].standstill == nil
        }
    }

    private mutating func anyNode() -> [Int] { reachable.randomElement(using: &random).map { [$0] } ?? [] }

    private mutating func perform(_ action: HeartbeatPlan.Action) {
        let now = world.second
        let firing = [Posted(HeartbeatPlan.watchdog, from: 0, until: now + 240)]
        switch action {
        case .watchdog:
            let targets = plan.cluster.senderRoute == .anyNode ? anyNode() : reachable
            for machine in targets { world.post(firing, to: machine) }
            if !targets.isEmpty { checks.beats["prometheus", default: []].append(now) }
        case .noBeat:
            if let original = plan.original { world.post(firing, to: original) }
            for machine in anyNode() {
                world.post([Posted(HeartbeatPlan.watchdog, from: 0, until: now - 1)], to: machine)
            }
        case .beat(let name):
            for machine in anyNode() {
                world.ask(machine, .anything) { .beat(name, $0) }
                checks.beats[name, default: []].append(now)
            }
        case .begin(let failure): begin(failure)
        case .end(let failure): end(failure)
        case .look:
            for machine in reachable {
                checks.sightings.append(.init(second: now, machine: machine, firing: world.firing(machine)))
            }
            actions.add(.look, at: Int64((now + 10) * 1e9))
        }
    }

    private mutating func begin(_ failure: HeartbeatPlan.Failure) {
        switch failure.kind {
        case .crash: world.kill(failure.machine)
        case .replacement: world.stop(failure.machine)
        case .standstill: world.pause(failure.machine)
        case .brokenDisk: world.machines[failure.machine].disk.isBroken = true
        }
    }

    private mutating func end(_ failure: HeartbeatPlan.Failure) {
        switch failure.kind {
        case .crash: world.start(failure.machine)
        case .replacement:
            world.kill(failure.machine)
            world.wipe(failure.machine)
            world.start(failure.machine, renamed: true, moved: true)
        case .standstill: world.resume(failure.machine)
        case .brokenDisk: world.machines[failure.machine].disk.isBroken = false
        }
    }
}
