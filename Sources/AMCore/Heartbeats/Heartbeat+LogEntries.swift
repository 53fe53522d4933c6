internal import AMText

/// The two entries that a heartbeat has in the notification log. They list no alerts, so no member takes them
/// for a notification, and the key of a real group never begins like theirs.
extension Heartbeat {
    private static let keyPrefix = "heartbeat/"
    private static let sinceValue = "amserver_since"

    var groupKey: String { Self.keyPrefix + name }
    /// The timestamp of this entry is the last beat.
    var beatKey: LogKey { LogKey(groupKey: groupKey, receiver: "heartbeat", integration: "beat", index: 0) }
    /// This entry says since when the first beat has been awaited.
    var startKey: LogKey { LogKey(groupKey: groupKey, receiver: "heartbeat", integration: "start", index: 0) }

    /// The name of the heartbeat that an entry belongs to; nil: it is that of a notification.
    static func name(in key: LogKey) -> String? {
        key.groupKey.hasPrefix(keyPrefix) ? String(key.groupKey.dropFirst(keyPrefix.count)) : nil
    }

    func beatEntry(_ tables: Tables, at moment: Timestamp, _ limits: HeartbeatLimits) -> LogEntry {
        entry(beatKey, tables, at: moment, limits)
    }

    /// Of two entries the later one wins, but of two starts the earlier one must. So the start is a value.
    func startEntry(since: Timestamp, _ tables: Tables, at moment: Timestamp, _ limits: HeartbeatLimits)
        -> LogEntry
    {
        var entry = entry(startKey, tables, at: moment, limits)
        entry.receiverValues = [.init(key: Self.sinceValue, value: .int((since - .epoch).nanoseconds))]
        return entry
    }

    /// The start that the log knows.
    func loggedStart(_ tables: Tables) -> Timestamp? {
        let values = tables.notificationLog[startKey]?.receiverValues
        guard case .int(let since) = values?.first(where: { $0.key == Self.sinceValue })?.value else {
            return nil
        }
        return .epoch + GoDuration(nanoseconds: since)
    }

    /// An entry that replaces the known one, even if a wrong clock has dated that in the future.
    private func entry(_ key: LogKey, _ tables: Tables, at moment: Timestamp, _ limits: HeartbeatLimits)
        -> LogEntry
    {
        let next = tables.notificationLog[key].map { $0.timestamp + GoDuration(nanoseconds: 1) }
        return LogEntry(
            key: key, timestamp: max(moment, next ?? moment), firing: [], resolved: [],
            expiresAt: moment + max(limits.entryLife, timeout * 2))
    }
}
