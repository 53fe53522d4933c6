internal import AMText

/// A handover at the start or the end of an override is an event for the groups that it concerns.
extension OnCall {
    /// Reviews the watched groups whose routes name one of these on-call receivers.
    mutating func overridesChanged(of names: Set<ByteKey>, _ tables: Tables) {
        let isConcerned = tables.routes.entries.map {
            $0.route.addressees.contains { names.contains(ByteKey($0)) }
        }
        for group in watches.slots.indices
        where watches[group] != nil && isConcerned[tables.groups[group].route] {
            scheduleReview(group, in: .zero)
        }
    }

    /// The last override handover that no flush of a group has seen, and the next times at which one may
    /// happen.
    /// Only the route's receiver and the steps that are due count.
    func overrideHandovers(_ watch: GroupWatch, _ route: Route, _ settings: Settings) -> [Timestamp] {
        guard settings.hasOverrides else { return [] }
        let due = watch.escalation.running(of: route, settings).filter { $0.dueAt <= now.wall }
        return ([route.receiver] + due.map(\.step.receiver)).compactMap(settings.schedule).flatMap {
            [
                $0.lastOverrideHandover(after: watch.handledUpTo, until: now.wall),
                $0.overrideBoundary(after: now.wall),
            ].compactMap(\.self)
        }
    }
}
