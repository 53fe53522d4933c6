import AMText

/// Splits the input of the UTF-8 parser into tokens. Positions are counted in Unicode scalars from 0, which
/// are the columns of the error messages.
/// Source: matcher/parse/lexer.go.
struct MatcherLexer {
    enum Kind: Equatable {
        case openBrace, closeBrace, comma, quoted, unquoted
        case op(MatchOperator)
    }

    struct Token: Equatable {
        var kind: Kind
        var start: Int
        var end: Int
    }

    private let input: [Unicode.Scalar]
    /// The position after the last consumed token.
    private(set) var column = 0

    init(_ input: String) {
        var scalars: [Unicode.Scalar] = []
        scalars.reserveCapacity(input.utf8.count)
        for scalar in input.unicodeScalars { scalars.append(scalar) }
        self.input = scalars
    }

    /// Whether a scalar ends an unquoted string: whitespace, and the characters of the grammar.
    static func isReserved(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar {
        case "{", "}", "!", "=", "~", ",", "\\", "\"", "'", "`": true
        default: isSpace(scalar)
        }
    }

    /// Whitespace as Go's unicode.IsSpace defines it.
    static func isSpace(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.isASCII {
            return scalar == " " || (0x09...0x0D).contains(scalar.value)
        }
        return scalar.properties.isWhitespace
    }

    func text(_ token: Token) -> String {
        text(token.start, token.end)
    }

    /// Returns the next token without consuming it, or nil at the end of the input.
    func peek() throws(MatcherError) -> Token? {
        var at = column
        while at < input.count, Self.isSpace(input[at]) { at += 1 }
        guard at < input.count else { return nil }
        switch input[at] {
        case "{": return Token(kind: .openBrace, start: at, end: at + 1)
        case "}": return Token(kind: .closeBrace, start: at, end: at + 1)
        case ",": return Token(kind: .comma, start: at, end: at + 1)
        case "=", "!": return try scanOperator(at)
        case "\"": return try scanQuoted(at)
        case let scalar where Self.isReserved(scalar):
            throw MatcherError(text: "\(at):\(at + 1): \(text(at, at + 1)): invalid input")
        default:
            var end = at + 1
            while end < input.count, !Self.isReserved(input[end]) { end += 1 }
            return Token(kind: .unquoted, start: at, end: end)
        }
    }

    /// Consumes a token that `peek` returned.
    mutating func consumeToken(_ token: Token) {
        column = token.end
    }

    private func text(_ start: Int, _ end: Int) -> String {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(end - start)
        for at in start..<end { GoUTF8.append(input[at].value, to: &bytes) }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func scanOperator(_ at: Int) throws(MatcherError) -> Token {
        let second = at + 1 < input.count ? input[at + 1] : nil
        switch (input[at], second) {
        case ("=", "~"): return Token(kind: .op(.regexp), start: at, end: at + 2)
        case ("=", _): return Token(kind: .op(.equal), start: at, end: at + 1)
        case (_, "="): return Token(kind: .op(.notEqual), start: at, end: at + 2)
        case (_, "~"): return Token(kind: .op(.notRegexp), start: at, end: at + 2)
        case (_, nil):
            throw MatcherError(text: "\(at):\(at + 1): unexpected end of input, expected one of '=~'")
        default:
            throw MatcherError(text: "\(at):\(at + 1): !: expected one of '=~'")
        }
    }

    private func scanQuoted(_ at: Int) throws(MatcherError) -> Token {
        var end = at + 1
        while end < input.count, input[end] != "\"" {
            // A backslash escapes the next scalar, which may be a quote.
            end += input[end] == "\\" ? 2 : 1
        }
        guard end < input.count else {
            throw MatcherError(text: "\(at):\(input.count): \(text(at, input.count)): missing end \"")
        }
        return Token(kind: .quoted, start: at, end: end + 1)
    }
}
