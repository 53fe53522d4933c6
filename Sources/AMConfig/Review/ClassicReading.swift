internal import AMModel

/// A matcher as the classic parser reads it, and what its author meant. That parser takes all that follows
/// the operator for the value, including the single quotes of `a = 'b'` and the second `=` of `a == b`.
struct ClassicReading {
    /// Characters of a value that were meant as syntax. The raw value names them in a finding.
    enum Stray: String, CaseIterable {
        case equalsSign = "the extra ="
        case singleQuotes = "the single quotes"
        case backticks = "the backticks"
    }

    let matcher: Matcher
    private(set) var strays: [Stray] = []
    /// The matcher without the strays, or nil if that is ambiguous or invalid.
    private(set) var meant: Matcher?

    /// The matchers of one string of a configuration, or none if the classic parser rejects it.
    static func list(_ input: String) -> [ClassicReading] {
        let parsed = MatcherParser(dialect: .classic).parseList(input, origin: .config).result
        guard case .success(let matchers) = parsed else { return [] }
        let comma = UInt8(ascii: ",")
        var pieces = input.utf8.split(separator: comma, omittingEmptySubsequences: false)[...]
        return matchers.map { matcher in
            // In a value without double quotes around it, each double quote follows a backslash.
            let first: UInt8? = pieces.first?.first { $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\") }
            pieces = pieces.dropFirst(1 + matcher.value.utf8.count { $0 == comma })
            return ClassicReading(matcher, isInDoubleQuotes: first == UInt8(ascii: "\""))
        }
    }

    private init(_ matcher: Matcher, isInDoubleQuotes: Bool) {
        self.matcher = matcher
        meant = matcher
        guard !isInDoubleQuotes else { return }
        var value: Substring = matcher.value[...]
        var isPattern: Bool = matcher.regexp != nil
        if value.first == "=" {
            strays.append(.equalsSign)
            value = value.drop { $0 == "=" }
            if value.first == "~" { (value, isPattern) = (value.dropFirst(), true) }
            value = value.drop(while: \.isWhitespace)
        }
        if let quote = value.first, quote == "'" || quote == "`", value.dropFirst().last == quote {
            strays.append(quote == "'" ? .singleQuotes : .backticks)
            value = value.dropFirst().dropLast()
            // In `'a'|'b'` the inner quotes are strays too, but in `'it's'` the inner one is not.
            guard !value.contains(quote) else {
                meant = nil
                return
            }
        }
        guard !strays.isEmpty else { return }
        meant =
            isPattern
            ? matcher.withPattern(String(value))
            : try? Matcher(name: matcher.name, op: matcher.op, value: String(value))
        if let pattern = meant.flatMap(LiteralPattern.init)?.asPattern { meant = pattern }
    }
}
