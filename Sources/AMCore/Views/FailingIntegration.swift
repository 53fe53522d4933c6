internal import AMText

/// An integration whose last attempt for at least one group has failed, or from which this node is cut off
/// (`LocalFailures`). A phone call that nobody answered does not count as a failure.
package struct FailingIntegration: Sendable {
    package var id: IntegrationID
    /// The latest failure among the groups. Its `since` is the earliest of all their failures.
    package var failure: LastNotification.Failure
    /// The groups that still have a failure. A peer's delivery ends it.
    package var groupCount = 0
    package var isDeliveredByPeer = false

    fileprivate mutating func add(_ other: LastNotification.Failure) {
        let since = min(failure.since, other.since)
        if other.at > failure.at { failure = other }
        failure.since = since
        groupCount += 1
    }
}

extension AlertmanagerView {
    /// Sorted by receiver, kind and index.
    package func failingIntegrations() -> [FailingIntegration] {
        var failing: [IntegrationID: FailingIntegration] = [:]
        for index in groups.indices {
            guard groups[index]?.lastNotifications.contains(where: { $0.failure != nil }) == true,
                let group = groups[index]
            else { continue }
            for last in group.lastNotifications {
                let id = last.integration
                guard let failure = last.failure, !failure.isUnanswered,
                    routes.entries[group.route].recipient(named: id.receiver).integration(id) != nil
                else { continue }
                failing[id, default: FailingIntegration(id: id, failure: failure)].add(failure)
            }
        }
        // any order, they are sorted below
        for (id, failure) in localFailures.deliveredByPeers(at: takenAt.wall) {
            var integration = failing[id] ?? FailingIntegration(id: id, failure: failure)
            integration.failure.since = min(integration.failure.since, failure.since)
            integration.isDeliveredByPeer = true
            failing[id] = integration
        }
        return failing.values.sorted { $0.id < $1.id }
    }
}
