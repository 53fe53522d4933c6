package import AMText

/// How many alerts are in each state.
package struct AlertCounts: Sendable, Equatable {
    /// Alerts whose groups were not flushed yet.
    package var unprocessed = 0
    /// Alerts that are neither silenced nor inhibited.
    package var active = 0
    /// Alerts that are silenced or inhibited.
    package var suppressed = 0

    package init() {}

    fileprivate mutating func add(_ state: GroupedAlertState) {
        switch state {
        case .unprocessed: unprocessed += 1
        case .active: active += 1
        case .suppressed: suppressed += 1
        }
    }
}

extension AlertmanagerView {
    /// Counts the firing alerts in groups by state. An alert in several groups counts once: suppressed takes
    /// precedence over active, and active over unprocessed.
    /// Source: dispatch.go, the collector of alertmanager_alerts.
    package func alertCounts(at now: Timestamp) -> AlertCounts {
        // For each slot, the raw value of the alert's highest state plus 1, or 0 if it is in no group.
        var strongest = IndexedArray<AlertSlot, UInt8>(repeating: 0, count: alerts.count)
        for index in groups.indices {
            guard let group = groups[index] else { continue }
            for (slot, state) in zip(group.alerts, group.states) {
                strongest[slot] = max(strongest[slot], state.rawValue + 1)
            }
        }
        var counts = AlertCounts()
        for slot in alerts.indices where strongest[slot] > 0 {
            guard isListed(slot, at: now),
                let state = GroupedAlertState(rawValue: strongest[slot] - 1)
            else { continue }
            counts.add(state)
        }
        return counts
    }

    /// Firing alerts of each group by state.
    /// Sorted by group key; groups with the same key are counted together.
    package func alertCountsByGroup(at now: Timestamp) -> [(key: String, counts: AlertCounts)] {
        var byKey: [String: AlertCounts] = [:]
        for index in groups.indices {
            guard let group = groups[index] else { continue }
            let key = GroupKey.text(
                routeKey: routes.entries[group.route].key, labels: labels.set(group.labels))
            var counts = byKey[key] ?? AlertCounts()
            for (slot, state) in zip(group.alerts, group.states)
            where isListed(slot, at: now) {
                counts.add(state)
            }
            byKey[key] = counts
        }
        return byKey.sorted { $0.key.precedesByBytes($1.key) }.map { (key: $0.key, counts: $0.value) }
    }
}
