internal import AMText

/// Inbound webhooks store *records* about their alerts in the notification log (`InboundOrigin` and
/// `InboundState`), and the number of records is limited. At the limit, this chooses the records to evict:
/// the oldest ones whose alerts are resolved.
struct InboundEviction: Sendable {
    private let limit: Int
    private let pause: GoDuration
    private var nextSearch = SteadyTime(nanoseconds: 0)
    private var endsSinceSearch = 0
    /// The timestamp of the newest evicted record.
    private var evictedUpTo = Timestamp.zero

    init(_ limits: Limits) { (limit, pause) = (limits.inbound.records, limits.overload.searchPause) }

    /// Call when a request has resolved an alert, which makes its record evictable. After a search that found
    /// too few evictable records, `choose` normally waits for `pause`. Many calls of this method end that
    /// wait.
    mutating func countEnd() { endsSinceSearch += 1 }

    /// Returns the records to remove so that `needed` more fit. It frees an extra tenth of the limit, so that
    /// searches are rare.
    mutating func choose(toFit needed: Int, _ tables: Tables, at now: Now) -> [LogKey] {
        let excess = tables.notificationLog.inboundCount + needed - limit
        guard excess > 0, now.steady >= nextSearch || endsSinceSearch > limit / 10 else { return [] }
        endsSinceSearch = 0
        let wanted = excess + limit / 10
        let chosen = tables.notificationLog.stored
            .filter { $0.key.isInbound && Self.isOver($0, tables, at: now.wall) }
            .sorted { $0.timestamp < $1.timestamp }.prefix(wanted)
        nextSearch = chosen.count < wanted ? now.steady + pause : now.steady
        evictedUpTo = min(max(evictedUpTo, chosen.last?.timestamp ?? .zero), now.wall)
        return chosen.map(\.key)
    }

    /// Whether to ignore a peer's record, because this node has evicted records of that age. Otherwise each
    /// state exchange would bring the evicted records back.
    func excludes(_ entry: LogEntry, _ tables: Tables, at now: Timestamp) -> Bool {
        entry.timestamp <= evictedUpTo && entry.key.isInbound && tables.notificationLog[entry.key] == nil
            && Self.isOver(entry, tables, at: now)
    }

    private static func isOver(_ entry: LogEntry, _ tables: Tables, at now: Timestamp) -> Bool {
        let alerts: [Fingerprint] =
            switch LogRecord(entry) {
            case .inboundAlert(let alert, _): [alert]
            case .inboundState(let state): state.firing
            default: []
            }
        // An alert that expired without a recovery gets the annotation "timed out" in its resolved
        // notification. That depends on its record, so keep the record until the alert has left its groups.
        return alerts.compactMap { tables.alerts.find($0) }.allSatisfy {
            tables.isResolved($0, at: now)
                && (tables.alerts[$0].times.isEndedBySender || tables.alerts[$0].groups.isEmpty)
        }
    }
}
