internal import AMCore
internal import AMText

/// Senders that are unlike a steady Prometheus. Each has an alert that fires through the whole run, in a
/// group with one that flaps. All times are in seconds of the run.
final class JobsFeature: Feature {
    enum Sender: String, CaseIterable {
        /// Restarts when all nodes do. Its rule is then pending for five minutes, and fires with a later start.
        case restarting
        /// Posts the alert once as firing and once as resolved.
        case once
        /// Posts every four minutes, without `endsAt`.
        case endless
        /// Posts every 15 minutes.
        case slow

        var labels: LabelSet { ["alertname": "Lasting", "job": rawValue] }

        /// The time between two updates, and from each update to its `endsAt`.
        var times: (interval: Double, life: Double?) {
            switch self {
            case .restarting: (Prometheus.resend, Prometheus.alertLife)
            case .once: (.infinity, 7 * 86_400)
            case .endless: (240, nil)
            case .slow: (900, 3_600)
            }
        }
    }

    static let receiver = "operations"
    private static let pending = 300.0

    let alertNames = ["Lasting", "Flapping"]
    /// When the lasting alerts fire.
    let span: Range<Double>
    private(set) var timelines: [Workload.AlertTimeline] = []
    /// When the sender `restarting` posts its lasting alert.
    private(set) var restartingPosts: [Double] = []
    private(set) var route = Route(receiver: JobsFeature.receiver)

    init(_ plan: TroublePlan, random: SeededRandom) {
        var random = random
        span = 30..<plan.end - 400
        route.groupBy = .names(["job"])
        (route.groupWait, route.groupInterval) = (.seconds(10), .seconds(random.pick([20, 60, 300])))
        for sender in Sender.allCases where random.chance(0.7) {
            var (periods, at) = ([ClosedRange<Double>](), random.draw(100..<700))
            while at < TroublePlan.phases.over - 400 {
                periods.append(at...at + random.draw(60..<400))
                at += random.draw(460..<800)
            }
            timelines.append(
                .init(labels: ["alertname": "Flapping", "job": sender.rawValue], firing: periods))
        }
    }

    /// The second integration gets no resolved notifications.
    func settings(generation: Int) -> Settings {
        let hooks = [0, 1].map { IntegrationRef(kind: "webhook", index: $0, sendResolved: $0 == 0) }
        return Settings(route: route, receivers: [Receiver(name: Self.receiver, integrations: hooks)])
    }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? { (route, [Self.receiver]) }

    func begin(in site: Site) {
        for sender in Sender.allCases {
            let stops = site.plan.troubles.filter { $0.kind == .stop && sender == .restarting }.map(\.span)
            var (start, at) = (span.lowerBound, span.lowerBound)
            while at < span.upperBound {
                if let stop = stops.last(where: { $0.lowerBound <= at && start < $0.upperBound }) {
                    start = stop.upperBound + Self.pending
                    at = start
                    continue
                }
                post(sender, at: at, from: start, until: sender.times.life.map { at + $0 }, in: site)
                if sender == .restarting { restartingPosts.append(at) }
                at += sender.times.interval
            }
            post(
                sender, at: span.upperBound, from: min(start, span.upperBound), until: span.upperBound,
                in: site)
        }
    }

    func faults(in site: Site) -> [String] { JobChecks(self, site).faults }

    private func post(_ sender: Sender, at: Double, from start: Double, until end: Double?, in site: Site) {
        site.schedule(at: at) {
            var posted = Posted(sender.labels, from: start, until: end ?? 0)
            if end == nil { posted.endsAt = .zero }
            for machine in site.world.clusterNodes { site.world.post([posted], to: machine, after: 0.01) }
        }
    }
}
