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

    /// Masks each quoted part of an error message, because it may come from a secret URL. Keeps the name in
    /// `function "name"`, which is not secret, and a single percent escape such as `"%zz"`, which reveals
    /// little.
    package static func withoutQuotes(_ message: String) -> String {
        var out = ""
        var rest = Substring(message)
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

    /// Returns the message of an error about the URL `text`, with the user name and password masked. If the
    /// URL has them, anything else that the error quotes is masked too, because it may be part of the
    /// password.
    package static func errorText(of text: String, _ error: URLError) -> String {
        let shown = withoutUser(text)
        guard shown != text else { return error.text }
        return "parse \(Quote.quote(shown)): \(reason(error.reason, of: text))"
    }

    /// Returns the error `message`, with its quoted parts masked if the URL `text` has an `@` and so
    /// may contain a password.
    package static func reason(_ message: String, of text: String) -> String {
        text.utf8.contains(UInt8(ascii: "@")) ? withoutQuotes(message) : message
    }

    /// Returns the message of an error about a URL that is entirely secret, with the URL and all quoted parts
    /// masked.
    package static func errorText(ofSecret error: URLError) -> String {
        "parse \"\(SecretRedactor.mask)\": \(withoutQuotes(error.reason))"
    }
}
