/// The names of HTTP and email headers.
package enum HeaderName {
    /// The name with a capital at its start and after each hyphen, as in `Content-Type`. An invalid name stays
    /// as it is.
    /// Source: Go net/textproto CanonicalMIMEHeaderKey.
    package static func canonical(_ name: String) -> String {
        guard name.utf8.allSatisfy(isToken) else { return name }
        var startsWord: Bool = true
        let bytes: [UInt8] = name.utf8.map { byte in
            defer { startsWord = byte == UInt8(ascii: "-") }
            return !byte.isASCIILetter ? byte : startsWord ? byte & ~0x20 : byte | 0x20
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Whether a name may contain the byte. Source: RFC 9110 §5.6.2.
    package static func isToken(_ byte: UInt8) -> Bool {
        byte.isASCIIAlphanumeric || byte == UInt8(ascii: "-") || "!#$%&'*+.^_`|~".utf8.contains(byte)
    }
}
