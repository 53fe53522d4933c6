internal import AMText

/// The stored alerts that a safe start keeps, because no rule evaluator will post them again: manual pages,
/// and the alerts of jobs. Their number is bounded, or they could continue the crash loop.
struct UnrepeatedAlerts: Sendable {
    private typealias Kept = (change: Change, weight: Int)

    private let limits: OverloadLimits
    /// Each list has the whole limit, because the journal may have the pages last.
    private var pages: (all: [Kept], weight: Int) = ([], 0)
    private var others: (all: [Kept], weight: Int) = ([], 0)
    private var countsByName: [ByteKey: Int] = [:]

    init(_ limits: OverloadLimits) { self.limits = limits }

    /// Adds an unresolved alert, if there is room for it.
    mutating func add(_ row: AlertRow, slot: AlertSlot) {
        let kept: Kept = (.alert(slot: slot, row), AlertLimit.weight(of: row.body))
        let labels = row.body.labelSet
        if labels.isManualPage {
            _ = Self.append(kept, to: &pages, limit: limits.unrepeatedAlerts)
            return
        }
        // Limit each name, or the storm that has caused the crashes would leave no room for other alerts.
        // Scene: `a safe start keeps manual pages first, and then some alerts of each name`
        let name = ByteKey(labels["alertname"] ?? "")
        guard countsByName[name, default: 0] < limits.unrepeatedAlertsPerName,
            Self.append(kept, to: &others, limit: limits.unrepeatedAlerts)
        else { return }
        countsByName[name, default: 0] += 1
    }

    /// The alerts to restore, with the manual pages first.
    var changes: [Change] {
        var result = pages
        for kept in others.all { _ = Self.append(kept, to: &result, limit: limits.unrepeatedAlerts) }
        return result.all.map(\.change)
    }

    private static func append(_ kept: Kept, to list: inout (all: [Kept], weight: Int), limit: Int) -> Bool {
        guard list.weight + kept.weight <= limit else { return false }
        list.all.append(kept)
        list.weight += kept.weight
        return true
    }
}
