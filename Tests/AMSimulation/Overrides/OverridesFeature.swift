internal import AMCore
internal import AMText

/// Users take over shifts, and end and edit their overrides. All times are in seconds of the run.
final class OverridesFeature: Feature {
    let alertNames = OverridePlan.alertNames
    private let plan: OverridePlan
    private var shifts = ShiftTruth()
    private var random: SeededRandom

    init(_ troubles: TroublePlan, random: SeededRandom) {
        self.random = random
        plan = OverridePlan(troubles, random: SeededRandom(seed: self.random.next()))
    }

    var timelines: [Workload.AlertTimeline] { plan.timelines }

    var truth: [String] {
        ["on-call has \(plan.route.escalation), interval \(plan.route.groupInterval)"]
            + shifts.overrides.map { "\($0)" }
    }

    func settings(generation: Int) -> Settings { plan.settings }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? {
        (plan.route, OverridePlan.participants + [OverridePlan.guest])
    }

    /// Schedules the users' actions, far enough apart for each change to reach all nodes before the next.
    func begin(in site: Site) {
        var last = 0.0
        for (at, action) in plan.actions.sorted(by: { $0.at < $1.at })
        where at > last + OverrideChecks.lag && site.plan.isCalm(at: at)
            && !site.plan.stateLossTimes.contains(at)
        {
            last = at
            site.schedule(at: at) {
                if let machine = site.anyReadyMachine() { self.perform(action, on: machine, site) }
            }
        }
    }

    func faults(in site: Site) -> [String] {
        var checks = OverrideChecks(plan, shifts, raceWindow: site.world.raceWindow)
        for alert in plan.timelines { checks.check(alert, site.world.notifications) }
        // After days, the overrides are past their retention.
        let keepsOverrides = site.plan.backAfterDays == nil && !site.plan.stateLossTimes.contains(site.second)
        for machine in site.readyMachines where keepsOverrides {
            let schedules = site.world.view(machine)?.settings.schedules ?? []
            checks.check(
                schedules.filter { [OverridePlan.onCall, OverridePlan.backup].contains($0.name) }, of: machine
            )
        }
        return checks.faults
    }

    private func perform(_ action: OverridePlan.Action, on machine: Int, _ site: Site) {
        let now = site.second
        switch action {
        case .override(let standIn, let receiver, let replaced, let beginsIn, let lasts):
            let span = now + beginsIn..<now + beginsIn + lasts
            add(
                .init(id: "", standIn: standIn, receiver: receiver, replaced: replaced, span: span),
                on: machine, site)
        case .edit(let edit):
            let running = shifts.overrides.indices.filter { shifts.overrides[$0].span.upperBound > now }
            if let index = running.randomElement(using: &random) {
                perform(edit, at: index, on: machine, site)
            }
        case .unchecked:
            let wrong = ShiftTruth.Entry(
                id: "unchecked", standIn: "unknown", receiver: OverridePlan.onCall, span: now..<now + 600)
            gossip(wrong.draft, to: machine, site)
        }
    }

    private func perform(_ edit: OverridePlan.Edit, at index: Int, on machine: Int, _ site: Site) {
        var entry = shifts.overrides[index]
        let now = site.world.second
        switch edit {
        case .expire:
            _ = site.world.expireSilence(entry.id, on: machine)
            shifts.end(index, at: now)
        case .changeStandIn:
            entry.standIn =
                entry.standIn == OverridePlan.guest ? OverridePlan.participants[0] : OverridePlan.guest
            shifts.end(index, at: now)
            add(entry, on: machine, site)
        case .extend, .extendAtOriginal:
            let added = entry.span.upperBound..<entry.span.upperBound + 200
            // An Alertmanager does not rank the added time, so the latest change need not win there.
            let isContested = shifts.overrides.contains { $0.span.overlaps(added) }
            shifts.extend(index, to: added.upperBound)
            var draft = shifts.overrides[index].draft
            (draft.annotations, draft.keepsAnnotations) = (LabelSet(), true)
            if edit == .extendAtOriginal, !isContested { return gossip(draft, to: machine, site) }
            if site.post(draft, on: machine) != entry.id {
                site.world.reportFault("an extension did not keep its id")
            }
        }
    }

    private func add(_ posted: ShiftTruth.Entry, on machine: Int, _ site: Site) {
        var entry = posted
        entry.span = max(entry.span.lowerBound, site.world.second)..<entry.span.upperBound
        guard let id = site.post(posted.draft, on: machine) else {
            return site.world.reportFault("an override was refused")
        }
        entry.id = id
        shifts.add(entry)
    }

    /// Gossips a silence to a node in the form in which an Alertmanager stores it.
    private func gossip(_ draft: SilenceDraft, to machine: Int, _ site: Site) {
        let silence = Silence(
            id: draft.id,
            matcherSets: [draft.matchers.map { SilenceMatcher(name: $0.name, op: $0.op, value: $0.value) }],
            startsAt: draft.startsAt, endsAt: draft.endsAt, updatedAt: site.world.now(machine).wall,
            annotations: draft.annotations,
            expiresAt: draft.endsAt + site.plan.cluster.retention)
        let state = PeerState(decoding: ClusterSnapshot(silences: [silence], entries: []).encoded())
        site.world.turn(machine, [.mesh(state, isJoin: false)])
    }
}
