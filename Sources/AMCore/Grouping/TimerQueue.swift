package import AMText

/// The engine's queue of timers.
///
/// A binary heap; entries with the same time come in the order in which they were added. An entry that was
/// replaced stays until it is due, so the code that handles it must check that it is still valid.
package struct TimerQueue: Sendable {
    /// What to do.
    package enum Item: Sendable, Hashable {
        /// A group's timer.
        case group(index: UInt32, number: UInt64, timer: UInt32)
        /// Another attempt of a flush's delivery.
        case retry(flush: UInt64, delivery: Int, attempt: Int)
        /// The deadline of a flush.
        case deadline(flush: UInt64)
        /// Look at a watched group between its flushes.
        case reviewGroup(index: UInt32)
        /// Look at a silence that ends itself or returns.
        case reviewSilence(number: UInt32)
        /// Send the next message of a queue.
        case queue(index: Int)
        /// Look at a delivery whose attempt was answered with "too fast".
        case throttled(flush: UInt64, delivery: Int, attempt: Int)
        /// Write postponed refreshes.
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
    private struct Entry: Sendable {
        var at: SteadyTime
        var order: UInt64
        var item: Item

        func isBefore(_ other: Entry) -> Bool { at == other.at ? order < other.order : at < other.at }
    }

    private var heap: ContiguousArray<Entry> = []
    private var order: UInt64 = 0

    package init() {}

    package var first: SteadyTime? { heap.first?.at }
    package var count: Int { heap.count }

    package mutating func add(_ item: Item, at: SteadyTime) {
        order += 1
        heap.append(Entry(at: at, order: order, item: item))
        var child = heap.count - 1
        while child > 0 {
            let parent = (child - 1) / 2
            guard heap[child].isBefore(heap[parent]) else { break }
            heap.swapAt(child, parent)
            child = parent
        }
    }

    /// Removes and returns the first entry if it is due.
    package mutating func next(due now: SteadyTime) -> Item? {
        guard let first = heap.first, first.at <= now else { return nil }
        let last = heap.removeLast()
        if !heap.isEmpty {
            heap[0] = last
            sink()
        }
        return first.item
    }

    /// Whether most entries must be outdated.
    /// - Parameter living: how many timers are in use.
    func needsCleanup(living: Int) -> Bool { heap.count > 2 * max(living, keptLast) + Self.alwaysKept }

    /// Removes outdated entries. The others keep their order.
    mutating func removeOutdated(_ isCurrent: (Item) -> Bool) {
        heap.removeAll { !isCurrent($0.item) }
        for parent in stride(from: heap.count / 2 - 1, through: 0, by: -1) { sink(from: parent) }
        keptLast = heap.count
    }

    /// With no more entries than this, removing outdated ones is not worth the time.
    private static let alwaysKept = 1024
    /// How many entries the last removal left.
    private var keptLast = 0

    private mutating func sink(from start: Int = 0) {
        var parent = start
        while true {
            var least = parent
            for child in (2 * parent + 1)..<(2 * parent + 3) where child < heap.count {
                if heap[child].isBefore(heap[least]) { least = child }
            }
            if least == parent { return }
            heap.swapAt(parent, least)
            parent = least
        }
    }
}
