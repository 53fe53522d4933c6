/// The `filter` parameters of a query.
enum FilterList {
    /// One parameter for each matcher. Selectors such as `{a="b",c="d"}` are split, because only AMServer
    /// accepts them.
    static func parameters(_ filters: [String]) -> [(String, String)] {
        filters.flatMap { matchers(in: $0) ?? [$0] }.map { ("filter", $0) }
    }

    /// Splits a selector into its matchers as written. Returns nil if the string is not a selector. The
    /// server then reports the error.
    private static func matchers(in text: String) -> [String]? {
        let bare = text.utf8.drop { $0 == 0x20 }
        guard bare.first == UInt8(ascii: "{"), let end = bare.lastIndex(where: { $0 != 0x20 }),
            bare[end] == UInt8(ascii: "}")
        else { return nil }
        var parts: [[UInt8]] = [[]]
        var isQuoted = false
        var isEscaped = false
        for byte in bare[..<end].dropFirst() {
            if byte == UInt8(ascii: ","), !isQuoted {
                parts.append([])
                continue
            }
            parts[parts.count - 1].append(byte)
            if byte == UInt8(ascii: "\""), !isEscaped { isQuoted.toggle() }
            isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
        }
        // A trailing comma is allowed.
        if parts.count > 1, parts.last?.allSatisfy({ $0 == 0x20 }) == true { parts.removeLast() }
        let isWhole = !isQuoted && parts.allSatisfy { part in part.contains { $0 != 0x20 } }
        return isWhole ? parts.map { String(decoding: $0, as: UTF8.self) } : nil
    }
}
