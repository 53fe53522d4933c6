package import AMText

/// Alerts by the reason why they do not notify. Each counts once, for the first reason that applies.
package struct SuppressionCounts: Sendable {
    package var silenced = 0
    package var inhibited = 0
    /// Alerts whose routes are all muted by time intervals.
    package var muted = 0
    package var active = 0
}

/// Counts and searches over the alerts of a view.
extension AlertmanagerView {
    /// The slot of an alert, or nil if it is unknown.
    package func slot(of fingerprint: Fingerprint) -> AlertSlot? {
        alerts.indices.first { alerts[$0]?.fingerprint == fingerprint }
    }

    package func suppressionCounts(of slots: [AlertSlot], at now: Timestamp) -> SuppressionCounts {
        var counts = SuppressionCounts()
        var statuses = StatusReader(self, at: now)
        var muting = MutingReader(self, at: now)
        for slot in slots {
            let status = statuses.status(of: slot)
            if !status.silencedBy.isEmpty {
                counts.silenced += 1
            } else if status.inhibitedBy != nil {
                counts.inhibited += 1
            } else if let set = routeSet(of: slot), !muting.intervals(routeSet: set).isEmpty {
                counts.muted += 1
            } else {
                counts.active += 1
            }
        }
        return counts
    }

    /// How many of the given alerts have each label: by name, then by value.
    package func labelCounts(of slots: [AlertSlot]) -> [String: [String: Int]] {
        var byLabel: [LabelRun.Element: Int] = [:]
        for case let alert? in slots.lazy.map(shown) {
            for label in alert.labels { byLabel[label, default: 0] += 1 }
        }
        // any order, the result has none
        return byLabel.reduce(into: [:]) {
            $0[labels.name($1.key), default: [:]][labels.value($1.key), default: 0] += $1.value
        }
    }

    /// How many of the given alerts go to each receiver.
    package func receiverCounts(of slots: [AlertSlot]) -> [String: Int] {
        var bySet = Array(repeating: 0, count: routeSets.lists.count)
        for case let set? in slots.lazy.map(routeSet) { bySet[Int(set)] += 1 }
        var byReceiver: [String: Int] = [:]
        for (set, count) in bySet.enumerated() where count > 0 {
            for name in Set(receivers(routeSet: UInt32(set))) { byReceiver[name, default: 0] += count }
        }
        return byReceiver
    }

    /// For each route in the route table, counts its firing alerts and the groups that contain them.
    package func routeCounts(at now: Timestamp) -> [(alerts: Int, groups: Int)] {
        var counts = Array(repeating: (alerts: 0, groups: 0), count: routes.entries.count)
        var firing = AlertSelector(AlertQuery(), self, at: now)
        for index in groups.indices {
            guard let group = groups[index] else { continue }
            let count = group.alerts.count { firing.accepts($0) }
            counts[group.route].alerts += count
            counts[group.route].groups += count > 0 ? 1 : 0
        }
        return counts
    }

    /// For each inhibition rule, lists which of the given alerts it inhibits (`target`), and by which alert
    /// (`source`). An alert is listed only under the first rule that inhibits it.
    package func inhibitions(
        of slots: [AlertSlot], at now: Timestamp
    ) -> [[(source: Fingerprint, target: Fingerprint)]] {
        var byRule = settings.inhibitRules.map { _ in [(source: Fingerprint, target: Fingerprint)]() }
        for slot in slots {
            guard let target = alerts[slot],
                let cause = inhibition.cause(of: slot, among: alerts, gapTracker, at: now),
                let source = alerts[cause.slot]?.fingerprint
            else { continue }
            byRule[Int(cause.rule)].append((source, target.fingerprint))
        }
        return byRule
    }
}
