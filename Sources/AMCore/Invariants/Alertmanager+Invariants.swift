internal import AMGossip
internal import AMText

/// What holds between any two turns. Only tests and the simulation check it.
extension Alertmanager {
    /// Returns a description of each broken invariant. This is slow, and meant for tests.
    package func brokenInvariants() -> [String] {
        var faults: [String] = []
        tables.alerts.slots.forEach { slot, alert in
            guard let alert else { return }
            for groupIndex in alert.groups
            where tables.groups.slots[groupIndex]?.alerts.contains(slot) != true {
                faults.append("alert \(slot) names a group that does not contain it")
            }
            for element in alert.labels {
                let entry = tables.labels.texts.entries[Int(truncatingIfNeeded: element & 0xFFFF_FFFF)]
                if entry.users == 0 { faults.append("alert \(slot) has a label without users") }
                if !entry.slots.contains(slot) {
                    faults.append("alert \(slot) is not listed at its label")
                }
            }
            if tables.alerts.find(alert.fingerprint) != slot {
                faults.append("alert \(slot) is not found")
            }
        }
        tables.groups.slots.forEach { groupIndex, group in
            guard let group else { return }
            if group.alerts.count != group.states.count { faults.append("group \(groupIndex) lacks states") }
            if group.queued.contains(where: { queues[group.itemID($0, in: groupIndex)] == nil }) {
                faults.append("group \(groupIndex) names a queue that does not contain it")
            }
            if group.flushes.contains(where: { tables.flushes[$0] == nil }) {
                faults.append("group \(groupIndex) names a flush that does not exist")
            }
            let unfinished = tables.flushes(of: groupIndex).flatMap(\.deliveries).filter { !$0.isOver }.map(
                \.id)
            if Set(unfinished).count < unfinished.count {
                faults.append("group \(groupIndex) has two deliveries to one integration")
            }
            for slot in group.alerts where tables.alerts.slots[slot]?.groups.contains(groupIndex) != true {
                faults.append("group \(groupIndex) contains an alert that does not know it")
            }
            if tables.groups.find(route: group.route, labels: group.labels) != groupIndex {
                faults.append("group \(groupIndex) is not found")
            }
        }
        // any order, the faults are sorted at the end
        for (_, flush) in tables.flushes
        where tables.groups.slots[flush.group]?.flushes.contains(flush.number) != true {
            faults.append("flush \(flush.number) belongs to no group")
        }
        // any order, the faults are sorted at the end
        for (id, attempt) in attempts.inFlight {
            guard case .group(let group) = attempt.owner,
                tables.findDelivery(in: group, where: { $0.inFlight?.id == id }) == nil
            else { continue }
            faults.append("delivery \(id.number) belongs to no flush")
        }
        for (index, queue) in queues.all.enumerated() {
            if !queue.items.isEmpty, queue.dueAt == nil {
                faults.append("queue \(index) has items and no timer")
            }
            for item in queue.items.all {
                guard let groupIndex = item.id.group,
                    tables.groups.slots[groupIndex]?.queued.contains(item.id.integration) != true
                else { continue }
                faults.append("queue \(index) contains a group that does not know it")
            }
        }
        for slot in tables.flushedSlots.slots where tables.alerts.slots[slot] == nil {
            faults.append("a flush refers to the free slot \(slot)")
        }
        faults += brokenClusterInvariants()
        faults += brokenOnCallInvariants()
        faults += sharing?.brokenInvariants(tables.alerts) ?? []
        return faults.sorted()
    }

    /// Describes each broken invariant of the cluster, of the flushes that wait for it, and of their
    /// deliveries.
    private func brokenClusterInvariants() -> [String] {
        var faults: [String] = []
        // any order, the faults are sorted at the end
        for (_, flush) in tables.flushes where flush.awaitsCluster {
            if cluster?.isDelayingNotifications != true {
                faults.append("flush \(flush.number) waits for nothing")
            }
            if !flush.deliveries.isEmpty {
                faults.append("flush \(flush.number) waits for the cluster and has deliveries")
            }
        }
        // any order, the faults are sorted at the end
        for (_, flush) in tables.flushes {
            for delivery in flush.deliveries
            where (delivery.currentSnapshot ?? flush.snapshot).count != flush.snapshot.count {
                faults.append("a delivery of flush \(flush.number) lost alerts")
            }
        }
        if counters.turns > 0 { faults += cluster?.brokenInvariants() ?? [] }
        return faults
    }
}
