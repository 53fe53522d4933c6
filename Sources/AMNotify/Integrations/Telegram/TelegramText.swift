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
        guard text.utf8.count <= Self.maxBytesWithMarkup, markupSizes.reduce(0, +) <= Self.maxMarkup else {
            return false
        }
        // The limit applies to the text without markup. That is never longer, so remove the HTML tags only if
        // the text with them is too long.
        return text.utf16.count <= Self.maxLength
            || parseMode == "HTML" && plain.text.utf16.count <= Self.maxLength
    }

    /// Whether one link of HTML alone exceeds the limit on markup, in the part of the text that could be sent.
    var hasOversizedLink: Bool { parseMode == "HTML" && markupSizes.contains { $0 > Self.maxMarkup } }

    /// The sizes of the tags of HTML, or of the URLs in the links of Markdown, within `maxBytesWithMarkup`.
    private var markupSizes: [Int] {
        switch parseMode {
        case "": []
        case "HTML": sizes(from: "<", to: ">")
        default: sizes(from: "](", to: ")")
        }
    }

    private func sizes(from opening: String, to closing: Unicode.Scalar) -> [Int] {
        let bytes: [UInt8] = Array(text.utf8.prefix(Self.maxBytesWithMarkup))
        let pieces = bytes.split(separator: Array(opening.utf8), omittingEmptySubsequences: false)
        return pieces.dropFirst().map { piece in piece.prefix { $0 != UInt8(ascii: closing) }.count }
    }

    /// The text without any markup, as people read it.
    var plain: TelegramText {
        switch parseMode {
        case "HTML": TelegramText(text: Self.withoutTags(text), parseMode: "")
        case "": self
        default: TelegramText(text: Self.withoutBackslashes(text), parseMode: "")
        }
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
