/// A short list of slots or indices. It stores the first element inline, because most lists have only one and
/// then need no allocation.
package struct SlotList<Element: CompactIndex>: Sendable, Hashable, RandomAccessCollection,
    ExpressibleByArrayLiteral
{
    private var rest: ContiguousArray<Element> = []
    /// `.vacant` if the list is empty.
    private var first = Element.vacant

    private var isTaken: Bool { first != .vacant }

    package init() {}

    package init(arrayLiteral elements: Element...) {
        for element in elements { append(element) }
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { isTaken ? rest.count + 1 : 0 }

    package subscript(_ index: Int) -> Element {
        precondition(isTaken, "an empty list has no elements")
        return index == 0 ? first : rest[index - 1]
    }

    package mutating func append(_ element: Element) {
        if isTaken {
            rest.append(element)
        } else {
            first = element
        }
    }

    /// Removes the elements that `isGone` accepts; the others keep their order.
    package mutating func removeAll(where isGone: (Element) -> Bool) {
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
