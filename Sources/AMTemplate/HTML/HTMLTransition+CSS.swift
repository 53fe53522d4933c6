import AMText

/// Transitions in style sheets and style attributes.
/// Source: Go html/template transition.go, css.go; CSS Syntax Module Level 3.
extension HTMLTransition {
    /// Reads CSS up to the start of a string, URL or comment.
    static func css(_ context: HTMLContext, _ bytes: Bytes) -> Step {
        var next = context
        for i in bytes.indices {
            switch bytes[i] {
            case UInt8(ascii: "("):
                if isAfterURLKeyword(bytes, i) { return cssURLStart(context, bytes, i + 1) }
            case UInt8(ascii: "/"):
                if matches(bytes, at: i, "//") {
                    next.state = .cssLineComment
                    return (next, i + 2)
                }
                if matches(bytes, at: i, "/*") {
                    next.state = .cssBlockComment
                    return (next, i + 2)
                }
            case UInt8(ascii: "\""):
                next.state = .cssDoubleString
                return (next, i + 1)
            case UInt8(ascii: "'"):
                next.state = .cssSingleString
                return (next, i + 1)
            default: break
            }
        }
        return (context, bytes.count)
    }

    /// Whether the word `url`, and not the end of a longer name, comes before `at`. Whitespace may be in
    /// between.
    private static func isAfterURLKeyword(_ bytes: Bytes, _ at: Int) -> Bool {
        var end = at
        while end > 0 && HTMLNames.isSpace(bytes[end - 1]) { end -= 1 }
        guard end >= 3, HTMLNames.matches(bytes, at: end - 3, "url") else { return false }
        return end == 3 || !endsInNameCharacter(Bytes(rebasing: bytes[..<(end - 3)]))
    }

    private static func endsInNameCharacter(_ bytes: Bytes) -> Bool {
        guard let last = bytes.last else { return false }
        if last < 0x80 { return isNameCharacter(last) }
        // Invalid bytes count as U+FFFD, which may occur in names; U+FFFE and U+FFFF may not.
        return
            !(bytes.count >= 3 && bytes[bytes.count - 3] == 0xEF && bytes[bytes.count - 2] == 0xBF
            && last >= 0xBE)
    }

    /// Whether an ASCII character may occur in a CSS name.
    @inline(always)
    static func isNameCharacter(_ byte: UInt8) -> Bool {
        byte.isASCIIAlphanumeric || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_")
    }

    private static func cssURLStart(_ context: HTMLContext, _ bytes: Bytes, _ start: Int) -> Step {
        var next = context
        let at = HTMLNames.spaceEnd(bytes, from: start)
        next.state = .cssURL
        guard at < bytes.count else { return (next, at) }
        switch bytes[at] {
        case UInt8(ascii: "\""): next.state = .cssDoubleURL
        case UInt8(ascii: "'"): next.state = .cssSingleURL
        default: return (next, at)
        }
        return (next, at + 1)
    }

    /// Reads a CSS string or `url(…)` up to its end, and updates `urlPart`, since any string may be a URL.
    static func cssString(_ context: HTMLContext, _ bytes: Bytes) -> Step {
        var next = context
        // Escapes are decoded piece by piece; `known` is the start of the piece that has not been read yet.
        var known = 0
        var i = 0
        while i < bytes.count {
            if isStringEnd(bytes[i], context.state) {
                next.state = .css
                return (next, i + 1)
            }
            if bytes[i] == UInt8(ascii: "\\") {
                if i + 1 == bytes.count { return unfinishedEscape("CSS", bytes) }
                next = advancingURLPart(next, Bytes(rebasing: bytes[known..<i]))
                // An escape such as `\3f` may be longer than two bytes, but only two are decoded here.
                // `known` stays at the backslash, so the whole escape is decoded if the loop finds another
                // backslash.
                next = advancingURLPart(next, Bytes(rebasing: bytes[i..<i + 2]))
                known = i
                i += 1
            }
            i += 1
        }
        // The loop has already decoded the first two bytes of the last escape, so they are skipped. Any
        // further hex digits of that escape are read as plain text.
        let rest = known < bytes.count && bytes[known] == UInt8(ascii: "\\") ? known + 2 : known
        return (advancingURLPart(next, Bytes(rebasing: bytes[rest...])), bytes.count)
    }

    private static func advancingURLPart(_ context: HTMLContext, _ piece: Bytes) -> HTMLContext {
        if piece.isEmpty { return context }
        guard piece.contains(UInt8(ascii: "\\")) else { return url(context, piece).context }
        return CSSEscape.decode(piece).withUnsafeBufferPointer { url(context, $0).context }
    }

    private static func isStringEnd(_ byte: UInt8, _ state: HTMLContext.State) -> Bool {
        switch state {
        case .cssDoubleString, .cssDoubleURL: byte == UInt8(ascii: "\"")
        case .cssSingleString, .cssSingleURL: byte == UInt8(ascii: "'")
        default: HTMLNames.isSpace(byte) || byte == UInt8(ascii: ")")
        }
    }
}
