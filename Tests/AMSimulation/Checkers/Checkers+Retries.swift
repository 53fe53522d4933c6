internal import AMCore
internal import AMText

/// An integration decides for itself: when one decides afresh, for its queue or after a slow attempt, the
/// others keep their alerts and deadlines.
extension Checkers {
    /// What the retries of one machine are compared with.
    struct RetryRecord: Sendable {
        /// The latest attempt for each integration and group.
        var attempts: [GroupReceiver: (life: Int, notification: Notification)] = [:]
        /// When the timer of each group is due, by the group's number.
        var timers: [UInt64: Timestamp] = [:]
        /// The times of the turns that may have flushed a group for all its integrations. Only such a flush
        /// sets the group's timer.
        var flushTimes: Set<Timestamp> = []

        mutating func watch(_ changes: [Change], at now: Timestamp) {
            for change in changes {
                switch change {
                case .group(let row):
                    if timers.updateValue(row.dueAt, forKey: row.number) != row.dueAt {
                        flushTimes.insert(now)
                    }
                // While the journal cannot write, a turn shows no groups.
                case .startOver: flushTimes.insert(now)
                default: break
                }
            }
        }
    }

    /// Checks that a retry belongs to the flush of the failed attempt, unless the whole group was flushed since.
    /// - Parameter hasPeers: Whether another node may have handled an alert meanwhile.
    mutating func checkRetry(
        _ retry: Notification, from process: ProcessID, at second: Double, hasPeers: Bool
    ) {
        // A queue builds each attempt afresh, and an acknowledgement renews the flush of its group.
        guard retry.integration.pause == .zero, !isOnCallRun else { return }
        let target = GroupReceiver(
            receiver: retry.receiver, integration: retry.integration.index, groupKey: retry.groupKey)
        let last = machines[process.machine].retries.attempts.updateValue(
            (process.life, retry), forKey: target)
        guard let (life, failed) = last, life == process.life, retry.attempt == failed.attempt + 1,
            retry.flushedAt == failed.flushedAt
                || !machines[process.machine].retries.flushTimes.contains(retry.flushedAt)
        else { return }
        let description = "at \(second) by \(process.machine): \(retry.receiver) \(retry.groupKey)"
        if retry.flushedAt != failed.flushedAt || retry.deadline != failed.deadline {
            fault("a retry lost its flush \(description)")
        }
        let firing = Set(retry.alerts.filter { !$0.isResolved }.map(\.fingerprint))
        if !hasPeers, failed.alerts.contains(where: { $0.isNew && !firing.contains($0.fingerprint) }) {
            fault("a retry lost a page \(description)")
        }
    }
}
