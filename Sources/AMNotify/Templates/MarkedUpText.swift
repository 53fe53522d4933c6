internal import AMModel
internal import AMText

/// A rendered text that can be cut without breaking its markup. Reading it takes linear time.
struct MarkedUpText {
    /// An HTML element, a code block or the like, which a cut leaves open.
    private struct Element {
        let start: Int
        /// Where its closer begins, or nil if the text has none.
        var end: Int?
        let closer: String
        /// An HTML tag that the text never closes needs no closer. It may be `<br>`, or prose such as `<nil>`.
        let isTag: Bool
    }

    private typealias Delimiters = (opener: [UInt8], closer: [UInt8])

    /// How far a cut moves back to reach a line break or a space, in bytes. It never loses more than a fifth.
    private static let maxRetreat: Int = 250
    /// The maximum length of a link's text, or of a tag outside HTML, in bytes and without URLs. Anything longer
    /// is prose with brackets, and keeping it whole could empty the message.
    private static let maxBracketed: Int = 200

    private let bytes: [UInt8]
    /// The tags, entities, links, URLs and escape sequences, ordered by their start. They may overlap.
    private var unbreakable: [Range<Int>] = []
    /// Ordered by their start.
    private var elements: [Element] = []

    /// - Parameter isHTML: Whether every tag is markup. Other texts can have tags too, such as `<font>` in WeChat.
    init(_ text: String, markup: TextMarkup, isHTML: Bool) {
        bytes = Array(text.utf8)
        read(markup: markup, isHTML: isHTML)
    }

    /// In bytes.
    var length: Int { bytes.count }

    /// At most `length` bytes from the beginning, followed by the closers of what is open there.
    func beginning(atMost length: Int) -> String {
        let limit: Int = boundary(atOrBefore: min(length, bytes.count))
        let reach: Int = min(Self.maxRetreat, limit / 5)
        let near: ArraySlice<UInt8> = bytes[(limit - reach)...].prefix(reach + 1)
        var end: Int = boundary(atOrBefore: near.lastIndex(of: 0x0A) ?? near.lastIndex(of: 0x20) ?? limit)
        while end > 0, bytes[end - 1] <= 0x20 { end -= 1 }
        let open: [Element] = elements.prefix { $0.start < end }.filter { element in
            element.end.map { $0 >= end } ?? !element.isTag
        }
        return String(decoding: bytes[..<end], as: UTF8.self) + open.reversed().map(\.closer).joined()
    }

    private func boundary(atOrBefore offset: Int) -> Int {
        var end: Int = offset
        for range in unbreakable.prefix(while: { $0.lowerBound < offset }).reversed()
        where range.contains(end) {
            end = range.lowerBound
        }
        while end < bytes.count, UTF8.isContinuation(bytes[end]) { end -= 1 }
        return end
    }
}

// Finding the markup.
extension MarkedUpText {
    /// What must be closed, because the service would show the remark as code, or reject the message.
    private static func delimiters(of markup: TextMarkup) -> [Delimiters] {
        let pairs: [(String, String)] =
            switch markup {
            case .none: []
            case .slack, .markdown, .inert, .entities: [("```", "```")]
            case .telegramMarkdown: ["```", "`", "*", "_"].map { ($0, $0) }
            case .telegramMarkdownV2: ["```", "`", "*", "__", "_", "~", "||"].map { ($0, $0) }
            case .jira: [("{code}", "{code}"), ("{code:", "{code}"), ("{noformat}", "{noformat}")]
            }
        return pairs.map { (Array($0.utf8), Array($1.utf8)) }
    }

