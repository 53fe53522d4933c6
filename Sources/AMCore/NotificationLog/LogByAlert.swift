internal import AMText

/// Finds the log entries that list an alert as firing, in any group. After a route change an alert has a new
/// group key, and the log has no entry under that key to show that the alert was notified.
///
/// The index is built on first use, because thousands of groups may query it. The engine replaces this value
/// after each gap and each change of routes.
struct LogByAlert: Sendable {
    private var entries: [(key: LogKey, timestamp: Timestamp)] = []
    /// Positions in `entries`, by the hash of an alert.
    private var positions: [UInt64: [Int]]?

    mutating func keys(listing hash: UInt64, since start: Timestamp, in log: NotificationLog) -> [LogKey] {
        if positions == nil { read(log) }
        return (positions?[hash] ?? []).map { entries[$0] }.filter { start <= $0.timestamp }.map(\.key)
    }

    private mutating func read(_ log: NotificationLog) {
        var found: [UInt64: [Int]] = [:]
        for entry in log.stored where entry.key.isOfGroup {
            for hash in entry.firing { found[hash, default: []].append(entries.count) }
            entries.append((entry.key, entry.timestamp))
        }
        positions = found
    }
}
