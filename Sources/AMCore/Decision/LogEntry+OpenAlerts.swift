/// An alert is *open* if the receiver was paged for it and has got no resolved notification. `stillOpen` has
/// the open alerts that the entry does not list as firing, because they are muted or their incident has ended
/// unreported. Alertmanager's format has no such field.
extension LogEntry {
    private static let openKey = "amserver_open"
    private static let unseenKey = "amserver_unseen"

    /// The copy of `stillOpen` that peers receive, stored in `receiverValues`. A new node cannot compute
    /// `stillOpen` itself, because it lacks the entries before this one.
    private(set) var publishedOpen: [UInt64] {
        get { self[hashes: Self.openKey] }
        set { self[hashes: Self.openKey] = newValue }
    }

    /// The still open alerts that the entry's author lacked, because it had started without a journal. A peer
    /// may have them as unconfirmed.
    var unseen: [UInt64] {
        get { self[hashes: Self.unseenKey] }
        set { self[hashes: Self.unseenKey] = newValue }
    }

    /// Whether the receiver has the group as firing. Alertmanager has no `stillOpen`, and keeps such alerts in the
    /// entry as firing, unless the notification has resolved the group.
    var isIncidentOpen: Bool { !firing.isEmpty || !stillOpen.isEmpty && reason != .allAlertsResolved }

    subscript(hashes key: String) -> [UInt64] {
        get { self[bound: key]?.split(separator: " ").compactMap { UInt64($0, radix: 16) } ?? [] }
        set {
            let hashes = newValue.map { String($0, radix: 16) }
            self[bound: key] = hashes.isEmpty ? nil : hashes.joined(separator: " ")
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
