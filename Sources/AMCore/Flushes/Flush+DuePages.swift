internal import AMText

/// A page stays due although its alert resolves before the page is delivered, as in Alertmanager. So a delivery
/// keeps such an alert as firing, unless the log shows that a peer has handled it.
extension Flush {
    /// Brings the alerts of a delivery up to date after it has waited for the nodes with a lower position, or
    /// for a retry.
    mutating func updateAlerts(of i: Int, _ tables: Tables, at now: Timestamp) {
        let before = states(of: i)
        var handled: Set<UInt64>?
        var current: [FlushAlert]?
        for (position, alert) in before.enumerated() {
            let (times, life) = (tables.alerts[alert.slot].times, tables.life(of: alert.slot, at: now))
            guard (life == .resolved) != alert.isResolved || times != alert.times else { continue }
            // Scene: `a page is retried although its alert has resolved`
            if alert.mayPage, life != .firing {
                handled = handled ?? handledAlerts(of: i, tables)
                guard handled?.contains(alert.hash) == true else { continue }
            }
            if current == nil { current = before }
            current?[position] = FlushAlert(alert.slot, hash: alert.hash, tables, at: now)
        }
        if let current { deliveries[i].currentSnapshot = current }
    }

    /// Call when a reload cancels the attempt of a delivery.
    mutating func interrupt(_ i: Int) {
        let alerts = alerts(of: i)
        deliveries[i].interruptedPages = positions(of: i).map { alerts[$0] }.filter(\.mayPage)
        deliveries[i].forgetAlerts()
        deliveries[i].awaitRetry(after: "context canceled", .contextCanceled)
    }

    /// Gives a waiting delivery the pages that a reload has interrupted, except those that are muted,
    /// acknowledged or handled by now.
    /// Scene: `an edited integration is paged for an alert that resolved during its attempt`
    mutating func resumeInterruptedPages(of i: Int, _ tables: Tables) {
        guard deliveries[i].state == .waiting, !deliveries[i].interruptedPages.isEmpty else { return }
        let marks = plan.marks
        let unmuted = remaining.filter { marks?[$0].endsQuietly != true }.map { snapshot[$0].hash }
        let due = Set(unmuted).subtracting(handledAlerts(of: i, tables))
        deliveries[i].interruptedPages.removeAll { !due.contains($0.hash) }
        deliveries[i].currentSnapshot = snapshotWithInterruptedPages(of: i)
    }

    /// The alerts with which a delivery begins, or nil if none of its interrupted pages has resolved, so that it
    /// begins with `snapshot`.
    func snapshotWithInterruptedPages(of i: Int) -> [FlushAlert]? {
        guard !deliveries[i].interruptedPages.isEmpty else { return nil }
        let pages = Dictionary(deliveries[i].interruptedPages.map { ($0.hash, $0) }) { first, _ in first }
        guard snapshot.contains(where: { $0.isResolved && pages[$0.hash] != nil }) else { return nil }
        return snapshot.map { alert in
            guard alert.isResolved, let page = pages[alert.hash] else { return alert }
            return FlushAlert(
                hash: alert.hash, times: page.times, slot: alert.slot, life: page.life, isOwed: page.isOwed)
        }
    }

    /// Whether the attempt of a delivery reports an earlier state of the group than this flush has seen.
    func lagsBehind(_ i: Int) -> Bool {
        deliveries[i].isOutdated || snapshotWithInterruptedPages(of: i) != nil
    }

    /// Hashes of the alerts that need no first page from a delivery: the receiver has them as firing, or was
    /// notified of their resolution.
    private func handledAlerts(of i: Int, _ tables: Tables) -> Set<UInt64> {
        guard let entry = tables.notificationLog[logKey(of: i)] else { return [] }
        let resolutions = tables.replacedResolutions[entry.key] + [LoggedResolution(entry)]
        return Set(entry.firing + alerts(reportedBy: resolutions, tables))
    }

    /// Hashes of the alerts whose resolution some log entries report. A resolution does not count if it was
    /// logged before the alert ended and before this flush began, because it belongs to the previous incident.
    /// Scene: `the resolution of the previous incident withdraws no page`
    /// A flush may begin in the very turn that logs such a resolution.
    /// Scene: `a page that begins when the resolution succeeds is retried although its alert has resolved`
    func alerts(reportedBy resolutions: [LoggedResolution], _ tables: Tables) -> [UInt64] {
        resolutions.flatMap { resolution in
            let resolved = Set(resolution.alerts)
            return snapshot.filter {
                resolved.contains($0.hash)
                    && (resolution.timestamp >= tables.alerts[$0.slot].times.endsAt
                        || resolution.timestamp > startedAt.wall)
            }.map(\.hash)
        }
    }
}
