internal import AMCore
internal import AMText

/// Three teams are paged, escalate and acknowledge. All times are in seconds of the run.
final class TeamsFeature: Feature {
    let plan: TeamsPlan
    private(set) var record = TeamsRecord()
    private var random: SeededRandom
    /// How many of the world's notifications users have read.
    private var readCount = 0

    init(_ troubles: TroublePlan, random: SeededRandom) {
        var random = random
        plan = TeamsPlan(troubles, random: SeededRandom(seed: random.next()))
        self.random = random
    }

    var alertNames: [String] { TeamsPlan.alertNames }
    var timelines: [Workload.AlertTimeline] { plan.timelines }
    var secondTimelines: [Workload.AlertTimeline] { plan.secondTimelines }
    var outages: [Outage] { plan.outages }

    var truth: [String] {
        plan.teams.map { team in
            let (route, steps) = (team.route, team.route.escalation.map { "\($0.receiver) \($0.after)" })
            return "\(team.name) has wait \(route.groupWait), interval \(route.groupInterval), "
                + "repeat \(route.repeatInterval), steps \(steps)"
        } + zip(plan.timelines, plan.lapses).filter { !$1.isEmpty }.map { "\($0.labels) lapses at \($1)" }
    }

    func settings(generation: Int) -> Settings { plan.configurations[generation] }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? {
        plan.teams.first { $0.label == alert["team"] ?? "" }.map { ($0.route, $0.firstLine) }
    }

    func begin(in site: Site) {
        for (alert, span) in plan.mutes where site.plan.isCalm(at: span.lowerBound) {
            site.schedule(at: span.lowerBound) { self.mute(alert, in: span, site) }
        }
        for _ in 0..<(site.plan.switches.contains(.extensions) ? 6 : 0) {
            site.schedule(at: random.draw(100..<TroublePlan.phases.over)) { self.extendAcknowledgement(site) }
        }
        site.schedule(every: 10, from: 30) {
            guard site.second < TroublePlan.phases.over else { return }
            self.recordSightings(site)
            self.readMessages(site)
        }
    }

    func faults(in site: Site) -> [String] {
        plan.teams.flatMap { team in
            alertNames.flatMap { name in
                let group = PagedGroup(name, of: team, self, site.world)
                return (HoldChecks(group).faults + EscalationChecks(group).faults).map {
                    "\(team.name)/\(name): \($0)"
                }
            }
        }
    }

    // MARK: People and clients

    private func mute(_ labels: LabelSet, in span: Range<Double>, _ site: Site) {
        guard let machine = site.anyReadyMachine() else { return }
        let draft = SilenceDraft(
            matchers: ["alertname", "instance", "team"].map {
                .init(name: $0, value: labels[$0] ?? "", op: .equal)
            }, startsAt: World.moment(span.lowerBound), endsAt: World.moment(span.upperBound),
            createdBy: "operator", comment: "maintenance")
        guard let id = site.post(draft, on: machine) else {
            return site.world.reportFault("a silence was refused")
        }
        record.mutes.append(.init(id: id, alert: Fingerprint(of: labels), span: span))
    }

    /// Lets users open the acknowledgement links of some new messages, at once or minutes later.
    private func readMessages(_ site: Site) {
        let unread = site.world.notifications[readCount...]
        readCount += unread.count
        guard site.plan.switches.contains(.links) else { return }
        for message in unread {
            guard let alert = message.notification.alerts.first(where: \.isFree),
                alertNames.contains(alert.labels["alertname"] ?? ""), random.chance(0.2)
            else { continue }
            press(message, after: random.draw(0..<(random.chance(0.5) ? 20 : 300)), triesLeft: 2, site)
        }
    }

    private func press(_ message: ReceivedNotification, after delay: Double, triesLeft: Int, _ site: Site) {
        site.schedule(at: site.second + delay) { [self] in
            if !press(message, site), triesLeft > 0 {
                press(message, after: 20, triesLeft: triesLeft - 1, site)
            }
        }
    }

    /// Returns a node that will run long enough to respond to a request and pass it on to its peers.
    private func machine(_ site: Site) -> Int? {
        let isTroubleNear = site.plan.troubles.contains { (0..<2).contains($0.span.lowerBound - site.second) }
        return isTroubleNear || site.plan.unknown.contains(site.second) && !site.plan.isCalm(at: site.second)
            ? nil : site.anyReadyMachine()
    }

    /// Submits the form of an acknowledgement link. Returns whether the user saw a confirmation.
    private func press(_ message: ReceivedNotification, _ site: Site) -> Bool {
        guard let machine = machine(site), let view = site.world.view(machine),
            let link = AckLink(message.notification, sentAt: World.moment(message.second))
        else { return false }
        let span =
            site.second..<site.second + 60 + random.fraction() * (random.fraction() < 0.5 ? 300 : 1_500)
        let (person, now) = (message.notification.receiver, site.world.now(machine).wall)
        let linked = LinkedAlerts(link, in: view, at: now)
        let draft = linked.draft(by: person, from: now, until: World.moment(span.upperBound))
        let id = linked.absence != nil ? nil : draft.flatMap { site.post($0, on: machine) }
        site.world.trace(
            "truth: \(person) pressed the link of \(message.second) for \(span): \(id ?? "refused")")
        guard let id else { return false }
        record.presses.append(.init(id: id, machine: machine, message: message, span: span))
        return true
    }

    /// Extends an active acknowledgement as a client of API v2 would: by posting it again with a later end
    /// and without its annotations.
    private func extendAcknowledgement(_ site: Site) {
        guard let machine = machine(site) else { return }
        let running = site.world.silences(machine).filter { silence in
            silence.span.contains(site.second) && record.presses.contains { $0.id == silence.id }
        }
        guard let old = running.randomElement(using: &random),
            let press = record.presses.first(where: { $0.id == old.id })
        else { return }
        let span = site.second..<old.span.upperBound + 600 * random.fraction()
        var draft = SilenceDraft(
            id: old.id,
            matchers: old.matcherSets.joined().map { .init(name: $0.name, value: $0.value, op: $0.op) },
            startsAt: old.startsAt, endsAt: World.moment(span.upperBound), createdBy: old.createdBy,
            comment: old.comment)
        draft.keepsAnnotations = true
        let id = site.post(draft, on: machine)
        site.world.trace("truth: a client extended \(old.id) for \(span): \(id ?? "refused")")
        if let id {
            record.extensions.append(.init(id: id, machine: machine, message: press.message, span: span))
        }
    }

    /// Records the API status of each firing alert, on the nodes that have had time to join.
    private func recordSightings(_ site: Site) {
        guard site.plan.switches.contains(.links) else { return }
        for machine in site.readyMachines {
            let startedAt =
                site.plan.troubles.last { $0.machine == machine && $0.span.upperBound <= site.second }?.span
                .upperBound ?? 0
            guard site.second > startedAt + TroublePlan.joining + 1, let view = site.world.view(machine)
            else {
                continue
            }
            let now = site.world.now(machine).wall
            var reader = StatusReader(view, at: now)
            for slot in view.alerts.indices {
                guard let alert = view.alerts[slot], !alert.times.isResolved(at: now) else { continue }
                let holder = reader.status(of: slot).silencedBy.first { id in
                    !record.mutes.contains { $0.id == id }
                }
                record.sightings[alert.fingerprint, default: []].append(
                    .init(second: site.second, machine: machine, heldBy: holder))
            }
        }
    }
}
