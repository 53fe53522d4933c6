internal import AMText

/// The engine's queue of timers. One that was replaced stays until it is due, so the code that handles it must
/// check that it is still valid.
struct TimerQueue: Sendable {
    /// Identifies one timer. Its owner stores the token, and a timer with another one is stale.
    struct Token: Sendable, Hashable {
        fileprivate var number: UInt64 = 0
    }

    /// What to do.
    enum Item: Sendable, Hashable {
        /// A group's timer.
        case group(index: GroupIndex, number: UInt64, timer: UInt32)
        /// Another attempt of a flush's delivery.
        case retry(group: GroupIndex, Token)
        /// The deadline of a flush.
        case deadline(flush: UInt64)
        /// The deadline of an attempt that has outlasted its flush.
        case attemptDeadline(group: GroupIndex, DeliveryID)
        /// Replace the running flushes with one that sees the current state of the group.
        case renewal(group: GroupIndex)
        /// Check the escalation and the acknowledgements of a group between its flushes.
        case reviewGroup(index: GroupIndex)
        /// Check a silence that repeats, or that ends when its alerts have stopped firing.
        case reviewSilence(number: SilenceNumber)
        /// Send the next message of a queue.
        case queue(index: Int)
        /// Check whether a delivery has been rate limited for so long that it counts as failed. Its token is
        /// the attempt that was rejected last.
        case throttled(group: GroupIndex, DeliveryID)
        /// Write the delayed updates of repeated alerts to the journal.
        case writeRefreshes
        /// Write that the node is alive.
        case alive
        /// Move more alerts into the groups that a reload gave them.
        case regroup
        /// Remove resolved alerts.
        case collectAlerts
        /// Remove old silences and notification log entries.
        case maintain
    }

    /// With no more entries than this, removing outdated ones is not worth the time.
    private static let cleanupSlack = 128

    private(set) var items = TimeOrderedQueue<SteadyTime, Item>()
    /// How many entries remained after the last `removeOutdated`.
    private var countAfterCleanup = 0
    private var lastToken: Token = Token()

    var first: SteadyTime? { items.firstTime }
    var count: Int { items.count }

    mutating func add(_ item: Item, at time: SteadyTime) { items.add(item, at: time) }

    mutating func nextToken() -> Token {
        lastToken.number += 1
        return lastToken
    }

    /// Removes and returns the first entry if it is due.
    mutating func next(due now: SteadyTime) -> Item? { items.next(upTo: now)?.element }

    /// Whether the queue is so much larger than the number of timers in use that most entries must be
    /// outdated.
    /// - Parameter living: How many timers are in use.
    func needsCleanup(living: Int) -> Bool { count > 2 * max(living, countAfterCleanup) + Self.cleanupSlack }

    mutating func removeOutdated(_ isCurrent: (Item) -> Bool) {
        items.removeAll { !isCurrent($0) }
        countAfterCleanup = count
    }
}
