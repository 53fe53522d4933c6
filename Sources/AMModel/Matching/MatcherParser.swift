/// Parses matchers in one of the three dialects. The dialect belongs to the parser; there is no global mode.
/// Source: matcher/compat/parse.go.
package struct MatcherParser: Sendable {
    package let dialect: MatcherDialect

    package init(dialect: MatcherDialect) { self.dialect = dialect }

    /// Parses exactly one matcher, e.g. a `filter` parameter.
    /// - Returns: The matcher or Alertmanager's error, and a warning for the log.
    package func parseOne(
        _ input: String, origin: MatcherOrigin
    ) -> (result: Result<Matcher, MatcherError>, warning: MatcherWarning?) {
        if dialect == .classic {
            return (Self.caught { () throws(MatcherError) in try ClassicMatcherParser.one(input) }, nil)
        }
        // Reject a brace at either end, even if it is part of the value. So a value such as `a{2}` must be
        // quoted.
        if input.utf8.first == 0x7B || input.utf8.last == 0x7D {
            return (.failure(MatcherError(text: "unexpected open or close brace: \(input)")), nil)
        }
        let modern = Self.caught { () throws(MatcherError) in try UTF8MatcherParser.one(input) }
        if dialect == .utf8 { return (modern, nil) }
        let known = try? modern.get()
        let classic = Self.caught { () throws(MatcherError) in
            try ClassicMatcherParser.one(input, known: known)
        }
        let source = Source(input: input, origin: origin)
        return Self.choose(modern, classic, source, { $0 == $1 }, { [$0] })
    }

    /// Parses a list of any number of matchers, e.g. a string of `matchers` in the configuration.
    /// - Returns: The matchers in input order or Alertmanager's error, and a warning for the log.
    package func parseList(
        _ input: String, origin: MatcherOrigin
    ) -> (result: Result<[Matcher], MatcherError>, warning: MatcherWarning?) {
        if dialect == .classic {
            return (Self.caught { () throws(MatcherError) in try ClassicMatcherParser.list(input) }, nil)
        }
        let modern = Self.caught { () throws(MatcherError) in try UTF8MatcherParser.list(input) }
        if dialect == .utf8 { return (modern, nil) }
        let known = (try? modern.get()) ?? []
        let classic = Self.caught { () throws(MatcherError) in
            try ClassicMatcherParser.list(input, known: known)
        }
        // If both parsers return an empty list, warn of a disagreement as Alertmanager does. In Go, one
        // parser returns a nil slice and the other an empty slice, and these compare as different.
        let source = Source(input: input, origin: origin)
        return Self.choose(modern, classic, source, { $0 == $1 && !$0.isEmpty }, { $0 })
    }

    /// Whether a string is a selector as Prometheus prints it, `{name="value", …}`: in braces, with at least
    /// one matcher, and every value in double quotes. `parseList` can parse it.
    package static func isSelector(_ input: String) -> Bool {
        var lexer = MatcherLexer(input)
        var kinds: [MatcherLexer.Kind] = []
        do throws(MatcherError) {
            while let token = try lexer.peek() {
                kinds.append(token.kind)
                lexer.consumeToken(token)
            }
        } catch {
            return false
        }
        guard kinds.first == .openBrace, kinds.last == .closeBrace else { return false }
        var operators = 0
        for (kind, next) in zip(kinds, kinds.dropFirst()) {
            guard case .op = kind else { continue }
            if next != .quoted { return false }
            operators += 1
        }
        return operators > 0
    }

    /// The input and its origin.
    private struct Source {
        var input: String
        var origin: MatcherOrigin
    }

    /// Chooses between the results of both parsers in fallback mode.
    private static func choose<Output>(
        _ modern: Result<Output, MatcherError>, _ classic: Result<Output, MatcherError>,
        _ source: Source,
        _ isSame: (Output, Output) -> Bool, _ matchers: (Output) -> [Matcher]
    ) -> (result: Result<Output, MatcherError>, warning: MatcherWarning?) {
        switch (modern, classic) {
        case (.failure, .failure): return (classic, nil)
        case (.failure(let error), .success(let output)):
            let suggestion = matchers(output).map(\.description).joined(separator: ",")
            let warning = MatcherWarning(
                kind: .incompatible, input: source.input, origin: source.origin, err: error.text,
                suggestion: suggestion)
            return (classic, warning)
        case (.success, .failure): return (modern, nil)
        case (.success(let a), .success(let b)):
            if isSame(a, b) { return (modern, nil) }
            let warning = MatcherWarning(
                kind: .disagreement, input: source.input, origin: source.origin, err: "", suggestion: "")
            return (classic, warning)
        }
    }

    private static func caught<Output>(
        _ body: () throws(MatcherError) -> Output
    ) -> Result<Output, MatcherError> {
        do throws(MatcherError) {
            return .success(try body())
        } catch {
            return .failure(error)
        }
    }
}
