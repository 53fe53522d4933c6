/// Finds and escapes tags that would end a script, or change how it is parsed, from within a string or
/// comment.
/// Source: Go html/template js.go, escape.go; HTML living standard §4.12.1.3.
enum ScriptTags {
    typealias Bytes = UnsafeBufferPointer<UInt8>

    /// Whether the bytes contain `<script`, `</script` or `<!--`.
    static func isFound(in bytes: Bytes) -> Bool { bytes.indices.contains { isMark(bytes, at: $0) } }

    /// Appends the bytes with `\x3C` in place of the `<` of each such tag.
    static func append(_ bytes: Bytes, to out: inout [UInt8]) {
        for i in bytes.indices {
            if isMark(bytes, at: i) {
                out.append(contentsOf: "\\x3C".utf8)
            } else {
                out.append(bytes[i])
            }
        }
    }

    private static func isMark(_ bytes: Bytes, at: Int) -> Bool {
        guard bytes[at] == UInt8(ascii: "<"), at + 1 < bytes.count else { return false }
        if HTMLTransition.matches(bytes, at: at, "<!--") { return true }
        let word = bytes[at + 1] == UInt8(ascii: "/") ? at + 2 : at + 1
        if HTMLNames.matches(bytes, at: word, "script") { return true }
        // Go's case-insensitive matching treats `ſ` (U+017F) as `s`, so `ſcript` counts too.
        return HTMLTransition.matches(bytes, at: word, "\u{17F}")
            && HTMLNames.matches(bytes, at: word + 2, "cript")
    }
}
