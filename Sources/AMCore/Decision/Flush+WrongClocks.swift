internal import AMText

/// When a flush sees a resolved alert, it changes (amends) log entries so that they no longer list the alert
/// as firing. It may amend only the entries that are older than the flush. These functions find out which
/// entries are older, even if a clock is wrong.
extension Flush {
    /// Call when the flush begins. Records the entries that a wrong clock has dated in the future: they exist
    /// already, so they are older than the flush. If they were not amended, no new incident would page until
    /// their date.
    /// Scene: `the next incident pages although a wrong clock has dated the last page ahead`
    mutating func findPostdatedEntries(_ tables: Tables) {
        guard snapshot.contains(where: \.isResolved) else { return }
        for entry in tables.logEntries(of: groupKey, tables.route(of: group))
        where entry.timestamp - startedAt.wall > ClusterTime.jitter {
            postdatedEntries[entry.key] = entry.timestamp
        }
    }

    /// Returns when the flush began according to the current wall clock. If the clock was set back meanwhile,
    /// entries written during the flush would otherwise look older than the flush.
    /// Scene: `the page of a peer during a flush stands although the clock was set back`
    func begin(by now: Now) -> Timestamp {
        let byPresentClock = now.wall + (startedAt.steady - now.steady)
        return startedAt.wall - byPresentClock > ClusterTime.jitter ? byPresentClock : startedAt.wall
    }
}
