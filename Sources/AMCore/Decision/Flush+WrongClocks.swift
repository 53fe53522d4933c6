internal import AMText

/// A flush amends only the log entries that were written before it began. Wrong clocks must not change that
/// order.
extension Flush {
    /// Call when the flush begins. An entry that exists by then is older than the flush, even if a clock that
    /// was ahead has dated it tomorrow. Without an amendment, no new incident would page until then.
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
