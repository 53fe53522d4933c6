import AMText

/// Escapers for URLs.
/// Source: Go html/template url.go; RFC 3986 §2.
extension HTMLEscape {
    /// For the start of a URL. Rejects schemes that could run a script.
    static func urlFilter(_ value: SafeText) -> TemplateText {
        if value.kind == .url { return value.text }
        return value.text.withBytes { isSafeURL($0) } ? value.text : unsafeURL
    }

    /// Escapes the characters that are invalid in a URL, but keeps separators such as `/` and existing `%XX`
    /// escapes.
    static func urlNormalized(_ value: SafeText) -> TemplateText { processed(value, keepsSeparators: true) }

    /// Escapes a value in a query or fragment, including separators such as `&`, unless the value is marked
    /// as a safe URL.
    static func urlEncoded(_ value: SafeText) -> TemplateText {
        processed(value, keepsSeparators: value.kind == .url)
    }

    /// For a `srcset`: URLs with optional descriptors, separated by commas.
    static func srcset(_ value: SafeText) -> TemplateText {
        value.text.withBytes { bytes in
            var out: [UInt8] = []
            if value.kind == .url {
                appendURL(bytes, keepsSeparators: true, to: &out, limit: value.limit)
                guard out.contains(UInt8(ascii: ",")) else { return TemplateText(out) }
                return TemplateText(out).rewritten(limit: value.limit) { bytes, escaped in
                    for byte in bytes {
                        if byte == UInt8(ascii: ",") {
                            escaped.append(contentsOf: "%2c".utf8)
                        } else {
                            escaped.append(byte)
                        }
                    }
                }
            }
            var start = 0
            for i in bytes.indices where bytes[i] == UInt8(ascii: ",") && out.count <= value.limit {
                appendCandidate(Bytes(rebasing: bytes[start..<i]), to: &out, limit: value.limit)
                out.append(UInt8(ascii: ","))
                start = i + 1
            }
            appendCandidate(Bytes(rebasing: bytes[start...]), to: &out, limit: value.limit)
            return TemplateText(out)
        }
    }

    private static func appendCandidate(_ bytes: Bytes, to out: inout [UInt8], limit: Int) {
        let start = HTMLNames.spaceEnd(bytes, from: 0)
        let end = bytes[start...].firstIndex(where: HTMLNames.isSpace) ?? bytes.count
        let url = Bytes(rebasing: bytes[start..<end])
        let isDescription = bytes[end...].allSatisfy { HTMLNames.isSpace($0) || $0.isASCIIAlphanumeric }
        guard isDescription, isSafeURL(url) else { return unsafeURL.append(to: &out) }
        out.append(contentsOf: Bytes(rebasing: bytes[..<start]))
        appendURL(url, keepsSeparators: true, to: &out, limit: limit)
        out.append(contentsOf: Bytes(rebasing: bytes[end...]))
    }

    /// Whether the URL has no scheme, or one that cannot run a script.
    private static func isSafeURL(_ bytes: Bytes) -> Bool {
        for (i, byte) in bytes.enumerated() {
            if byte == UInt8(ascii: "/") { return true }
            if byte == UInt8(ascii: ":") { return isSafeScheme(Bytes(rebasing: bytes[..<i])) }
        }
        return true
    }

    private static func isSafeScheme(_ scheme: Bytes) -> Bool {
        switch scheme.count {
        case 4: HTMLNames.matches(scheme, at: 0, "http")
        case 5: HTMLNames.matches(scheme, at: 0, "https")
        // Go's case-insensitive comparison treats `ſ` (U+017F, bytes C5 BF) as `s`, so `httpſ` is safe too.
        case 6:
            HTMLNames.matches(scheme, at: 0, "mailto")
                || (HTMLNames.matches(scheme, at: 0, "http") && scheme[4] == 0xC5 && scheme[5] == 0xBF)
        default: false
        }
    }

    private static func processed(_ value: SafeText, keepsSeparators: Bool) -> TemplateText {
        value.text.withBytes { bytes in
            guard bytes.indices.contains(where: { !isKept(bytes, at: $0, keepsSeparators: keepsSeparators) })
            else {
                return value.text
            }
            var out: [UInt8] = []
            out.reserveCapacity(bytes.count + bytes.count / 4 + 16)
            appendURL(bytes, keepsSeparators: keepsSeparators, to: &out, limit: value.limit)
            return TemplateText(out)
        }
    }

    private static func appendURL(_ bytes: Bytes, keepsSeparators: Bool, to out: inout [UInt8], limit: Int) {
        for i in bytes.indices where out.count <= limit {
            let byte = bytes[i]
            if isKept(bytes, at: i, keepsSeparators: keepsSeparators) {
                out.append(byte)
            } else {
                out.append(UInt8(ascii: "%"))
                out.append(UInt8.hexDigit(byte >> 4))
                out.append(UInt8.hexDigit(byte))
            }
        }
    }

    /// Whether a byte needs no escape. Quotes and parentheses are always escaped, so that the URL cannot
    /// break out of a quoted attribute or a CSS `url(…)`.
    @inline(always)
    private static func isKept(_ bytes: Bytes, at: Int, keepsSeparators: Bool) -> Bool {
        let byte = bytes[at]
        if byte.isASCIIAlphanumeric { return true }
        switch Unicode.Scalar(byte) {
        case "-", ".", "_", "~": return true
        case "!", "#", "$", "&", "*", "+", ",", "/", ":", ";", "=", "?", "@", "[", "]": return keepsSeparators
        case "%":
            return keepsSeparators && at + 2 < bytes.count && bytes[at + 1].isASCIIHexDigit
                && bytes[at + 2].isASCIIHexDigit
        default: return false
        }
    }
}
