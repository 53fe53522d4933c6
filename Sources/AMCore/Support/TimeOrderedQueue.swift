/// Elements by their time, in a binary heap. Those with the same time come in the order in which they were added.
@usableFromInline
package struct TimeOrderedQueue<Time: Comparable, Element> {
    @usableFromInline package typealias Entry = (at: Time, order: UInt64, element: Element)

    @usableFromInline var heap: ContiguousArray<Entry> = []
    @usableFromInline var order: UInt64 = 0

    @inlinable package init() {}

    /// The earliest time, or nil if it is empty.
    @inlinable package var firstTime: Time? { heap.isEmpty ? nil : heap[0].at }
    @inlinable package var count: Int { heap.count }

    @inlinable package mutating func add(_ element: Element, at time: Time) {
        order += 1
        heap.append((time, order, element))
        var child = heap.count - 1
        while child > 0, isBefore(child, (child - 1) / 2) {
            heap.swapAt(child, (child - 1) / 2)
            child = (child - 1) / 2
        }
    }

    /// Removes and returns the first element, unless its time is after `end`.
    @inlinable package mutating func next(upTo end: Time) -> (at: Time, element: Element)? {
        guard let time = firstTime, time <= end else { return nil }
        heap.swapAt(0, heap.count - 1)
        defer { sink(from: 0) }
        return (time, heap.removeLast().element)
    }

    /// Removes the elements that `isRemoved` accepts; the others keep their order.
    mutating func removeAll(where isRemoved: (Element) -> Bool) {
        heap.removeAll { isRemoved($0.element) }
        for parent in stride(from: heap.count / 2 - 1, through: 0, by: -1) { sink(from: parent) }
    }

    @inlinable func isBefore(_ a: Int, _ b: Int) -> Bool {
        heap[a].at == heap[b].at ? heap[a].order < heap[b].order : heap[a].at < heap[b].at
    }

    @inlinable mutating func sink(from start: Int) {
        var parent = start
        while true {
            var least = parent
            for child in (2 * parent + 1)..<(2 * parent + 3) where child < heap.count {
                if isBefore(child, least) { least = child }
            }
            if least == parent { return }
            heap.swapAt(parent, least)
            parent = least
        }
    }
}

extension TimeOrderedQueue: Sendable where Time: Sendable, Element: Sendable {}
