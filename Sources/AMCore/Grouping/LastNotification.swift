package import AMText

/// The last results of one integration for a group, which show why a notification was sent or not. They are
/// kept in memory only, and rebuilt from the notification log after a restart.
package struct LastNotification: Sendable, Hashable {
    /// A notification that arrived.
    package struct Success: Sendable, Hashable {
        package var at: Timestamp
        /// Why it was sent, or nil if it is known only from a log entry without a reason.
        package var reason: NotifyReason?
        /// How many firing alerts it reported.
        package var firing: Int
        /// How many resolved alerts it reported.
        package var resolved: Int
    }

    /// An attempt that failed.
    package struct Failure: Sendable, Hashable {
        package var at: Timestamp
        package var text: String
        /// When the first of the consecutive failed attempts was made.
        package var since: Timestamp
        /// Whether it is a phone call that nobody answered, which is not a malfunction.
        package var isUnanswered = false
    }

    /// The integration. It may belong to an on-call participant or an escalation step of the route.
    package var integration: IntegrationID
    /// The last successful notification for this group, if any.
    package var success: Success?
    /// The last attempt, if it failed.
    package var failure: Failure?
}

/// A group remembers how its notifications ended.
extension Group {
    /// The maximum length of a stored error message, in characters.
    static var failureLength: Int { 500 }

    mutating func setLastSuccess(of flush: borrowing Flush, _ i: Int, at now: Timestamp) {
        // A notice that says that the alerts were silenced only clears the failure. It is not recorded as the
        // last success, because `repeat_interval` does not count from it.
        guard flush.deliveries[i].reason != .silenced else {
            return change(flush.deliveries[i].id) { $0.failure = nil }
        }
        let sendsResolved = flush.deliveries[i].integration.sendResolved
        var success = LastNotification.Success(
            at: now, reason: flush.deliveries[i].reason, firing: 0, resolved: 0)
        let reported = flush.alerts(of: i)
        for position in flush.positions(of: i) {
            if !reported[position].isResolved {
                success.firing += 1
            } else if sendsResolved {
                success.resolved += 1
            }
        }
        change(flush.deliveries[i].id) { ($0.success, $0.failure) = (success, nil) }
    }

    /// Records the notification of a log entry if it is newer than the last known one: a peer sent it.
    /// - Returns: The time of this node's failure that it supersedes, or nil if there is none.
    mutating func updateLastSuccess(from entry: LogEntry, of integration: IntegrationRef) -> Timestamp? {
        guard let success = LastNotification.Success(entry, of: integration) else { return nil }
        var failedAt: Timestamp?
        change(entry.key.integrationID) { last in
            if last.success?.at ?? .zero < success.at { last.success = success }
            if let failure = last.failure, failure.at < success.at {
                (last.failure, failedAt) = (nil, failure.at)
            }
        }
        return failedAt
    }

    mutating func setLastFailure(
        of integration: IntegrationID, _ text: String, at now: Timestamp, isUnanswered: Bool = false
    ) {
        let text = String(text.prefix(Self.failureLength))
        change(integration) {
            let since = $0.failure?.isUnanswered == isUnanswered ? $0.failure?.since : nil
            $0.failure = LastNotification.Failure(
                at: now, text: text, since: since ?? now, isUnanswered: isUnanswered)
        }
    }

    mutating func clearLastFailure(of integration: IntegrationID) { change(integration) { $0.failure = nil } }

    /// Call when a delivery has failed. If it had firing alerts and the integration has `notify_missed` and
    /// `send_resolved`, adds the integration to `missed`, so that it later reports these alerts as resolved.
    /// A former recipient (`Role.former`) is skipped, because it is only sent resolutions.
    mutating func markMissed(of flush: Flush, _ i: Int) {
        let delivery = flush.deliveries[i]
        guard delivery.integration.notifyMissed, delivery.integration.sendResolved, delivery.role != .former,
            !missed.contains(delivery.id), !flush.hashes(i, resolved: false).isEmpty
        else { return }
        missed.append(delivery.id)
    }

    /// Sets whether an integration must report resolved alerts even if it never reported them as firing.
    mutating func setMissed(_ hasMissed: Bool, by integration: IntegrationID) {
        missed.removeAll { $0 == integration }
        if hasMissed { missed.append(integration) }
    }

    private mutating func change(_ integration: IntegrationID, _ change: (inout LastNotification) -> Void) {
        if let index = lastNotifications.firstIndex(where: { $0.integration == integration }) {
            change(&lastNotifications[index])
        } else {
            var last = LastNotification(integration: integration)
            change(&last)
            lastNotifications.append(last)
        }
    }
}

extension NotificationLog {
    /// Rebuilds a group's last successful notifications from its log entries.
    func lastNotifications(of key: String, to receivers: [Receiver]) -> [LastNotification] {
        var found: [LastNotification] = []
        for receiver in receivers {
            for integration in receiver.integrations {
                let id = IntegrationID(integration, of: receiver)
                guard let entry = self[LogKey(key, id)],
                    let success = LastNotification.Success(entry, of: integration)
                else { continue }
                found.append(LastNotification(integration: id, success: success))
            }
        }
        return found
    }
}

extension LastNotification.Success {
    /// Returns nil if the entry only records resolutions that the integration does not report.
    init?(_ entry: LogEntry, of integration: IntegrationRef) {
        let resolved = integration.sendResolved ? entry.resolved.count : 0
        guard entry.firing.count + resolved > 0 else { return nil }
        self.init(at: entry.timestamp, reason: entry.reason, firing: entry.firing.count, resolved: resolved)
    }
}
