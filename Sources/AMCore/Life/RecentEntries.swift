internal import AMText

/// Keeps the log entries of groups for peers that are away. A node that stopped before the first flush of an alert
/// notifies of it within an hour, unless an entry shows that somebody has. Two repeat intervals, after which
/// entries expire, may be shorter than that.
struct RecentEntries {
    private let life: GoDuration
    private let now: Timestamp
    private let limits: Limits

    init(_ options: EngineOptions, at now: Timestamp) {
        (self.now, limits) = (now, options.limits)
        life = min(options.retention, limits.longestUnconfirmed)
    }

    func contains(_ entry: LogEntry) -> Bool { now < entry.timestamp + life && entry.key.isOfGroup }

    /// Extends those that a peer would refuse as expired.
    func extend(_ entries: inout [LogEntry]) {
        for i in entries.indices where entries[i].expiresAt < now + limits.clockSkew && contains(entries[i]) {
            entries[i].expiresAt = max(entries[i].expiresAt, entries[i].timestamp + life)
        }
    }
}

extension Alertmanager {
    /// nil: no peer relies on this node's log.
    var recentEntries: RecentEntries? {
        cluster == nil || shadow != nil ? nil : RecentEntries(options, at: now.wall)
    }
}
