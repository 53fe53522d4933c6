internal import AMCore
internal import AMText

/// An alert resolves just before each restart, mostly too late for a flush, and fires again while the node
/// still waits for its senders. `ReceiverChecks` requires a page for the new incident.
/// All times are in seconds of the run.
final class RefiresFeature: Feature {
    private static let receiver = "pager"
    /// How long each incident lasts.
    private static let duration = 150.0

    let alertNames = ["Refiring"]
    private(set) var timelines: [Workload.AlertTimeline] = []
    private var route = Route(receiver: RefiresFeature.receiver)
    /// Mostly false, because a resolved notification would by itself make the next incident page.
    private let sendResolved: Bool

    init(_ plan: TroublePlan, random: SeededRandom) {
        var random = random
        route.groupBy = .names(["job"])
        (route.groupWait, route.groupInterval) = (.seconds(10), .seconds(random.pick([20, 30, 60])))
        sendResolved = random.chance(0.3)
        for (i, restart) in plan.troubles.enumerated() where restart.kind == .restart {
            let end = restart.span.lowerBound - plan.lag - random.draw(1.5..<10)
            let next = restart.span.upperBound + random.draw(1..<Prometheus.resend)
            guard next + Self.duration < TroublePlan.phases.over else { continue }
            let firing = [max(10, end - Self.duration)...end, next...next + Self.duration]
            timelines.append(.init(labels: ["alertname": alertNames[0], "job": "\(i)"], firing: firing))
        }
    }

    var truth: [String] { ["pager has interval \(route.groupInterval), send_resolved \(sendResolved)"] }

    func settings(generation: Int) -> Settings {
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: sendResolved)
        return Settings(route: route, receivers: [Receiver(name: Self.receiver, integrations: [hook])])
    }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? { (route, [Self.receiver]) }

    /// Its users do nothing.
    func begin(in site: Site) {}

    /// The checks that apply to every feature are enough.
    func faults(in site: Site) -> [String] { [] }
}
