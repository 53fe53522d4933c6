internal import AMText

/// The notifications that this node sent most recently. They show whether another node sent the same one at
/// the same time.
struct RecentNotifications: Sendable {
    struct Entry: Sendable {
        var key: LogKey
        var group: GroupIndex
        var groupNumber: UInt64
        var sentAt: SteadyTime
        /// The timestamp in the notification log.
        var timestamp: Timestamp
    }
    /// In chronological order.
    private var order: [Entry] = []
    private var latest: [LogKey: Entry] = [:]

    /// Adds a notification, and forgets those older than `span`.
    mutating func add(_ entry: Entry, keeping span: GoDuration) {
        let outdated = order.prefix { $0.sentAt + span < entry.sentAt }
        for old in outdated where latest[old.key]?.sentAt == old.sentAt { latest[old.key] = nil }
        order.removeFirst(outdated.count)
        order.append(entry)
        latest[entry.key] = entry
    }

    /// Whether a log entry belongs to one of these notifications.
    func contains(_ entry: LogEntry) -> Bool { latest[entry.key]?.timestamp == entry.timestamp }

    /// Removes and returns this node's notification that duplicates a peer's: it has the same key as `other`,
    /// and was sent within `span` of it.
    mutating func removeEntry(crossing other: LogEntry, within span: GoDuration) -> Entry? {
        guard let own = latest[other.key], own.timestamp != other.timestamp,
            own.timestamp < other.timestamp + span, other.timestamp < own.timestamp + span
        else { return nil }
        latest[other.key] = nil
        return own
    }
}

/// Two notifications *cross* if two nodes send the same one at the same time, so that neither sees the
/// other's log entry. This happens if a node's timer for the group is early by exactly the time that it waits
/// for the nodes before it. The offset between the timers is constant, so every notification of the group
/// would be duplicated. Therefore all nodes but the first move their timers after a crossing.
extension Alertmanager {
    /// Remembers a notification that was just written to the log.
    /// - Parameter replaced: The previous log entry.
    mutating func addRecentNotification(_ entry: LogEntry, _ flush: borrowing Flush, replaced: LogEntry?) {
        guard let position, position > 0 else { return }
        let isOwn = replaced.map { recentNotifications.contains($0) } ?? true
        recentNotifications.add(
            RecentNotifications.Entry(
                key: entry.key, group: flush.group, groupNumber: flush.groupNumber, sentAt: now.steady,
                timestamp: entry.timestamp), keeping: options.limits.crossing)
        if let replaced, !isOwn { checkCrossing(replaced) }
    }

    /// Handles a log entry of another node. If this node sent the same notification at the same time, it
    /// delays the group's next flush, so that this does not happen again.
    mutating func checkCrossing(_ entry: LogEntry) {
        let limit = options.limits.crossing
        guard let position, position > 0,
            let own = recentNotifications.removeEntry(crossing: entry, within: limit),
            let group = tables.groups.slots[own.group], group.number == own.groupNumber,
            group.dueAt > now.steady
        else { return }
        schedule(own.group, in: group.dueAt - now.steady + limit * Int64(position))
    }
}
