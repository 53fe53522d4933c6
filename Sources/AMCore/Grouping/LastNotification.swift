package import AMText

/// The last results of one integration for a group. They show why a notification was sent or not. Shape: in
/// memory only; after a start it holds what the notification log says.
package struct LastNotification: Sendable, Hashable {
    /// A notification that arrived.
    package struct Success: Sendable, Hashable {
        package var at: Timestamp
        /// Why it was sent; nil: it is known only from a log entry without a reason.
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
        /// The first of the attempts that have failed in a row.
        package var since: Timestamp
    }

    /// The integration's receiver; it is a member or a step's if the route has such.
    package var receiver: String
    /// The integration's kind, and its index among those of its kind in the receiver.
    package var kind: String
    package var index: Int
    /// The last notification; nil: none for this group yet.
    package var success: Success?
    /// The last attempt, if it failed.
    package var failure: Failure?

    /// Whether it belongs to an integration.
    package func isOf(_ integration: IntegrationRef, _ receiver: Receiver) -> Bool {
        kind == integration.kind && index == integration.index && self.receiver.sameBytes(as: receiver.name)
    }
}

extension Alertmanager {
    /// Records a notification that arrived.
    mutating func noteNotified(_ flush: borrowing Flush, _ cursor: Int) {
        let sendsResolved = flush.cursors[cursor].integration.sendResolved
        var success = LastNotification.Success(
            at: now.wall, reason: flush.cursors[cursor].reason, firing: 0, resolved: 0)
        let alerts = flush.alerts(of: cursor)
        for i in flush.positions(of: cursor) {
            if !alerts[i].isResolved {
                success.firing += 1
            } else if sendsResolved {
                success.resolved += 1
            }
        }
        groups[flush.group].note(flush.cursors[cursor]) { last in
            last.success = success
            last.failure = nil
        }
        noteForEscalation(flush, cursor, hasFailed: false)
    }

    /// Records the notification of a log entry if it is newer than the last known one: a peer sent it.
    mutating func noteLogged(_ entry: LogEntry, _ flush: borrowing Flush, _ cursor: Int) {
        guard let success = LastNotification.Success(entry, of: flush.cursors[cursor].integration) else {
            return
        }
        groups[flush.group].note(flush.cursors[cursor]) { last in
            if last.success?.at ?? .zero < success.at { last.success = success }
            if let failure = last.failure, failure.at < success.at { last.failure = nil }
        }
    }

    /// Limit: how much of a failure's text is kept. Unit: characters.
    private static var failureLength: Int { 500 }

    /// Records an attempt that failed.
    mutating func noteFailed(_ flush: borrowing Flush, _ cursor: Int, _ text: String) {
        let (at, text) = (now.wall, String(text.prefix(Self.failureLength)))
        groups[flush.group].note(flush.cursors[cursor]) {
            $0.failure = LastNotification.Failure(at: at, text: text, since: $0.failure?.since ?? at)
        }
        noteForEscalation(flush, cursor, hasFailed: true)
    }
}

extension NotificationLog {
    /// What the notification log says of a group.
    func lastNotifications(of key: String, to receivers: [Receiver]) -> [LastNotification] {
        var found: [LastNotification] = []
        for receiver in receivers {
            for integration in receiver.integrations {
                guard let entry = self[LogKey(key, receiver, integration)],
                    let success = LastNotification.Success(entry, of: integration)
                else { continue }
                found.append(
                    LastNotification(
                        receiver: receiver.name, kind: integration.kind, index: integration.index,
                        success: success))
            }
        }
        return found
    }
}

extension LastNotification.Success {
    /// nil: the entry only notes an end that the integration does not report.
    fileprivate init?(_ entry: LogEntry, of integration: IntegrationRef) {
        let resolved = integration.sendResolved ? entry.resolved.count : 0
        guard entry.firing.count + resolved > 0 else { return nil }
        self.init(at: entry.timestamp, reason: entry.reason, firing: entry.firing.count, resolved: resolved)
    }
}

extension Group {
    fileprivate mutating func note(_ cursor: Flush.Cursor, _ change: (inout LastNotification) -> Void) {
        let integration = cursor.integration
        if let at = lastNotifications.firstIndex(where: { $0.isOf(integration, cursor.receiver) }) {
            change(&lastNotifications[at])
        } else {
            var last = LastNotification(
                receiver: cursor.receiver.name, kind: integration.kind, index: integration.index)
            change(&last)
            lastNotifications.append(last)
        }
    }
}
