import AMCore
import AMText

/// A queue of indexes, ordered by due time.
typealias MomentQueue = TimeOrderedQueue<Timestamp, Int>

extension MomentQueue {
    /// Removes the indexes that are due, and returns them in ascending order.
    mutating func take(until moment: Timestamp) -> [Int] {
        var due: [Int] = []
        while let first = next(upTo: moment) { due.append(first.element) }
        return due.sorted()
    }
}
