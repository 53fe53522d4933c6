import AMText

/// Finds silences whose matchers exclude each other, so that they match no alert.
package enum SilenceContradiction {
    /// The maximum number of matchers to check, and the maximum total size of their values in bytes.
    private static let limits = (matchers: 64, bytes: 4_096)

    /// Whether matchers can exclude each other at all. Most lists have one matcher for each label and need no
    /// further check.
    package static func isPossible(_ matchers: [Matcher]) -> Bool {
        isPossible(matchers.map { ($0.name, $0.op) })
    }

    fileprivate static func isPossible(_ matchers: [(name: String, op: MatchOperator)]) -> Bool {
        // A conflict needs two matchers for the same label, or a single `!~` such as `!~".*"`.
        Set(matchers.map(\.name)).count < matchers.count || matchers.contains { $0.op == .notRegexp }
    }

    /// A warning for the creator of a silence with these matchers, or nil if an alert may match.
    package static func warning(about matchers: [Matcher]) -> String? {
        guard isPossible(matchers), matchers.count <= limits.matchers,
            matchers.reduce(0, { $0 + $1.value.utf8.count }) <= limits.bytes
        else { return nil }
        let conditions = LabelConditions(matchers.map(Clause.init))
        guard let label = conditions.impossible ?? conditions.labels.first(where: isDisjoint) else {
            return nil
        }
        let texts = label.clauses.map { "\($0.matcher)" }
        let text =
            switch texts.count {
            case 1: "No alert matches \(texts[0])"
            case 2: "No alert matches both \(texts[0]) and \(texts[1])"
            default: "No alert matches all of \(texts.joined(separator: ", "))"
            }
        return text + ", so this silence never has an effect."
    }

    /// Whether two expressions for one label have no value in common.
    private static func isDisjoint(_ label: LabelCondition) -> Bool {
        let patterns = label.clauses.filter { $0.matcher.op == .regexp }.map(\.matcher.value)
        return patterns.indices.contains { i in
            patterns[..<i].contains { Regexp.areDisjoint($0, patterns[i]) }
        }
    }
}

extension SilenceDraft {
    /// The warning for the client if the matchers exclude each other. Nil if they do not, or if a matcher is
    /// invalid, which is reported separately.
    package var contradiction: String? {
        guard SilenceContradiction.isPossible(matchers.map { ($0.name, $0.op) }) else { return nil }
        var compiled: [Matcher] = []
        for matcher in matchers {
            guard let made = try? Matcher(name: matcher.name, op: matcher.op, value: matcher.value) else {
                return nil
            }
            compiled.append(made)
        }
        return SilenceContradiction.warning(about: compiled)
    }
}
