/// A short list of slots or indices. It stores the first element inline, because most lists have only one and
/// then need no allocation.
package struct SlotList: Sendable, Hashable, RandomAccessCollection, ExpressibleByArrayLiteral {
    private var rest: ContiguousArray<UInt32> = []
    /// `.max`: the list is empty.
    private var first = UInt32.max

    private var isTaken: Bool { first != .max }

    package init() {}

    package init(arrayLiteral elements: UInt32...) {
        for element in elements { append(element) }
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { isTaken ? rest.count + 1 : 0 }

    package subscript(_ index: Int) -> UInt32 {
        precondition(isTaken, "an empty list has no elements")
        return index == 0 ? first : rest[index - 1]
    }

    /// The count, which `append` will need.
    var wanted: WantedBytes {
        @inline(always) get { WantedBytes(of: rest, at: -24, count: 16) }
    }

    package mutating func append(_ element: UInt32) {
        if isTaken {
            rest.append(element)
        } else {
            first = element
        }
    }

    /// Removes the elements that `isGone` accepts; the others keep their order.
    package mutating func removeAll(where isGone: (UInt32) -> Bool) {
        guard isTaken else { return }
        rest.removeAll(where: isGone)
        guard isGone(first) else { return }
        if rest.isEmpty {
            self = SlotList()
        } else {
            first = rest.removeFirst()
        }
    }
}
