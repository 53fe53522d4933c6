import AMText

package enum HeaderName {
    /// The canonical form of a name, `Content-Type`; an invalid name stays as it is.
    /// Source: Go net/textproto CanonicalMIMEHeaderKey.
    package static func canonical(_ name: String) -> String {
        var bytes = Array(name.utf8)
        var startsWord = true
        for (index, byte) in bytes.enumerated() {
            guard isToken(byte) else { return name }
            let isLower = byte >= 0x61 && byte <= 0x7A
            let isUpper = byte >= 0x41 && byte <= 0x5A
            if startsWord && isLower { bytes[index] = byte & ~0x20 }
            if !startsWord && isUpper { bytes[index] = byte | 0x20 }
            startsWord = byte == UInt8(ascii: "-")
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func isToken(_ byte: UInt8) -> Bool {
        byte.isASCIIAlphanumeric || "!#$%&'*+-.^_`|~".utf8.contains(byte)
    }

    /// Headers that `http_headers` must not set.
    static let reserved: Set<String> = [
        "Authorization", "Host", "Content-Encoding", "Content-Length", "Content-Type", "User-Agent",
        "Connection",
        "Keep-Alive", "Proxy-Authenticate", "Proxy-Authorization", "Www-Authenticate", "Accept-Encoding",
        "X-Prometheus-Remote-Write-Version", "X-Prometheus-Remote-Read-Version",
        "X-Prometheus-Scrape-Timeout-Seconds", "X-Amz-Date", "X-Amz-Security-Token", "X-Amz-Content-Sha256",
    ]
}

/// Whitespace as Go's `strings.TrimSpace` defines it.
package enum WhiteSpace {
    package static func trimmed(_ text: String) -> String {
        let scalars = text.unicodeScalars
        guard let first = scalars.firstIndex(where: { !$0.properties.isWhitespace }),
            let last = scalars.lastIndex(where: { !$0.properties.isWhitespace })
        else { return "" }
        return String(scalars[first...last])
    }
}
