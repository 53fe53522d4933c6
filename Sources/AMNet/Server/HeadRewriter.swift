import NIOCore

/// Collects the header section of one request and rewrites it in the strict form that the parser accepts.
///
/// Go's server is more lenient, and clients rely on it: lines that end in LF alone, values that are folded
/// over several lines, a repeated `Content-Length`, and non-ASCII bytes in the target. None of this may allow
/// request smuggling, where the server and a proxy disagree on the end of a request.
/// Source: RFC 9112 §2.2, §5.2, §6.3, §11.2.
struct HeadRewriter {
    private enum Line {
        case request
        case field
        /// `Content-Length` or `Transfer-Encoding`.
        case framing
    }

    /// The rewritten lines so far, without a line ending after the last one.
    private var head = ByteBuffer()
    /// A line whose end has not arrived.
    private var partial = ByteBuffer()
    private var size = 0
    private var last: Line?
    private var lastEndedBare = false
    private var hasBareEnd = false
    private var hasFullEnd = false
    private var length: [UInt8]?
    private var hasCoding = false

    /// Whether some lines end in CRLF and others in a bare LF. A proxy may have read the bare LF as part of a
    /// value, and so may disagree on where the request ends. No further request may then be read from the
    /// connection.
    ///
    /// A bare LF before a continuation line does not count, because both lines form one value either way.
    var isAmbiguous: Bool { hasBareEnd && hasFullEnd }

    /// Consumes bytes up to the end of the header section.
    /// - Parameter limit: The maximum size of the section, in bytes.
    /// - Returns: The section, or nil if it is incomplete.
    mutating func read(from bytes: inout ByteBuffer, limit: Int) throws(ServerErrorResponse) -> ByteBuffer? {
        while let first = bytes.readableBytesView.first {
            if size == 0 {
                if first == .carriageReturn || first == .lineFeed {
                    bytes.moveReaderIndex(forwardBy: 1)
                    continue
                }
                // Check the first byte at once, because a client that speaks another protocol may never send
                // a line ending.
                guard first > 0x20, first < 0x7F else { throw .badRequest("malformed request line") }
                head.reserveCapacity(min(bytes.readableBytes + 2, 1_024))
            }
            let rest = bytes.readableBytesView
            let end = rest.firstIndex(of: .lineFeed)
            var line = ByteBuffer(rest[..<(end ?? rest.endIndex)])
            let count = line.readableBytes + (end == nil ? 0 : 1)
            bytes.moveReaderIndex(forwardBy: count)
            size += count
            guard size <= limit else { throw ServerErrorResponse(status: 431) }
            if end == nil || partial.readableBytes > 0 {
                partial.writeBuffer(&line)
                if end == nil { return nil }
                swap(&line, &partial)
                partial = ByteBuffer()
            }
            if try parseLine(line.readableBytesView) { return head }
        }
        return nil
    }

    /// Consumes a line without its LF, and returns whether it ends the section.
    private mutating func parseLine(_ sent: ByteBufferView) throws(ServerErrorResponse) -> Bool {
        let endsBare = sent.last != .carriageReturn
        let line = endsBare ? sent : sent[..<(sent.endIndex - 1)]
        guard !line.contains(.carriageReturn) else {
            throw .badRequest("CR without LF in the header section")
        }
        let isContinuation = line.first?.isBlank ?? false
        if lastEndedBare && !isContinuation || endsBare && line.isEmpty { hasBareEnd = true }
        if !endsBare { hasFullEnd = true }
        lastEndedBare = endsBare
        if last == nil {
            try parseRequestLine(line)
        } else if isContinuation {
            try parseContinuation(Self.trimmed(line))
        } else if !line.isEmpty {
            try parseField(Self.trimmed(line))
        } else {
            guard length == nil || !hasCoding else {
                throw .badRequest("both Content-Length and Transfer-Encoding")
            }
            head.writeStaticString("\r\n\r\n")
            return true
        }
        return false
    }

    private mutating func parseRequestLine(_ line: ByteBufferView) throws(ServerErrorResponse) {
        guard line.suffix(9).starts(with: " HTTP/".utf8) else { throw .badRequest("malformed request line") }
        last = .request
        guard line.withUnsafeBytes({ $0.contains { $0 >= 0x80 } }) else { return append(line) }
        // Percent-encode non-ASCII bytes, because curl and browsers send `?filter=team="müller"` as it is
        // typed.
        for byte in line {
            if byte < 0x80 {
                head.writeInteger(byte)
            } else {
                head.writeString("%" + String(byte, radix: 16, uppercase: true))
            }
        }
    }

    private mutating func parseField(_ line: ByteBufferView) throws(ServerErrorResponse) {
        last = .field
        if let value = Self.value(of: "content-length:", in: line) {
            last = .framing
            let digits = Array(Self.trimmed(value))
            if length == digits { return }
            guard length == nil else { throw .badRequest("different Content-Length headers") }
            length = digits
        } else if Self.value(of: "transfer-encoding:", in: line) != nil {
            last = .framing
            hasCoding = true
        }
        head.writeStaticString("\r\n")
        append(line)
    }

    private mutating func parseContinuation(_ text: ByteBufferView) throws(ServerErrorResponse) {
        guard last != .request else { throw .badRequest("white space before the first header") }
        // Reject folding that involves the body's length, because a proxy that does not join the lines would
        // see a different length.
        guard last != .framing, Self.value(of: "content-length", in: text) == nil,
            Self.value(of: "transfer-encoding", in: text) == nil
        else { throw .badRequest("folded Content-Length or Transfer-Encoding") }
        guard !text.isEmpty else { return }
        head.writeStaticString(" ")
        append(text)
    }

    private mutating func append(_ text: ByteBufferView) { head.writeImmutableBuffer(ByteBuffer(text)) }

    private static func trimmed(_ text: ByteBufferView) -> ByteBufferView {
        var (start, end) = (text.startIndex, text.endIndex)
        while start < end, text[start].isBlank { start += 1 }
        while start < end, text[end - 1].isBlank { end -= 1 }
        return text[start..<end]
    }

    /// The rest of a line that begins with `name`, compared case-insensitively.
    private static func value(of name: String, in line: ByteBufferView) -> ByteBufferView? {
        let isNamed = line.starts(with: name.utf8) { sent, wanted in
            (sent >= 0x41 && sent <= 0x5A ? sent | 0x20 : sent) == wanted
        }
        return isNamed ? line[(line.startIndex + name.utf8.count)...] : nil
    }
}

extension UInt8 {
    fileprivate static var carriageReturn: UInt8 { 0x0D }
    fileprivate static var lineFeed: UInt8 { 0x0A }
    fileprivate var isBlank: Bool { self == 0x20 || self == 0x09 }
}
