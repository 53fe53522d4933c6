/// What a log entry says about the alerts of its group, as `Decision` has decided it.
///
/// An open alert that the message omits, for example because it is muted, stays open only in a watched group.
/// In other groups the receiver knows only what its last notification listed, as in Alertmanager. `unseen`
/// and `keepsAllOpen` are the exceptions.
struct NextEntry: Sendable {
    /// The hashes of the message's alerts.
    var firing: [UInt64] = []
    var resolved: [UInt64] = []
    /// See `LogEntry.unseen`.
    var unseen: Set<UInt64> = []
    /// Whether all omitted open alerts stay open. Just after a gap, a node may lack alerts that its peers
    /// have notified.
    var keepsAllOpen = false
    /// The resolutions that stay withheld after the message.
    var withheld = Withheld()
    /// See `LogEntry.precedesPage`.
    var precedesPage = false

    /// Sets the alerts of an entry that this node writes.
    /// - Parameters:
    ///   - previous: The entry to replace. A peer may have written it during the attempt.
    ///   - watched: The watched groups with the entry's key.
    func apply(
        to entry: inout LogEntry, replacing previous: LogEntry?, watched: [GroupIndex], _ tables: Tables
    ) {
        (entry.firing, entry.resolved) = (firing, resolved)
        (entry.unseen, entry.withheld, entry.precedesPage) = (unseen.sorted(), withheld, precedesPage)
        entry.keepOpen(unseen.union(stillOpen(after: previous, watched: watched, tables)), isOwn: true)
    }

    /// Computes the still open alerts of a peer's log entry. Normally they are those that the peer has
    /// published, plus those that stay open from this node's previous entry.
    ///
    /// If the peer wrote the entry while this node was down or paused, the previous entry may be out of date,
    /// and is ignored. That requires an entry with a `reason`, because others may lack the peer's list.
    static func complete(ofPeer entry: inout LogEntry, watched: [GroupIndex], _ tables: Tables) {
        let countsAlone = tables.gapTracker.wasAway(at: entry.timestamp) && entry.reason != nil
        let previous = countsAlone ? nil : tables.notificationLog[entry.key]
        let next = NextEntry(firing: entry.firing, resolved: entry.resolved)
        entry.keepOpen(next.stillOpen(after: previous, watched: watched, tables))
    }

    private func stillOpen(after previous: LogEntry?, watched: [GroupIndex], _ tables: Tables) -> Set<UInt64>
    {
        guard keepsAllOpen || !watched.isEmpty, let previous else { return [] }
        let omitted = Set(previous.openAlerts).subtracting(firing).subtracting(resolved)
        guard !keepsAllOpen, !omitted.isEmpty else { return omitted }
        return omitted.intersection(watched.flatMap { tables.groups[$0].alerts.map(tables.hash) })
    }
}
