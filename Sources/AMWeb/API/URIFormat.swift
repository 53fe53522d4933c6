internal import AMText

/// The format `uri` of the schema, as Alertmanager checks it.
/// Source: Go net/url ParseRequestURI, by govalidator.IsRequestURI.
enum URIFormat {
    /// Whether a string is valid in a request line: it has a scheme or a leading slash, a valid authority and
    /// valid escapes. The part after `#` is ignored.
    static func isValid(_ text: [UInt8]) -> Bool {
        guard !text.contains(where: { $0 < 0x20 || $0 == 0x7F }) else { return false }
        var rest = text.prefix { $0 != UInt8(ascii: "#") }
        if rest.isEmpty { return false }
        if rest.count == 1, rest.first == UInt8(ascii: "*") { return true }
        guard let schemeEnd = schemeEnd(rest) else { return false }
        let hasScheme = schemeEnd > rest.startIndex
        rest = rest[schemeEnd...]
        if let query = rest.firstIndex(of: UInt8(ascii: "?")) { rest = rest[..<query] }
        // A path without a leading slash is valid only after a scheme, as in `mailto:a@b`. Go does not check
        // such a path any further.
        guard rest.first == UInt8(ascii: "/") else { return hasScheme }
        if hasScheme, rest.dropFirst().first == UInt8(ascii: "/") {
            let authority = rest.dropFirst(2)
            let end = authority.firstIndex(of: UInt8(ascii: "/")) ?? authority.endIndex
            guard isAuthority(authority[..<end]) else { return false }
            rest = authority[end...]
        }
        return hasValidEscapes(rest)
    }

    private typealias Piece = ArraySlice<UInt8>

    /// Returns the index after the scheme's colon, the start index if there is no scheme, or nil if the
    /// string begins with a colon.
    private static func schemeEnd(_ text: Piece) -> Int? {
        for i in text.startIndex..<text.endIndex {
            switch text[i] {
            case 0x41...0x5A, 0x61...0x7A: continue
            case 0x30...0x39, UInt8(ascii: "+"), UInt8(ascii: "-"), UInt8(ascii: "."):
                if i == text.startIndex { return i }
            case UInt8(ascii: ":"): return i == text.startIndex ? nil : i + 1
            default: return text.startIndex
            }
        }
        return text.startIndex
    }

    private static func isAuthority(_ text: Piece) -> Bool {
        guard let at = text.lastIndex(of: UInt8(ascii: "@")) else { return isHost(text) }
        let user = text[..<at]
        let isUser = user.allSatisfy { byte in
            byte.isASCIIAlphanumeric || "-._:~!$&'()*+,;=%@".utf8.contains(byte)
        }
        return isUser && hasValidEscapes(user) && isHost(text[(at + 1)...])
    }

    private static func isHost(_ text: Piece) -> Bool {
        if text.first == UInt8(ascii: "[") {
            guard let close = text.lastIndex(of: UInt8(ascii: "]")) else { return false }
            return isPort(text[(close + 1)...]) && isHostName(text[..<close], isZoned: true)
        }
        if let colon = text.lastIndex(of: UInt8(ascii: ":")) {
            return isPort(text[colon...]) && isHostName(text[..<colon], isZoned: false)
        }
        return isHostName(text, isZoned: false)
    }

    /// Whether the string is empty, or a colon followed by zero or more digits.
    private static func isPort(_ text: Piece) -> Bool {
        guard let first = text.first else { return true }
        return first == UInt8(ascii: ":") && text.dropFirst().allSatisfy { $0 >= 0x30 && $0 <= 0x39 }
    }

    private static func isHostName(_ text: Piece, isZoned: Bool) -> Bool {
        var i = text.startIndex
        while i < text.endIndex {
            let byte = text[i]
            if byte == UInt8(ascii: "%") {
                guard i + 2 < text.endIndex, let high = text[i + 1].hexDigitValue,
                    let low = text[i + 2].hexDigitValue
                else { return false }
                // In a host, only non-ASCII bytes and `%` may be escaped. An IPv6 literal may also escape a
                // space.
                let value = high << 4 | low
                if value < 0x80, !(isZoned && (value == 0x25 || value == 0x20)), value != 0x25 {
                    return false
                }
                i += 3
                continue
            }
            let isPlain =
                byte >= 0x80 || byte.isASCIIAlphanumeric || "-_.~!$&'()*+,;=:[]<>\"".utf8.contains(byte)
            if !isPlain { return false }
            i += 1
        }
        return true
    }

    private static func hasValidEscapes(_ text: Piece) -> Bool {
        var i = text.startIndex
        while i < text.endIndex {
            if text[i] == UInt8(ascii: "%") {
                guard i + 2 < text.endIndex, text[i + 1].isASCIIHexDigit, text[i + 2].isASCIIHexDigit
                else { return false }
                i += 3
            } else {
                i += 1
            }
        }
        return true
    }
}
