internal import AMModel
internal import AMText

/// A `=` or `!=` matcher whose value looks like a pattern, although it is compared literally.
struct LiteralPattern {
    private let matcher: Matcher
    /// The part of the value that suggests a pattern.
    let sign: String

    /// Nil for any other matcher.
    init?(_ matcher: Matcher) {
        guard matcher.regexp == nil else { return nil }
        let value: String = matcher.value
        guard let sign = value == "*" ? value : [".*", ".+", "|"].first(where: { value.contains($0) }) else {
            return nil
        }
        self.matcher = matcher
        self.sign = sign
    }

    /// The matcher that treats the value as a pattern, or nil if the value is not a valid one.
    var asPattern: Matcher? { matcher.withPattern(matcher.value) }

    /// The suggestion of a finding. Each matcher in it is valid.
    var advice: String {
        let literal: Matcher? = matcher.withPattern(sign == "*" ? "[*]" : Regexp.quoteMeta(matcher.value))
        switch (asPattern, literal) {
        case (let pattern?, let literal?) where sign == "*":
            return "Write \(pattern) if it stands for any value, or \(literal) for a literal star."
        case (let pattern?, _): return "Write \(pattern) if it is meant as a regular expression."
        case (nil, let literal?):
            return "It is not a valid regular expression either. Write \(literal) if it is meant literally."
        case (nil, nil): return "It is not a valid regular expression either."
        }
    }
}

extension Matcher {
    /// This matcher with `=~` for `=`, `!~` for `!=`, and another value, or nil if that is not a valid
    /// regular expression. A lone `*` is the shell's pattern for any value.
    func withPattern(_ pattern: String) -> Matcher? {
        let op: MatchOperator = op == .equal || op == .regexp ? .regexp : .notRegexp
        return try? Matcher(name: name, op: op, value: pattern == "*" ? ".+" : pattern)
    }
}
