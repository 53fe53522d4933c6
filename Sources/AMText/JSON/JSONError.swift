/// Text that is not valid JSON.
package struct JSONError: Error, Sendable, Equatable, CustomStringConvertible {
    /// Go's error message, e.g. `invalid character 'x' looking for beginning of value`.
    /// Source: Go encoding/json scanner.go.
    package let text: String
    /// The number of bytes read until the error was found.
    package let offset: Int

    package init(text: String, offset: Int) {
        self.text = text
        self.offset = offset
    }

    package var description: String { text }

    /// The input ended inside a value.
    static func end(at offset: Int) -> JSONError {
        JSONError(text: "unexpected end of JSON input", offset: offset)
    }

    /// A character that is not allowed at its position.
    static func character(_ bytes: UnsafeBufferPointer<UInt8>, at offset: Int, _ context: String) -> JSONError
    {
        let length = GoUTF8.sequenceLength(bytes, at: offset)
        var quoted: [UInt8] = []
        Quote.append(UnsafeBufferPointer(rebasing: bytes[offset..<offset + max(1, length)]), to: &quoted)
        var inner = String(decoding: quoted.dropFirst().dropLast(), as: UTF8.self)
        if inner == "'" { inner = "\\'" }
        if inner == "\\\"" { inner = "\"" }
        return JSONError(text: "invalid character '\(inner)' \(context)", offset: offset + 1)
    }

    /// The backslash at `offset` begins an invalid escape.
    static func escape(_ bytes: UnsafeBufferPointer<UInt8>, at offset: Int, length: Int) -> JSONError {
        let shown = UnsafeBufferPointer(rebasing: bytes[offset..<min(offset + length, bytes.count)])
        var text: [UInt8] = []
        Quote.append(shown, to: &text)
        // Like Go, prefers backquotes, in which `\` and `"` need no escape. Double quotes stay if the
        // sequence has a space, a backquote, or another character that needs an escape.
        let isPlain = !shown.contains { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "`") }
        let escapes = shown.count(where: { $0 == UInt8(ascii: "\\") || $0 == UInt8(ascii: "\"") })
        if isPlain && text.count == shown.count + escapes + 2 {
            text = [UInt8(ascii: "`")] + shown + [UInt8(ascii: "`")]
        }
        let sequence = String(decoding: text, as: UTF8.self)
        return JSONError(text: "invalid escape sequence \(sequence) in string", offset: offset + 1)
    }
}
