package import AMText

/// A notification that waits in the queue of its destination, as a view shows it.
package struct WaitingNotification: Sendable, Hashable {
    package var integration: IntegrationID
    /// Its position in the queue, from 1.
    package var position: Int
    /// The time of the first flush that wanted to send it.
    package var since: Timestamp
}

extension AlertmanagerView {
    /// How long a notification waits before the status warns.
    private static var longWait: GoDuration { .minutes(5) }

    /// Sorted by integration.
    func waitingNotifications(of group: GroupIndex) -> [WaitingNotification] {
        guard let found = groups[group] else { return [] }
        return found.queued.sorted().compactMap { id in
            guard let index = queues.index(of: id), let item = queues[found.itemID(id, in: group)] else {
                return nil
            }
            return WaitingNotification(
                integration: id, position: queues.all[index].items.count(before: item.rank) + 1,
                since: item.delivery.firstFlushedAt ?? takenAt.wall)
        }
    }

    /// The number of queued notifications for each kind of integration that has a queue. Sorted by kind.
    package var waitingCounts: [(kind: String, count: Int)] {
        Dictionary(queues.all.map { ($0.key.destination.kind, $0.items.count) }, uniquingKeysWith: +)
            .map { (kind: $0.key, count: $0.value) }.sorted { $0.kind < $1.kind }
    }

    /// One warning for each queue in which a notification has waited longer than `longWait`.
    package func waitingWarnings(at now: Timestamp) -> [String] {
        queues.all.compactMap { queue in
            let late = queue.items.all.first {
                now - ($0.delivery.firstFlushedAt ?? now) > Self.longWait
            }
            let pace: String =
                queue.policy.pacesAll ? "for its pause of \(queue.interval)" : "for the service's rate limit"
            let cause = queue.health.failingSince == nil ? pace : "because attempts fail"
            return late.map {
                "notifications to \($0.delivery.id.name) have waited more than "
                    + "\(Self.longWait.prometheusText) \(cause)"
            }
        }
    }
}
