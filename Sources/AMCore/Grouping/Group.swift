package import AMText

/// The state of an alert at its group's last flush; feeds the metric `alertmanager_alerts`.
package enum GroupedAlertState: UInt8, Sendable {
    case unprocessed = 0
    case active = 1
    case suppressed = 2
}

/// Alerts of one route that share their notifications.
package struct Group: Sendable {
    /// Increases and is never reused; identifies the group in the journal.
    package var number: UInt64
    /// Position of its route in the `RouteTable`.
    package var route: Int
    /// The labels it groups by, with their values.
    package var labels: LabelRun
    /// Slots of its alerts. In the order of insertion.
    package var alerts: ContiguousArray<AlertSlot>
    /// One for each of `alerts`.
    package var states: ContiguousArray<GroupedAlertState>
    /// When its timer fires next.
    package var dueAt: SteadyTime
    package var dueWall: Timestamp
    package var wasFlushed: Bool
    /// The flush that runs now for all integrations.
    package var flush: UInt64?
    /// The flushes that run now for one integration each. They are newer than `flush`.
    var partialFlushes: [UInt64] = []
    /// Whether the timer fired again while a flush was running.
    package var isOverdue: Bool
    /// Whether its last flush failed.
    package var hasFailed = false
    /// Whether the next posted alert restarts the timer as for a new group. Alertmanager would not have this
    /// group, for example after a restart, and would create it for that alert.
    var awaitsFirstPost = false
    /// When the wait of a restarted timer (`firstWait`) ends. The group is flushed then, even if the timer
    /// from before the restart has caused a flush shortly before.
    var firstWaitEnd = SteadyTime(nanoseconds: .min)
    /// When its last flush began, if that had expired alerts, and otherwise zero. Alertmanager would have removed
    /// these alerts then.
    var expiriesSeenAt = Timestamp.zero
    /// The `startsAt` with which expired alerts were posted again since the last flush. The stored alert may keep its
    /// earlier one.
    var returns: [AlertSlot: Timestamp] = [:]
    /// When the group was created, or zero if it was restored from the journal.
    var createdAt = Timestamp.zero
    /// The integrations in whose queues it waits. Without duplicates.
    package var queued: [IntegrationID] = []
    /// Distinguishes the current timer from those that it replaced in the queue.
    package var timer: UInt32
    /// The hash of the group key. It may be 0 until the first flush. While the group exists, notification log
    /// entries with this hash are kept even after their expiry.
    package var keyHash: UInt64 = 0
    /// The hash of the group's row in the journal, or 0 if unknown.
    var writtenHash = 0
    /// Integrations with `send_resolved` that may have missed a firing notification. They must report
    /// resolved alerts even if they never reported them as firing. An integration is listed while its firing
    /// notification waits in a queue. With `notify_missed`, it is also listed from a failure until its next
    /// success. Without duplicates.
    package var missed: [IntegrationID] = []
    /// The integrations with a failed attempt that still reached some recipients. The notification log does
    /// not record such an attempt, so these recipients know more than the log says. The value is the
    /// timestamp of the log entry at that time, or zero if there was none. A newer log entry makes the
    /// element obsolete.
    var partlyNotified: [LogKey: Timestamp] = [:]
    /// At most one for each integration.
    var withheldFailures: [WithheldFailure] = []
    /// The last results of its integrations. Without duplicates.
    package var lastNotifications: [LastNotification] = []

    /// All running flushes, oldest first.
    var flushes: [UInt64] { flush.map { [$0] + partialFlushes } ?? partialFlushes }
    var isFlushing: Bool { flush != nil || !partialFlushes.isEmpty }
    /// Whether it has no alert and no flush left, and can be dropped.
    var isSpent: Bool { alerts.isEmpty && !isFlushing }

    mutating func forgetFlush(_ number: UInt64) {
        if flush == number { flush = nil } else { partialFlushes.removeAll { $0 == number } }
    }
}
