internal import AMText

/// Finds the lists of matchers that can match an alert, without trying all lists.
///
/// Each list is indexed by one of its matchers that requires a label: the one shared by the fewest other
/// lists. An equality, or an alternation of literals, is indexed by its labels; any other pattern by its name
/// and a substring that a value must contain. Lists without such a matcher are always tried.
struct MatcherIndex {
    private struct Pattern: Hashable {
        var name: UInt32
        var text: RequiredText
    }
    private enum Anchor {
        case labels(ContiguousArray<LabelID>)
        case pattern(Pattern)
    }

    private var byLabel: [LabelID: [Int]] = [:]
    private var byName: [UInt32: PatternTable<Int>] = [:]
    private var others: [Int] = []

    /// An index of lists by their positions.
    init(_ lists: [[CompiledMatcher]]) {
        var labelCounts: [LabelID: Int] = [:]
        var patternCounts: [Pattern: Int] = [:]
        let anchors = lists.map { $0.flatMap(Self.anchors) }
        for anchor in anchors.joined() {
            switch anchor {
            case .labels(let labels): for label in labels { labelCounts[label, default: 0] += 1 }
            case .pattern(let pattern): patternCounts[pattern, default: 0] += 1
            }
        }
        for (position, possible) in anchors.enumerated() {
            var best: Anchor?
            var fewest = Int.max
            for choice in possible {
                let count =
                    switch choice {
                    case .labels(let labels): labels.reduce(0) { max($0, labelCounts[$1] ?? 0) }
                    case .pattern(let pattern): patternCounts[pattern] ?? 0
                    }
                if count < fewest {
                    best = choice
                    fewest = count
                }
            }
            add(position, under: best)
        }
    }

    private static func anchors(_ matcher: CompiledMatcher) -> [Anchor] {
        if let labels = matcher.onlyLabels { return [.labels(labels)] }
        return matcher.requiredTexts.map { .pattern(Pattern(name: matcher.name, text: $0)) }
    }

    private mutating func add(_ position: Int, under anchor: Anchor?) {
        switch anchor {
        case .labels(let labels): for label in labels { byLabel[label, default: []].append(position) }
        case .pattern(let pattern):
            byName[pattern.name, default: PatternTable()].add(position, under: pattern.text)
        case nil: others.append(position)
        }
    }

    /// Positions of the lists that can match an alert. In ascending order, without duplicates.
    func candidates(_ run: LabelRun, _ texts: borrowing LabelTexts) -> [Int] {
        var found = others
        for element in run {
            if !byLabel.isEmpty, let some = byLabel[LabelID(truncatingIfNeeded: element)] { found += some }
            guard !byName.isEmpty, let patterns = byName[UInt32(element >> 32)] else { continue }
            texts.withValue(LabelID(truncatingIfNeeded: element)) { value in
                patterns.visit(candidatesFor: value) { found.append($0) }
            }
        }
        found.sort()
        return found
    }
}

/// Many lists of matchers. It finds those that match an alert.
struct MatcherLists {
    private var lists: [[CompiledMatcher]]
    private let index: MatcherIndex
    /// How many times a list was evaluated for an alert.
    private(set) var tried = 0

    init(_ lists: [[CompiledMatcher]]) {
        self.lists = lists
        index = MatcherIndex(lists)
    }

    /// Positions of the lists that match the alert whose labels are in `probe`, in ascending order.
    mutating func matching(_ probe: borrowing LabelProbe, _ labels: borrowing LabelTable) -> [UInt32] {
        guard !lists.isEmpty else { return [] }
        var found: [UInt32] = []
        for list in index.candidates(probe.run, labels.texts) {
            tried += 1
            if lists[list].allMatch(probe, labels) { found.append(UInt32(list)) }
        }
        return found
    }

    /// Releases the labels and names that they retain in the table.
    func release(_ labels: inout LabelTable) {
        for list in lists { list.release(&labels) }
    }
}
