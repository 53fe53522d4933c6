internal import AMModel

/// Sibling routes, indexed by the label values that their matchers require, so that the review need not
/// compare each route with all others. A lookup skips the routes that require other values.
struct SiblingIndex {
    private struct Key: Hashable {
        var name: String
        var text: [UInt8]
    }

    /// The maximum number of routes that are compared one by one because they require no value or prefix.
    private static let maxOthers = 300

    /// The matchers of each route. In the order in which they were added.
    private(set) var lists: [[Clause]] = []
    /// The routes, by each value that one of their matchers accepts.
    private var byValue: [Key: [Int]] = [:]
    /// The routes, by each prefix that one of their regular expressions requires.
    private var byPrefix: [Key: [Int]] = [:]
    /// The routes in `byValue`, by label.
    private var byName: [String: [Int]] = [:]
    /// The routes that are not in `byValue`.
    private var withoutRequiredValue: [Int] = []
    /// The routes that are neither in `byValue` nor in `byPrefix`.
    private var others: [Int] = []

    /// Adds a route after the others.
    mutating func add(_ clauses: [Clause]) {
        let index = lists.count
        lists.append(clauses)
        // Index the route under the matcher whose values the fewest routes use so far. A matcher that all
        // siblings share would not narrow down a lookup.
        let choices = clauses.compactMap { clause in
            clause.namedValues.map { values in
                values.map { Key(name: clause.matcher.name, text: Array($0.utf8)) }
            }
        }
        if let keys = choices.min(by: { usage(of: $0) < usage(of: $1) }) {
            for key in keys { byValue[key, default: []].append(index) }
            byName[keys[0].name, default: []].append(index)
            return
        }
        withoutRequiredValue.append(index)
        for clause in clauses where clause.matcher.op == .regexp {
            guard let starts = clause.pattern?.starts, !starts.contains("") else { continue }
            for start in starts {
                byPrefix[Key(name: clause.matcher.name, text: Array(start.utf8)), default: []].append(index)
            }
            return
        }
        others.append(index)
    }

    /// The largest number of routes under one of these values.
    private func usage(of keys: [Key]) -> Int { keys.map { byValue[$0]?.count ?? 0 }.max() ?? 0 }

    /// The first route that matches everything that satisfies these conditions.
    func firstMatch(of conditions: LabelConditions) -> Int? {
        var indexes = Array(others.prefix(Self.maxOthers))
        for label in conditions.labels {
            var starts: [[UInt8]] = []
            if let value = label.values?.first {
                indexes += byValue[Key(name: label.name, text: Array(value.utf8))] ?? []
                starts = [Array(value.utf8)]
            } else {
                starts = label.clauses.compactMap { clause in
                    clause.matcher.op == .regexp ? clause.pattern?.starts.first.map { Array($0.utf8) } : nil
                }
            }
            guard !byPrefix.isEmpty else { continue }
            for start in starts {
                for length in 0...start.count {
                    indexes += byPrefix[Key(name: label.name, text: Array(start.prefix(length)))] ?? []
                }
            }
        }
        return indexes.sorted().first { conditions.implies(lists[$0]) }
    }

    /// Whether a route after `index` may match these conditions. Also true if the check would be too slow.
    func hasMatch(behind index: Int, _ conditions: LabelConditions) -> Bool {
        if mayMatch(withoutRequiredValue, behind: index, conditions) { return true }
        return byName.contains { name, indexes in
            guard let values = conditions.label(name)?.values else {
                return mayMatch(indexes, behind: index, conditions)
            }
            return values.contains { value in
                mayMatch(byValue[Key(name: name, text: Array(value.utf8))] ?? [], behind: index, conditions)
            }
        }
    }

    private func mayMatch(_ indexes: [Int], behind index: Int, _ conditions: LabelConditions) -> Bool {
        var (low, high) = (0, indexes.count)
        while low < high {
            let middle = (low + high) / 2
            if indexes[middle] <= index { low = middle + 1 } else { high = middle }
        }
        let later = indexes[low...]
        return later.count > Self.maxOthers || later.contains { !conditions.excludes(lists[$0]) }
    }
}

extension Clause {
    /// All values that the matcher accepts, such as `a` and `b` for `team=~"a|b"`. Nil if they cannot be
    /// listed, or if the matcher also accepts a missing label.
    fileprivate var namedValues: [String]? {
        guard matcher.op == .equal || matcher.op == .regexp, let values, !values.isEmpty, !values.contains("")
        else { return nil }
        return values
    }
}
