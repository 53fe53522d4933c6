package import AMText

/// Decides whether an entry of the notification log replaces the known one.
/// Source: nflog/nflog.go state.merge and Log.
package enum LogMerge {
    /// Whether an entry from a peer is new: not expired, and later than the known entry of its key.
    package static func isNews(_ entry: LogEntry, known: LogEntry?, now: Timestamp) -> Bool {
        if entry.expiresAt < now { return false }
        guard let known else { return true }
        return known.timestamp < entry.timestamp
            || known.timestamp == entry.timestamp && entry.winsTie(with: known)
    }

    /// Whether this node may write an entry, which it may unless the known entry has a later timestamp.
    package static func mayWrite(_ entry: LogEntry, known: LogEntry?) -> Bool {
        guard let known else { return true }
        return known.timestamp <= entry.timestamp
    }

    /// When an entry of this node expires: after the retention, or after two repeat intervals if that is
    /// sooner.
    package static func expiry(
        writtenAt: Timestamp, retention: GoDuration, repeatInterval: GoDuration
    ) -> Timestamp {
        writtenAt + min(retention, repeatInterval * 2)
    }
}
