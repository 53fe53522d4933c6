internal import AMCore

/// One part of an `OnCallRun`: a route with its receivers and alerts, what its users do, and its checks.
/// Features run side by side, so each needs alert and receiver names that no other feature uses.
/// All times are in seconds of the run.
protocol Feature: AnyObject {
    /// The names of the alerts that its route gets.
    var alertNames: [String] { get }
    /// What Prometheus posts.
    var timelines: [Workload.AlertTimeline] { get }
    /// The same alerts as the second Prometheus sees them.
    var secondTimelines: [Workload.AlertTimeline] { get }
    var outages: [Outage] { get }
    /// Lines for the trace that describe what really happened, which the checks compare the notifications
    /// with.
    var truth: [String] { get }

    /// Returns the feature's part of the configuration, as it is after `generation` configuration changes.
    func settings(generation: Int) -> Settings
    /// Returns the route of an alert and its *first line*: the receivers of which one must be paged before
    /// any escalation. `ReceiverChecks` uses them to check the first page. Nil skips that check.
    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])?
    /// Returns the route with whose intervals `ReminderChecks` checks the repeats of an alert. Nil skips that
    /// check, for example because a `pause` queue may delay a repeat for longer.
    func route(of alert: LabelSet) -> Route?
    /// Returns the times at which a matching acknowledgement does not apply, because the alert was escalated.
    func escalatedTimes(of alert: LabelSet) -> RangeSet<Double>
    /// Schedules what its users do.
    func begin(in site: Site)
    /// Runs the feature's checks, after all alerts have resolved and the last notifications have had time to
    /// arrive.
    func faults(in site: Site) -> [String]
}

extension Feature {
    var secondTimelines: [Workload.AlertTimeline] { timelines }
    var outages: [Outage] { [] }
    var truth: [String] { [] }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? { nil }
    func route(of alert: LabelSet) -> Route? { firstLine(of: alert)?.route }
    func escalatedTimes(of alert: LabelSet) -> RangeSet<Double> { RangeSet() }

    /// Returns the notifications that went to this feature's receivers.
    func own(_ all: [ReceivedNotification]) -> [ReceivedNotification] {
        let names = Set(settings(generation: 0).receivers.map(\.name))
        return all.filter { names.contains($0.notification.receiver) }
    }
}

extension Matcher {
    /// The matchers of a route or a rule that has one valid condition.
    static func list(_ name: String, _ op: MatchOperator, _ value: String) -> [Matcher] {
        guard let matcher = try? Matcher(name: name, op: op, value: value) else {
            preconditionFailure("the simulation has an invalid matcher: \(value)")
        }
        return [matcher]
    }
}

extension Workload.AlertTimeline {
    /// When the alert begins or ends.
    var edges: [Double] { firing.flatMap { [$0.lowerBound, $0.upperBound] } }
}

extension NotifiedAlert {
    /// Whether the alert is free: firing and not acknowledged.
    var isFree: Bool { !isResolved && acknowledgedBy.isEmpty }
}

extension RangeSet<Double> {
    func covers(_ span: Range<Double>) -> Bool { RangeSet(span).isSubset(of: self) }

    func touches(from start: Double, to end: Double) -> Bool {
        ranges.contains { $0.lowerBound <= end && start < $0.upperBound }
    }
}

extension Double {
    /// The time, rounded for a failure message.
    var shown: String { "\((self * 10).rounded() / 10)" }
}
