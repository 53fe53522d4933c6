import AMText

/// A conservative analysis of a matcher's regular expression. What it reports is true, but it may miss facts.
package struct RegexpSummary: Sendable {
    /// One alternative of the expression.
    private struct Branch: Sendable {
        var text: String
        /// All strings that match, or nil if they do not form a short list.
        var values: [String]?
        /// The text that every match begins with.
        var start: String
        /// Set if the alternative is a literal prefix followed by `.*` or `.+`. `needsMore` is true for `.+`.
        var prefixWildcard: (prefix: String, needsMore: Bool)?
    }

    private let branches: [Branch]
    private let regexp: Regexp?

    /// Analyses the pattern `text`, whose compiled form is `regexp`.
    init(_ text: String, _ regexp: Regexp?) {
        self.regexp = regexp
        branches = (Self.alternatives(of: Self.unwrapped(text)) ?? [text]).map(Self.branch)
    }

    /// All strings that match, or nil if they do not form a short list.
    var values: [String]? {
        var all: [String] = []
        for branch in branches {
            guard let values = branch.values else { return nil }
            all += values
        }
        return all
    }

    /// For each alternative, the text that its matches begin with.
    package var starts: [String] { branches.map(\.start) }

    /// Whether every string matches (line breaks aside).
    var isUniversal: Bool {
        branches.contains { $0.prefixWildcard.map { $0.prefix.isEmpty && !$0.needsMore } ?? false }
            || isAnythingButEmpty && matches("")
    }

    /// Whether every string but the empty one matches (line breaks aside).
    var isAnythingButEmpty: Bool {
        branches.contains { $0.prefixWildcard.map { $0.prefix.isEmpty } ?? false }
    }

    /// Whether a string matches.
    func matches(_ text: String) -> Bool { regexp?.matchesWhole(text) ?? false }

    /// Whether every string that matches this also matches the other one; false if that is uncertain.
    func isSubset(of other: RegexpSummary) -> Bool {
        other.isUniversal
            || branches.allSatisfy { branch in
                if let values = branch.values { return values.allSatisfy(other.matches) }
                return other.branches.contains { Self.isSubset(branch, of: $0) }
            }
    }

    /// Whether no string matches both; false if that is uncertain.
    func isDisjoint(with other: RegexpSummary) -> Bool {
        branches.allSatisfy { a in other.branches.allSatisfy { b in isDisjoint(a, b, other) } }
    }

    private func isDisjoint(_ a: Branch, _ b: Branch, _ other: RegexpSummary) -> Bool {
        if let values = a.values { return !values.contains(where: other.matches) }
        if let values = b.values { return !values.contains(where: matches) }
        let (x, y) = (Array(a.start.utf8), Array(b.start.utf8))
        return !x.starts(with: y) && !y.starts(with: x)
    }

    private static func isSubset(_ a: Branch, of b: Branch) -> Bool {
        if a.text.sameBytes(as: b.text) { return true }
        guard let prefixWildcard = b.prefixWildcard else { return false }
        let isLonger =
            a.start.utf8.count > prefixWildcard.prefix.utf8.count || a.prefixWildcard?.needsMore ?? false
        return a.start.utf8.starts(with: prefixWildcard.prefix.utf8)
            && (!prefixWildcard.needsMore || isLonger)
    }

    private static func branch(_ text: String) -> Branch {
        var prefixWildcard: (prefix: String, needsMore: Bool)?
        for (tail, needsMore) in [(".*", false), (".+", true)] where text.hasSuffix(tail) {
            let head = String(text.dropLast(2))
            if let only = Regexp.literalAlternatives(of: head), only.count == 1 {
                prefixWildcard = (only[0], needsMore)
            }
        }
        return Branch(
            text: text, values: Regexp.literalAlternatives(of: text),
            start: Regexp.requiredPrefix(of: text), prefixWildcard: prefixWildcard)
    }

    /// The expression without anchors and parentheses around the whole.
    private static func unwrapped(_ text: String) -> String {
        var bytes = Array(text.utf8)
        while true {
            if bytes.first == UInt8(ascii: "^") {
                bytes.removeFirst()
            } else if bytes.last == UInt8(ascii: "$"), bytes.dropLast().last != UInt8(ascii: "\\") {
                bytes.removeLast()
            } else if let inner = withoutParentheses(bytes) {
                bytes = inner
            } else {
                return String(decoding: bytes, as: UTF8.self)
            }
        }
    }

    /// The content of a pair of parentheses around the whole expression, or nil if there is none.
    private static func withoutParentheses(_ bytes: [UInt8]) -> [UInt8]? {
        guard bytes.first == UInt8(ascii: "("), bytes.last == UInt8(ascii: ")") else { return nil }
        let skipped = bytes.starts(with: "(?:".utf8) ? 3 : 1
        if skipped == 1 && bytes.dropFirst().first == UInt8(ascii: "?") { return nil }
        let inner = Array(bytes.dropFirst(skipped).dropLast())
        return alternatives(of: String(decoding: inner, as: UTF8.self)) == nil ? nil : inner
    }

    /// The alternatives of an expression, or nil if they cannot be separated without parsing it.
    private static func alternatives(of text: String) -> [String]? {
        // Give up on `\Q` and on flags such as `(?i)`, because they also affect the alternatives after them.
        let bytes = Array(text.utf8)
        for at in bytes.indices.dropLast() {
            let rest = bytes[at...]
            if rest.starts(with: "\\Q".utf8) { return nil }
            if rest.starts(with: "(?".utf8) && !rest.starts(with: "(?:".utf8) { return nil }
        }
        var parts: [[UInt8]] = [[]]
        var depth = 0
        var isInClass = false
        var isEscaped = false
        for byte in bytes {
            parts[parts.count - 1].append(byte)
            if isEscaped {
                isEscaped = false
                continue
            }
            switch byte {
            case UInt8(ascii: "\\"): isEscaped = true
            case UInt8(ascii: "["):
                // Nested brackets are not supported.
                if isInClass { return nil }
                isInClass = true
            case UInt8(ascii: "]"): isInClass = false
            case UInt8(ascii: "(") where !isInClass: depth += 1
            case UInt8(ascii: ")") where !isInClass:
                depth -= 1
                if depth < 0 { return nil }
            case UInt8(ascii: "|") where !isInClass && depth == 0:
                parts[parts.count - 1].removeLast()
                parts.append([])
            default: break
            }
        }
        guard depth == 0, !isInClass, !isEscaped else { return nil }
        return parts.map { String(decoding: $0, as: UTF8.self) }
    }
}
