import AMText

/// Parses matchers in the syntax of Prometheus and older versions of Alertmanager: a plain name, an operator,
/// and everything after it as the value.
/// Source: pkg/labels/parse.go.
enum ClassicMatcherParser {
    /// Parses a list, split at the commas outside quotes. Braces are optional and need not match.
    /// - Parameter known: The matchers that the UTF-8 parser read from the same input. Equal ones are reused,
    ///   so that no regular expression is compiled twice.
    static func list(_ input: String, known: [Matcher] = []) throws(MatcherError) -> [Matcher] {
        var matchers: [Matcher] = []
        for (i, part) in split(input).enumerated() {
            matchers.append(try one(part, known: i < known.count ? known[i] : nil))
        }
        return matchers
    }

    /// One matcher.
    static func one(_ input: String, known: Matcher? = nil) throws(MatcherError) -> Matcher {
        let bytes = Array(input.utf8)
        guard let parts = Parts(bytes) else { throw MatcherError(text: "bad matcher format: \(input)") }
        let name = String(decoding: bytes[parts.name], as: UTF8.self)
        let value = try unescaped(bytes[parts.value])
        if let known, known.op == parts.op, known.name.sameBytes(as: name), known.value.sameBytes(as: value) {
            return known
        }
        do throws(RegexpError) {
            return try Matcher(name: name, op: parts.op, value: value)
        } catch {
            throw MatcherError(text: error.text)
        }
    }

    /// The positions of name, operator and value: `^\s*([a-zA-Z_:][a-zA-Z0-9_:]*)\s*(=~|=|!=|!~)\s*(.*?)\s*$`
    /// with ASCII whitespace.
    private struct Parts {
        var name: Range<Int>
        var op: MatchOperator
        var value: Range<Int>

        init?(_ bytes: [UInt8]) {
            var at = Self.skipSpace(bytes, 0)
            let start = at
            while at < bytes.count, Self.isName(bytes[at], first: at == start) { at += 1 }
            guard at > start else { return nil }
            name = start..<at
            at = Self.skipSpace(bytes, at)
            let second = at + 1 < bytes.count ? bytes[at + 1] : 0
            switch (at < bytes.count ? bytes[at] : 0, second) {
            case (0x3D, 0x7E): op = .regexp
            case (0x3D, _): op = .equal
            case (0x21, 0x3D): op = .notEqual
            case (0x21, 0x7E): op = .notRegexp
            default: return nil
            }
            at = Self.skipSpace(bytes, at + op.text.utf8.count)
            var end = bytes.count
            while end > at, Self.isSpace(bytes[end - 1]) { end -= 1 }
            value = at..<end
        }

        private static func isName(_ byte: UInt8, first: Bool) -> Bool {
            switch byte {
            case 0x41...0x5A, 0x61...0x7A, 0x5F, 0x3A: true
            case 0x30...0x39: !first
            default: false
            }
        }

        private static func isSpace(_ byte: UInt8) -> Bool {
            // In a Go regular expression the vertical tab is not whitespace.
            switch byte {
            case 0x09, 0x0A, 0x0C, 0x0D, 0x20: true
            default: false
            }
        }

        private static func skipSpace(_ bytes: [UInt8], _ start: Int) -> Int {
            var at = start
            while at < bytes.count, isSpace(bytes[at]) { at += 1 }
            return at
        }
    }

    /// Replaces the escapes of a value. A quote at its beginning needs one at its end.
    private static func unescaped(_ raw: ArraySlice<UInt8>) throws(MatcherError) -> String {
        let isQuoted = raw.first == 0x22
        let inner = isQuoted ? raw.dropFirst() : raw
        var out: [UInt8] = []
        out.reserveCapacity(inner.count)
        var isClosed = !isQuoted
        var at = inner.startIndex
        while at < inner.endIndex {
            let byte = inner[at]
            let next = at + 1 < inner.endIndex ? inner[at + 1] : nil
            switch (byte, next) {
            case (0x5C, 0x6E):
                out.append(0x0A)
                at += 1
            case (0x5C, 0x22), (0x5C, 0x5C):
                out.append(next ?? 0)
                at += 1
            case (0x22, _):
                // Only the last character may be a quote, and only if the first one is a quote, too.
                guard isQuoted, next == nil else { throw unescapedQuote(raw) }
                isClosed = true
            default: out.append(byte)
            }
            at += 1
        }
        guard isClosed else { throw unescapedQuote(raw) }
        return String(decoding: out, as: UTF8.self)
    }

    private static func unescapedQuote(_ raw: ArraySlice<UInt8>) -> MatcherError {
        MatcherError(
            text: "matcher value contains unescaped double quote: \(String(decoding: raw, as: UTF8.self))")
    }

    private static func split(_ input: String) -> [String] {
        var bytes = Array(input.utf8)[...]
        if bytes.first == UInt8(ascii: "{") { bytes.removeFirst() }
        if bytes.last == UInt8(ascii: "}") { bytes.removeLast() }
        var parts: [String] = []
        var start = bytes.startIndex
        var isInsideQuotes = false
        var isEscaped = false
        for at in bytes.indices {
            switch bytes[at] {
            case UInt8(ascii: ",") where !isInsideQuotes:
                parts.append(String(decoding: bytes[start..<at], as: UTF8.self))
                start = at + 1
            case UInt8(ascii: ","): break
            case UInt8(ascii: "\""):
                if !isEscaped { isInsideQuotes.toggle() }
                isEscaped = false
            case UInt8(ascii: "\\"): isEscaped.toggle()
            default: isEscaped = false
            }
        }
        // Only the last part is trimmed of Unicode whitespace, and only the last part may be empty.
        let rest = String(decoding: bytes[start...], as: UTF8.self).unicodeScalars
        if let first = rest.firstIndex(where: { !MatcherLexer.isSpace($0) }),
            let last = rest.lastIndex(where: { !MatcherLexer.isSpace($0) })
        {
            parts.append(String(Substring(rest[first...last])))
        }
        return parts
    }
}
