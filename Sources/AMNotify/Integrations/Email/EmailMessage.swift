internal import AMMessages
internal import AMText

/// The bytes of an email.
/// Source: RFC 5322, RFC 2046; notify/email/email.go.
struct EmailMessage {
    struct Header {
        var name: String
        /// The plain value. `MailHeader` encodes it.
        var value: String
    }

    /// The configured headers, in the order in which they are written.
    var headers: [Header]
    /// The time for the `Date` and `Message-Id` headers.
    var sentAt: Timestamp
    /// The time zone of the `Date` header.
    var zone: Zone
    /// Makes the message's id unique.
    var number: UInt64
    var hostname: String
    /// The ID of the thread, if any.
    var thread: String?
    /// Separates the parts. It has 60 hexadecimal digits.
    var boundary: String
    /// The plain text and HTML parts. An empty part is omitted.
    var text: String
    var html: String

    /// The message with its headers; all lines end in CRLF.
    func bytes() -> [UInt8] {
        var out: [UInt8] = []
        for header in headers { out += MailHeader.line(header.name, header.value) }
        if !headers.contains(where: { $0.name == "Message-Id" }) {
            line(
                "Message-Id: <\(nanoseconds).\(number)@\(hostname)>",
                &out)
        }
        if let thread {
            line("References: \(thread)", &out)
            line("In-Reply-To: \(thread)", &out)
        }
        line("Date: \(date)", &out)
        line("Content-Type: multipart/alternative;  boundary=\(boundary)", &out)
        line("MIME-Version: 1.0", &out)
        line("", &out)
        var isFirst = true
        part(text, "text/plain", &isFirst, &out)
        part(html, "text/html", &isFirst, &out)
        line("", &out)
        line("--\(boundary)--", &out)
        return out
    }

    private func part(_ content: String, _ type: String, _ isFirst: inout Bool, _ out: inout [UInt8]) {
        guard !content.isEmpty else { return }
        if !isFirst { line("", &out) }
        isFirst = false
        line("--\(boundary)", &out)
        line("Content-Transfer-Encoding: quoted-printable", &out)
        line("Content-Type: \(type); charset=UTF-8", &out)
        line("", &out)
        out += QuotedPrintable.encode(content)
    }

    private func line(_ text: String, _ out: inout [UInt8]) {
        out += text.utf8
        out += [0x0D, 0x0A]
    }

    /// Nanoseconds since 1970. Overflow wraps as in Go, for a clock that is centuries off.
    private var nanoseconds: Int64 { sentAt.seconds &* 1_000_000_000 &+ Int64(sentAt.nanoseconds) }

    private var date: String {
        GoTimeLayout("Mon, 02 Jan 2006 15:04:05 -0700").format(sentAt, in: zone)
    }
}
