internal import AMText

/// When an override starts or ends, somebody else is on call. The affected groups are then flushed at once,
/// so that this person is paged.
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

    /// Returns the times at which overrides change who is on call for a group: the last change that no flush
    /// has handled yet, and the next start or end of an override. Only the schedules of the route's receiver
    /// and of the steps that are due are checked.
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
