internal import AMText

/// The engine's queue of timers. One that was replaced stays until it is due, so the code that handles it must
/// check that it is still valid.
struct TimerQueue: Sendable {
    /// What to do.
    enum Item: Sendable, Hashable {
        /// A group's timer.
        case group(index: GroupIndex, number: UInt64, timer: UInt32)
        /// Another attempt of a flush's delivery.
        case retry(flush: UInt64, delivery: Int, attempt: Int)
        /// The deadline of a flush.
        case deadline(flush: UInt64)
        /// Replace a running flush with one that sees the current state of the group.
        case renewal(flush: UInt64)
        /// Look at a watched group between its flushes.
        case reviewGroup(index: GroupIndex)
        /// Look at a silence that ends itself or returns.
        case reviewSilence(number: SilenceNumber)
        /// Send the next message of a queue.
        case queue(index: Int)
        /// Check a delivery whose attempt was rate limited.
        case throttled(flush: UInt64, delivery: Int, attempt: Int)
        /// Write postponed refreshes.
        case writeRefreshes
        /// Write that the node is alive.
        case alive
        /// Move more alerts into the groups that a reload gave them.
        case regroup
        /// Resolve the unconfirmed alerts that peers have reported as resolved.
        case endGraces
        /// Remove resolved alerts.
        case collectAlerts
        /// Remove old silences and notification log entries.
        case maintain
    }

    /// With no more entries than this, removing outdated ones is not worth the time.
    private static let alwaysKept = 128

    private var items = TimeOrderedQueue<SteadyTime, Item>()
    /// How many entries the last removal left.
    private var keptLast = 0

    var first: SteadyTime? { items.firstTime }
    var count: Int { items.count }

    mutating func add(_ item: Item, at time: SteadyTime) { items.add(item, at: time) }

    /// Removes and returns the first entry if it is due.
    mutating func next(due now: SteadyTime) -> Item? { items.next(upTo: now)?.element }

    /// Whether most entries must be outdated.
    /// - Parameter living: How many timers are in use.
    func needsCleanup(living: Int) -> Bool { count > 2 * max(living, keptLast) + Self.alwaysKept }

    mutating func removeOutdated(_ isCurrent: (Item) -> Bool) {
        items.removeAll { !isCurrent($0) }
        keptLast = count
    }
}
