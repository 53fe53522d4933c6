import AMText

/// Escapers for CSS.
/// Source: Go html/template css.go; CSS Syntax Module Level 3.
extension HTMLEscape {
    private static let cssCodes: [UInt8: [UInt8]] = Dictionary(
        uniqueKeysWithValues: "\0\t\n\u{0C}\r\"&'()+/:;<>{}".utf8.map { byte in
            (byte, Array(("\\" + String(byte, radix: 16)).utf8))
        } + [(UInt8(ascii: "\\"), Array("\\\\".utf8))])

    /// Escapes a value inside a CSS string.
    static func cssString(_ value: SafeText) -> TemplateText {
        value.text.withBytes { bytes in
            guard bytes.contains(where: { cssCodes[$0] != nil }) else { return value.text }
            var out: [UInt8] = []
            out.reserveCapacity(bytes.count + bytes.count / 4 + 16)
            for (i, byte) in bytes.enumerated() {
                guard let code = cssCodes[byte] else {
                    out.append(byte)
                    continue
                }
                out.append(contentsOf: code)
                if byte == UInt8(ascii: "\\") { continue }
                // A space separates the escape from a character that could be read as part of its code.
                let next = i + 1 < bytes.count ? bytes[i + 1] : 0x20
                if next.isASCIIHexDigit || HTMLNames.isSpace(next) { out.append(0x20) }
                if out.count > value.limit { break }
            }
            return TemplateText(out)
        }
    }

    /// Filters a CSS value or name outside strings. Anything but plain names, numbers, colors and lists of
    /// them is replaced with `unsafeValue`.
    static func cssValue(_ value: SafeText) -> TemplateText {
        value.text.withBytes { bytes in
            guard bytes.contains(UInt8(ascii: "\\")) else {
                return isPlainCSS(bytes) ? value.text : unsafeValue
            }
            return CSSEscape.decode(bytes).withUnsafeBufferPointer {
                isPlainCSS($0) ? TemplateText($0) : unsafeValue
            }
        }
    }

    private static func isPlainCSS(_ bytes: Bytes) -> Bool {
        var letters: [UInt8] = []
        for (i, byte) in bytes.enumerated() {
            switch Unicode.Scalar(byte) {
            case "\0", "\"", "'", "(", ")", "/", ";", "@", "[", "\\", "]", "`", "{", "}", "<", ">":
                return false
            case "-":
                // Two hyphens never occur in a name; they could end a comment.
                if i > 0 && bytes[i - 1] == byte { return false }
            default:
                if byte < 0x80 && HTMLTransition.isNameCharacter(byte) { letters.append(byte) }
            }
        }
        return letters.withUnsafeBufferPointer { name in
            !name.indices.contains {
                HTMLNames.matches(name, at: $0, "expression") || HTMLNames.matches(name, at: $0, "mozbinding")
            }
        }
    }
}
