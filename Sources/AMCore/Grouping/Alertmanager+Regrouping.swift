import AMText

/// The alerts that change groups after a reload. If there are many, several turns move them, with other input
/// in between. Until all are in their groups, no group begins a flush and no alert is removed.
struct Regrouping {
    /// An alert joins one group, or leaves its old groups.
    struct Move {
        var slot: AlertSlot
        /// The route whose group the alert joins. If nil, it leaves the groups of routes that it no longer
        /// matches.
        var route: Int?
    }
    /// The moves of an alert are adjacent.
    var moves: ContiguousArray<Move>
    /// How many moves are done.
    var done = 0
}

extension Alertmanager {
    /// Moves the next alerts, or all remaining ones, into their groups.
    mutating func regroup(isWhole: Bool = false) {
        guard let all = regrouping?.moves, let start = regrouping?.done else { return }
        var next = start
        var leaving: [GroupIndex: Set<AlertSlot>] = [:]
        while next < all.count, isWhole || next - start < slice {
            let slot = all[next].slot
            let before = groupNumbers(slot)
            probe.load(tables.alerts[slot].labels)
            while next < all.count, all[next].slot == slot {
                if let route = all[next].route {
                    joinUnlessMember(slot, route)
                } else {
                    leaveGroups(slot, &leaving)
                }
                next += 1
            }
            let after = groupNumbers(slot)
            if before != after { out.changes.append(.membership(slot: slot, groups: after)) }
        }
        for (group, gone) in leaving.sorted(by: { $0.key < $1.key }) { tables.groups[group].release(gone) }
        guard next == all.count else {
            regrouping?.done = next
            timers.add(.regroup, at: now.steady + options.limits.slicePause)
            return
        }
        regrouping = nil
        sendToOnCall(.regrouped)
        for index in tables.groups.slots.indices {
            guard let group = tables.groups.slots[index], group.isSpent else {
                continue
            }
            dropGroup(index)
        }
        restartTimersAfterReload()
    }

    /// How many alerts one turn moves or removes. Each such turn also walks through whole lists of alerts,
    /// such as those of the groups. So the slice grows with the alert table, which limits the number of
    /// walks.
    var slice: Int { max(options.limits.slice, tables.alerts.count / 64) }

    /// Records that an alert leaves the groups of routes that it no longer matches. A group releases all such
    /// alerts in one pass, because each pass walks through the whole group.
    private mutating func leaveGroups(_ slot: AlertSlot, _ leaving: inout [GroupIndex: Set<AlertSlot>]) {
        let matched = ContiguousArray(tables.routeSets.lists[Int(tables.alerts[slot].routeSet)])
        for group in tables.alerts[slot].groups where !matched.sortedContains(tables.groups[group].route) {
            leaving[group, default: []].insert(slot)
            tables.alerts[slot].groups.removeAll { $0 == group }
        }
    }

    /// Adds an alert to its group of a route, unless it was received again meanwhile and is already there.
    /// `probe` must contain the alert's labels.
    private mutating func joinUnlessMember(_ slot: AlertSlot, _ route: Int) {
        if let known = probedGroup(of: route), tables.alerts[slot].groups.contains(known) { return }
        join(slot, route)
    }
}
