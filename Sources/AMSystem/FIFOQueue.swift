/// A first-in, first-out queue that removes its first element in constant time.
@usableFromInline package struct FIFOQueue<Element> {
    /// The elements before `head` are nil.
    @usableFromInline var items: [Element?] = []
    @usableFromInline var head = 0

    @inlinable package init() {}

    @inlinable package var count: Int { items.count - head }
    @inlinable package var isEmpty: Bool { head == items.count }

    /// The first element, or nil if the queue is empty. It must not be modified while the queue is empty.
    @inlinable package var first: Element? {
        get { isEmpty ? nil : items[head] }
        _modify { yield &items[head] }
    }

    @inlinable package func contains(where holds: (Element) -> Bool) -> Bool {
        items[head...].contains { $0.map(holds) ?? false }
    }

    @inlinable package mutating func append(_ element: Element) { items.append(element) }

    @inlinable package mutating func popFirst() -> Element? {
        guard head < items.count else { return nil }
        let element = items[head].take()
        head += 1
        if head == items.count {
            items.removeAll(keepingCapacity: items.capacity <= 1024)
            head = 0
        } else if head >= 1024, 2 * head >= items.count {
            items.removeFirst(head)
            head = 0
        }
        return element
    }
}

extension FIFOQueue: Sendable where Element: Sendable {}
