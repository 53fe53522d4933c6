/// Assembles replies from the bytes of a connection.
/// Source: RFC 5321 §4.2.1, Go net/textproto ReadResponse.
package struct MailReplyReader: Sendable {
    /// The maximum number of bytes of one line.
    package static let maxLineLength = 8_192
    /// The maximum number of lines of one reply.
    package static let maxLines = 256

    private var line: [UInt8] = []
    private var code: Int?
    private var lines: [String] = []

    package init() {}

    /// Whether a reply has begun and is not complete yet.
    package var isInside: Bool { !line.isEmpty || code != nil }

    /// Adds a byte and returns the reply if the byte completes it.
    /// - Throws: Go's error message if the bytes are not a reply.
    package mutating func take(_ byte: UInt8) throws(TransportFailure) -> MailReply? {
        guard byte == 0x0A else {
            guard line.count < Self.maxLineLength else {
                throw TransportFailure(.connection, "a line of the mail server's reply is too long")
            }
            line.append(byte)
            return nil
        }
        if line.last == 0x0D { line.removeLast() }
        defer { line.removeAll(keepingCapacity: true) }
        let text = String(decoding: line, as: UTF8.self)
        guard line.count >= 4 || line.count == 3 else {
            throw TransportFailure(.connection, "short response: \(text)")
        }
        guard let number = Self.number(line.prefix(3)), line.count == 3 || line[3] == 0x20 || line[3] == 0x2D
        else { throw TransportFailure(.connection, "invalid response code: \(text)") }
        guard lines.count < Self.maxLines else {
            throw TransportFailure(.connection, "the mail server's reply has too many lines")
        }
        lines.append(String(decoding: line.dropFirst(4), as: UTF8.self))
        // Some servers send lines with different codes in one reply; the first code counts.
        if code == nil { code = number }
        if line.count > 3, line[3] == 0x2D { return nil }
        defer {
            code = nil
            lines = []
        }
        return MailReply(code: code ?? number, lines: lines)
    }

    private static func number(_ digits: ArraySlice<UInt8>) -> Int? {
        var value = 0
        for digit in digits {
            guard digit >= 0x30, digit <= 0x39 else { return nil }
            value = value * 10 + Int(digit - 0x30)
        }
        return value >= 100 ? value : nil
    }
}
