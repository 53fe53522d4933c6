internal import AMText

/// A matcher that compares label numbers. An equality, or an alternation of literals, compares numbers only;
/// any other regular expression caches its results for the labels it saw last. It retains its name and labels
/// in the table until `release`.
struct CompiledMatcher {
    private let matcher: Matcher
    let name: UInt32
    /// The labels whose values the matcher lists, in ascending order, or nil if the regular expression must
    /// be evaluated.
    private let listed: ContiguousArray<LabelID>?
    /// The first element of `listed`, or `.max` if there is none.
    private let first: LabelID
    private let isNegative: Bool
    private let matchesMissing: Bool
    /// A cache of results, indexed by the low bits of a label's number. An entry is `number << 1 | result`.
    private var results: ContiguousArray<UInt64>
    private var generation: Int

    private static let cacheSize = 512

    init(_ matcher: Matcher, in table: inout LabelTable) {
        self.matcher = matcher
        name = table.pin(matcher.name)
        matchesMissing = matcher.matches("")
        generation = table.generation
        isNegative = matcher.op == .notEqual || matcher.op == .notRegexp
        if let values = matcher.listedValues {
            // No alert has a label with an empty value.
            var labels: ContiguousArray<LabelID> = []
            for value in values where !value.isEmpty {
                labels.append(LabelID(truncatingIfNeeded: table.retain(name: matcher.name, value: value)))
            }
            labels.sort()
            listed = labels
            first = labels.first ?? .max
            results = []
        } else {
            listed = nil
            first = .max
            results = ContiguousArray(repeating: .max, count: Self.cacheSize)
        }
    }

    /// Releases the name and the labels that the matcher retains in the table.
    func release(_ table: inout LabelTable) {
        for label in listed ?? [] { table.release(UInt64(name) << 32 | UInt64(label)) }
        table.unpin(name)
    }

    /// The labels that the matcher accepts, or nil if they cannot be listed or it also accepts a missing
    /// label.
    var onlyLabels: ContiguousArray<LabelID>? { isNegative || matchesMissing ? nil : listed }

    /// The substrings that the value must contain. Empty if the label may be missing.
    var requiredTexts: [RequiredText] {
        matchesMissing ? [] : matcher.op == .regexp ? matcher.requiredTexts : [.nothing]
    }

    /// Whether the alert's labels in `probe` satisfy the matcher, or nil if `evaluate` must run its regular
    /// expression.
    @inline(always)
    func matches(_ probe: borrowing LabelProbe) -> Bool? {
        guard let label = probe[name] else { return matchesMissing }
        guard let listed else { return nil }
        return (label == first || (listed.count > 1 && listed.sortedContains(label))) != isNegative
    }

    /// Whether the regular expression accepts the alert's labels in `probe`. Caches the result.
    mutating func evaluate(_ probe: borrowing LabelProbe, _ table: borrowing LabelTable) -> Bool {
        guard let label = probe[name] else { return matchesMissing }
        if generation != table.generation {
            generation = table.generation
            for i in results.indices { results[i] = .max }
        }
        let index = Int(label) & (Self.cacheSize - 1)
        if results[index] >> 1 == UInt64(label) { return results[index] & 1 == 1 }
        let result = matcher.matches(label, in: table.texts)
        results[index] = UInt64(label) << 1 | (result ? 1 : 0)
        return result
    }
}

extension [CompiledMatcher] {
    init(_ matchers: [Matcher], in table: inout LabelTable) {
        self.init()
        for matcher in matchers { append(CompiledMatcher(matcher, in: &table)) }
    }

    /// Whether all of them match; an empty list always does.
    @inline(always)
    mutating func allMatch(_ probe: borrowing LabelProbe, _ table: borrowing LabelTable) -> Bool {
        for i in indices {
            // Try the non-mutating `matches` first. Only regular expressions need `evaluate`, which writes to
            // the list to cache its result.
            guard self[i].matches(probe) ?? self[i].evaluate(probe, table) else { return false }
        }
        return true
    }

    /// Releases the names and the labels that the matchers retain in the table.
    func release(_ table: inout LabelTable) {
        for matcher in self { matcher.release(&table) }
    }
}

extension ContiguousArray where Element: Comparable {
    func sortedContains(_ element: Element) -> Bool {
        let index = lowerBound(of: element)
        return index < count && self[index] == element
    }

    /// The position of an element in an ascending list, or the position to insert it.
    func lowerBound(of element: Element) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if self[middle] < element { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension LabelTexts {
    /// Whether the value of a label contains all of these substrings. This rejects most values faster than a
    /// regular expression.
    func value(of label: LabelID, has required: [RequiredText]) -> Bool {
        withValue(label) { value in required.allSatisfy { $0.isFound(in: value) } }
    }
}

extension Matcher {
    /// Whether a label of the table satisfies the matcher. Pass nil for a missing label.
    func matches(_ label: LabelID?, in texts: LabelTexts) -> Bool {
        guard let label else { return matches("") }
        return texts.withValue(label) { matches(bytes: $0) }
    }
}
