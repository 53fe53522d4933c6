internal import AMText

/// The two records that a heartbeat has in the notification log: its last beat, and since when its first beat
/// has been awaited.
extension Heartbeat {
    var groupKey: String { LogKey.groupKey(ofHeartbeat: name) }
    var beatKey: LogKey { .beat(of: name) }

    func beatEntry(_ tables: Tables, at moment: Timestamp, _ limits: HeartbeatLimits) -> LogEntry {
        tables.notificationLog.entry(for: .beat(heartbeat: name), at: moment, life: life(limits))
    }

    func startEntry(since: Timestamp, _ tables: Tables, at moment: Timestamp, _ limits: HeartbeatLimits)
        -> LogEntry
    {
        tables.notificationLog.entry(
            for: .awaited(heartbeat: name, since: since), at: moment, life: life(limits))
    }

    /// Since when the first beat has been awaited, according to the log.
    func loggedStart(_ tables: Tables) -> Timestamp? {
        if case .awaited(_, let since) = tables.notificationLog.record(.awaited(name)) { since } else { nil }
    }

    private func life(_ limits: HeartbeatLimits) -> GoDuration { max(limits.entryLife, timeout * 2) }
}
