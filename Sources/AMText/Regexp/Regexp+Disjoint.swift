// Finds out whether two patterns have a matching string in common.
extension Regexp {
    /// Whether no string matches both patterns, each wrapped as `^(?:…)$`; false if that is not certain.
    ///
    /// Runs the automata of both patterns in parallel, if they are small enough. A part that the syntax tree
    /// does not describe exactly, such as a large character class, is assumed to match any character. So a
    /// result of true is always correct.
    package static func areDisjoint(_ a: String, _ b: String) -> Bool {
        guard let first = tree(a).flatMap(PatternAutomaton.init),
            let second = tree(b).flatMap(PatternAutomaton.init),
            first.count * second.count <= 1 << 16
        else { return false }
        return !first.shares(with: second)
    }
}

/// A pattern as a nondeterministic finite automaton (NFA). A "step" is a transition between two states.
private struct PatternAutomaton {
    /// What a step consumes.
    enum Symbol {
        /// No input (an epsilon transition).
        case none
        /// Any character.
        case any
        case oneOf([UInt32])

        func overlaps(_ other: Symbol) -> Bool {
            switch (self, other) {
            case (.none, _), (_, .none): false
            case (.any, _), (_, .any): true
            case (.oneOf(let a), .oneOf(let b)): a.contains(where: b.contains)
            }
        }
    }

    /// The maximum number of states of one pattern.
    private static let maximumCount = 2_000

    private var steps: [[(symbol: Symbol, to: Int)]] = [[]]
    private var end = 0

    var count: Int { steps.count }

    /// Builds the automaton, or returns nil if the pattern is too large.
    init?(_ node: RegexpNode) {
        guard let end = add(node, from: 0) else { return nil }
        self.end = end
    }

    private mutating func state() -> Int? {
        guard steps.count < Self.maximumCount else { return nil }
        steps.append([])
        return steps.count - 1
    }

    private mutating func step(_ symbol: Symbol, from: Int) -> Int? {
        guard let to = state() else { return nil }
        steps[from].append((symbol, to))
        return to
    }

    /// Adds the states and transitions that match a node, beginning at the state `start`.
    /// - Returns: The state that is reached after the node, or nil if the automaton has too many states.
    private mutating func add(_ node: RegexpNode, from start: Int) -> Int? {
        switch node {
        case .empty, .start, .end, .boundary: return start
        case .capture(let inner): return add(inner, from: start)
        case .anyOf: return step(.any, from: start)
        case .oneOf(let scalars): return step(.oneOf(scalars), from: start)
        case .literal(let scalars, let folds):
            var at = start
            for scalar in scalars {
                guard let next = step(folds ? Self.folded(scalar) : .oneOf([scalar]), from: at) else {
                    return nil
                }
                at = next
            }
            return at
        case .sequence(let nodes):
            var at = start
            for node in nodes {
                guard let next = add(node, from: at) else { return nil }
                at = next
            }
            return at
        case .alternatives(let nodes):
            guard let end = state() else { return nil }
            for node in nodes {
                guard let first = step(.none, from: start), let last = add(node, from: first) else {
                    return nil
                }
                steps[last].append((.none, end))
            }
            return end
        case .repetition(let inner, let minimum, let maximum):
            return repeated(inner, minimum, maximum, from: start)
        }
    }

    private mutating func repeated(
        _ inner: RegexpNode, _ minimum: Int, _ maximum: Int?, from start: Int
    ) -> Int? {
        var at = start
        for _ in 0..<minimum {
            guard let next = add(inner, from: at) else { return nil }
            at = next
        }
        guard let maximum else {
            guard let loop = step(.none, from: at), let last = add(inner, from: loop) else { return nil }
            steps[last].append((.none, loop))
            return step(.none, from: loop)
        }
        guard let end = state() else { return nil }
        steps[at].append((.none, end))
        for _ in minimum..<max(minimum, maximum) {
            guard let next = add(inner, from: at) else { return nil }
            at = next
            steps[at].append((.none, end))
        }
        return end
    }

    /// The step for a case-insensitive literal; any character if the literal is not ASCII.
    /// Source: Unicode's simple case folding, which maps U+212A to `k` and U+017F to `s`.
    private static func folded(_ scalar: UInt32) -> Symbol {
        guard scalar < 0x80 else { return .any }
        let lower = scalar | 0x20
        guard lower >= 0x61 && lower <= 0x7A else { return .oneOf([scalar]) }
        let others: [UInt32] = lower == 0x6B ? [0x212A] : (lower == 0x73 ? [0x017F] : [])
        return .oneOf([lower, lower - 0x20] + others)
    }

    /// Whether both automata accept a common string.
    func shares(with other: PatternAutomaton) -> Bool {
        var seen = [Bool](repeating: false, count: count * other.count)
        var waiting = [(0, 0)]
        while let (a, b) = waiting.popLast() {
            if a == end && b == other.end { return true }
            let pair = a * other.count + b
            if seen[pair] { continue }
            seen[pair] = true
            for step in steps[a] {
                if case .none = step.symbol { waiting.append((step.to, b)) }
                for second in other.steps[b] where step.symbol.overlaps(second.symbol) {
                    waiting.append((step.to, second.to))
                }
            }
            for second in other.steps[b] {
                if case .none = second.symbol { waiting.append((a, second.to)) }
            }
        }
        return false
    }
}
