import AMText

/// The entries of the notification log for some groups of a view. A view has no index of the log, so they are
/// found in one pass.
package struct GroupLogEntries: Sendable {
    private let view: AlertmanagerView
    /// By the hash of the group key.
    private let entries: [UInt64: [LogEntry]]
    /// The firing alerts of the long entries, so that explaining each alert of a group does not scan them.
    private var firing: [LogKey: Set<UInt64>] = [:]

    private static let maxScannedAlerts: Int = 64

    package init(of groups: some Sequence<GroupIndex>, in view: AlertmanagerView) {
        self.view = view
        let keys = Set(groups).compactMap { view.groups[$0] }.map(view.key)
        entries = view.logEntries(ofGroups: Set(keys.map { TextHash.of($0) }))
        // any order, they end up in a dictionary
        for entry in entries.values.joined() where entry.firing.count > Self.maxScannedAlerts {
            firing[entry.key] = Set(entry.firing)
        }
    }

    subscript(group: Group) -> [LogEntry] { entries[TextHash.of(view.key(of: group))] ?? [] }

    /// The entries of a group that list an alert as firing.
    func listing(_ alert: Alert, in group: Group) -> [LogEntry] {
        let hash = AlertHash.hash(of: alert.labels, view.labels)
        return self[group].filter { firing[$0.key]?.contains(hash) ?? $0.firing.contains(hash) }
    }

    /// Returns the group with the notifications in which peers have reported one of its alerts as firing. The
    /// group itself records them only after this node has waited for its position.
    /// - Parameter listing: The entries that list the alert.
    func addingPeerNotifications(_ listing: [LogEntry], to group: Group) -> Group {
        guard view.cluster != nil else { return group }
        var updated = group
        for receiver in view.routes.entries[group.route].recipients {
            for integration in receiver.integrations {
                let id = IntegrationID(integration, of: receiver)
                guard let entry = listing.first(where: { $0.key.integrationID == id }) else { continue }
                _ = updated.updateLastSuccess(from: entry, of: integration)
            }
        }
        return updated
    }
}
