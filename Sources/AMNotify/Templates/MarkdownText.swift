internal import AMModel

/// Escapes text for services that read Markdown, each in its own dialect. Escapes only what would be read as
/// markup, so that names such as `node_disk-full` stay as they are, and nothing within a URL.
enum MarkdownText {
    /// Invisible. After `@` or `<`, it prevents a mention or a tag.
    private static let zeroWidthSpace: [UInt8] = [0xE2, 0x80, 0x8B]

    /// The text with its markup escaped. Takes time in proportion to its length.
    static func escape(_ bytes: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count + 16)
        var offset = 0
        while offset < bytes.count {
            if let end = TextURLs.end(ofURLAt: offset, in: bytes) {
                out += withoutMentions(Array(bytes[offset..<end]))
                offset = end
                continue
            }
            let byte = bytes[offset]
            let before = offset > 0 ? bytes[offset - 1] : nil
            let after = offset + 1 < bytes.count ? bytes[offset + 1] : nil
            if needsBackslash(byte, between: before, and: after) { out.append(UInt8(ascii: "\\")) }
            out.append(byte)
            if beginsMention(byte, between: before, and: after) { out += zeroWidthSpace }
            offset += 1
        }
        return out
    }

    /// Inserts zero-width spaces to disable mentions, tags, images, and links that hide their URL. This is
    /// for services that have no escape syntax. Bold and italic markup still works.
    static func inert(_ bytes: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        var endOfLastURL = 0
        for (offset, byte) in bytes.enumerated() {
            if offset >= endOfLastURL, let end = TextURLs.end(ofURLAt: offset, in: bytes) {
                endOfLastURL = end
            }
            out.append(byte)
            let rest = bytes[(offset + 1)...]
            let isBroken =
                switch byte {
                case UInt8(ascii: "<"): rest.first != 0x20
                // `[text](address)`, `[text][name]` and `[name]: address`, but not the port in `[::1]:9093`.
                case UInt8(ascii: "]") where offset >= endOfLastURL:
                    rest.starts(with: ":".utf8)
                        ? rest.dropFirst().first.map { !(0x30...0x39).contains($0) } ?? true
                        : rest.first.map("([".utf8.contains) ?? false
                // An unclosed code block would swallow the link and the mentions after it.
                case UInt8(ascii: "`"), UInt8(ascii: "~"): rest.starts(with: [byte, byte])
                // An `@` directly after a non-ASCII character may start a mention too, because Chinese has no
                // spaces between words.
                case UInt8(ascii: "@"):
                    offset >= endOfLastURL
                        && (offset == 0 || bytes[offset - 1] >= 0x80 || !isWord(bytes[offset - 1]))
                default: false
                }
            if isBroken { out += zeroWidthSpace }
        }
        return out
    }

    /// Returns the text with each markup character replaced by a numeric entity, such as `&#42;` for `*`.
    static func withEntities(_ bytes: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        var endOfLastURL = 0
        for (offset, byte) in bytes.enumerated() {
            if offset >= endOfLastURL, let end = TextURLs.end(ofURLAt: offset, in: bytes) {
                endOfLastURL = end
            }
            let before = offset > 0 ? bytes[offset - 1] : nil
            let after = offset + 1 < bytes.count ? bytes[offset + 1] : nil
            let isMarkup = "&<[]".utf8.contains(byte) || needsBackslash(byte, between: before, and: after)
            if isMarkup && offset >= endOfLastURL { out += "&#\(byte);".utf8 } else { out.append(byte) }
        }
        return out
    }

    /// The text in which `@channel` and similar mentions notify nobody; nothing else is changed.
    static func withoutMentions(_ bytes: [UInt8]) -> [UInt8] {
        guard bytes.contains(UInt8(ascii: "@")) else { return bytes }
        let groups = ["all", "channel", "everyone", "here"].map { Array($0.utf8) }
        var out: [UInt8] = []
        for (offset, byte) in bytes.enumerated() {
            out.append(byte)
            guard byte == UInt8(ascii: "@"), offset == 0 || !isWord(bytes[offset - 1]) else { continue }
            let name = bytes[(offset + 1)...].prefix(while: isWord)
            if groups.contains(where: name.elementsEqual) { out += zeroWidthSpace }
        }
        return out
    }

    private static func needsBackslash(_ byte: UInt8, between before: UInt8?, and after: UInt8?) -> Bool {
        switch byte {
        case UInt8(ascii: "`"): true
        // An asterisk between spaces is no markup.
        case UInt8(ascii: "*"): !(before == 0x20 && after == 0x20)
        // A backslash before anything else is no markup.
        case UInt8(ascii: "\\"): after.map(isPunctuation) ?? false
        // An underscore within a word is no markup.
        case UInt8(ascii: "_"): !(before.map(isWord) ?? false && after.map(isWord) ?? false)
        case UInt8(ascii: "~"), UInt8(ascii: "|"): before == byte || after == byte
        // `[text](address)`
        case UInt8(ascii: "("): before == UInt8(ascii: "]")
        // Headings and quotations at the beginning of a line.
        case UInt8(ascii: "#"), UInt8(ascii: ">"): before == nil || before == 0x0A
        default: false
        }
    }

    private static func beginsMention(_ byte: UInt8, between before: UInt8?, and after: UInt8?) -> Bool {
        guard let after else { return false }
        switch byte {
        case UInt8(ascii: "@"): return !(before.map(isWord) ?? false) && isWord(after)
        // `<b>`, `</b>`, `<!channel>`, `<@1>`, `<#1>`, `<:smile:1>`, `<https://…>`
        case UInt8(ascii: "<"): return isWord(after) || "/!@#:?".utf8.contains(after)
        default: return false
        }
    }

    private static func isWord(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), 0x80...:
            true
        default: false
        }
    }

    private static func isPunctuation(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x21...0x2F, 0x3A...0x40, 0x5B...0x60, 0x7B...0x7E: true
        default: false
        }
    }
}
