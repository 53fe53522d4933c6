/// Percent-encoding of the parts of a URL.
/// Source: Go net/url; RFC 3986 §2.
package enum URLEscape {
    /// The parts of a URL, which differ in the characters that need no escape.
    package enum Part { case path, pathSegment, host, zone, userinfo, queryComponent, fragment }

    /// Encodes one segment of a path.
    /// Source: Go url.PathEscape.
    package static func pathSegment(_ text: String) -> String { encode(text, .pathSegment) }

    /// Encodes a path and keeps its slashes.
    /// Source: Go url.URL EscapedPath.
    package static func path(_ text: String) -> String { encode(text, .path) }

    /// Encodes a key or value of a query, with `+` for a space.
    /// Source: Go url.QueryEscape.
    package static func queryComponent(_ text: String) -> String { encode(text, .queryComponent) }

    /// Decodes a segment of a path; nil if an escape is malformed. Invalid UTF-8 is replaced.
    /// Source: Go url.PathUnescape.
    package static func decodePathSegment(_ text: String) -> String? {
        // Callers do not need the error message.
        guard let decoded = try? decode(text, .pathSegment) else { return nil }
        return GoUTF8.string(decoded)
    }

    static func encode(_ text: String, _ part: Part) -> String { encode(Array(text.utf8), part) }

    package static func encode(_ bytes: [UInt8], _ part: Part) -> String {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        for byte in bytes {
            if byte == UInt8(ascii: " ") && part == .queryComponent {
                out.append(UInt8(ascii: "+"))
            } else if mustEscape(byte, part) {
                appendEscape(of: byte, to: &out)
            } else {
                out.append(byte)
            }
        }
        return String(decoding: out, as: UTF8.self)
    }

    /// Escapes only the bytes that `isKept` rejects, for text that may have escapes already.
    package static func encode(_ text: String, keeping isKept: (UInt8) -> Bool) -> String {
        if text.utf8.allSatisfy(isKept) { return text }
        var out: [UInt8] = []
        for byte in text.utf8 {
            if isKept(byte) { out.append(byte) } else { appendEscape(of: byte, to: &out) }
        }
        return String(decoding: out, as: UTF8.self)
    }

    private static func appendEscape(of byte: UInt8, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "%"))
        out.append(UInt8.hexDigit(byte >> 4, isUpper: true))
        out.append(UInt8.hexDigit(byte, isUpper: true))
    }

    static func decode(_ text: String, _ part: Part) throws(URLError.Reason) -> [UInt8] {
        try Array(text.utf8).withUnsafeBufferPointer { (bytes) throws(URLError.Reason) in
            try decode(bytes, part)
        }
    }

    static func decode(_ bytes: UnsafeBufferPointer<UInt8>, _ part: Part) throws(URLError.Reason) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        var i = 0
        while i < bytes.count {
            let byte = bytes[i]
            if byte == UInt8(ascii: "%") {
                let escape = bytes[i..<min(i + 3, bytes.count)]
                guard escape.count == 3, let high = bytes[i + 1].hexDigitValue,
                    let low = bytes[i + 2].hexDigitValue
                else {
                    throw .escape(escape)
                }
                let value = UInt8(high << 4 | low)
                // `%25`, the percent sign, is always allowed. Other escapes in a host must stand for
                // non-ASCII bytes. In an IPv6 zone (the `eth0` of `fe80::1%25eth0`), they must stand for a
                // space or for a byte that a host may contain unescaped.
                let isPercent = value == UInt8(ascii: "%")
                if part == .host && high < 8 && !isPercent { throw .escape(escape) }
                if part == .zone && !isPercent && value != UInt8(ascii: " ") && mustEscape(value, .host) {
                    throw .escape(escape)
                }
                out.append(value)
                i += 3
                continue
            }
            if (part == .host || part == .zone) && byte < 0x80 && mustEscape(byte, part) {
                throw .host(CollectionOfOne(byte))
            }
            out.append(byte == UInt8(ascii: "+") && part == .queryComponent ? UInt8(ascii: " ") : byte)
            i += 1
        }
        return out
    }

    /// Whether `text` is already validly encoded for this part of a URL, so that it can be printed unchanged.
    static func isValid(_ text: String, _ part: Part) -> Bool {
        text.utf8.allSatisfy { isValid(byte: $0, in: part) }
    }

    /// Whether a byte may appear in the encoded form of this part of a URL.
    package static func isValid(byte: UInt8, in part: Part) -> Bool {
        switch Unicode.Scalar(byte) {
        case "!", "$", "&", "'", "(", ")", "*", "+", ",", ";", "=", ":", "@", "[", "]", "%": true
        default: !mustEscape(byte, part)
        }
    }

    /// Whether a byte needs an escape.
    static func mustEscape(_ byte: UInt8, _ part: Part) -> Bool {
        if byte.isASCIIAlphanumeric { return false }
        let inHost = part == .host || part == .zone
        switch Unicode.Scalar(byte) {
        case "-", "_", ".", "~": return false
        case "$", "&", "+", "=", ":":
            if part == .userinfo { return byte == UInt8(ascii: ":") }
            return part == .queryComponent
        case ",", ";":
            return part == .pathSegment || part == .queryComponent
        case "/", "?", "@":
            switch part {
            case .path: return byte == UInt8(ascii: "?")
            case .pathSegment: return byte != UInt8(ascii: "@")
            case .fragment: return false
            default: return true
            }
        case "!", "(", ")", "*": return !inHost && part != .fragment
        case "'", "[", "]", "<", ">", "\"": return !inHost
        default: return true
        }
    }
}

extension URLEscape {
    /// Decodes a key or value of a query.
    /// Source: Go url.QueryUnescape.
    /// - Throws: The error message, `invalid URL escape "%zz"`.
    package static func unescapeQuery(_ bytes: [UInt8]) throws(Malformed) -> [UInt8] {
        try bytes.withUnsafeBufferPointer { (buffer) throws(Malformed) in
            do throws(URLError.Reason) {
                return try decode(buffer, .queryComponent)
            } catch {
                throw Malformed(text: error.text)
            }
        }
    }

    /// An invalid percent escape.
    package struct Malformed: Error, Sendable, Equatable {
        /// Go's error message.
        package let text: String
    }
}
