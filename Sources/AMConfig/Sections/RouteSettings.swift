internal import AMModel
internal import AMText

/// A route as it is written, before it inherits.
struct RouteSettings: Sendable {
    var receiver = ""
    var groupBy: [String]?
    var keys = MatcherKeys()
    var muteTimeIntervals: [String] = []
    var activeTimeIntervals: [String] = []
    var continues = false
    var routes: [RouteSettings?] = []
    var groupWait: GoDuration?
    var groupInterval: GoDuration?
    var repeatInterval: GoDuration?
    var labels: [String: String] = [:]
    /// If nil, the route uses the steps of its receiver.
    var escalation: [EscalationStep]?
    var notifyWhenUnmuted: Bool?

    /// The entry of `group_by` that stands for every label.
    static let allLabels = "..."
}

extension RouteSettings {
    /// The section `route`.
    static let section: Section<RouteSettings> = Section(
        "config.plain", zero: RouteSettings(),
        fields: [
            Field("receiver", \.receiver, .string),
            Field("group_by", \.groupBy, .nullableList(.string)),
            Field("match", \.keys.equal, .map(.string)),
            Field("match_re", \.keys.regexps, .regexps),
            Field("matchers", \.keys.matchers, .matchers),
            Field("mute_time_intervals", \.muteTimeIntervals, .list(.string)),
            Field("active_time_intervals", \.activeTimeIntervals, .list(.string)),
            Field("continue", \.continues, .bool, print: .always),
            Field(
                "routes", \.routes,
                .list(.optional(.lazy(zero: RouteSettings()) { type }), named: "[]*config.Route")),
            Field("group_wait", \.groupWait, .optional(.duration)),
            Field("group_interval", \.groupInterval, .optional(.duration)),
            Field("repeat_interval", \.repeatInterval, .optional(.duration)),
            Field("labels", \.labels, .labelSet),
            Field("escalate", \.escalation, .optional(.list(EscalationStep.section.type))).own(),
            Field("notify_when_unmuted", \.notifyWhenUnmuted, .optional(.bool)).own(),
        ]
    ) { (route, decoding) throws(ConfigError) in
        try route.check(decoding)
    }

    static let type: FieldType<RouteSettings> = section.type

    /// Source: config.Route.UnmarshalYAML.
    private func check(_ decoding: Decoding) throws(ConfigError) {
        let dialect = decoding.environment.dialect
        try keys.checkNames()
        for name in labels.keys.sorted() where !dialect.isValidLabelName(name) {
            throw ConfigError("invalid label name \(Quote.quote(name)) in route labels")
        }
        let names = (groupBy ?? []).filter { $0 != Self.allLabels }
        for name in names where !dialect.isValidLabelName(name) {
            throw ConfigError("invalid label name \(Quote.quote(name)) in group_by list")
        }
        if !names.isEmpty && names.count < groupBy?.count ?? 0 {
            throw ConfigError("cannot have wildcard group_by (`...`) and other labels at the same time")
        }
        var seen: Set<String> = []
        for name in names where !seen.insert(name).inserted {
            throw ConfigError("duplicated label \(Quote.quote(name)) in group_by")
        }
        if groupInterval == .zero { throw ConfigError("group_interval cannot be zero") }
        if repeatInterval == .zero { throw ConfigError("repeat_interval cannot be zero") }
    }

    /// The route with its inherited settings and its children.
    /// - Parameter steps: The escalation steps of the receivers, by name.
    func route(below parent: Route?, steps: [String: [EscalationStep]]) throws(ConfigError) -> Route {
        var route = Route(receiver: receiver)
        if let parent {
            if receiver.isEmpty { route.receiver = parent.receiver }
            route.groupBy = parent.groupBy
            route.groupWait = parent.groupWait
            route.groupInterval = parent.groupInterval
            route.repeatInterval = parent.repeatInterval
        }
        if let groupBy { route.groupBy = groupBy.contains(Self.allLabels) ? .all : .names(groupBy) }
        route.groupWait = groupWait ?? route.groupWait
        route.groupInterval = groupInterval ?? route.groupInterval
        route.repeatInterval = repeatInterval ?? route.repeatInterval
        route.matchers = try keys.combined()
        route.continues = continues
        route.escalation = escalation ?? steps[route.receiver] ?? []
        route.notifyWhenUnmuted = notifyWhenUnmuted ?? parent?.notifyWhenUnmuted ?? false
        route.muteTimeIntervals = muteTimeIntervals
        route.activeTimeIntervals = activeTimeIntervals
        route.labels = LabelSet(
            (parent?.labels.labels ?? []) + labels.map { Label($0.key, $0.value) })
        if routes.isEmpty { return route }
        let parent: Route = route
        route.children.reserveCapacity(routes.count)
        try eachChild { (child) throws(ConfigError) in
            // Alertmanager crashes on a null route, so this message is AMServer's own.
            guard let child else { throw ConfigError("routes: an entry is null") }
            route.children.append(try child.route(below: parent, steps: steps))
        }
        return route
    }

    /// Calls `body` for each child; its errors get the path of the child.
    func eachChild(
        _ body: (RouteSettings?) throws(ConfigError) -> Void
    ) throws(ConfigError) {
        for index in routes.indices {
            do throws(ConfigError) {
                try body(routes[index])
            } catch {
                throw error.within(ConfigPath().key("routes").index(index))
            }
        }
    }

    /// Rejects undefined receivers; children are checked before their parents.
    func checkReceivers(_ names: Set<String>) throws(ConfigError) {
        try eachChild { (child) throws(ConfigError) in try child?.checkReceivers(names) }
        if !receiver.isEmpty && !names.contains(receiver) {
            throw ConfigError(
                "undefined receiver \(Quote.quote(receiver)) used in route", at: ConfigPath().key("receiver"))
        }
    }

    /// Rejects undefined time intervals; children are checked before their parents.
    func checkTimeIntervals(_ names: Set<String>) throws(ConfigError) {
        try eachChild { (child) throws(ConfigError) in try child?.checkTimeIntervals(names) }
        if activeTimeIntervals.isEmpty && muteTimeIntervals.isEmpty { return }
        for (key, list) in [
            ("active_time_intervals", activeTimeIntervals), ("mute_time_intervals", muteTimeIntervals),
        ] {
            for (index, name) in list.enumerated() where !names.contains(name) {
                throw ConfigError(
                    "undefined time interval \(Quote.quote(name)) used in route",
                    at: ConfigPath().key(key).index(index))
            }
        }
    }

    /// Checks what the root route must have and must not have.
    func checkRoot() throws(ConfigError) {
        if receiver.isEmpty { throw ConfigError("root route must specify a default receiver") }
        func reject(_ key: String, _ what: String) throws(ConfigError) {
            throw ConfigError("root route must not have any \(what)", at: ConfigPath().key(key))
        }
        if !keys.isEmpty {
            try reject(
                !keys.matchers.isEmpty ? "matchers" : !keys.equal.isEmpty ? "match" : "match_re", "matchers")
        }
        if !muteTimeIntervals.isEmpty { try reject("mute_time_intervals", "mute time intervals") }
        if !activeTimeIntervals.isEmpty { try reject("active_time_intervals", "active time intervals") }
    }
}
