/// A connection to a mail server: sends commands and receives replies.
package protocol MailConnection: Sendable {
    /// Whether the connection is encrypted.
    var isEncrypted: Bool { get }
    /// The next complete reply of the server.
    /// - Throws: The cause with Go's error message, e.g. `EOF`.
    func reply() async throws(TransportFailure) -> MailReply
    func send(_ bytes: [UInt8]) async throws(TransportFailure)
    /// Starts TLS and returns after the handshake.
    func startTLS() async throws(TransportFailure)
    /// Replaces the session's timeout by one that counts from now.
    func setTimeout(milliseconds: Int)
    /// Closes the connection. May be called more than once.
    func close()
}

/// The address of a mail server and how to connect to it.
package struct MailServer: Sendable {
    /// A name or an IP address without brackets.
    package var host: String
    /// A number or a name; see `portNumber(of:)`.
    package var port: String
    /// Whether to use TLS from the first byte.
    package var isImplicitTLS: Bool
    /// The TLS settings, for both implicit TLS and STARTTLS.
    package var tls: HTTPClientOptions.TLS
    /// The timeout for the whole SMTP session.
    package var timeoutMilliseconds: Int
    /// The timeout for the server's greeting, counted from when the connection is established, or nil if only
    /// `timeoutMilliseconds` applies.
    package var greetingMilliseconds: Int?
    /// Who sends the email: one integration of one receiver. The client limits its concurrent connections and
    /// shares them fairly among these names, so that one hanging server does not delay the other emails.
    package var owner = ""

    /// Returns the number of a port, or nil if it is out of range or not the name of a mail port. The names
    /// are built in, because the images have no `/etc/services`.
    package static func portNumber(of port: String) -> Int? {
        switch port.lowercased() {
        case "smtp", "mail": 25
        case "submissions", "smtps", "ssmtp", "urd": 465
        case "submission": 587
        default: Int(port).flatMap { (1...65_535).contains($0) ? $0 : nil }
        }
    }

    package init(
        host: String, port: String, isImplicitTLS: Bool, tls: HTTPClientOptions.TLS, timeoutMilliseconds: Int
    ) {
        self.host = host
        self.port = port
        self.isImplicitTLS = isImplicitTLS
        self.tls = tls
        self.timeoutMilliseconds = timeoutMilliseconds
    }
}

/// One reply of a mail server: a code, and the text of each line.
/// Source: RFC 5321 §4.2.
package struct MailReply: Sendable, Equatable {
    package var code: Int
    /// Never empty.
    package var lines: [String]

    package init(code: Int, lines: [String]) {
        self.code = code
        self.lines = lines
    }
}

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
