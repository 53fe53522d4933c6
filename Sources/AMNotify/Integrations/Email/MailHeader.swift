internal import AMText

/// Writes the headers of an email. Text that is not plain is encoded. Long lines are folded, since servers
/// reject those over 998 bytes.
/// Source: RFC 5322 §2.1.1, §2.2.3 and §3.4; RFC 2047 §5.
enum MailHeader {
    /// Headers that are lists of mailboxes: only the display names may be encoded.
    private static let withMailboxes: Set<String> = [
        "From", "Sender", "Reply-To", "To", "Cc", "Bcc", "Disposition-Notification-To",
    ]
    /// The preferred line length, in bytes. Longer lines are folded at whitespace.
    private static let preferredLineLength = 78
    /// The maximum length, in bytes, of a run without whitespace, which cannot be folded.
    private static let maxPieceBytes = 900

    static func line(_ name: String, _ value: String) -> [UInt8] {
        // Email clients show an encoded line ending as a box, or hide what follows it.
        let value = name == "Subject" || withMailboxes.contains(name) ? value.onOneLine : value
        return folded(Array("\(name): ".utf8) + encoded(name, value)) + [0x0D, 0x0A]
    }

    private static func encoded(_ name: String, _ value: String) -> [UInt8] {
        let pieces = value.utf8.split { $0 == 0x20 || $0 == 0x09 }
        if EncodedWord.isPlain(value), pieces.allSatisfy({ $0.count <= maxPieceBytes }) {
            return Array(value.utf8)
        }
        if withMailboxes.contains(name), let list = try? MailAddressList.mailboxes(in: value), !list.isEmpty {
            return Array(list.map(written).joined(separator: Array(", ".utf8)))
        }
        return EncodedWord.encode(value)
    }

    private static func written(_ mailbox: MailAddressList.Mailbox) -> [UInt8] {
        let address = Array(mailbox.address.utf8)
        if mailbox.name.isEmpty { return address }
        let name: [UInt8]
        if EncodedWord.isPlain(mailbox.name) {
            let escaped = mailbox.name.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
            name = Array("\"\(escaped)\"".utf8)
        } else {
            name = EncodedWord.encode(mailbox.name, isName: true)
        }
        return name + " <".utf8 + address + ">".utf8
    }

    /// Folds the line before spaces or tabs, so that its pieces fit `preferredLineLength` where possible.
    private static func folded(_ line: [UInt8]) -> [UInt8] {
        guard line.count > preferredLineLength else { return line }
        var out: [UInt8] = []
        /// The length of the last line of `out`.
        var length = 0
        /// Whether the current line has text besides the header's name.
        var hasText = false
        var start = line.startIndex
        while start < line.endIndex {
            // A piece is the spaces and tabs before a word, and the word.
            let word = line[start...].firstIndex { !isBlank($0) } ?? line.endIndex
            let end = line[word...].firstIndex(where: isBlank) ?? line.endIndex
            let isLast = line[end...].allSatisfy(isBlank)
            let piece = isLast ? line[start...] : line[start..<end]
            if hasText, length + piece.count > preferredLineLength {
                out += [0x0D, 0x0A]
                length = 0
            }
            out += piece
            length += piece.count
            hasText = start > 0
            start = piece.endIndex
        }
        return out
    }

    private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }
}
