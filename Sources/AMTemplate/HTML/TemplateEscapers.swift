import AMText

/// The escaping functions that templates can call.
/// Source: Go text/template funcs.go.
enum TemplateEscapers {
    /// The text of the arguments of an escaping function: like `print`, but with `<no value>` for missing
    /// values.
    static func text(of values: [TemplateValue], limit: Int) -> TemplateText {
        let shown = values.map { value -> TemplateValue in
            switch value {
            case .nothing, .null: .text("<no value>")
            case .pointer(let object): .object(object)
            default: value
            }
        }
        return GoFormat.sprint(shown, limit: limit)
    }

    /// Replaces `< > & " '` with character references, and NUL with U+FFFD.
    /// Source: Go template.HTMLEscape.
    static func html(_ text: TemplateText, limit: Int) -> TemplateText {
        replacing(text, limit) { byte -> StaticString? in
            switch Unicode.Scalar(byte) {
            case "\0": "\u{FFFD}"
            case "\"": "&#34;"
            case "'": "&#39;"
            case "&": "&amp;"
            case "<": "&lt;"
            case ">": "&gt;"
            default: nil
            }
        }
    }

    private static func replacing(
        _ text: TemplateText, _ limit: Int, _ replacement: (UInt8) -> StaticString?
    ) -> TemplateText {
        text.rewritten(limit: limit) { bytes, out in
            for byte in bytes {
                if let other = replacement(byte) {
                    other.withUTF8Buffer { out.append(contentsOf: $0) }
                } else {
                    out.append(byte)
                }
            }
        }
    }

    /// Escapes text for a JavaScript string literal.
    /// Source: Go template.JSEscape.
    static func script(_ text: TemplateText, limit: Int) -> TemplateText {
        text.rewritten(limit: limit) { bytes, out in
            var at = 0
            while at < bytes.count {
                let length = GoUTF8.sequenceLength(bytes, at: at)
                if length < 2 {
                    appendScript(bytes[at], to: &out)
                    at += 1
                    continue
                }
                let scalar = GoUTF8.scalar(bytes, at: at, length: length)
                if Quote.isPrintable(scalar) {
                    out.append(contentsOf: bytes[at..<at + length])
                } else {
                    let digits = String(scalar, radix: 16, uppercase: true)
                    out.append(contentsOf: "\\u".utf8)
                    out.append(
                        contentsOf: repeatElement(UInt8(ascii: "0"), count: max(4 - digits.utf8.count, 0)))
                    out.append(contentsOf: digits.utf8)
                }
                at += length
            }
        }
    }

    private static func appendScript(_ byte: UInt8, to out: inout [UInt8]) {
        switch Unicode.Scalar(byte) {
        case "\\", "'", "\"": out.append(contentsOf: [UInt8(ascii: "\\"), byte])
        case "\0"..<" ", "<", ">", "&", "=":
            out.append(contentsOf: "\\u00".utf8)
            out.append(UInt8.hexDigit(byte >> 4, isUpper: true))
            out.append(UInt8.hexDigit(byte, isUpper: true))
        default: out.append(byte)
        }
    }

    /// Escapes text for a key or value of a query.
    /// Source: Go url.QueryEscape.
    static func query(_ text: TemplateText, limit: Int) -> TemplateText {
        text.rewritten(limit: limit) { bytes, out in
            out.append(contentsOf: URLEscape.encode(Array(bytes), .queryComponent).utf8)
        }
    }
}
