internal import AMCore
internal import AMText

/// Alerts expire without a resolution around a rollout, and the nodes have `--alerts.resolve-grace`. Some are
/// in a group with an alert that fires during that grace, and so ends it. Some are from jobs, which get no grace.
/// All times are in seconds of the run.
final class GraceFeature: Feature {
    private enum Sender: CaseIterable {
        case prometheus
        case loki
        /// It gives the start of its latest run, half a minute before the post.
        case job
    }

    private struct Incident {
        var job: String
        var sender: Sender
        var expiry: Double
        /// When the sender posts the alert again: during the grace, or for a new incident after it.
        var repostedAt: Double
        /// By when a flush after the grace must have ended, or nil if the alert is posted during the grace.
        var resolvedBy: Double?
        var acknowledgedAt: Double?
        /// When another alert of the group begins, if that is before `repostedAt`.
        var newsAt = Double.infinity

        var grace: Double { sender == .job ? 0 : GraceFeature.grace }
        var labels: LabelSet { ["alertname": "Expiring", "job": job] }
        /// When the sender posts the alert as resolved.
        var end: Double { repostedAt + 300 }
    }

    static let grace = 400.0
    private static let receiver = "platform"
    private static let start = 20.0

    let alertNames = ["Expiring", "Passing"]
    private(set) var timelines: [Workload.AlertTimeline] = []
    private var route = Route(receiver: GraceFeature.receiver)
    private var incidents: [Incident] = []

    init(_ plan: TroublePlan, random: SeededRandom) {
        var random = random
        route.groupBy = .names(["job"])
        (route.groupWait, route.groupInterval) = (.seconds(10), .seconds(random.pick([20, 60, 180])))
        let interval = route.groupInterval.inSeconds
        let replacements = plan.troubles.filter(\.isEmpty).map(\.span.lowerBound)
        for i in 0..<6 {
            let sender = Sender.allCases[i % Sender.allCases.count]
            let drawn = random.pick(replacements) + random.draw(-Self.grace - interval..<100)
            let expiry = max(100, drawn)
            var incident = Incident(
                job: "\(i)", sender: sender, expiry: expiry, repostedAt: expiry + random.draw(5..<300))
            if random.chance(0.6) || sender == .job {
                // A node that restarts with its disk waits longer. An empty one must not renew a grace.
                let graceEnd = plan.troubles.filter { $0.endsProcess && (!$0.isEmpty || sender == .job) }
                    .filter { $0.span.overlaps(expiry - Prometheus.alertLife..<expiry + incident.grace) }
                    .map(plan.unconfirmedUntil).reduce(expiry + incident.grace, max)
                let latest = plan.deadline(graceEnd + interval + plan.positionWait)
                (incident.resolvedBy, incident.repostedAt) = (latest, latest + 1)
            }
            guard incident.end < TroublePlan.phases.end - 400 else { continue }
            incidents.append(incident)
            guard random.chance(0.5) else { continue }
            let begin = expiry + random.draw(0..<200)
            if begin < incident.repostedAt, sender != .job { incidents[incidents.count - 1].newsAt = begin }
            timelines.append(
                .init(labels: ["alertname": "Passing", "job": incident.job], firing: [begin...begin + 150]))
        }
    }

    var truth: [String] { incidents.map { "\($0), interval \(route.groupInterval)" } }

    func settings(generation: Int) -> Settings {
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        return Settings(route: route, receivers: [Receiver(name: Self.receiver, integrations: [hook])])
    }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? { (route, [Self.receiver]) }

    func begin(in site: Site) {
        for (i, incident) in incidents.enumerated() {
            let lastPost = max(Self.start, incident.expiry - Prometheus.alertLife)
            for at in stride(from: Self.start, to: lastPost, by: Prometheus.evaluation) + [lastPost] {
                post(incident, at: at, Self.start...min(at + Prometheus.alertLife, incident.expiry), in: site)
            }
            for at in stride(from: incident.repostedAt, to: incident.end + 360, by: Prometheus.evaluation) {
                let end = at < incident.end ? at + Prometheus.alertLife : incident.end
                post(incident, at: at, incident.repostedAt...end, in: site)
            }
            if i % 2 == 0, incident.resolvedBy == nil {
                site.schedule(at: 80) { [self] in acknowledge(i, in: site) }
            }
        }
    }

    func faults(in site: Site) -> [String] {
        let messages = own(site.world.notifications)
        return incidents.flatMap { incident in
            let ofGroup = messages.filter { $0.notification.groupLabels["job"] == incident.job }
            return faults(of: incident, in: ofGroup, site.plan).map { "\($0): \(incident.labels)" }
        }
    }

    private func post(_ incident: Incident, at: Double, _ span: ClosedRange<Double>, in site: Site) {
        site.schedule(at: at) {
            let start = incident.sender == .job ? min(at, span.upperBound) - 30 : span.lowerBound
            let posted = Posted(
                incident.labels, from: start, until: span.upperBound,
                generatorURL: [.prometheus: "/graph?g0.expr=up", .loki: "/explore?left="][incident.sender]
                    ?? "")
            for machine in site.world.clusterNodes { site.world.post([posted], to: machine, after: 0.01) }
        }
    }

    private func acknowledge(_ i: Int, in site: Site) {
        guard let machine = site.anyReadyMachine() else { return }
        let draft = SilenceDraft(
            matchers: incidents[i].labels.labels.map { .init(name: $0.name, value: $0.value, op: .equal) },
            startsAt: World.moment(site.second), endsAt: World.moment(TroublePlan.phases.end),
            createdBy: "operator", annotations: [SilenceAnnotation.acknowledgement: "true"])
        incidents[i].acknowledgedAt = site.post(draft, on: machine).map { _ in site.second }
    }

    // MARK: Checks

    private func faults(of incident: Incident, in messages: [ReceivedNotification], _ plan: TroublePlan)
        -> [String]
    {
        func some(in span: Range<Double>, where matches: (NotifiedAlert?) -> Bool) -> Bool {
            messages.contains { message in
                span.contains(message.second)
                    && matches(message.notification.alerts.first { $0.labels == incident.labels })
            }
        }
        var faults: [String] = []
        let firesUntil = min(
            incident.newsAt, incident.resolvedBy == nil ? incident.end : incident.expiry + incident.grace)
        if some(in: 0..<firesUntil, where: { $0?.isResolved != false }) {
            faults.append("resolved or omitted before \(firesUntil.shown)")
        }
        if let at = incident.acknowledgedAt, some(in: at + 1..<firesUntil, where: { $0?.isFree == true }) {
            faults.append("the acknowledgement was lost")
        }
        if !some(in: incident.end - 1 ..< .infinity, where: { $0?.isResolved == true }) {
            faults.append("the posted resolution was never sent")
        }
        guard let resolvedBy = incident.resolvedBy else { return faults }
        if !some(in: firesUntil..<resolvedBy, where: { $0?.isResolved == true }) {
            faults.append("not resolved after the grace by \(resolvedBy.shown)")
        }
        let due = plan.deadline(incident.repostedAt + route.groupInterval.inSeconds + plan.positionWait)
        if !some(in: incident.repostedAt..<due, where: { $0?.isFree == true }) {
            faults.append("the next incident has not paged by \(due.shown)")
        }
        return faults
    }
}
