package import AMText

/// The labels with which a manual page reaches its target, and the routes that it then matches.
package struct PageRoute: Sendable {
    /// The maximum number of label sets that are tried for one route, and for all routes.
    private static let maxAttempts = (perRoute: 200, total: 5_000)

    package let labels: LabelSet
    /// The indices in the route table of the routes that the labels match.
    let positions: [Int]

    /// Chooses the labels of a page. For each route to the target, it searches for labels that lead there,
    /// and then picks the route that pages most reliably (see `rank`). Apart from the page's ID, only the
    /// target's name comes from the request. Without such a route, the page takes the implicit one.
    ///
    /// A person's office hours must not hold a page while that person is on call. So the page then avoids the
    /// routes that are muted now, unless they name pages.
    package init(to target: String, pageID: String, in view: AlertmanagerView, at now: Timestamp) {
        let (entries, router) = (view.routes.entries, StandaloneRouter(view.settings))
        let fixed: LabelSet = [
            "alertname": ManualPage.alertname, ManualPage.idLabel: pageID, ManualPage.targetLabel: target,
        ]
        let match = router.positions(matching:)
        var paths = entries.map(\.route.matchers)
        for (position, entry) in entries.enumerated() {
            for child in entry.children { paths[child] = paths[position] + paths[child] }
        }
        let candidates = (0..<view.routes.treeCount).filter {
            entries[$0].receiver.name.sameBytes(as: target)
        }
        let attempts = max(
            1, min(Self.maxAttempts.perRoute, Self.maxAttempts.total / max(1, candidates.count)))
        let search = LabelSearch(view.routes, fixed: fixed)
        var best: (labels: LabelSet, rank: [Int64])?
        let avoidsMuted = view.settings.isOnCall(target, at: now)
        let avoided = Set(
            candidates.filter { position in
                avoidsMuted && !paths[position].contains(where: \.addressesPages)
                    && !view.settings.intervals(muting: entries[position].route, at: now).isEmpty
            })
        for position in candidates where !avoided.contains(position) {
            guard
                var labels = search.labels(
                    satisfying: paths[position], attempts: attempts, where: { match($0).contains(position) })
            else { continue }
            // Without a severity, a page would be listed last and be pushed with a low priority.
            let urgent = LabelSet([ManualPage.severity] + labels.labels)
            if match(urgent) == match(labels) { labels = urgent }
            let others = match(labels).map { entries[$0].receiver.name }.filter {
                !$0.sameBytes(as: target)
            }
            let rank = Self.rank(
                entries[position].route, paths[position], labels, others: others, view.settings, at: now)
            if best.map({ rank.lexicographicallyPrecedes($0.rank) }) ?? true { best = (labels, rank) }
        }
        var chosen = best?.labels ?? LabelSet(fixed.labels + [ManualPage.severity])
        if best == nil, !avoided.isDisjoint(with: match(chosen)) {
            // An avoided route matches even without borrowed labels, for example by the severity.
            chosen =
                search.labels(satisfying: [], attempts: attempts) { avoided.isDisjoint(with: match($0)) }
                ?? chosen
        }
        labels = chosen
        positions = match(labels)
    }

    /// Ranks a route by its drawbacks for a page, the most serious first. The route with the lowest rank is
    /// chosen, or the first one if several are equal.
    /// - Parameter others: The other receivers that the labels reach through `continue`.
    private static func rank(
        _ route: Route, _ path: [Matcher], _ labels: LabelSet, others: [String], _ settings: Settings,
        at now: Timestamp
    ) -> [Int64] {
        let drawbacks: [Bool] = [
            !path.contains(where: \.addressesPages),
            !settings.intervals(muting: route, at: now).isEmpty,
            others.contains { settings.schedule(named: $0) != nil },
            !route.awaitsAcknowledgement,
            !(route.muteTimeIntervals.isEmpty && route.activeTimeIntervals.isEmpty),
            Severity(labels["severity"] ?? "critical") != Severity("critical"),
        ]
        return drawbacks.map { $0 ? 1 : 0 } + [
            route.groupWait.nanoseconds, Int64(others.count), Int64(labels.labels.count),
        ]
    }
}
