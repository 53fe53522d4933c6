internal import AMText

/// Keeps the log entries of groups for an hour even if they have expired, so that a peer that is down gets
/// them when it returns.
///
/// Example: a peer stops just before the first flush of an alert. This node pages, and later sends the
/// resolved notification. If the peer returns within an hour and does not get this node's entry, it assumes
/// that the page is still due. But entries normally expire after two repeat intervals, which may be sooner.
struct RecentEntries {
    private let keptFor: GoDuration
    private let now: Timestamp
    private let limits: Limits

    init(_ options: EngineOptions, at now: Timestamp) {
        (self.now, limits) = (now, options.limits)
        keptFor = min(options.retention, limits.maxUnconfirmedTime)
    }

    /// Whether an entry stays in the log even if it has expired.
    /// Scene: `the log tells a node that has never flushed of the end, however short the repeat interval`
    func contains(_ entry: LogEntry) -> Bool { now < entry.timestamp + keptFor && entry.key.isOfGroup }

    /// Gives the copies for a peer a later expiry, because no node accepts an entry that has expired.
    /// Scene: `the log tells a node that has never flushed of the end, however short the repeat interval`
    func extend(_ entries: inout [LogEntry]) {
        for i in entries.indices where entries[i].expiresAt < now + limits.clockSkew && contains(entries[i]) {
            entries[i].expiresAt = max(entries[i].expiresAt, entries[i].timestamp + keptFor)
        }
    }
}

extension Alertmanager {
    /// Nil if no peer relies on this node's log, so entries expire as in Alertmanager.
    /// Scene: `a single node forgets a log entry after two repeat intervals`
    var recentEntries: RecentEntries? {
        cluster == nil || shadow != nil ? nil : RecentEntries(options, at: now.wall)
    }
}
