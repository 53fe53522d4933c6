internal import AMText

/// An integration whose last attempt for at least one group has failed.
package struct FailingIntegration: Sendable {
    package var receiver: String
    /// The integration's kind, and its index among those of its kind in the receiver.
    package var kind: String
    package var index: Int
    /// The latest failure among the groups, with the earliest `since`.
    package var failure: LastNotification.Failure
    package var groupCount = 0
}

extension AlertmanagerView {
    /// Shape: sorted by receiver, kind and index.
    package func failingIntegrations() -> [FailingIntegration] {
        var byIntegration: [String: FailingIntegration] = [:]
        for index in 0..<groups.count {
            guard groups[index]?.lastNotifications.contains(where: { $0.failure != nil }) == true,
                let group = groups[index]
            else { continue }
            for last in group.lastNotifications {
                let receiver = routes.entries[group.route].recipient(named: last.receiver)
                // A reload may have removed the integration.
                let exists = receiver.integrations.contains { last.isOf($0, receiver) }
                guard exists, let failure = last.failure else { continue }
                let first = FailingIntegration(
                    receiver: receiver.name, kind: last.kind, index: last.index, failure: failure)
                byIntegration[first.key, default: first].add(failure)
            }
        }
        return byIntegration.values.sorted {
            ($0.receiver, $0.kind, $0.index) < ($1.receiver, $1.kind, $1.index)
        }
    }
}

extension FailingIntegration {
    package var key: String { "\(receiver)/\(kind)[\(index)]" }

    fileprivate mutating func add(_ other: LastNotification.Failure) {
        let since = min(failure.since, other.since)
        if other.at > failure.at { failure = other }
        failure.since = since
        groupCount += 1
    }
}
