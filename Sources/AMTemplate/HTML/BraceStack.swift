/// Counts the open braces inside each `${…}` of nested JavaScript template literals, to recognize the `}`
/// that ends the `${`.
///
/// As in Go, an assigned value shares its counters with the original. The sharing ends only with `copy`, or
/// when `push` allocates larger storage. It affects where the error is reported if the body of a `range`
/// leaves a brace open.
/// Source: Go html/template context.go jsBraceDepth.
struct BraceStack {
    private final class Counts {
        var items: [Int]

        init(_ items: [Int]) { self.items = items }
    }

    /// May have more elements than `depth`; the others are spare capacity.
    private var counts: Counts?
    private(set) var depth = 0

    var isEmpty: Bool { depth == 0 }

    /// Whether counters are allocated. Other contexts that share them may modify them.
    var hasCounters: Bool { counts != nil }

    /// The open braces of each literal, outermost first.
    var items: ArraySlice<Int> { counts?.items[..<depth] ?? [] }

    /// The open braces of the innermost literal.
    var last: Int? { items.last }

    /// Sets the open braces of the innermost literal.
    func setLast(_ value: Int) {
        guard depth > 0 else { return }
        counts?.items[depth - 1] = value
    }

    /// Adds a counter for a new `${`. If the storage is full, allocates new storage, which other contexts do
    /// not share.
    mutating func push() {
        if let counts, depth < counts.items.count {
            counts.items[depth] = 0
        } else {
            let capacity = max(depth * 2, 1)
            counts = Counts(items + [Int](repeating: 0, count: capacity - depth))
        }
        depth += 1
    }

    /// Leaves the innermost literal.
    mutating func pop() { depth = max(depth - 1, 0) }

    /// The same counters, no longer shared.
    var copy: BraceStack {
        var copy = self
        copy.counts = isEmpty ? nil : Counts(Array(items))
        return copy
    }
}

extension BraceStack: Equatable {
    static func == (a: BraceStack, b: BraceStack) -> Bool { a.items == b.items }
}
