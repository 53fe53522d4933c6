import AMText

/// Encodes header values that are not ASCII.
/// Source: RFC 2047; Go mime.QEncoding.
enum EncodedWord {
    private static let opening = Array("=?utf-8?q?".utf8)
    private static let closing = Array("?=".utf8)
    /// The number of bytes that fit between `opening` and `closing`.
    private static let capacity = 75 - opening.count - closing.count

    /// Whether a value needs no encoding.
    static func isPlain(_ value: String) -> Bool { value.utf8.allSatisfy { isPrintable($0) || $0 == 0x09 } }

    /// The value as encoded words with one space between them.
    /// - Parameter isName: Whether it is the display name of a mailbox, in which more characters are encoded.
    static func encode(_ value: String, isName: Bool = false) -> [UInt8] {
        var out = opening
        var used = 0
        for scalar in value.unicodeScalars {
            let piece = piece(scalar, isName)
            if used + piece.count > capacity {
                out += closing
                out.append(0x20)
                out += opening
                used = 0
            }
            out += piece
            used += piece.count
        }
        return out + closing
    }

    private static func piece(_ scalar: Unicode.Scalar, _ isName: Bool) -> [UInt8] {
        if scalar == " " { return [UInt8(ascii: "_")] }
        let bytes = Array(String(scalar).utf8)
        let special = isName ? "=?_\"#$%&'(),.:;<>@[\\]^`{|}~" : "=?_"
        if bytes.count == 1, isPrintable(bytes[0]), !special.utf8.contains(bytes[0]) { return bytes }
        return bytes.flatMap {
            [UInt8(ascii: "="), UInt8.hexDigit($0 >> 4, isUpper: true), UInt8.hexDigit($0, isUpper: true)]
        }
    }

    private static func isPrintable(_ byte: UInt8) -> Bool { byte >= 0x20 && byte <= 0x7E }
}
