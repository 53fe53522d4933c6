internal import AMModel
internal import AMText

extension ConfigReview {
    /// The names of the time intervals whose state never changes.
    struct ConstantIntervals {
        var always: Set<[UInt8]> = []
        var never: Set<[UInt8]> = []
        /// Those of `never` whose only fault is that their years are past.
        var past: Set<[UInt8]> = []
    }

    /// Why its time intervals keep a route from ever notifying.
    private struct PermanentMute {
        let key: String
        let reason: String
        /// Whether past years are the only cause.
        var isPast: Bool = false

        /// Returns nil if the intervals let the route notify.
        init?(of route: Route, _ intervals: ConstantIntervals) {
            let muting: Set<[UInt8]> = Set(route.muteTimeIntervals.map { Array($0.utf8) })
            let active: Set<[UInt8]> = Set(route.activeTimeIntervals.map { Array($0.utf8) })
            if !muting.isDisjoint(with: intervals.always) {
                key = "mute_time_intervals"
                reason = "it is muted at every moment"
            } else if !active.isEmpty && active.isSubset(of: intervals.never) {
                key = "active_time_intervals"
                reason = "it is active at no moment"
                isPast = active.isSubset(of: intervals.past) && !active.isSubset(of: muting)
            } else if !active.isEmpty && active.isSubset(of: muting) {
                key = "mute_time_intervals"
                reason = "it is muted whenever it is active"
            } else {
                return nil
            }
        }
    }

    /// Finds the routes below `parent` that never notify because of their intervals.
    /// - Parameter above: The matchers of `parent` and of all routes above it.
    mutating func reviewMuting(
        below parent: Route, at path: ConfigPath, above: [Matcher], _ intervals: ConstantIntervals
    ) {
        for (index, route) in parent.children.enumerated() {
            let own: ConfigPath = path.key("routes").index(index)
            let matchers: [Matcher] = above + route.matchers
            reviewMuting(below: route, at: own, above: matchers, intervals)
            guard let mute = PermanentMute(of: route, intervals) else { continue }
            // Last year's holiday route loses no page if it passes its alerts on, so it must not fail
            // `--strict` on 1 January.
            let successor: Int? =
                mute.isPast && route.continues
                ? firstNotifying(of: parent.children[(index + 1)...], matching: matchers, intervals) : nil
            let reason: String =
                successor.map {
                    "its years are past, and \(describeWithLine(path.key("routes").index($0))) gets its alerts"
                } ?? mute.reason
            add(
                successor == nil ? .warning : .note, "route-never-tells", at: own.key(mute.key),
                "this route never notifies: \(reason)")
        }
    }

    /// Finds routes that seem to drop their alerts only at certain times, but drop them always.
    mutating func reviewIntervalsOfSilentRoutes() {
        let silent: Set<[UInt8]> = Set(
            settings.receivers.filter(\.integrations.isEmpty).map { Array($0.name.utf8) }
        ).subtracting(settings.schedules.map { Array($0.name.utf8) })
        var found: [ReviewFinding] = []
        walk(settings.route, at: ConfigPath().key("route")) { route, path in
            guard !route.activeTimeIntervals.isEmpty || !route.muteTimeIntervals.isEmpty,
                !route.continues, route.escalation.isEmpty, silent.contains(Array(route.receiver.utf8))
            else { return }
            let key: String =
                route.activeTimeIntervals.isEmpty ? "mute_time_intervals" : "active_time_intervals"
            // Another file may give a receiver with an ordinary name its integrations.
            found.append(
                ReviewFinding(
                    Self.isMeantSilent(route.receiver) ? .warning : .note, "interval-without-effect",
                    at: path.key(key),
                    "these time intervals have no effect: the route takes its alerts at any hour, and "
                        + "receiver \(Quote.quote(route.receiver)) notifies nobody",
                    suggestion: route.children.isEmpty
                        ? "To be quiet only at some times, set mute_time_intervals on a route that notifies."
                        : "Child routes do not inherit time intervals, so set them on each."))
        }
        add(found)
    }

    /// Returns the index of the first sibling that can notify and matches every alert that the matchers do.
    /// Returns nil if there is none, or if a sibling that cannot notify may stop some of the alerts before.
    private func firstNotifying(
        of siblings: ArraySlice<Route>, matching matchers: [Matcher], _ intervals: ConstantIntervals
    ) -> Int? {
        let conditions = LabelConditions(matchers.map(Clause.init))
        for (index, sibling) in zip(siblings.indices, siblings) {
            let clauses: [Clause] = sibling.matchers.map(Clause.init)
            if conditions.excludes(clauses) { continue }
            if PermanentMute(of: sibling, intervals) == nil, hasIntegration(sibling) {
                if conditions.implies(clauses) { return index }
            } else if !sibling.continues {
                return nil
            }
        }
        return nil
    }

    /// Whether one of the receivers that a route notifies has an integration.
    private func hasIntegration(_ route: Route) -> Bool {
        route.receiverNames(settings.schedules).contains { name in
            settings.receivers.contains { !$0.integrations.isEmpty && $0.name.sameBytes(as: name) }
        }
    }
}
