internal import AMText

/// A change of the overrides can cause a handover now, or move the next one.
extension OnCall {
    /// Reviews the watched groups whose routes name one of these receivers.
    mutating func overridesChanged(of names: Set<ByteKey>, _ tables: Tables) {
        let isConcerned = tables.routes.entries.map {
            $0.route.addressees.contains { names.contains(ByteKey($0)) }
        }
        for group in watches.slots.indices
        where watches[group] != nil && isConcerned[tables.groups[group].route] {
            scheduleReview(group, in: .zero)
        }
    }
}
