import AMText

/// The entries of the notification log for some groups of a view. A view has no index of the log, so they are
/// found in one pass.
package struct GroupLogEntries: Sendable {
    private let view: AlertmanagerView
    /// By the hash of the group key.
    private let entries: [UInt64: [LogEntry]]

    package init(of groups: some Sequence<GroupIndex>, in view: AlertmanagerView) {
        self.view = view
        let keys = Set(groups).compactMap { view.groups[$0] }.map(view.key)
        entries = view.logEntries(ofGroups: Set(keys.map { TextHash.of($0) }))
    }

    subscript(group: Group) -> [LogEntry] { entries[TextHash.of(view.key(of: group))] ?? [] }

    /// Returns the group with the notifications in which peers have reported one of its alerts as firing. The
    /// group itself records them only after this node has waited for its position.
    package func addingPeerNotifications(of slot: AlertSlot, to group: Group) -> Group {
        guard view.cluster != nil, let alert = view.alerts[slot] else { return group }
        let hash = AlertHash.hash(of: alert.labels, view.labels)
        let listing = self[group].filter { $0.firing.contains(hash) }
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
