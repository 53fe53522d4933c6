import AMCore
import AMText

/// Compares a journal with the engine's `wholeState()`, except for what the engine writes only with a later change.
struct DiskComparison: Sendable {
    /// The groups that this process has restored and not written since.
    private var restoredGroups: Set<UInt64> = []

    /// Call after each turn.
    mutating func observe(_ turn: Turn, _ disk: JournalContents) {
        if turn.number == 1 { restoredGroups = Set(disk.groups.keys) }
        guard !restoredGroups.isEmpty else { return }
        for case .group(let row) in turn.changes { restoredGroups.remove(row.number) }
    }

    func differences(_ disk: JournalContents, _ engine: Alertmanager) -> [String] {
        var whole = JournalContents()
        for change in engine.wholeState() { whole.apply(change) }
        var faults: [String] = []
        Self.compare("alert", disk.alerts, whole.alerts, &faults) { Self.matches($0, $1, disk, engine) }
        Self.compare("group", disk.groups, whole.groups, &faults) { matches($0, $1) }
        Self.compare("silence", disk.silences, whole.silences, &faults)
        Self.compare("log entry", disk.logEntries, whole.logEntries, &faults)
        if disk.stateFiles != whole.stateFiles { faults.append("the disk has other stamps of the files") }
        if engine.reliesOnWrittenGaps, !Self.matches(disk.gaps, whole.gaps) {
            faults.append("the disk has the gaps \(disk.gaps) instead of \(whole.gaps)")
        }
        return faults.sorted()
    }

    /// - Parameter mayDiffer: Whether a stored row is acceptable for a different row in memory.
    private static func compare<Key: Hashable, Row: Equatable>(
        _ kind: String, _ stored: [Key: Row], _ wanted: [Key: Row], _ faults: inout [String],
        mayDiffer: (Row, Row) -> Bool = { _, _ in false }
    ) {
        if stored.isEmpty, wanted.isEmpty { return }
        let known: Int = faults.count
        for (key, row) in wanted {
            guard let other = stored[key] else {
                faults.append("the disk lacks the \(kind) \(row)")
                continue
            }
            if other != row, !mayDiffer(other, row) {
                faults.append("the disk has the \(kind) \(other) instead of \(row)")
            }
        }
        if stored.count == wanted.count, faults.count == known { return }
        for (key, row) in stored where wanted[key] == nil {
            faults.append("the disk keeps the \(kind) \(row)")
        }
    }

    private static func matches(
        _ stored: AlertRow, _ wanted: AlertRow, _ disk: JournalContents, _ engine: Alertmanager
    ) -> Bool {
        var row: AlertRow = stored
        // A reload drops the groups of removed routes without rewriting their alerts.
        if engine.generation > 0 { row.groups.removeAll { disk.groups[$0] == nil } }
        if engine.awaitsLateWrites {
            return row.body.fingerprint == wanted.body.fingerprint && row.groups == wanted.groups
        }
        // A peer's copy of the same update changes only `updatedAt`, and is not written.
        if engine.options.cluster?.sharesAlerts == true { row.times.updatedAt = wanted.times.updatedAt }
        return row == wanted
    }

    private func matches(_ stored: GroupRow, _ wanted: GroupRow) -> Bool {
        var row: GroupRow = stored
        // A restart, a reload or an overdue flush moves the timer without a write.
        row.dueAt = wanted.dueAt
        // The mark of an interrupted flush stays until that flush is repeated.
        if stored.isFlushing, restoredGroups.contains(row.number) { row.isFlushing = wanted.isFlushing }
        // If a peer has sent a queued notification, its integration stays listed until the next write.
        row.missed.removeAll { !wanted.missed.contains($0) }
        if let current = wanted.watch {
            // A review that changes nothing else is not written.
            var watch: GroupWatch = stored.watch ?? GroupWatch()
            watch.reviewedAt = current.reviewedAt
            row.watch = watch
        }
        return row == wanted
    }

    /// If the clock is set back, the gaps move back in memory only.
    private static func matches(_ stored: [Gap], _ wanted: [Gap]) -> Bool {
        stored.count == wanted.count
            && zip(stored, wanted).allSatisfy { $0.begin >= $1.begin && $0.end >= $1.end }
    }
}
