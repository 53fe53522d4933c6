/// Hides secrets in the text of an invalid URL, for error messages.
package enum AddressMask {
    /// The text with `xxxxx` in place of everything before its last `@`, which may be a user name and
    /// password.
    package static func withoutUser(_ text: String) -> String {
        guard let at = text.utf8.lastIndex(of: UInt8(ascii: "@")) else { return text }
        let start = text.firstRange(of: "://").map(\.upperBound) ?? text.startIndex
        guard start < at else { return text }
        return "\(text[..<start])xxxxx\(text[at...])"
    }

    /// The error message without the parts of the URL that it quotes. Names of template functions stay,
    /// because they are not secret, and so do percent escapes, which reveal little.
    package static func withoutQuotes(_ words: String) -> String {
        var out = ""
        var rest = Substring(words)
        while let open = rest.firstIndex(of: "\"") {
            let before = rest[..<open]
            let inside = rest[rest.index(after: open)...]
            let close = closing(of: inside)
            let piece = inside[..<(close ?? inside.endIndex)]
            let isHarmless = before.hasSuffix("function ") || piece.hasPrefix("%") && piece.utf8.count <= 3
            out += before + "\"\(isHarmless ? String(piece) : SecretRedactor.mask)\""
            guard let close else { return out }
            rest = inside[inside.index(after: close)...]
        }
        return out + rest
    }

    /// The position of the closing quote; a quote after a backslash does not count.
    private static func closing(of text: Substring) -> Substring.Index? {
        var isEscaped = false
        for index in text.indices {
            if isEscaped {
                isEscaped = false
            } else if text[index] == "\\" {
                isEscaped = true
            } else if text[index] == "\"" {
                return index
            }
        }
        return nil
    }

    /// An error about a URL, with its user hidden. If the URL has a user, the text that the error quotes may
    /// be part of the password and is hidden as well.
    package static func errorText(of text: String, _ error: URLError) -> String {
        let shown = withoutUser(text)
        guard shown != text else { return error.text }
        return "parse \(Quote.quote(shown)): \(reason(error.reason, of: text))"
    }

    /// The reason for an error, without quoted text if the URL has a user.
    package static func reason(_ words: String, of text: String) -> String {
        text.utf8.contains(UInt8(ascii: "@")) ? withoutQuotes(words) : words
    }

    /// An error about a URL that is secret as a whole.
    package static func errorText(ofSecret error: URLError) -> String {
        "parse \"\(SecretRedactor.mask)\": \(withoutQuotes(error.reason))"
    }
}
