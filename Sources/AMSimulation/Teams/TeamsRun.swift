package import AMCore
internal import AMText

/// A world in which three teams are paged, escalate and acknowledge, while they meet their `Trouble`.
/// Network, disks and clocks work, so that the time of each step can be checked.
package struct TeamsRun {
    package var world: World
    /// Changes what people and clients post, to show that the checks notice it.
    package var spoilDraft: (inout SilenceDraft) -> Void = { _ in }
    let plan: TeamsPlan
    private(set) var record = TeamsRecord()
    private var actions = EventQueue<TeamsPlan.Action>()
    private var random: SeededRandom
    /// How many of the world's notifications people have read.
    private var readCount = 0

    /// - Parameters:
    ///   - troubles: Nil: the seed decides.
    ///   - spoil: Changes what the nodes are configured with, to show that the checks notice it.
    package init(
        seed: UInt64, nodes: Int? = nil, troubles: Set<Trouble>? = nil,
        spoil: (inout Settings) -> Void = { _ in }, injectedBug: InjectedBug? = nil
    ) {
        plan = TeamsPlan(seed: seed, nodes: nodes, troubles: troubles)
        var base = Plan(
            seconds: TeamsPlan.phases.end, cluster: plan.cluster, workload: plan.workload, seed: seed)
        for i in base.workload.settings.indices { spoil(&base.workload.settings[i]) }
        base.injectedBug = injectedBug
        world = World(base)
        world.keepsNotifications = true
        world.checkers.followsOnCall = true
        world.outages = plan.outages
        random = SeededRandom(seed: seed &* 31)
        for (at, action) in plan.actions + [(30, .look)] { actions.add(action, at: Int64(at * 1e9)) }
    }

    package mutating func run() -> Report {
        while let (at, action) = actions.next(upTo: Int64(TeamsPlan.phases.end * 1e9)) {
            world.run(until: Double(at) / 1e9)
            perform(action)
        }
        world.beStrict()
        world.run(until: max(world.second, TeamsPlan.phases.end) + 1)
        if world.isTraced { traceTruth() }
        for team in plan.teams {
            for name in TeamsPlan.alertNames {
                let group = PagedGroup(name, of: team, in: self)
                for fault in HoldChecks(group).faults + EscalationChecks(group).faults {
                    world.reportFault("\(team.name)/\(name): \(fault)")
                }
            }
        }
        var report = world.finish()
        report.troubles = Trouble.allCases.filter(plan.troubles.contains)
        return report
    }

    private mutating func perform(_ action: TeamsPlan.Action) {
        switch action {
        case .mute(let labels, let lasts): mute(labels, for: lasts)
        case .newConfiguration(let isReloaded):
            record.reloads.append(world.second)
            if isReloaded { world.handle(World.Event.reload) } else { world.generation += 1 }
        case .stop(let machine, let isKilled):
            record.restarts.append(.init(machine: machine, span: world.second..<TeamsPlan.phases.end))
            if isKilled { world.kill(machine) } else { world.stop(machine) }
        case .start(let machine, let isEmpty):
            world.kill(machine)
            if isEmpty { world.wipe(machine) }
            world.start(machine, renamed: isEmpty, moved: isEmpty)
            if let last = record.restarts.popLast() {
                record.restarts.append(
                    .init(machine: machine, span: last.span.lowerBound..<world.second, isEmpty: isEmpty))
            }
        case .extend: extendAcknowledgement()
        case .press(let message, let triesLeft):
            if !press(world.notifications[message]), triesLeft > 0 {
                after(20, .press(message: message, triesLeft: triesLeft - 1))
            }
        case .look:
            look()
            readMessages()
            if world.second < TeamsPlan.phases.over { after(10, .look) }
        }
    }

    private mutating func after(_ seconds: Double, _ action: TeamsPlan.Action) {
        actions.add(action, at: Int64((world.second + seconds) * 1e9))
    }

    /// The nodes that a load balancer uses.
    private var readyMachines: [Int] {
        world.clusterNodes.filter { machine in
            guard let view = world.view(machine), !world.machines[machine].isStopping else { return false }
            return view.cluster?.isReady ?? true
        }
    }

    /// Posts a silence, and waits until it has had time to reach the other nodes.
    /// Returns: its id; nil: it was refused.
    private mutating func post(_ draft: SilenceDraft, on machine: Int) -> String? {
        var draft = draft
        spoilDraft(&draft)
        let request = world.setSilence(draft, on: machine)
        world.run(until: world.second + 1)
        guard case .silence(let id) = world.reply(request) else { return nil }
        return id
    }

    // MARK: People and clients

    private mutating func mute(_ labels: LabelSet, for seconds: Double) {
        guard let machine = readyMachines.randomElement(using: &random) else { return }
        let span = world.second..<world.second + seconds
        let draft = SilenceDraft(
            matchers: ["alertname", "instance", "team"].map {
                .init(name: $0, value: labels[$0] ?? "", op: .equal)
            }, startsAt: World.moment(span.lowerBound), endsAt: World.moment(span.upperBound),
            createdBy: "operator", comment: "maintenance")
        guard let id = post(draft, on: machine) else { return world.reportFault("a silence was refused") }
        record.mutes.append(.init(id: id, alert: Fingerprint(of: labels), span: span))
    }

    /// People press the links of some messages, at once or minutes later.
    private mutating func readMessages() {
        defer { readCount = world.notifications.count }
        guard plan.troubles.contains(.links) else { return }
        for i in readCount..<world.notifications.count
        where world.notifications[i].notification.alerts.contains(where: \.isFree) && random.fraction() < 0.2
        {
            after(random.fraction() * (random.fraction() < 0.5 ? 20 : 300), .press(message: i, triesLeft: 2))
        }
    }

    /// Does what the page of a link does with its form. Returns: whether the person saw a confirmation.
    private mutating func press(_ message: ReceivedNotification) -> Bool {
        guard let machine = readyMachines.randomElement(using: &random), let view = world.view(machine),
            let link = AckLink(message.notification, sentAt: World.moment(message.second))
        else { return false }
        let span =
            world.second..<world.second + 60 + random.fraction() * (random.fraction() < 0.5 ? 300 : 1_500)
        let (person, now) = (message.notification.receiver, world.now(machine).wall)
        let linked = LinkedAlerts(link, in: view, at: now)
        let draft = linked.draft(by: person, from: now, until: World.moment(span.upperBound))
        let id = linked.absence != nil ? nil : draft.flatMap { post($0, on: machine) }
        world.trace("truth: \(person) pressed the link of \(message.second) for \(span): \(id ?? "refused")")
        guard let id else { return false }
        record.presses.append(.init(id: id, message: message, span: span))
        return true
    }

    /// Reads a running acknowledgement, and posts the members of API v2 again with a later end.
    private mutating func extendAcknowledgement() {
        guard let machine = readyMachines.randomElement(using: &random) else { return }
        let running = world.silences(machine).filter { silence in
            silence.span.contains(world.second) && record.presses.contains { $0.id == silence.id }
        }
        guard let old = running.randomElement(using: &random),
            let press = record.presses.first(where: { $0.id == old.id })
        else { return }
        let span = world.second..<old.span.upperBound + 600 * random.fraction()
        var draft = SilenceDraft(
            id: old.id,
            matchers: old.matcherSets.joined().map { .init(name: $0.name, value: $0.value, op: $0.op) },
            startsAt: old.startsAt, endsAt: World.moment(span.upperBound), createdBy: old.createdBy,
            comment: old.comment)
        draft.keepsAnnotations = true
        let id = post(draft, on: machine)
        world.trace("truth: a client extended \(old.id) for \(span): \(id ?? "refused")")
        if let id { record.extensions.append(.init(id: id, message: press.message, span: span)) }
    }

    /// Notes what the API says of each firing alert, on the nodes that senders have had time to reach.
    private mutating func look() {
        for machine in readyMachines {
            let startedAt = record.restarts.last { $0.machine == machine }?.span.upperBound ?? 0
            guard world.second > startedAt + TeamsPlan.resend + 1, let view = world.view(machine) else {
                continue
            }
            let now = world.now(machine).wall
            var reader = StatusReader(view, at: now)
            for slot in 0..<view.alerts.count {
                guard let alert = view.alerts[slot], !alert.times.isResolved(at: now) else { continue }
                let holder = reader.status(of: UInt32(slot)).silencedBy.first { id in
                    !record.mutes.contains { $0.id == id }
                }
                record.sightings[alert.fingerprint, default: []].append(
                    .init(second: world.second, machine: machine, heldBy: holder))
            }
        }
    }

    private mutating func traceTruth() {
        var lines = plan.teams.map { team in
            let (route, steps) = (team.route, team.route.escalation.map { "\($0.receiver) \($0.after)" })
            return "\(team.name) has wait \(route.groupWait), interval \(route.groupInterval), "
                + "repeat \(route.repeatInterval), steps \(steps)"
        }
        for (alert, doubts) in zip(plan.timelines, plan.doubts) {
            lines.append(
                "\(Fingerprint(of: alert.labels)) \(alert.labels) fires \(alert.firing), doubts \(doubts)")
        }
        lines += plan.outages.map { "\($0.receivers) \($0.kind) in \($0.span)" }
        lines += record.mutes.map { "\($0.alert) is muted in \($0.span)" }
        lines += record.restarts.map { "node \($0.machine) is away in \($0.span)" }
        lines.append("new configurations at \(record.reloads)")
        for line in lines { world.trace("truth: \(line)") }
    }
}

extension NotifiedAlert {
    /// Whether it fires and nobody holds it.
    var isFree: Bool { !isResolved && acknowledgedBy.isEmpty }
}
