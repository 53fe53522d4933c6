package import AMText

/// A group with those of its alerts that match a query.
package struct ListedGroup: Sendable {
    /// The index of the group in the view.
    package var index: GroupIndex
    /// The position of its route.
    package var route: Int
    /// The labels by which its alerts are grouped.
    package var labels: LabelRun
    /// Names of the time intervals that mute it now.
    package var mutedBy: [String]
    /// The matching alerts, sorted by `job`, then by `instance`, then by all labels.
    package var alerts: [AlertSlot]
}

extension AlertmanagerView {
    /// The groups with alerts that match a query. A group's receiver is the receiver of its route.
    /// Sorted by group labels, then by receiver. Source: dispatch.go Groups.
    package func groups(_ query: AlertQuery, muted: Bool, at now: Timestamp) -> [ListedGroup] {
        var selector = AlertSelector(query, self, at: now)
        let receivers = ReceiverFilter(query.receiver, self)
        let order = AlertOrder(
            texts: labels, job: labels.find(name: "job"), instance: labels.find(name: "instance"))
        // Alerts are read in memory order, which is several times faster than group by group.
        var members = GroupMembers(groupCount: groups.count)
        let mutedBy = routes.entries.map { intervals(muting: $0.route, at: now) }
        func isListed(_ index: GroupIndex) -> Bool {
            guard let route = groups[index]?.route, receivers.passes(route: route) else { return false }
            return muted || mutedBy[route].isEmpty
        }
        let listsAll = muted && query.receiver.isOpen
        let candidates = selector.candidates() ?? (listsAll ? nil : slots(inGroups: isListed))
        for i in 0..<(candidates?.count ?? alerts.count) {
            let slot = candidates?[i] ?? AlertSlot(ordinal: i)
            guard selector.accepts(slot) else { continue }
            let key = order.key(of: alerts[taken: slot].labels, slot: slot)
            for position in 0..<alerts[taken: slot].groups.endIndex {
                let group = alerts[taken: slot].groups[position]
                if listsAll || isListed(group) { members.add(key, to: group, of: groups) }
            }
        }
        var listed: [ListedGroup] = []
        members.forEachGroup { index, keys in
            guard let group = groups[index] else { return }
            order.sort(&keys) { alerts[taken: $0].labels }
            listed.append(group.listed(index, keys.map(\.slot), mutedBy: mutedBy[group.route]))
        }
        return sorted(listed)
    }

    /// The groups of some alerts, in ascending order without duplicates. Unknown alerts are ignored.
    package func groups(ofAlerts fingerprints: Set<Fingerprint>) -> [GroupIndex] {
        var found = Set<GroupIndex>()
        for slot in alerts.indices {
            guard let fingerprint = alerts[slot]?.fingerprint, fingerprints.contains(fingerprint) else {
                continue
            }
            found.formUnion(groups(of: slot))
        }
        return found.sorted()
    }

    private func intervals(muting route: Route, at now: Timestamp) -> [String] {
        settings.isOutside(route.activeTimeIntervals, at: now)
            ? route.activeTimeIntervals : settings.applyingElements(of: route.muteTimeIntervals, at: now)
    }

    /// The slots of the alerts of some groups. In ascending order, without duplicates.
    private func slots(inGroups isWanted: (GroupIndex) -> Bool) -> [AlertSlot] {
        var isMember = IndexedArray<AlertSlot, Bool>(repeating: false, count: alerts.count)
        for index in groups.indices where isWanted(index) {
            for slot in groups[taken: index].alerts { isMember[slot] = true }
        }
        return alerts.indices.filter { isMember[$0] }
    }

    /// The names of the receivers of an alert's groups that pass a filter.
    /// Sorted, with duplicates.
    package func receivers(groups indices: SlotList<GroupIndex>, _ filter: ReceiverFilter) -> [String] {
        var names: [String] = []
        for index in indices {
            guard let group = groups[index], filter.passes(route: group.route) else { continue }
            names.append(routes.entries[group.route].receiver.name)
        }
        if names.count > 1 { names.sort { compareTexts($0, $1) < 0 } }
        return names
    }

    private func sorted(_ listed: [ListedGroup]) -> [ListedGroup] {
        let order = listed.indices.sorted { a, b in
            let order = labels.compare(listed[a].labels, listed[b].labels)
            if order != 0 { return order < 0 }
            let names = compareTexts(
                routes.entries[listed[a].route].receiver.name, routes.entries[listed[b].route].receiver.name)
            return names == 0 ? listed[a].index < listed[b].index : names < 0
        }
        return order.map { listed[$0] }
    }
}

/// Collects alerts for their groups.
private struct GroupMembers {
    /// For each group, its index in `lists` plus 1, or 0 if no alert was added to it.
    private var positions: IndexedArray<GroupIndex, UInt32>
    private var lists: [(group: GroupIndex, keys: [AlertOrder.Key])] = []

    init(groupCount: Int) { positions = IndexedArray(repeating: 0, count: groupCount) }

    mutating func add(_ key: AlertOrder.Key, to group: GroupIndex, of groups: Chunked<GroupIndex, Group?>) {
        if positions[group] == 0 {
            lists.append((group, []))
            lists[lists.count - 1].keys.reserveCapacity(min(groups[group]?.alerts.count ?? 0, 64))
            positions[group] = UInt32(lists.count)
        }
        lists[Int(positions[group]) - 1].keys.append(key)
    }

    mutating func forEachGroup(_ body: (GroupIndex, inout [AlertOrder.Key]) -> Void) {
        while var list = lists.popLast() { body(list.group, &list.keys) }
    }
}

extension Group {
    fileprivate func listed(_ index: GroupIndex, _ slots: [AlertSlot], mutedBy: [String]) -> ListedGroup {
        ListedGroup(index: index, route: route, labels: labels, mutedBy: mutedBy, alerts: slots)
    }
}
