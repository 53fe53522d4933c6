import AMBytes
import AMHTTPClient
import AMMessages
import AMText

/// The status line and header section of a response.
struct ResponseHead {
    let status: Int
    let fields: HTTPFields
    let isHTTP10: Bool
    /// Whether a body follows.
    let hasBody: Bool
    /// Nil if no length is declared.
    private(set) var bodyLength: Int?
    /// Whether the body is sent in chunks, because its length is not known.
    private(set) var isChunked = false
    /// Whether the connection closes after the response.
    var isLast: Bool

    /// The format of the `Date` header. Source: RFC 9110 §5.6.7.
    private static let date = GoTimeLayout("Mon, 02 Jan 2006 15:04:05 GMT")

    init(_ response: HTTPResponse, to request: ServerConnection.PendingRequest) {
        status = response.status
        fields = response.headers
        isHTTP10 = request.isHTTP10
        isLast = !request.keepsAlive
        hasBody = !request.isHead && status != 204 && status != 304 && status >= 200
        switch response.body {
        case .bytes(let bytes):
            if hasBody || (request.isHead && !bytes.isEmpty && status >= 200) { bodyLength = bytes.count }
        case .stream, .live:
            guard hasBody else { break }
            // HTTP/1.0 has no chunks: the end of the connection ends the body.
            if isHTTP10 { isLast = true } else { isChunked = true }
        }
    }

    func encoded(at now: Timestamp) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(256 + 64 * fields.all.count)
        bytes += (isHTTP10 ? "HTTP/1.0 " : "HTTP/1.1 ").utf8
        bytes += "\(status) \(StatusText.of(status))\r\n".utf8
        for field in fields.all where Self.isName(field.name) && !Self.isWrittenByServer(field.name) {
            bytes += field.name.utf8
            bytes += ": ".utf8
            let start = bytes.count
            bytes += field.value.utf8
            for i in start..<bytes.count where bytes[i] < 0x20 { bytes[i] = Self.printable(bytes[i]) }
            bytes += "\r\n".utf8
        }
        bytes += "Date: ".utf8
        Self.date.append(CivilTime(now), abbreviation: "", to: &bytes)
        bytes += "\r\n".utf8
        if isChunked { bytes += "Transfer-Encoding: chunked\r\n".utf8 }
        if let bodyLength { bytes += "Content-Length: \(bodyLength)\r\n".utf8 }
        if isLast, !isHTTP10 { bytes += "Connection: close\r\n".utf8 }
        if !isLast, isHTTP10 { bytes += "Connection: keep-alive\r\n".utf8 }
        bytes += "\r\n".utf8
        return bytes
    }

    /// The fields for HTTP/2, which forbids connection-specific fields.
    func http2Fields(at now: Timestamp) -> [HTTPFields.Field] {
        var all = fields.all.filter { Self.isName($0.name) && !Self.isWrittenByServer($0.name) }.map {
            // A value must not begin or end with whitespace. Source: RFC 9113 §8.2.1.
            var value = $0.value.utf8.map(Self.printable).drop { $0 <= 0x20 }
            while let last = value.last, last <= 0x20 { value.removeLast() }
            return HTTPFields.Field($0.name, String(decoding: value, as: UTF8.self))
        }
        var date: [UInt8] = []
        Self.date.append(CivilTime(now), abbreviation: "", to: &date)
        all.append(HTTPFields.Field("Date", String(decoding: date, as: UTF8.self)))
        if let bodyLength { all.append(HTTPFields.Field("Content-Length", String(bodyLength))) }
        return all
    }

    /// Replaces a control character by a space, because a line break in a value could inject another field.
    private static func printable(_ byte: UInt8) -> UInt8 { byte >= 0x20 || byte == 0x09 ? byte : 0x20 }

    /// Fields with an invalid name are left out. Source: Go net/http header.go `writeSubset`.
    private static func isName(_ name: String) -> Bool {
        !name.isEmpty && name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != 0x3A }
    }

    /// The fields that the server writes itself.
    private static func isWrittenByServer(_ name: String) -> Bool {
        switch name.utf8.count {
        case 4: name.equalsIgnoringASCIICase("date")
        case 10: name.equalsIgnoringASCIICase("connection")
        case 14: name.equalsIgnoringASCIICase("content-length")
        case 17: name.equalsIgnoringASCIICase("transfer-encoding")
        default: false
        }
    }
}
