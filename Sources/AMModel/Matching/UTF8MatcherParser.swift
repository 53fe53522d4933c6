import AMText

/// Parses matchers whose names and values may be any UTF-8 text, quoted or not.
/// Source: matcher/parse/parse.go.
struct UTF8MatcherParser {
    /// What the grammar expects next. The raw value ends the error message.
    private enum Expected: String {
        case labelName = "expected label name"
        case labelValue = "expected label value"
        case matchOperator = "expected an operator such as '=', '!=', '=~' or '!~'"
        case commaOrBrace = "expected a comma or close brace"
        case matcherOrBrace = "expected a matcher or close brace after comma"
        case closeBrace = "expected close brace"
        case openBrace = "expected opening brace"
        case end = "expected end of input"
    }

    private var lexer: MatcherLexer
    private var hasOpenBrace = false

    private init(_ input: String) {
        lexer = MatcherLexer(input)
    }

    /// Parses any number of matchers, separated by commas. Braces are optional.
    static func list(_ input: String) throws(MatcherError) -> [Matcher] {
        var parser = UTF8MatcherParser(input)
        return try parser.parse()
    }

    /// Parses exactly one matcher.
    static func one(_ input: String) throws(MatcherError) -> Matcher {
        let matchers = try list(input)
        guard let first = matchers.first else { throw MatcherError(text: "no matchers") }
        guard matchers.count == 1 else {
            throw MatcherError(text: "expected 1 matcher, found \(matchers.count)")
        }
        return first
    }

    private mutating func parse() throws(MatcherError) -> [Matcher] {
        var matchers: [Matcher] = []
        // As in Alertmanager, a lexer error in the first token, or in the first one after the brace, has no
        // "expected …" suffix. So these two are read from the lexer directly.
        guard let first = try lexer.peek() else { return [] }
        var next: MatcherLexer.Token? = first
        if first.kind == .openBrace {
            hasOpenBrace = true
            lexer.consumeToken(first)
            next = try lexer.peek()
        }
        while let token = next, token.kind != .closeBrace {
            matchers.append(try parseMatcher())
            next = try peek(expected: .commaOrBrace) { $0 == .comma || $0 == .closeBrace }
            if let comma = next, comma.kind == .comma {
                lexer.consumeToken(comma)
                next = try peek(expected: .matcherOrBrace) {
                    $0 == .closeBrace || $0 == .quoted || $0 == .unquoted
                }
            }
        }
        try parseEnd(next)
        return matchers
    }

    private mutating func parseEnd(_ brace: MatcherLexer.Token?) throws(MatcherError) {
        if let brace { lexer.consumeToken(brace) }
        if hasOpenBrace, brace == nil {
            throw MatcherError(text: "0:\(lexer.column): end of input: \(Expected.closeBrace.rawValue)")
        }
        if !hasOpenBrace, brace != nil {
            throw MatcherError(text: "0:\(lexer.column): }: \(Expected.openBrace.rawValue)")
        }
        if let token = try peeked(expected: .end) {
            throw MatcherError(
                text: "\(token.start):\(token.end): \(lexer.text(token)): \(Expected.end.rawValue)")
        }
    }

    private mutating func parseMatcher() throws(MatcherError) -> Matcher {
        let name = try decode(try expect(.labelName) { $0 == .quoted || $0 == .unquoted })
        let token = try expect(.matchOperator) { if case .op = $0 { true } else { false } }
        guard case .op(let op) = token.kind else { preconditionFailure("The expected token is an operator.") }
        let value = try decode(try expect(.labelValue) { $0 == .quoted || $0 == .unquoted })
        do throws(RegexpError) {
            return try Matcher(name: name, op: op, value: value)
        } catch {
            throw MatcherError(text: "failed to create matcher: \(error.text)")
        }
    }

    /// Returns the next token of any kind. If the lexer fails, the error also says what was expected.
    private func peeked(expected: Expected) throws(MatcherError) -> MatcherLexer.Token? {
        do throws(MatcherError) {
            return try lexer.peek()
        } catch {
            throw MatcherError(text: "\(error.text): \(expected.rawValue)")
        }
    }

    /// The next token, which must be an expected one, or nil at the end of the input.
    private func peek(
        expected: Expected, _ isExpected: (MatcherLexer.Kind) -> Bool
    ) throws(MatcherError) -> MatcherLexer.Token? {
        guard let token = try peeked(expected: expected) else { return nil }
        guard isExpected(token.kind) else {
            throw MatcherError(
                text: "\(token.start):\(token.end): unexpected \(lexer.text(token)): \(expected.rawValue)")
        }
        return token
    }

    /// Consumes the next token, which must be an expected one.
    private mutating func expect(
        _ expected: Expected, _ isExpected: (MatcherLexer.Kind) -> Bool
    ) throws(MatcherError) -> MatcherLexer.Token {
        guard let token = try peek(expected: expected, isExpected) else {
            throw MatcherError(text: "end of input: \(expected.rawValue)")
        }
        lexer.consumeToken(token)
        return token
    }

    private func decode(_ token: MatcherLexer.Token) throws(MatcherError) -> String {
        let text = lexer.text(token)
        guard token.kind == .quoted else { return text }
        guard let decoded = Quote.unquote(text) else {
            throw MatcherError(text: "\(token.start):\(token.end): \(text): invalid input")
        }
        return decoded
    }
}
