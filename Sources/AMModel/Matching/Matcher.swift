package import AMText

/// How a matcher compares.
package enum MatchOperator: UInt8, Sendable, Hashable, CaseIterable {
    /// `=`
    case equal = 0
    /// `!=`
    case notEqual = 1
    /// `=~`
    case regexp = 2
    /// `!~`
    case notRegexp = 3

    /// The operator of a matcher in the API.
    package init(isEqual: Bool, isRegex: Bool) {
        self = isRegex ? (isEqual ? .regexp : .notRegexp) : (isEqual ? .equal : .notEqual)
    }

    package var text: String {
        switch self {
        case .equal: "="
        case .notEqual: "!="
        case .regexp: "=~"
        case .notRegexp: "!~"
        }
    }
}

/// A test of one label: name, operator, value. A label that is missing counts as the empty string.
package struct Matcher: Sendable {
    package let name: String
    package let op: MatchOperator
    /// A string or a regular expression.
    package let value: String
    /// The compiled form of `^(?:value)$`, or nil for `=` and `!=`.
    package let regexp: Regexp?

    /// Compiles the regular expression, if there is one.
    /// - Throws: `RegexpError` with Go's message.
    package init(name: String, op: MatchOperator, value: String) throws(RegexpError) {
        self.name = name
        self.op = op
        self.value = value
        switch op {
        case .equal, .notEqual: regexp = nil
        case .regexp, .notRegexp: regexp = try Regexp("^(?:" + value + ")$")
        }
    }

    /// The values that the matcher accepts or excludes, or nil if they cannot be listed.
    package var listedValues: [String]? {
        guard let regexp else { return [value] }
        return regexp.hasWildcard ? nil : Regexp.literalAlternatives(of: value)
    }

    /// Substrings that every match of the regular expression contains, for indexes. If there are none, the
    /// list has the single element `.nothing`.
    package var requiredTexts: [RequiredText] { regexp?.requiredTexts ?? [.nothing] }

    /// Whether a label's value (empty when missing) satisfies the matcher.
    package func matches(_ text: String) -> Bool { text.withBytes { matches(bytes: $0) } }

    /// Whether a label's value, given as UTF-8 bytes, satisfies the matcher.
    package func matches(bytes: UnsafeRawBufferPointer) -> Bool {
        let isMatch = regexp?.matchesWhole(bytes) ?? value.withBytes { $0.sameBytes(as: bytes) }
        return isMatch == (op == .equal || op == .regexp)
    }
}

extension Matcher: Hashable {
    package static func == (a: Matcher, b: Matcher) -> Bool {
        a.op == b.op && a.name.sameBytes(as: b.name) && a.value.sameBytes(as: b.value)
    }
    package func hash(into hasher: inout Hasher) {
        hasher.combine(op)
        hasher.combine(name)
        hasher.combine(value)
    }
}
