/// The text of a Telegram message, with its parse mode.
/// Source: Telegram Bot API, "Formatting options", "sendMessage".
struct TelegramText: Sendable, Equatable {
    /// The text, including its markup.
    var text: String
    /// `HTML`, `Markdown`, `MarkdownV2` or empty.
    var parseMode: String

    /// The maximum length of the text, without its markup, in UTF-16 code units.
    static let maxLength = 4_096

    /// The maximum length of the text with its markup, in bytes.
    private static let maxBytesWithMarkup = 32_768
    /// The maximum size of the markup, in bytes. Telegram converts markup to entities, and rejects more than
    /// about 9,500 bytes of them. Link URLs make up most of that size.
    private static let maxMarkup = 9_000

    /// Whether Telegram accepts its length.
    var fits: Bool {
        guard text.utf8.count <= Self.maxBytesWithMarkup, markupBytes <= Self.maxMarkup else { return false }
        // The limit applies to the text without markup. That is never longer, so remove the HTML tags only if
        // the text with them is too long.
        return text.utf16.count <= Self.maxLength
            || parseMode == "HTML" && plain.text.utf16.count <= Self.maxLength
    }

    /// The size of the tags of HTML, or of the URLs in the links of Markdown.
    private var markupBytes: Int {
        switch parseMode {
        case "": 0
        case "HTML": Self.bytes(of: text, from: "<", to: ">")
        default: Self.bytes(of: text, from: "](", to: ")")
        }
    }

    private static func bytes(of text: String, from opening: String, to closing: Unicode.Scalar) -> Int {
        let pieces = Array(text.utf8).split(separator: Array(opening.utf8), omittingEmptySubsequences: false)
        return pieces.dropFirst().reduce(0) { sum, piece in
            sum + piece.prefix { $0 != UInt8(ascii: closing) }.count
        }
    }

    /// Whether all tags of HTML are whole and closed. Markdown is not checked.
    var isWhole: Bool {
        guard parseMode == "HTML" else { return true }
        var open: [Substring] = []
        var rest = text[...]
        while let start = rest.firstIndex(of: "<") {
            guard let end = rest[start...].firstIndex(of: ">") else { return false }
            let tag = rest[rest.index(after: start)..<end]
            if tag.hasPrefix("/") {
                guard open.popLast() == tag.dropFirst() else { return false }
            } else {
                open.append(tag.prefix { $0 != " " })
            }
            rest = rest[rest.index(after: end)...]
        }
        return open.isEmpty
    }

    /// The text without any markup, as people read it.
    var plain: TelegramText {
        switch parseMode {
        case "HTML": TelegramText(text: Self.withoutTags(text), parseMode: "")
        case "": self
        default: TelegramText(text: Self.withoutBackslashes(text), parseMode: "")
        }
    }

    /// The text truncated to Telegram's limit.
    var cut: TelegramText {
        guard text.utf16.count > Self.maxLength else { return self }
        let beginning = Rendering.cut(text, before: "") { $0.utf16.count <= Self.maxLength }
        return TelegramText(text: beginning, parseMode: parseMode)
    }

    private static func withoutTags(_ html: String) -> String {
        var out: [UInt8] = []
        var isInTag = false
        for byte in html.utf8 {
            switch byte {
            case UInt8(ascii: "<"): isInTag = true
            case UInt8(ascii: ">") where isInTag: isInTag = false
            default: if !isInTag { out.append(byte) }
            }
        }
        var text = String(decoding: out, as: UTF8.self)
        // The entities that Go's templates write, and those that Telegram supports; `&amp;` last.
        let entities = [
            ("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#34;", "\""), ("&#39;", "'"), ("&#43;", "+"),
            ("&#96;", "`"), ("&amp;", "&"),
        ]
        for (entity, character) in entities { text = text.replacing(entity, with: character) }
        return text
    }

    private static func withoutBackslashes(_ markdown: String) -> String {
        var out = String.UnicodeScalarView()
        var isEscaped = false
        for scalar in markdown.unicodeScalars {
            if isEscaped, !scalar.isASCII || scalar.properties.isAlphabetic { out.append("\\") }
            if scalar == "\\" && !isEscaped {
                isEscaped = true
            } else {
                out.append(scalar)
                isEscaped = false
            }
        }
        if isEscaped { out.append("\\") }
        return String(out)
    }
}