    private mutating func read(markup: TextMarkup, isHTML: Bool) {
        let delimiters: [Delimiters] = Self.delimiters(of: markup)
        let hasMarkup: Bool = markup != .none
        // Delimiters do not nest, and tags between them are text.
        var delimited: (element: Int, closer: [UInt8])?
        var openTags: [String: [Int]] = [:]
        var (offset, endOfURL): (Int, Int) = (0, 0)
        while offset < bytes.count {
            var end: Int?
            switch bytes[offset] {
            case UInt8(ascii: "h") where offset >= endOfURL:
                // Read on inside the URL, because a closer directly after it counts as its end.
                endOfURL = TextURLs.end(ofURLAt: offset, in: bytes) ?? offset
                if endOfURL > offset { unbreakable.append(offset..<endOfURL) }
            case UInt8(ascii: "&"): end = endOfEntity(at: offset)
            case UInt8(ascii: "\\") where hasMarkup:
                if offset + 1 < bytes.count, (0x21...0x7E).contains(bytes[offset + 1]) { end = offset + 2 }
            case UInt8(ascii: "[") where hasMarkup && offset >= endOfURL: end = endOfLink(at: offset)
            case UInt8(ascii: "<") where delimited == nil:
                end = endOfTag(at: offset, isHTML: isHTML)
                if let end { record(tag: offset..<end, among: &openTags) }
            case UInt8(ascii: "`"), UInt8(ascii: "*"), UInt8(ascii: "_"), UInt8(ascii: "~"),
                UInt8(ascii: "|"), UInt8(ascii: "{"):
                let rest: ArraySlice<UInt8> = bytes[offset...]
                if let open = delimited {
                    guard rest.starts(with: open.closer) else { break }
                    elements[open.element].end = offset
                    (delimited, end) = (nil, offset + open.closer.count)
                } else if let pair = delimiters.first(where: { rest.starts(with: $0.opener) }) {
                    // Markdown closes a fence only on a line of its own.
                    let closer: String = String(decoding: pair.closer, as: UTF8.self)
                    (delimited, end) = ((elements.count, pair.closer), offset + pair.opener.count)
                    elements.append(
                        Element(start: offset, closer: closer == "```" ? "\n```" : closer, isTag: false))
                }
            default: break
            }
            if let end { unbreakable.append(offset..<end) }
            offset = end ?? offset + 1
        }
    }

    /// - Parameter open: For each name, the indices in `elements` of the tags that are not closed yet.
    private mutating func record(tag: Range<Int>, among open: inout [String: [Int]]) {
        let isClosing: Bool = bytes[tag.lowerBound + 1] == UInt8(ascii: "/")
        let letters: ArraySlice<UInt8> = bytes[tag].dropFirst(isClosing ? 2 : 1).prefix {
            $0 > 0x20 && $0 != UInt8(ascii: ">")
        }
        let name: String = String(decoding: letters, as: UTF8.self)
        if !isClosing {
            open[name.lowercased(), default: []].append(elements.count)
            elements.append(Element(start: tag.lowerBound, closer: "</\(name)>", isTag: true))
        } else if let index = open[name.lowercased()]?.popLast() {
            elements[index].end = tag.lowerBound
        }
    }

    private func endOfTag(at start: Int, isHTML: Bool) -> Int? {
        guard let first = bytes[(start + 1)...].first, first.isASCIILetter || first == UInt8(ascii: "/")
        else { return nil }
        guard isHTML else { return endOfBrackets(at: start, closer: UInt8(ascii: ">")) }
        let last: Int? = bytes[(start + 1)...].firstIndex { "<>".utf8.contains($0) }
        return last.flatMap { bytes[$0] == UInt8(ascii: ">") ? $0 + 1 : nil }
    }

    /// The end of Markdown's `[text](address)`, or of Jira's `[text|address]`.
    private func endOfLink(at start: Int) -> Int? {
        guard var end = endOfBrackets(at: start, closer: UInt8(ascii: "]")) else { return nil }
        guard bytes[end...].first == UInt8(ascii: "(") else { return end }
        var depth: Int = 0
        repeat {
            if bytes[end] == UInt8(ascii: "(") { depth += 1 }
            if bytes[end] == UInt8(ascii: ")") { depth -= 1 }
            end += 1
        } while depth > 0 && end < bytes.count && bytes[end] > 0x20
        return end
    }

    /// The offset after `closer`, or nil if it is too far away or on another line.
    private func endOfBrackets(at start: Int, closer: UInt8) -> Int? {
        var offset: Int = start + 1
        for _ in 0..<Self.maxBracketed {
            guard offset < bytes.count, bytes[offset] != 0x0A, bytes[offset] != bytes[start] else { break }
            if bytes[offset] == closer { return offset + 1 }
            offset = TextURLs.end(ofURLAt: offset, in: bytes) ?? offset + 1
        }
        return nil
    }

    private func endOfEntity(at start: Int) -> Int? {
        let name: ArraySlice<UInt8> = bytes[(start + 1)...].prefix(10).prefix {
            $0.isASCIIAlphanumeric || $0 == UInt8(ascii: "#")
        }
        return bytes[name.endIndex...].first == UInt8(ascii: ";") ? name.endIndex + 1 : nil
    }
}
