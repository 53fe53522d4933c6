internal import AMModel

/// The markup that a service reads, and how to escape text for it, so that the text does not become mentions,
/// links or formatting by accident.
package enum TextMarkup: Sendable, Equatable {
    /// None, or HTML, which templates escape by themselves.
    case none
    /// Slack's `mrkdwn`: `&`, `<` and `>` are special.
    case slack
    /// Markdown as chat services read it, with mentions such as `@everyone` and `<@1>`.
    case markdown
    /// Telegram's older Markdown.
    case telegramMarkdown
    /// Telegram's MarkdownV2. Telegram rejects a message with unescaped special characters.
    case telegramMarkdownV2
    /// Jira's wiki markup: macros, links and mentions of people.
    case jira
    /// For services whose markup has no escape syntax. Zero-width spaces are inserted to disable mentions,
    /// tags and links.
    case inert
    /// Markdown that is escaped with numeric entities.
    case entities

    /// The text as it must be sent.
    package func escape(_ text: String) -> String {
        if self == .none { return text }
        return String(decoding: escape(Array(text.utf8)), as: UTF8.self)
    }

    /// Escapes UTF-8 bytes. Input without special characters is returned unchanged.
    func escape(_ bytes: [UInt8]) -> [UInt8] {
        switch self {
        case .none: bytes
        case .slack: MarkdownText.withoutMentions(Self.slack(bytes))
        case .markdown: MarkdownText.escape(bytes)
        case .telegramMarkdown: Self.backslashed(bytes, "_*`[")
        case .telegramMarkdownV2: Self.backslashed(bytes, "\\_*[]()~`>#+-=|{}.!")
        case .jira: Self.jira(bytes)
        case .inert: MarkdownText.inert(bytes)
        case .entities: MarkdownText.withEntities(bytes)
        }
    }

    /// Source: Slack, "Escaping text".
    private static func slack(_ bytes: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        for byte in bytes {
            switch byte {
            case UInt8(ascii: "&"): out += "&amp;".utf8
            case UInt8(ascii: "<"): out += "&lt;".utf8
            case UInt8(ascii: ">"): out += "&gt;".utf8
            default: out.append(byte)
            }
        }
        return out
    }

    /// Escapes `{` and `[` with a backslash. Jira also reads macros and links inside a URL, but a backslash
    /// would change the URL. So special characters in a URL's path and query are percent-encoded instead.
    private static func jira(_ bytes: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        var encoded = 0..<0
        for (offset, byte) in bytes.enumerated() {
            if offset >= encoded.upperBound, let end = TextURLs.end(ofURLAt: offset, in: bytes) {
                let afterScheme = bytes[offset..<end].dropFirst("https://".utf8.count)
                encoded = (afterScheme.firstIndex(where: "/?#".utf8.contains) ?? end)..<end
            }
            if encoded.contains(offset), #"{}[]|"\"#.utf8.contains(byte) {
                out += "%\(String(byte, radix: 16, uppercase: true))".utf8
            } else {
                if "{[".utf8.contains(byte) { out.append(UInt8(ascii: "\\")) }
                out.append(byte)
            }
        }
        return out
    }

    private static func backslashed(_ bytes: [UInt8], _ special: StaticString) -> [UInt8] {
        let special = Set(UnsafeBufferPointer(start: special.utf8Start, count: special.utf8CodeUnitCount))
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        for byte in bytes {
            if special.contains(byte) { out.append(UInt8(ascii: "\\")) }
            out.append(byte)
        }
        return out
    }
}

/// Passes the service's markup to the template function `serviceEscape` while a template is rendered.
final class MarkupScope {
    let markup: TextMarkup
    init(_ markup: TextMarkup) { self.markup = markup }
}
