internal import AMCore
internal import AMText

/// A sender with the default timing of Prometheus. It posts an alert at once when it fires or resolves. Each
/// evaluation resends the alerts last posted more than a minute ago, so each is resent every two minutes.
/// All times are in seconds of the run. Source: Prometheus, rules/alerting.go.
final class Prometheus {
    static let evaluation = 60.0
    static let resend = 2 * evaluation
    /// How far ahead `endsAt` of a firing alert is: four minutes, plus a second for the next update to
    /// arrive.
    static let alertLife = 4 * evaluation + 1
    /// The latency of every post. It is constant, so that no post overtakes another.
    private static let latency = 0.01

    private let timelines: [Workload.AlertTimeline]
    private let bodies: [AlertBody]
    private var sentAt: [Double]
    private var random: SeededRandom
    /// The descriptions that it has posted, in order.
    private(set) var values: [Fingerprint: [(second: Double, text: String)]] = [:]
    /// When it has posted each alert, in order.
    private(set) var posts: [Fingerprint: [Double]] = [:]

    init(_ timelines: [Workload.AlertTimeline], random: SeededRandom) {
        (self.timelines, self.random) = (timelines, random)
        bodies = timelines.map { AlertBody(labels: $0.labels, annotations: [:], generatorURL: "") }
        sentAt = timelines.map { _ in -Double.infinity }
    }

    /// - Parameter first: The time of its first evaluation.
    func begin(in site: Site, at first: Double) {
        let edges = Set(timelines.flatMap(\.edges)).sorted()
        for edge in edges {
            site.schedule(at: edge) { [self] in
                post(timelines.indices.filter { timelines[$0].edges.contains(edge) }, at: edge, in: site)
            }
        }
        evaluate(at: first, until: (edges.last ?? 0) + Workload.resolvedRetention, in: site)
    }

    private func evaluate(at second: Double, until end: Double, in site: Site) {
        guard second < end else { return }
        site.schedule(at: second) { [self] in
            let due = timelines.indices.filter { second - sentAt[$0] > Self.evaluation + 0.001 }
            post(due, at: second, in: site)
            evaluate(at: second + Self.evaluation, until: end, in: site)
        }
    }

    private func post(_ indices: [Int], at second: Double, in site: Site) {
        let isHeard = site.world.machines.contains { $0.node != nil }
        let posted = indices.compactMap { i -> Posted? in
            guard let period = timelines[i].firing.last(where: { $0.lowerBound <= second }),
                second < period.upperBound + Workload.resolvedRetention
            else { return nil }
            sentAt[i] = second
            guard isHeard else { return nil }
            posts[bodies[i].fingerprint, default: []].append(second)
            let end = second < period.upperBound ? second + Self.alertLife : period.upperBound
            return Posted(
                body: body(i, at: second), startsAt: World.moment(period.lowerBound),
                endsAt: World.moment(end))
        }
        guard !posted.isEmpty else { return }
        let isBalanced = site.plan.cluster.senderRoute == .anyNode
        let nodes = site.world.clusterNodes.filter { !isBalanced || site.isResponsive($0) }
        for machine in isBalanced && !nodes.isEmpty ? [random.pick(nodes)] : nodes
        where site.world.haveFaultsEnded || !random.chance(site.world.faultPlan.lostPosts) {
            site.world.post(posted, to: machine, after: Self.latency)
        }
    }

    /// Returns an alert's body. Alerts with a severity get one of three descriptions, so that values recur.
    private func body(_ i: Int, at second: Double) -> AlertBody {
        guard timelines[i].labels["severity"] != nil else { return bodies[i] }
        let text = "\(random.pick([91, 92, 93])) percent are in use."
        values[bodies[i].fingerprint, default: []].append((second, text))
        return AlertBody(labels: timelines[i].labels, annotations: ["description": text], generatorURL: "")
    }
}
