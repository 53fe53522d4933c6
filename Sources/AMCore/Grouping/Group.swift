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
    /// The flush that runs now.
    package var flush: UInt64?
    /// Whether the timer fired again while a flush was running.
    package var isOverdue: Bool
    /// Whether its last flush failed.
    package var hasFailed = false
    /// Whether the next post restarts its timer, because Alertmanager would make a new group for it.
    var awaitsFirstPost = false
    /// When the `group_wait` of a restarted timer ends. The group is flushed then, even if its restored timer
    /// has just flushed it.
    var firstWaitEnd = SteadyTime(nanoseconds: .min)
    /// Zero if the group was restored from the journal.
    var createdAt = Timestamp.zero
    /// The integrations in whose queues it waits. Without duplicates.
    package var queued: [IntegrationID] = []
    /// Distinguishes the current timer from those that it replaced in the queue.
    package var timer: UInt32
    /// The hash of its key, set at its first flush. The notification log keeps the entries of existing
    /// groups.
    package var keyHash: UInt64 = 0
    /// The hash of the group's row in the journal, or 0 if unknown.
    var writtenHash = 0
    /// Integrations that must report resolved alerts that they never reported as firing: those with
    /// `notifyMissed` that failed and have sent nothing since, and those whose notification waits in a queue.
    /// Without duplicates.
    package var missed: [IntegrationID] = []
    /// The integrations whose failed attempts reached some recipients, each with the timestamp of its log
    /// entry at that time, or zero if it had none. Until there is a newer entry, the log does not say what
    /// they know.
    var partlyNotified: [LogKey: Timestamp] = [:]
    /// The last results of its integrations. Without duplicates.
    package var lastNotifications: [LastNotification] = []
}
