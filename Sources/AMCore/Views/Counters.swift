package import AMText

/// Everything that the engine counts. The metrics read it from a view.
package struct Counters: Sendable {
    /// An integration of a receiver.
    package struct Target: Sendable, Hashable, Comparable {
        package var integration: String
        package var receiver: String

        package init(integration: String, receiver: String) {
            self.integration = integration
            self.receiver = receiver
        }
        package static func < (a: Target, b: Target) -> Bool {
            (a.integration, a.receiver) < (b.integration, b.receiver)
        }
    }

    /// The counters of each target.
    package struct NotificationCounts: Sendable {
        /// Notifications, each counted once however many attempts it takes.
        package var notifications: UInt64 = 0
        /// Notifications that failed, by reason.
        package var failed: [FailureReason: UInt64] = [:]
        /// Phone calls that nobody answered. They do not count as failed.
        package var unanswered: UInt64 = 0
        /// Attempts, and those that failed.
        package var requests: UInt64 = 0
        package var requestsFailed: UInt64 = 0
        /// Duration of each attempt, in seconds.
        package var latency = Histogram(bounds: [1, 5, 10, 15, 20], isNative: true)
        /// When an attempt last succeeded, or zero if none has since startup.
        package var lastSuccess = Timestamp.zero

        package init() {}

        package mutating func add(_ other: NotificationCounts) {
            notifications += other.notifications
            failed.merge(other.failed, uniquingKeysWith: +)
            unanswered += other.unanswered
            requests += other.requests
            requestsFailed += other.requestsFailed
            latency.add(other.latency)
            lastSuccess = max(lastSuccess, other.lastSuccess)
        }
    }

    /// Why alerts were removed from a flush.
    package enum Suppression: String, Sendable, CaseIterable {
        case silence
        case inhibition
        case muteTimeInterval = "mute_time_interval"
        case activeTimeInterval = "active_time_interval"
    }

    /// Received alerts by status, and alerts that were invalid.
    package var receivedFiring: UInt64 = 0
    package var receivedResolved: UInt64 = 0
    package var invalid: UInt64 = 0
    /// Alerts rejected because of the limit per `alertname`, by that name.
    package var limited: [String: UInt64] = [:]
    /// The sum of `limited` for names that no longer have alerts.
    package var limitedEarlier: UInt64 = 0
    /// The alerts that Alertmanager would have passed to its dispatcher and to its inhibitor, for the metrics
    /// that count them.
    package var dispatched: UInt64 = 0
    package var inhibitorFed: UInt64 = 0
    /// The number of groups; set when a view is taken.
    package var groups = 0
    /// The state of the limit on all alerts; set when a view is taken.
    package var alertLimit = AlertLimitStatus()
    /// The number of expired silences of which only the id is kept; set when a view is taken.
    package var expiredSilenceIDs = 0
    /// Receivers that are no longer configured count together, under the empty name.
    package var notifications: [Target: NotificationCounts] = [:]
    package var suppressed: [Suppression: UInt64] = [:]
    /// Delivered notifications whose reason is an escalation step.
    package var escalations: [EscalationStep.Condition: UInt64] = [:]
    package var silenceQueries: UInt64 = 0
    package var silencesScanned: UInt64 = 0
    package var silenceMaintenance: UInt64 = 0
    package var silenceCompileErrors: UInt64 = 0
    package var logQueries: UInt64 = 0
    package var logQueryMisses: UInt64 = 0
    package var logMaintenance: UInt64 = 0
    /// Turns, and inputs handled by them.
    package var turns: UInt64 = 0
    package var inputs: UInt64 = 0

    package init() {}

    /// The counters that an integration shares with the others of its kind in its receiver.
    subscript(_ id: IntegrationID) -> NotificationCounts {
        get { notifications[Target(integration: id.kind, receiver: id.receiver)] ?? NotificationCounts() }
        _modify {
            yield &notifications[
                Target(integration: id.kind, receiver: id.receiver), default: NotificationCounts()]
        }
    }

    mutating func forgetReceivers(except names: Set<ByteKey>) {
        let removed = notifications.keys.filter {
            !$0.receiver.isEmpty && !names.contains(ByteKey($0.receiver))
        }
        for target in removed.sorted() {
            guard let counts = notifications.removeValue(forKey: target) else { continue }
            notifications[
                Target(integration: target.integration, receiver: ""), default: NotificationCounts()
            ]
            .add(counts)
        }
    }

    mutating func forgetLimitedNames(except isKept: (String) -> Bool) {
        // any order, it is a sum
        limitedEarlier += limited.reduce(0) { $0 + (isKept($1.key) ? 0 : $1.value) }
        // any order, it stays a dictionary
        limited = limited.filter { isKept($0.key) }
    }

    /// Counts a notification, unless an earlier attempt has.
    mutating func count(_ delivery: borrowing Delivery) {
        if delivery.attempts == 0, !delivery.wasLate { self[delivery.id].notifications += 1 }
    }

    mutating func count(_ attempt: Attempt, at now: Timestamp) {
        let id = attempt.integration
        self[id].requests += 1
        self[id].latency.observe(attempt.outcome.seconds)
        switch attempt.outcome.result {
        case .failed: self[id].requestsFailed += 1
        case .delivered:
            self[id].lastSuccess = now
            if let condition = attempt.reason.escalation { escalations[condition, default: 0] += 1 }
        }
    }
}
