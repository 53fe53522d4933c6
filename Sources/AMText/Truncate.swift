/// Truncates strings to the length that a service accepts, with an ellipsis at the end.
package enum Truncate {
    /// Truncates a string to `limit` Unicode scalars, including the final `…`, which is left out if the limit
    /// is below four. Each invalid byte counts as one scalar.
    /// Source: notify/util.go TruncateInRunes.
    package static func runes(_ text: String, _ limit: Int) -> (text: String, isCut: Bool) {
        // Every scalar has at least one byte.
        guard text.utf8.count > limit else { return (text, false) }
        guard limit > 0 else { return ("", !text.isEmpty) }
        let scalars = text.unicodeScalars
        let kept = limit > 3 ? limit - 1 : limit
        guard let end = scalars.index(scalars.startIndex, offsetBy: limit, limitedBy: scalars.endIndex),
            end < scalars.endIndex
        else { return (text, false) }
        let cut = scalars.index(scalars.startIndex, offsetBy: kept)
        return (String(scalars[..<cut]) + (limit > 3 ? ellipsis : ""), true)
    }

    /// Truncates a string at a scalar boundary to `limit` bytes, including the three bytes of the final `…`.
    /// The result is empty if the limit is below three.
    /// Source: notify/util.go TruncateInBytes.
    package static func bytes(_ text: String, _ limit: Int) -> (text: String, isCut: Bool) {
        guard text.utf8.count > limit else { return (text, false) }
        if limit < ellipsis.utf8.count { return ("", true) }
        return (String(decoding: whole(text, limit - ellipsis.utf8.count), as: UTF8.self) + ellipsis, true)
    }

    /// The longest prefix of complete scalars with at most `limit` bytes.
    private static func whole(_ text: String, _ limit: Int) -> Substring.UTF8View {
        let utf8 = text.utf8
        var end = utf8.index(utf8.startIndex, offsetBy: limit)
        while end > utf8.startIndex, end < utf8.endIndex, utf8[end] & 0xC0 == 0x80 {
            end = utf8.index(before: end)
        }
        return text.utf8[..<end]
    }

    private static let ellipsis = "…"
}
