package import AMText

/// A group with those of its alerts that match a query.
package struct ListedGroup: Sendable {
    /// The index of the group in the view.
    package var index: UInt32
    /// The position of its route.
    package var route: Int
    /// The labels by which its alerts are grouped.
    package var labels: LabelRun
    /// Names of the time intervals that muted it at its last flush.
    package var mutedBy: [String]
    /// Slots. Shape: in the order of `job`, `instance`, labels.
    package var alerts: [UInt32]
}

extension AlertmanagerView {
    /// The groups with alerts that match a query. The receiver of a group is that of its route.
    /// Shape: by group labels, then by receiver. Source: dispatch.go Groups.
    package func groups(_ query: AlertQuery, muted: Bool, at now: Timestamp) -> [ListedGroup] {
        var selector = AlertSelector(query, self, at: now)
        let receivers = ReceiverFilter(query.receiver, self)
        var listed: [ListedGroup] = []
        let order = AlertOrder(
            texts: labels, job: labels.find(name: "job"), instance: labels.find(name: "instance"))
        func inOrder(_ slots: [UInt32]) -> [UInt32] {
            slots.count > 1 ? order.sorted(slots) { alerts[taken: Int($0)].labels } : slots
        }
        if let candidates = selector.candidates() {
            for (index, slots) in members(of: candidates, &selector) {
                guard let group = groups[Int(index)], receivers.passes(route: group.route) else { continue }
                guard muted || group.mutedBy.isEmpty else { continue }
                listed.append(group.listed(index, inOrder(slots)))
            }
        } else {
            for at in 0..<groups.count {
                guard let group = groups[at], receivers.passes(route: group.route) else { continue }
                guard muted || group.mutedBy.isEmpty else { continue }
                var slots: [UInt32] = []
                slots.reserveCapacity(group.alerts.count)
                prefetch(group.alerts.prefix(1024))
                for slot in group.alerts where selector.accepts(slot) { slots.append(slot) }
                if !slots.isEmpty { listed.append(group.listed(UInt32(at), inOrder(slots))) }
            }
        }
        return sorted(listed)
    }

    /// The groups of those candidates that the selector accepts, with these alerts.
    private func members(
        of candidates: [UInt32], _ selector: inout AlertSelector
    ) -> [(index: UInt32, slots: [UInt32])] {
        var byGroup: [UInt32: [UInt32]] = [:]
        var last: UInt32?
        for slot in candidates.sorted() where slot != last {
            last = slot
            guard selector.accepts(slot) else { continue }
            for group in groups(of: slot) { byGroup[group, default: []].append(slot) }
        }
        return byGroup.sorted { $0.key < $1.key }.map { (index: $0.key, slots: $0.value) }
    }

    /// The names of the receivers of an alert's groups that pass a filter.
    /// Shape: sorted, with duplicates.
    package func receivers(groups indices: SlotList, _ filter: ReceiverFilter) -> [String] {
        var names: [String] = []
        for index in indices {
            guard let group = groups[Int(index)], filter.passes(route: group.route) else { continue }
            names.append(routes.entries[group.route].receiver.name)
        }
        if names.count > 1 { names.sort { compareTexts($0, $1) < 0 } }
        return names
    }

    private func sorted(_ listed: [ListedGroup]) -> [ListedGroup] {
        listed.sorted { a, b in
            let order = labels.compare(a.labels, b.labels)
            if order != 0 { return order < 0 }
            let names = compareTexts(
                routes.entries[a.route].receiver.name, routes.entries[b.route].receiver.name)
            return names == 0 ? a.index < b.index : names < 0
        }
    }
}

extension Group {
    fileprivate func listed(_ index: UInt32, _ slots: [UInt32]) -> ListedGroup {
        ListedGroup(index: index, route: route, labels: labels, mutedBy: mutedBy, alerts: slots)
    }
}
