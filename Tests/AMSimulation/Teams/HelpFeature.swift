internal import AMCore
internal import AMText

/// Somebody acknowledges the two alerts of a group, and later asks for help by escalating one of them.
/// All times are in seconds of the run.
final class HelpFeature: Feature {
    private struct Incident {
        let service: String
        let start: Double
        /// When the alerts were acknowledged, when one was escalated and to which receiver, and when they
        /// were acknowledged again. Each is nil until it has happened.
        var acknowledgedAt: Double?
        var request: (at: Double, promised: String)?
        var takenOverAt: Double?
        /// Whether no trouble can make the nodes lose the request.
        var keepsRequest = false

        var timelines: [Workload.AlertTimeline] {
            ["escalated", "kept"].map {
                Workload.AlertTimeline(
                    labels: ["alertname": "Baffling", "service": service, "instance": $0],
                    firing: [start...start + 1_400])
            }
        }
    }

    private static let people = ["responder", "helper", "expert"]
    private static let schedule = "help-duty"
    private static let after = (call: 120.0, helper: 200.0, expert: 500.0)

    let alertNames = ["Baffling"]
    private var incidents: [Incident]
    private var random: SeededRandom
    private let hasStandIn: Bool
    /// When the helper has taken over the shift.
    private var handover: Double?

    init(_ plan: TroublePlan, random: SeededRandom) {
        var random = random
        hasStandIn = plan.switches.contains(.standIns)
        incidents = (0..<3).map { Incident(service: "s\($0)", start: random.draw(100..<900)) }
        self.random = random
    }

    var timelines: [Workload.AlertTimeline] { incidents.flatMap(\.timelines) }
    var truth: [String] { incidents.map { "\($0)" } }

    func settings(generation: Int) -> Settings {
        var route = Route(receiver: hasStandIn ? Self.schedule : Self.people[0])
        route.groupBy = .names(["service"])
        (route.groupWait, route.groupInterval, route.repeatInterval) = (
            .seconds(10), .seconds(60), .minutes(5)
        )
        route.escalation = zip(Self.people.dropFirst(), [Self.after.helper, Self.after.expert]).map {
            EscalationStep(receiver: $0, after: .seconds(Int64($1)))
        }
        let text = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        var call = IntegrationRef(kind: "webhook", index: 1, sendResolved: false)
        call.after = .seconds(Int64(Self.after.call))
        var settings = Settings(
            route: route, receivers: Self.people.map { Receiver(name: $0, integrations: [text, call]) })
        if hasStandIn {
            settings.receivers.append(Receiver(name: Self.schedule))
            settings.schedules = [
                Schedule(name: Self.schedule, rotations: [Rotation(participants: [Self.people[0]])])
            ]
        }
        return settings
    }

    func route(of alert: LabelSet) -> Route? { settings(generation: 0).route }

    func escalatedTimes(of alert: LabelSet) -> RangeSet<Double> {
        guard let incident = incidents.first(where: { $0.timelines[0].labels == alert }),
            let (at, promised) = incident.request, promised != "nobody", incident.keepsRequest
        else { return RangeSet() }
        return RangeSet(at..<max(at, incident.takenOverAt ?? .infinity))
    }

    func begin(in site: Site) {
        for (i, incident) in incidents.enumerated() {
            let answered = incident.start + random.draw(80..<350)
            let asked = answered + random.draw(60..<200)
            site.schedule(at: answered) {
                self.incidents[i].acknowledgedAt = self.acknowledge(incident, site)
            }
            site.schedule(at: asked) { self.escalate(i, site) }
            guard random.chance(0.5) else { continue }
            site.schedule(at: asked + random.draw(100..<600)) {
                self.incidents[i].takenOverAt = self.acknowledge(incident, site)
            }
        }
    }

    private func acknowledge(_ incident: Incident, _ site: Site) -> Double? {
        guard site.plan.isCalm(at: site.second), let machine = site.anyReadyMachine() else { return nil }
        let draft = SilenceDraft(
            matchers: [("alertname", alertNames[0]), ("service", incident.service)].map {
                .init(name: $0, value: $1, op: .equal)
            },
            startsAt: World.moment(site.second), endsAt: World.moment(incident.start + 1_500),
            createdBy: "asker",
            annotations: [SilenceAnnotation.acknowledgement: "true"])
        return site.post(draft, on: machine).map { _ in site.second }
    }

