/// What a reader sees of an HTML page: the words, and the targets of links. Markup, styles and the amount of
/// whitespace do not count.
struct SeenPage {
    private var words: [String] = []
    private var links: [String] = []

    init(_ bytes: [UInt8]) {
        let page = String(decoding: bytes, as: UTF8.self)
        var text = ""
        var rest = page[...]
        while let open = rest.firstIndex(of: "<") {
            text += rest[..<open]
            guard let close = rest[open...].firstIndex(of: ">") else { break }
            let tag = rest[rest.index(after: open)..<close]
            rest = rest[rest.index(after: close)...]
            if let link = Self.attribute("href", of: tag) { links.append(link) }
            if Self.breaksText(tag) { text += " " }
            if tag.hasPrefix("style"), let end = rest.ranges(of: "</style>").first {
                rest = rest[end.upperBound...]
            }
        }
        text += rest
        words = text.replacing("&nbsp;", with: " ").split(whereSeparator: \.isWhitespace).map(String.init)
    }

    /// The words and links of another page that this one has less often. A link without a target does not
    /// count, and neither does its text `Source`.
    func lacking(of other: SeenPage) -> [String] {
        var counts = Dictionary((words + links).map { ($0, 1) }, uniquingKeysWith: +)
        counts["Source", default: 0] += other.links.count(where: \.isEmpty)
        return (other.words + other.links).filter { part in
            counts[part, default: 0] -= 1
            return !part.isEmpty && counts[part, default: 0] < 0
        }
    }

    /// Whether a tag separates the text before it from the text after it.
    private static func breaksText(_ tag: Substring) -> Bool {
        let name = tag.drop { $0 == "/" }.prefix { $0.isLetter || $0.isNumber }
        return !["span", "b", "i", "strong", "em"].contains(name)
    }

    private static func attribute(_ name: String, of tag: Substring) -> String? {
        guard let start = tag.ranges(of: " \(name)=\"").first?.upperBound,
            let end = tag[start...].firstIndex(of: "\"")
        else { return nil }
        return String(tag[start..<end])
    }
}
