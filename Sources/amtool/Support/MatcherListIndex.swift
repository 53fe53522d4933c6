import AMCore
import AMText

/// An index of matcher lists by a label that each requires, to find the lists that match an alert without
/// trying all of them.
struct MatcherListIndex {
    private let lists: [[Matcher]]
    /// Lists by a label that they require.
    private var byLabel: [Label: [Int]] = [:]
    /// Lists by the prefix that they require of a label's value.
    private var byStart: [Label: [Int]] = [:]
    private var others: [Int] = []

    init(_ lists: [[Matcher]]) {
        self.lists = lists
        for (index, matchers) in lists.enumerated() {
            // Index the list by the matcher whose labels have the fewest entries so far. Lists often share a
            // matcher, and indexing by that one would narrow down nothing.
            let choices = matchers.compactMap(Self.labels)
            if let labels = choices.min(by: { usage(of: $0) < usage(of: $1) }) {
                for label in labels { byLabel[label, default: []].append(index) }
            } else if let starts = matchers.lazy.compactMap(Self.starts).first {
                for label in starts { byStart[label, default: []].append(index) }
            } else {
                others.append(index)
            }
        }
    }

    /// Returns the largest number of lists that are already indexed under any one of these labels.
    private func usage(of labels: [Label]) -> Int { labels.map { byLabel[$0]?.count ?? 0 }.max() ?? 0 }

    /// The possible prefixes of the values that match a regular expression, or nil if there is no fixed set.
    private static func starts(of matcher: Matcher) -> [Label]? {
        guard matcher.op == .regexp, let starts = Clause(matcher).pattern?.starts, !starts.contains("") else {
            return nil
        }
        return Set(starts).map { Label(matcher.name, $0) }
    }

    /// Returns the labels that satisfy a matcher. An alert matches only if it has one of them. Returns nil if
    /// there is no such fixed set.
    private static func labels(of matcher: Matcher) -> [Label]? {
        let values: [String]?
        switch matcher.op {
        case .equal: values = [matcher.value]
        case .regexp: values = Regexp.literalAlternatives(of: matcher.value)
        case .notEqual, .notRegexp: values = nil
        }
        guard let values, !values.contains("") else { return nil }
        return Set(values).map { Label(matcher.name, $0) }
    }

    /// The indexes of the lists that match, in ascending order.
    func matching(_ labels: LabelSet) -> [Int] {
        var indexes = others
        for label in labels.labels {
            indexes += byLabel[label] ?? []
            guard !byStart.isEmpty else { continue }
            var start = label.value.unicodeScalars
            while !start.isEmpty {
                indexes += byStart[Label(label.name, String(start))] ?? []
                start.removeLast()
            }
        }
        return Set(indexes).sorted().filter { lists[$0].matches(labels) }
    }
}
