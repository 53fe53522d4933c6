package import AMCore
internal import AMText

/// A world in which people take over turns, end and edit their overrides, while nodes crash and come back
/// empty. Network, disks and clocks work, so that the time of each handover can be checked.
package struct OverrideRun {
    package var world: World
    /// Changes what people post, to show that the checks notice it.
    package var spoilDraft: (inout SilenceDraft) -> Void = { _ in }
    private let plan: OverridePlan
    private var truth = TurnTruth()
    private var random: SeededRandom

    /// - Parameter spoil: Changes what the nodes are configured with, to show that the checks notice it.
    package init(seed: UInt64, nodes: Int? = nil, spoil: (inout Settings) -> Void = { _ in }) {
        plan = OverridePlan(seed: seed, nodes: nodes)
        var settings = plan.settings
        spoil(&settings)
        let workload = Workload(settings, stories: plan.timelines, resend: OverridePlan.resend)
        world = World(
            Plan(seconds: OverridePlan.phases.end, cluster: plan.cluster, workload: workload, seed: seed))
        world.keepsNotifications = true
        world.checkers.followsOnCall = true
        if let original = plan.original { world.originals = [original] }
        (settings.rotations, settings.route.escalation) = ([], [])
        world.originalSettings = settings
        random = SeededRandom(seed: seed &* 43)
    }

    package mutating func run() -> Report {
        for (at, action) in plan.actions.sorted(by: { $0.at < $1.at }) {
            world.run(until: at)
            perform(action)
        }
        world.run(until: OverridePlan.phases.end)
        world.trace(
            "truth: \(plan.route.escalation), interval \(plan.route.groupInterval), away \(plan.downtimes)")
        for line in plan.timelines.map({ "\($0)" }) + truth.overrides.map({ "\($0)" }) {
            world.trace("truth: \(line)")
        }
        var checks = OverrideChecks(plan, truth, raceWindow: world.raceWindow)
        for alert in plan.timelines { checks.check(alert, world.notifications) }
        for machine in readyMachines {
            checks.check(world.view(machine)?.settings.rotations ?? [], of: machine)
        }
        for fault in checks.faults { world.reportFault(fault) }
        return world.finish()
    }

    /// The nodes of AMServer that a load balancer uses.
    private var readyMachines: [Int] {
        world.clusterNodes.filter { machine in
            guard machine != plan.original, let view = world.view(machine) else { return false }
            return !world.machines[machine].isStopping && view.cluster?.isReady ?? true
        }
    }

    private mutating func perform(_ action: OverridePlan.Action) {
        let (now, machine) = (world.second, readyMachines.randomElement(using: &random))
        switch (action, machine) {
        case (.stop(let machine, let isKilled), _):
            if isKilled { world.kill(machine) } else { world.stop(machine) }
        case (.start(let machine, let isEmpty), _):
            world.kill(machine)
            if isEmpty { world.wipe(machine) }
            world.start(machine, renamed: isEmpty, moved: isEmpty)
        case (_, nil): break
        case (.override(let standIn, let receiver, let replaced, let beginsIn, let lasts), let machine?):
            let span = now + beginsIn..<now + beginsIn + lasts
            add(
                .init(id: "", standIn: standIn, receiver: receiver, replaced: replaced, span: span),
                on: machine)
        case (.edit(let edit), let machine?):
            let running = truth.overrides.indices.filter { truth.overrides[$0].span.upperBound > now }
            if let index = running.randomElement(using: &random) { perform(edit, at: index, on: machine) }
        case (.unchecked, let machine?):
            let wrong = TurnTruth.Entry(
                id: "unchecked", standIn: "nobody", receiver: OverridePlan.onCall, span: now..<now + 600)
            gossip(wrong.draft, to: machine)
        case (.reload, let machine?):
            world.turn(machine, [.reload(world.workload.settings[0], generation: world.generation)])
        }
    }

    private mutating func perform(_ edit: OverridePlan.Edit, at index: Int, on machine: Int) {
        var entry = truth.overrides[index]
        let now = world.second
        switch edit {
        case .expire:
            _ = world.expireSilence(entry.id, on: machine)
            truth.end(index, at: now)
            spread()
        case .changeStandIn:
            entry.standIn = entry.standIn == OverridePlan.guest ? OverridePlan.members[0] : OverridePlan.guest
            truth.end(index, at: now)
            add(entry, on: machine)
        case .extend, .extendAtOriginal:
            entry.span = entry.span.lowerBound..<entry.span.upperBound + 200
            truth.overrides[index] = entry
            var draft = entry.draft
            (draft.annotations, draft.keepsAnnotations) = (LabelSet(), true)
            if edit == .extendAtOriginal { return gossip(draft, to: machine) }
            if post(draft, on: machine) != entry.id { world.reportFault("an extension did not keep its id") }
        }
    }

    private mutating func add(_ posted: TurnTruth.Entry, on machine: Int) {
        var entry = posted
        entry.span = max(entry.span.lowerBound, world.second)..<entry.span.upperBound
        guard let id = post(posted.draft, on: machine) else {
            return world.reportFault("an override was refused")
        }
        entry.id = id
        truth.overrides.append(entry)
    }

    /// Returns: the id; nil: it was refused.
    private mutating func post(_ draft: SilenceDraft, on machine: Int) -> String? {
        var draft = draft
        spoilDraft(&draft)
        let request = world.setSilence(draft, on: machine)
        spread()
        guard case .silence(let id) = world.reply(request) else { return nil }
        return id
    }

    /// Gives a node a silence as an Alertmanager has stored it.
    private mutating func gossip(_ draft: SilenceDraft, to machine: Int) {
        let silence = Silence(
            id: draft.id,
            matcherSets: [draft.matchers.map { SilenceMatcher(name: $0.name, op: $0.op, value: $0.value) }],
            startsAt: draft.startsAt, endsAt: draft.endsAt, updatedAt: world.now(machine).wall,
            annotations: draft.annotations,
            expiresAt: draft.endsAt + plan.cluster.retention)
        let state = PeerState(decoding: ClusterSnapshot(silences: [silence], entries: []).encoded())
        world.turn(machine, [.mesh(state, isJoin: false)])
        spread()
    }

    /// Lets a change reach the disk and the other nodes.
    private mutating func spread() { world.run(until: world.second + OverrideChecks.lag) }
}
