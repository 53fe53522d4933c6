import AMClient
import AMCore
import AMText

/// The status of an alert on a server: what suppresses it, its groups, and their notifications.
struct AlertStatusReport {
    /// A group that the alert is in, or would be in.
    struct GroupStatus {
        /// Nil if no route of the server's configuration leads to this group.
        var route: Route?
        var receiver: String
        var labels: LabelSet
        /// Names of the time intervals that mute the group now.
        var mutedBy: [String]
        /// Whether `mutedBy` has the route's active intervals, none of which applies.
        var isOutsideIntervals: Bool
        /// Nil if the server has no such group, or does not report groups.
        var group: APIExplanation.Group?
    }

    var labels: LabelSet
    /// Nil if the server has no alert with these labels. The other fields then show what would apply.
    var alert: APIAlert?
    /// The silences that match it.
    var silences: [APISilence]
    var inhibitors: [APIAlert]
    var groups: [GroupStatus]
    var isUnconfirmed = false
    /// When an unconfirmed alert resolves unless it is sent again.
    var resolvesAt: APITime?
}

/// Makes status reports from a server's alerts, silences and configuration.
struct AlertStatusFinder {
    let settings: Settings
    let now: Timestamp
    /// The alerts that may inhibit others.
    var alerts: [APIAlert] = []
    /// The silences that may match alerts.
    var silences: [APISilence] = []
    private let router: StandaloneRouter

    init(settings: Settings, now: Timestamp) {
        self.settings = settings
        self.now = now
        router = StandaloneRouter(settings)
    }

    /// The report on an alert of the server.
    /// - Parameter explanation: The server's explanation, or nil if it provides none.
    func report(on alert: APIAlert, explanation: APIExplanation?) -> AlertStatusReport {
        let labels = LabelSet(alert.labels.pairs.map { Label($0.name, $0.value) })
        return AlertStatusReport(
            labels: labels, alert: alert,
            silences: alert.status.silencedBy.compactMap { id in silences.first { $0.id == id } },
            inhibitors: alert.status.inhibitedBy.compactMap { fingerprint in
                alerts.first { $0.fingerprint == fingerprint }
            },
            groups: explanation.map { groupStatuses(of: labels, in: $0.groups) } ?? groupStatuses(of: labels),
            isUnconfirmed: explanation?.isUnconfirmed ?? false, resolvesAt: explanation?.resolvesAt)
    }

    /// Returns the report for a hypothetical alert with these labels.
    func report(on labels: LabelSet) -> AlertStatusReport {
        AlertStatusReport(
            labels: labels, alert: nil,
            silences: silences.filter {
                $0.state == "active" && !$0.isAcknowledgement && $0.content.mutes(labels)
            },
            inhibitors: inhibitors(of: labels), groups: groupStatuses(of: labels))
    }

    /// Source: inhibit/inhibit.go Mutes.
    private func inhibitors(of labels: LabelSet) -> [APIAlert] {
        let rules = settings.inhibitRules.filter { $0.target.mutes(labels) }
        guard !rules.isEmpty else { return [] }
        return alerts.filter { alert in
            let source = LabelSet(alert.labels.pairs.map { Label($0.name, $0.value) })
            return rules.contains { rule in
                // Two alerts that both match a rule's source and target matchers do not inhibit each other.
                let isTwoSided = rule.source.matches(labels) && rule.target.matches(source)
                return rule.source.matches(source) && !isTwoSided && !source.isManualPage
                    && rule.equal.allSatisfy { (source[$0] ?? "").sameBytes(as: labels[$0] ?? "") }
            }
        }
    }

    /// Returns the groups that an alert would join, computed from the configuration without asking the
    /// server.
    private func groupStatuses(of labels: LabelSet) -> [AlertStatusReport.GroupStatus] {
        router.match(labels).map(\.route).map { route in
            let mutedBy = settings.intervals(muting: route, at: now)
            return AlertStatusReport.GroupStatus(
                route: route, receiver: route.receiver, labels: route.groupBy.groupLabels(of: labels),
                mutedBy: mutedBy, isOutsideIntervals: isOutside(mutedBy, on: route), group: nil)
        }
    }

    /// The groups that the server reports, each with its route.
    private func groupStatuses(of labels: LabelSet, in groups: [APIExplanation.Group]) -> [AlertStatusReport
        .GroupStatus]
    {
        var routes = router.match(labels).map(\.route)
        return groups.map { group in
            let set = LabelSet(group.labels.pairs.map { Label($0.name, $0.value) })
            let at = routes.firstIndex { route in
                route.receiver.sameBytes(as: group.receiver) && route.groupBy.groupLabels(of: labels) == set
            }
            let route = at.map { routes.remove(at: $0) }
            return AlertStatusReport.GroupStatus(
                route: route, receiver: group.receiver, labels: set, mutedBy: group.mutedBy,
                isOutsideIntervals: route.map { isOutside(group.mutedBy, on: $0) } ?? false, group: group)
        }
    }

    /// Whether the intervals that mute a route do so because they are its active intervals.
    private func isOutside(_ mutedBy: [String], on route: Route) -> Bool {
        guard !mutedBy.isEmpty, mutedBy == route.activeTimeIntervals else { return false }
        // Ask this machine's clock only if they are all mute intervals too, because the server's may differ.
        return !mutedBy.allSatisfy(route.muteTimeIntervals.contains) || settings.isOutside(mutedBy, at: now)
    }
}

extension PostableSilence {
    /// A warning if the matchers contradict each other, or nil.
    var contradiction: String? {
        // Another server may accept a regular expression that is invalid here. Give no warning then, because
        // the matchers cannot be compared.
        let parsed = matchers.compactMap { try? Matcher($0) }
        return parsed.count == matchers.count ? SilenceContradiction.warning(about: parsed) : nil
    }

    /// Whether it would mute an alert with these labels; with an invalid expression it mutes nothing.
    fileprivate func mutes(_ labels: LabelSet) -> Bool {
        // Another server may accept expressions that are invalid here.
        let parsed = matchers.compactMap { try? Matcher($0) }
        return parsed.count == matchers.count && parsed.mutes(labels)
    }
}

extension Matcher {
    init(_ matcher: APIMatcher) throws(RegexpError) {
        let op: MatchOperator =
            matcher.isRegex
            ? (matcher.isEqual ? .regexp : .notRegexp) : (matcher.isEqual ? .equal : .notEqual)
        try self.init(name: matcher.name, op: op, value: matcher.value)
    }
}
