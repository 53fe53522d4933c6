/// `stillOpen` has the alerts for which a receiver was paged and has got no resolved notification, although
/// the entry does not list them as firing: they are muted, or their incident has ended unreported.
/// Alertmanager's format has no such field.
extension LogEntry {
    private static let openKey = "amserver_open"

    /// The gossiped copy of `stillOpen`, which travels among the receiver's values. A new node cannot compute
    /// it, because it lacks the entries before this one.
    private(set) var publishedOpen: [UInt64] {
        get { self[bound: Self.openKey]?.split(separator: " ").compactMap { UInt64($0, radix: 16) } ?? [] }
        set {
            let words = newValue.map { String($0, radix: 16) }
            self[bound: Self.openKey] = words.isEmpty ? nil : words.joined(separator: " ")
        }
    }

    /// Sets `stillOpen` to the alerts that this node knows to be open, and those that the entry's author has
    /// published.
    /// Scene: `a new node sends the resolved notification that the entry of a peer keeps open`
    /// - Parameter isOwn: Whether this node has written or amended the entry, and so publishes the result.
    mutating func keepOpen(_ hashes: Set<UInt64> = [], isOwn: Bool = false) {
        stillOpen = hashes.union(publishedOpen).sorted()
        if isOwn { publishedOpen = stillOpen }
    }
}

extension OnCall {
    /// The alerts that stay open although a new entry does not name them, such as muted ones, in a group with on-call
    /// or an acknowledgement.
    /// In other groups the receiver knows only what its last notification listed, as in Alertmanager.
    /// - Parameter keepsAll: Whether all of them stay open, in any group, because a node that has just started may
    ///   lack alerts that its peers have notified.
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
