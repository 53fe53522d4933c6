// Finds out from a pattern's syntax which strings it can match, such as only those with a certain prefix.
// Callers use this to rule out most label values without running the pattern.
extension Regexp {
    /// The maximum number of strings that `literalAlternatives` returns.
    private static let maximumAlternatives = 256
    /// The maximum number of scalars in all the strings of `literalAlternatives` together.
    private static let maximumScalars = 1 << 16

    /// All strings that match a pattern wrapped as `^(?:…)$`, in the order of the pattern and without
    /// duplicates; nil if there are more than 256, or if the pattern is not a list of literals.
    /// Compare them byte by byte (UTF-8), not by canonical equivalence.
    package static func literalAlternatives(of unwrappedPattern: String) -> [String]? {
        guard let node = tree(unwrappedPattern), let texts = texts(node, atStart: true, atEnd: true) else {
            return nil
        }
        var seen: Set<[UInt32]> = []
        return texts.filter { seen.insert($0).inserted }.map(string)
    }

    /// The prefix that all strings matching a pattern wrapped as `^(?:…)$` have in common; empty if none is
    /// known.
    /// Compare it byte by byte (UTF-8), not by canonical equivalence.
    package static func requiredPrefix(of unwrappedPattern: String) -> String {
        tree(unwrappedPattern).map(requiredPrefix) ?? ""
    }

    static func requiredPrefix(_ node: RegexpNode) -> String { string(prefix(node).scalars) }

    /// Returns substrings that every match must contain. If all matches start with the same text, that prefix
    /// comes first. At most four other substrings follow, longest first. If nothing is required, the result
    /// is one empty prefix, which every string has.
    static func requiredTexts(_ node: RegexpNode) -> [RequiredText] {
        let start = prefix(node).scalars
        let others = literals(node).filter { !start.starts(with: $0) }.sorted { $0.count > $1.count }.prefix(
            4)
        let hasPrefix = !start.isEmpty || others.isEmpty
        return (hasPrefix ? [RequiredText(prefix: string(start))] : [])
            + others.map { .init(infix: string($0)) }
    }

    /// The literals that every match of a node contains. U+FFFD in a pattern also matches any invalid UTF-8
    /// byte, so a match need not contain it. Literals are therefore split at that character.
    private static func literals(_ node: RegexpNode) -> [[UInt32]] {
        switch node {
        case .literal(let scalars, let folds):
            scalars.split { !isExact($0, folds) || $0 == 0xFFFD }.map(Array.init)
        case .capture(let inner): literals(inner)
        case .sequence(let nodes): nodes.flatMap(literals)
        case .repetition(let inner, let minimum, _): minimum > 0 ? literals(inner) : []
        case .empty, .oneOf, .anyOf, .start, .end, .boundary, .alternatives: []
        }
    }

    static func hasWildcard(_ node: RegexpNode) -> Bool {
        switch node {
        case .empty, .start, .end, .boundary, .literal, .oneOf: false
        case .anyOf, .repetition(_, _, nil): true
        case .capture(let inner), .repetition(let inner, _, _): hasWildcard(inner)
        case .sequence(let nodes), .alternatives(let nodes): nodes.contains(where: hasWildcard)
        }
    }

    /// Whether each match has at least one character.
    static func needsCharacter(_ node: RegexpNode) -> Bool {
        switch node {
        case .empty, .start, .end, .boundary: false
        case .anyOf, .oneOf: true
        case .literal(let scalars, _): !scalars.isEmpty
        case .capture(let inner): needsCharacter(inner)
        case .sequence(let nodes): nodes.contains(where: needsCharacter)
        case .alternatives(let nodes): !nodes.isEmpty && nodes.allSatisfy(needsCharacter)
        case .repetition(let inner, let minimum, _): minimum > 0 && needsCharacter(inner)
        }
    }

    static func tree(_ pattern: String) -> RegexpNode? {
        var pattern = pattern
        return pattern.withUTF8 { bytes in
            var parser = RegexpParser(bytes)
            // An invalid pattern has no tree. This includes patterns such as `a)(b`, which become valid only
            // when a caller wraps them as `^(?:…)$`.
            return try? parser.parse()
        }
    }

    static func string(_ scalars: [UInt32]) -> String {
        if scalars.allSatisfy({ $0 < 0x80 }) {
            return String(decoding: scalars.map(UInt8.init), as: UTF8.self)
        }
        var text = String.UnicodeScalarView()
        for case let scalar? in scalars.lazy.map(Unicode.Scalar.init) { text.append(scalar) }
        return String(text)
    }

