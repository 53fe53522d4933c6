extension Flush {
    /// Keeps the resolved alerts that a delivery needs when it continues in the next flush.
    /// - Parameter gone: The alerts that are about to leave the group. Those to keep are removed from it.
    func keepAlertsOfUnfinishedDeliveries(of gone: inout Set<AlertSlot>, _ tables: Tables) {
        for i in deliveries.indices where !deliveries[i].isOver && !gone.isEmpty {
            let needed = alertsNeeded(by: i, tables)
            gone.subtract(snapshot.filter { needed.contains($0.hash) }.map(\.slot))
        }
    }

    private func alertsNeeded(by i: Int, _ tables: Tables) -> Set<UInt64> {
        let entry = tables.notificationLog[logKey(of: i)]
        var unreported = Set(remaining.map { snapshot[$0].hash }).subtracting(entry?.resolved ?? [])
        guard deliveries[i].isDelivering else { return unreported }
        if deliveries[i].integration.sendResolved {
            // The receiver has no use for a resolution that the attempt has seen and left out.
            let seen = Set(alerts(of: i).filter(\.isResolved).map(\.hash))
            unreported.subtract(
                seen.subtracting(hashes(i, resolved: true)).subtracting(entry?.openAlerts ?? []))
        } else {
            unreported.formIntersection(entry?.firing ?? [])
        }
        // A success logs these as firing. If no later flush saw them resolved, their next incident would look
        // like a repeat.
        // Scene: `an alert that resolves during a slow attempt pages when it fires again`
        return unreported.union(hashes(i, resolved: false))
    }
}
