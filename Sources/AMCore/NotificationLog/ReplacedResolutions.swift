internal import AMText

/// The resolved alerts of one log entry.
struct LoggedResolution: Sendable {
    let timestamp: Timestamp
    let alerts: [UInt64]

    init(_ entry: LogEntry) { (timestamp, alerts) = (entry.timestamp, entry.resolved) }
}

/// The resolutions of log entries that a peer has recently replaced. An entry lists only the alerts of the last
/// notification, and a peer may send several while this node waits for its position.
struct ReplacedResolutions: Sendable {
    /// Oldest first. No list is empty.
    private(set) var byKey: [LogKey: [LoggedResolution]] = [:]
    private var expiries: TimeOrderedQueue<SteadyTime, LogKey> = TimeOrderedQueue()

    subscript(key: LogKey) -> [LoggedResolution] { byKey.isEmpty ? [] : byKey[key] ?? [] }

    mutating func add(_ replaced: LogEntry, at now: SteadyTime, keptFor life: GoDuration) {
        removeExpired(at: now)
        guard !replaced.resolved.isEmpty else { return }
        byKey[replaced.key, default: []].append(LoggedResolution(replaced))
        expiries.add(replaced.key, at: now + life)
    }

    mutating func removeExpired(at now: SteadyTime) {
        while let key = expiries.next(upTo: now)?.element {
            byKey[key]?.removeFirst()
            if byKey[key]?.isEmpty == true { byKey[key] = nil }
        }
    }
}