    private func escalate(_ i: Int, _ site: Site) {
        guard site.plan.isCalm(at: site.second), let machine = site.anyReadyMachine(),
            let view = site.world.view(machine)
        else { return }
        let wanted = Fingerprint(of: incidents[i].timelines[0].labels)
        let slots = view.alerts.indices.filter { view.alerts[$0]?.fingerprint == wanted }
        let request = EscalationRequest(
            view.slotsByGroup(slots), by: "asker", in: view, at: site.world.now(machine).wall)
        incidents[i].request = (site.second, request.receivers.first ?? "nobody")
        incidents[i].keepsRequest = !site.plan.stateLossTimes.touches(from: site.second, to: .infinity)
        site.world.ask(machine, .anything) { .escalate(request, $0) }
        if hasStandIn { site.schedule(at: site.second + 30) { self.handOver(site) } }
    }

    private func handOver(_ site: Site) {
        guard handover == nil, site.plan.isCalm(at: site.second), let machine = site.anyReadyMachine() else {
            return
        }
        handover = site.second
        let draft = SilenceDraft(
            matchers: [.init(name: Override.receiverLabel, value: Self.schedule, op: .equal)],
            startsAt: World.moment(site.second), endsAt: World.moment(TroublePlan.phases.over),
            createdBy: "asker",
            annotations: [SilenceAnnotation.override: Self.people[1]])
        if site.post(draft, on: machine) == nil { site.world.reportFault("an override was refused") }
    }

    // MARK: Checks

    func faults(in site: Site) -> [String] {
        incidents.flatMap { incident in
            faults(of: incident, site).map { "Baffling/\(incident.service): \($0)" }
        }
    }

    private func faults(of incident: Incident, _ site: Site) -> [String] {
        guard let acknowledgedAt = incident.acknowledgedAt, let (askedAt, promised) = incident.request else {
            return []
        }
        let plan = site.plan
        let disruption = plan.disruptedTimes(of: incident.timelines).ranges.first {
            incident.start < $0.upperBound
        }
        // A handover pages the stand-in and moves the steps, so only `ReminderChecks` applies afterwards.
        let end = min(
            disruption?.lowerBound ?? .infinity, handover ?? .infinity,
            incident.timelines[0].firing[0].upperBound)
        guard askedAt < end else { return [] }
        let pages = own(site.world.notifications).filter {
            $0.notification.groupLabels["service"] == incident.service && $0.notification.needsAcknowledgement
                && $0.second < end
        }
        let awake = Set(
            pages.filter { $0.second < askedAt && !plan.wasInFlight($0) }.map(\.notification.receiver))
        let laterPages = pages.filter { $0.flushSecond > acknowledgedAt + plan.race }
        let due = [promised: askedAt].merging(
            [Self.people[2]: askedAt + Self.after.expert], uniquingKeysWith: min)
        var faults: [String] = []
        for page in laterPages {
            let (person, time) = (page.notification.receiver, page.second.shown)
            if awake.contains(person) { faults.append("\(person) was paged again at \(time)") }
            if page.second + 0.001 < due[person] ?? .infinity {
                faults.append("\(person) was woken early at \(time)")
            }
            if page.flushSecond > (incident.takenOverAt ?? .infinity) + plan.race {
                faults.append("\(person) was paged at \(time), after the next acknowledgement")
            }
            if page.notification.alerts.contains(where: { $0.isFree && $0.labels["instance"] == "kept" }) {
                faults.append("the other alert was no longer acknowledged at \(time)")
            }
        }
        for (person, time) in due.sorted(by: { $0.key < $1.key }) {
            let latest = plan.deadline(time + Limits().advanceDelay.inSeconds + plan.race)
            guard latest < min(end, incident.takenOverAt ?? end),
                !laterPages.contains(where: { $0.notification.receiver == person && $0.second <= latest })
            else { continue }
            faults.append("no help from \(person) by \(latest.shown), asked for at \(askedAt.shown)")
        }
        return faults
    }
}
