internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds routes that never match, duplicates, and `continue` without effect.
    mutating func reviewRoutes() {
        reviewRoute(settings.route, at: ConfigPath().key("route"), above: [])
    }

    private struct Sibling {
        var path: ConfigPath
        var route: Route
        var own: [Clause]
        /// Its own matchers and those of all routes above it.
        var all: LabelConditions
    }

    /// Routes without `continue`. Alerts that match them do not reach later routes.
    private struct TerminalRoutes {
        var paths: [ConfigPath] = []
        var siblingIndex = SiblingIndex()

        mutating func add(_ sibling: Sibling) {
            paths.append(sibling.path)
            siblingIndex.add(sibling.own)
        }
    }

    private mutating func reviewRoute(_ route: Route, at path: ConfigPath, above: [Clause]) {
        let siblings = route.children.enumerated().map { index, child in
            let own = child.matchers.map(Clause.init)
            return Sibling(
                path: path.key("routes").index(index), route: child, own: own,
                all: LabelConditions(above + own))
        }
        var before = TerminalRoutes()
        for sibling in siblings {
            let isReached = reviewReach(sibling, behind: before)
            if isReached {
                reviewRoute(sibling.route, at: sibling.path, above: sibling.all.clauses)
                if !sibling.route.continues { before.add(sibling) }
            }
        }
        reviewContinuation(siblings, below: route)
        reviewRepetition(siblings)
    }

    /// Whether alerts can reach a route.
    private mutating func reviewReach(_ sibling: Sibling, behind before: TerminalRoutes) -> Bool {
        if let label = LabelConditions(sibling.own).impossible {
            add(
                .warning, "route-contradiction", at: sibling.path,
                "\(sibling.path) can never match: \(Self.contradiction(label))",
                suggestion: "All matchers of a route must match; use one =~ for several values of a label.")
            return false
        }
        if let label = sibling.all.impossible {
            add(
                .warning, "route-contradicts-parent", at: sibling.path,
                "\(sibling.path) can never match: it and the routes above it ask for "
                    + Self.contradiction(label),
                suggestion: "Move it out of its parent, or change one of the two matchers.")
            return false
        }
        if let shadowing = before.siblingIndex.firstMatch(of: sibling.all) {
            add(
                .warning, "route-shadowed", at: sibling.path,
                "\(sibling.path) can never match: \(describeWithLine(before.paths[shadowing])) takes every alert that it could",
                suggestion: "Move it in front of that route, or set `continue: true` there.")
            return false
        }
        if before.paths.count > 1, before.paths.count <= LabelConditions.maximumLists,
            sibling.all.implies(anyOf: before.siblingIndex.lists)
        {
            add(
                .warning, "route-shadowed", at: sibling.path,
                "\(sibling.path) can never match: the routes in front of it together take every alert "
                    + "that it could",
                suggestion: "Move it in front of them, or set `continue: true` there.")
            return false
        }
        return true
    }

    static func contradiction(_ label: LabelCondition) -> String {
        let texts = label.clauses.map { "\($0.matcher)" }
        if texts.count == 1 { return "no value satisfies \(texts[0])" }
        return "no value satisfies \(texts.dropLast().joined(separator: ", ")) and \(texts[texts.count - 1])"
    }

    /// Finds `continue: true` where no later sibling can match the same alerts.
    private mutating func reviewContinuation(_ siblings: [Sibling], below parent: Route) {
        guard siblings.contains(where: \.route.continues) else { return }
        var siblingIndex = SiblingIndex()
        for sibling in siblings { siblingIndex.add(sibling.own) }
        for (index, sibling) in siblings.enumerated() where sibling.route.continues {
            guard !siblingIndex.hasMatch(behind: index, sibling.all) else { continue }
            let reason =
                index + 1 == siblings.count
                ? "there is no route behind it on its level" : "no route behind it can match what it matches"
            add(
                .note, "continue-without-effect", at: sibling.path.key("continue"),
                "`continue: true` of \(sibling.path) does nothing: \(reason)",
                suggestion:
                    "It goes on with the routes beside this one only, never with the one above: to notify "
                    + "\(Quote.quote(parent.receiver)) as well, add a route for it behind this one.")
        }
    }

    /// What makes the notifications of two routes equal.
    private struct NotificationKey: Hashable {
        var matchers: [Matcher]
        var receiver: String
        var groupBy: GroupBy

        init(_ route: Route) {
            matchers = route.matchers
            receiver = route.receiver
            groupBy = route.groupBy
        }
    }

    /// Finds sibling routes that would send the same notifications to the same receiver.
    private mutating func reviewRepetition(_ siblings: [Sibling]) {
        var first: [NotificationKey: Sibling] = [:]
        for sibling in siblings {
            let key = NotificationKey(sibling.route)
            let same = first[key]
            if same == nil && sibling.route.continues { first[key] = sibling }
            guard let same, sibling.route.children.isEmpty, same.route.children.isEmpty else { continue }
            add(
                .warning, "route-duplicate", at: sibling.path,
                "\(sibling.path) has the matchers, the group_by and the receiver of \(describeWithLine(same.path)): "
                    + "both make the same groups, and only one of them notifies",
                suggestion: "Remove one of the two.")
        }
    }
}
