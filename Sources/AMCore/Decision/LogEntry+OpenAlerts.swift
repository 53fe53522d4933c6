/// An alert is *open* if the receiver was paged for it and has got no resolved notification. `stillOpen` has
/// the open alerts that the entry does not list as firing, because they are muted or their incident has ended
/// unreported. Alertmanager's format has no such field.
extension LogEntry {
    private static let openKey = "amserver_open"

    /// The copy of `stillOpen` that peers receive, stored in `receiverValues`. A new node cannot compute
    /// `stillOpen` itself, because it lacks the entries before this one.
    private(set) var publishedOpen: [UInt64] {
        get { self[bound: Self.openKey]?.split(separator: " ").compactMap { UInt64($0, radix: 16) } ?? [] }
        set {
            let words = newValue.map { String($0, radix: 16) }
            self[bound: Self.openKey] = words.isEmpty ? nil : words.joined(separator: " ")
        }
    }

    /// Sets `stillOpen` to the union of `hashes`, which this node knows to be open, and the open alerts that
    /// the entry's author has published.
    /// Scene: `a new node sends the resolved notification that the entry of a peer keeps open`
    /// - Parameter isOwn: Whether this node has written or amended the entry, and so publishes the result.
    mutating func keepOpen(_ hashes: Set<UInt64> = [], isOwn: Bool = false) {
        stillOpen = hashes.union(publishedOpen).sorted()
        if isOwn { publishedOpen = stillOpen }
    }
}

extension OnCall {
    /// Returns the alerts that were open in the previous log entry and that the new `entry` does not list,
    /// for example because they are muted. These alerts stay open.
    ///
    /// This applies only to groups with on-call or an acknowledgement. In other groups the receiver knows
    /// only what its last notification listed, as in Alertmanager.
    /// - Parameter keepsAll: Whether to keep all such alerts, in any group, and even if this node does not
    ///   have them. A node that has just started may lack alerts that its peers have notified.
    func unnamedOpenAlerts(of entry: LogEntry, keepsAll: Bool, _ tables: Tables) -> Set<UInt64> {
        let watched = watches.groups(withKey: entry.key.groupKey)
        guard keepsAll || !watched.isEmpty, let previous = tables.notificationLog[entry.key] else {
            return []
        }
        let unnamed = Set(previous.openAlerts).subtracting(entry.firing).subtracting(entry.resolved)
        guard !keepsAll, !unnamed.isEmpty else { return unnamed }
        return unnamed.intersection(watched.flatMap { tables.groups[$0].alerts.map(tables.hash) })
    }
}