    /// Returns all strings that match a node, or nil if they cannot be listed or are too many. `atStart` and
    /// `atEnd` say whether the node is at the start or end of the pattern, where `^` and `$` have no effect.
    private static func texts(_ node: RegexpNode, atStart: Bool, atEnd: Bool) -> [[UInt32]]? {
        switch node {
        case .empty: return [[]]
        case .literal(let scalars, let folds): return isExact(scalars, folds) ? [scalars] : nil
        case .oneOf(let scalars):
            return scalars.allSatisfy { Unicode.Scalar($0) != nil } ? scalars.map { [$0] } : nil
        case .start: return atStart ? [[]] : nil
        case .end: return atEnd ? [[]] : nil
        case .anyOf, .boundary: return nil
        case .capture(let inner): return texts(inner, atStart: atStart, atEnd: atEnd)
        case .sequence(let nodes): return product(nodes, atStart: atStart, atEnd: atEnd)
        case .alternatives(let nodes):
            var all: [[UInt32]] = []
            for node in nodes {
                guard let some = texts(node, atStart: atStart, atEnd: atEnd) else { return nil }
                all += some
                if all.count > maximumAlternatives { return nil }
            }
            return isSmall(all) ? all : nil
        case .repetition(let inner, let minimum, let maximum):
            guard let maximum else { return nil }
            if maximum == 0 { return [[]] }
            guard maximum == 1 || (minimum == maximum && maximum <= maximumAlternatives) else { return nil }
            guard let once = texts(inner, atStart: atStart && maximum == 1, atEnd: atEnd && maximum == 1)
            else {
                return nil
            }
            if maximum == 1 { return minimum == 1 ? once : once + [[]] }
            return product(Array(repeating: inner, count: maximum), atStart: false, atEnd: false)
        }
    }

    /// All combinations of a string of the first node with a string of the second, and so on.
    private static func product(_ nodes: [RegexpNode], atStart: Bool, atEnd: Bool) -> [[UInt32]]? {
        // Fast path: an unbounded repetition is the most common reason to return nil.
        for case .repetition(_, _, nil) in nodes { return nil }
        var all: [[UInt32]] = [[]]
        for (i, node) in nodes.enumerated() {
            guard let some = texts(node, atStart: atStart && i == 0, atEnd: atEnd && i == nodes.count - 1),
                all.count * some.count <= maximumAlternatives
            else { return nil }
            all = all.flatMap { begun in some.map { begun + $0 } }
            if !isSmall(all) { return nil }
        }
        return all
    }

    private static func isSmall(_ texts: [[UInt32]]) -> Bool {
        texts.count <= maximumAlternatives && texts.reduce(0) { $0 + $1.count } <= maximumScalars
    }

    /// Whether each scalar matches only itself. With `folds` (case-insensitive matching), a letter does not.
    private static func isExact(_ scalars: [UInt32], _ folds: Bool) -> Bool {
        scalars.allSatisfy { isExact($0, folds) }
    }

    private static func isExact(_ scalar: UInt32, _ folds: Bool) -> Bool {
        if folds { return scalar < 0x80 && (scalar | 0x20) &- 0x61 >= 26 }
        return Unicode.Scalar(scalar) != nil
    }

    /// Returns the common prefix of all strings that match a node, and whether the node matches nothing but
    /// that prefix.
    private static func prefix(_ node: RegexpNode) -> (scalars: [UInt32], isWhole: Bool) {
        switch node {
        case .empty, .start, .end, .boundary: return ([], true)
        case .anyOf: return ([], false)
        case .oneOf(let scalars):
            return scalars.count == 1 && isExact(scalars, false) ? (scalars, true) : ([], false)
        case .literal(let scalars, let folds):
            let exact = scalars.prefix { isExact($0, folds) }
            return (Array(exact), exact.count == scalars.count)
        case .capture(let inner): return prefix(inner)
        case .sequence(let nodes):
            var all: [UInt32] = []
            for node in nodes {
                let (scalars, isWhole) = prefix(node)
                all += scalars
                if !isWhole { return (all, false) }
            }
            return (all, true)
        case .alternatives(let nodes):
            guard let first = nodes.first else { return ([], true) }
            var (common, isWhole) = prefix(first)
            for node in nodes.dropFirst() {
                let other = prefix(node)
                isWhole = isWhole && other.isWhole && other.scalars == common
                let count = zip(common, other.scalars).prefix { $0 == $1 }.count
                common = Array(common.prefix(count))
            }
            return (common, isWhole)
        case .repetition(let inner, let minimum, let maximum):
            if maximum == 0 { return ([], true) }
            if minimum == 0 { return ([], false) }
            let once = prefix(inner)
            return (once.scalars, once.isWhole && maximum == 1)
        }
    }
}
