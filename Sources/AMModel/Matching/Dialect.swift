/// Which parser reads matchers, and which label names are valid. `--enable-feature` sets it.
package enum MatcherDialect: Sendable, Hashable {
    /// Runs both the UTF-8 parser and the classic parser, and uses the classic result if both succeed but
    /// differ. This is the default.
    case fallback
    /// Only the UTF-8 parser (`utf8-strict-mode`).
    case utf8
    /// Only the classic parser (`classic-mode`).
    case classic

    /// Whether a string may name a label (of an alert, an annotation, a silence's matcher, `group_by`,
    /// `equal`).
    /// Source: matcher/compat/parse.go IsValidLabelName.
    package func isValidLabelName(_ name: String) -> Bool {
        switch self {
        case .fallback, .utf8: !name.isEmpty
        case .classic: Self.isClassicLabelName(name)
        }
    }

    /// Whether a string is a label name of the classic form `[a-zA-Z_][a-zA-Z0-9_]*`. Deprecated
    /// configuration keys, such as `match` and `source_match_re`, require this form in every dialect.
    package static func isClassicLabelName(_ name: String) -> Bool {
        var isFirst = true
        for byte in name.utf8 {
            switch byte {
            case 0x41...0x5A, 0x61...0x7A, 0x5F: break
            case 0x30...0x39 where !isFirst: break
            default: return false
            }
            isFirst = false
        }
        return !isFirst
    }
}
