import AMCore
import AMText

/// A configuration that is indexed to look up many alerts.
struct ConfigBehaviour {
    let router: StandaloneRouter
    /// The inhibition rules as text.
    let rules: [String]
    /// The source matchers and the target matchers of the inhibition rules.
    let sources: MatcherListIndex
    let targets: MatcherListIndex
    /// The definitions of the time intervals, by name.
    let intervals: [String: String]

    init(_ settings: Settings) {
        router = StandaloneRouter(settings)
        rules = settings.inhibitRules.map(\.text)
        sources = MatcherListIndex(settings.inhibitRules.map(\.source))
        targets = MatcherListIndex(settings.inhibitRules.map(\.target))
        intervals = Dictionary(settings.timeIntervals.map { ($0.name, $0.text) }) { first, _ in first }
    }
}

/// What a configuration does with an alert that has given labels: its routes, groups and inhibition rules.
/// Anything that depends on when the alert fires is left out.
struct AlertTreatment {
    /// A route whose group an alert joins.
    struct MatchedRoute {
        var route: Route
        /// The key of its groups, without their labels.
        var key: String
        /// The names of its group labels, or nil if it groups by all labels.
        var groupBy: [String]?
        var group: LabelSet
        /// The definitions of its time intervals.
        var intervals: [String]
    }

    /// In the order of the routes.
    var matchedRoutes: [MatchedRoute]
    /// The rules that can inhibit the alert, as text.
    var inhibitingRules: [String]
    /// The rules by which the alert can inhibit others, as text.
    var rulesAsSource: [String]

    init(_ behaviour: ConfigBehaviour, _ labels: LabelSet) {
        inhibitingRules = behaviour.targets.matching(labels).map { behaviour.rules[$0] }
        rulesAsSource = behaviour.sources.matching(labels).map { behaviour.rules[$0] }
        matchedRoutes = behaviour.router.match(labels).map { entry in
            let route = entry.route
            var names: [String]?
            if case .names(let all) = route.groupBy { names = all.sorted() }
            return MatchedRoute(
                route: route, key: entry.key, groupBy: names, group: route.groupBy.groupLabels(of: labels),
                intervals: (route.muteTimeIntervals + route.activeTimeIntervals).map {
                    behaviour.intervals[$0] ?? ""
                })
        }
    }

    /// Whether one of its routes names a receiver, as its own or in an escalation step.
    func notifies(_ receiver: String) -> Bool {
        matchedRoutes.contains { $0.route.receiverNames([]).contains { $0.sameBytes(as: receiver) } }
    }

    /// The differences from another configuration, one per line.
    func differences(from old: AlertTreatment) -> [String] {
        var lines: [String] = []
        let (before, after) = (old.matchedRoutes.map(\.route.receiver), matchedRoutes.map(\.route.receiver))
        if before != after {
            lines.append("receivers: \(Self.list(before)) -> \(Self.list(after))")
        }
        // Routes with the same receiver are compared in order.
        var rest = old.matchedRoutes
        for matched in matchedRoutes {
            let name = matched.route.receiver
            guard let index = rest.firstIndex(where: { $0.route.receiver.sameBytes(as: name) }) else {
                continue
            }
            lines += matched.differences(from: rest.remove(at: index)).map { "\(name): \($0)" }
        }
        lines += Self.changes("a target", old.inhibitingRules, inhibitingRules)
        lines += Self.changes("a source", old.rulesAsSource, rulesAsSource)
        return lines
    }

    private static func changes(_ what: String, _ old: [String], _ new: [String]) -> [String] {
        if old == new { return [] }
        let (before, after) = (Set(old), Set(new))
        return old.filter { !after.contains($0) }.map { "no longer \(what) of the inhibit rule \($0)" }
            + new.filter { !before.contains($0) }.map { "now \(what) of the inhibit rule \($0)" }
    }

    static func list(_ names: [String]) -> String { names.isEmpty ? "nobody" : names.joined(separator: ", ") }
}

extension AlertTreatment.MatchedRoute {
    fileprivate func differences(from old: AlertTreatment.MatchedRoute) -> [String] {
        var lines = route.ownDifferences(from: old.route, exceptReceiver: true)
        if intervals != old.intervals && route.muteTimeIntervals == old.route.muteTimeIntervals
            && route.activeTimeIntervals == old.route.activeTimeIntervals
        {
            lines.append("its time intervals are defined in another way")
        }
        if key != old.key { lines.append("group key: \(old.key) -> \(key) (groups begin anew)") }
        return lines
    }
}

extension Route {
    /// The differences in the route's own settings, one per line.
    func ownDifferences(from old: Route, exceptReceiver: Bool = false) -> [String] {
        var lines: [String] = []
        func compare(_ key: String, _ before: String, _ after: String) {
            if !before.sameBytes(as: after) { lines.append("\(key): \(before) -> \(after)") }
        }
        if !exceptReceiver { compare("receiver", old.receiver, receiver) }
        compare("group_by", old.groupBy.text, groupBy.text)
        compare("group_wait", old.groupWait.prometheusText, groupWait.prometheusText)
        compare("group_interval", old.groupInterval.prometheusText, groupInterval.prometheusText)
        compare("repeat_interval", old.repeatInterval.prometheusText, repeatInterval.prometheusText)
        compare("mute_time_intervals", Self.list(old.muteTimeIntervals), Self.list(muteTimeIntervals))
        compare("active_time_intervals", Self.list(old.activeTimeIntervals), Self.list(activeTimeIntervals))
        compare("escalate", Self.list(old.escalation.map(\.summary)), Self.list(escalation.map(\.summary)))
        compare("notify_when_unmuted", "\(old.notifyWhenUnmuted)", "\(notifyWhenUnmuted)")
        compare("labels", old.labels.description, labels.description)
        return lines
    }

    private static func list(_ names: [String]) -> String { "[\(names.joined(separator: ", "))]" }
}

extension GroupBy {
    /// The labels in the syntax of a configuration. They are sorted, because their order has no meaning.
    fileprivate var text: String {
        switch self {
        case .all: "[...]"
        case .names(let names): "[\(names.sorted().joined(separator: ", "))]"
        }
    }
}

extension InhibitRule {
    /// The rule on one line.
    var text: String { (name.isEmpty ? "" : "\(name): ") + conditions }

    /// The rule on one line without its name.
    var conditions: String {
        let same = equal.isEmpty ? "" : ", equal \(equal.sorted().joined(separator: ", "))"
        return "source \(source.listText), target \(target.listText)\(same)"
    }
}

extension NamedTimeInterval {
    /// The definition of the interval on one line.
    fileprivate var text: String {
        func list(_ ranges: [TimeInterval.Range]?) -> String {
            ranges.map { "\($0.map { "\($0.begin):\($0.end)" })" } ?? "any"
        }
        return elements.map { one in
            [one.times, one.weekdays, one.daysOfMonth, one.months, one.years].map(list)
                .joined(separator: " ") + " " + one.location
        }.joined(separator: "; ")
    }
}
