import AMText

/// Decodes the character references of HTML, such as `&quot;` and `&#34;`.
/// Source: Go html UnescapeString; HTML living standard §13.2.5.72.
enum HTMLEntities {
    typealias Bytes = UnsafeBufferPointer<UInt8>

    private struct Entity {
        let text: [UInt8]
        /// Whether the semicolon may be missing.
        let isSemicolonOptional: Bool
    }

    /// The length of the longest name whose semicolon may be missing, in bytes.
    private static let maxBareNameLength = 6

    private static let entities: [[UInt8]: Entity] = {
        var all: [[UInt8]: Entity] = [:]
        all.reserveCapacity(2200)
        for entry in HTMLEntityTable.text.utf8.split(separator: UInt8(ascii: " ")) {
            guard let mark = entry.firstIndex(where: { $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: "!") })
            else { continue }
            var text: [UInt8] = []
            for code in entry[entry.index(after: mark)...].split(separator: UInt8(ascii: "+")) {
                GoUTF8.append(UInt32(Substring(code), radix: 16) ?? 0xFFFD, to: &text)
            }
            all[Array(entry[..<mark])] = Entity(
                text: text, isSemicolonOptional: entry[mark] == UInt8(ascii: "!"))
        }
        return all
    }()

    /// The text with all references decoded.
    static func decode(_ bytes: Bytes) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        var i = 0
        while i < bytes.count {
            guard bytes[i] == UInt8(ascii: "&"), i + 1 < bytes.count else {
                out.append(bytes[i])
                i += 1
                continue
            }
            let isNumber = bytes[i + 1] == UInt8(ascii: "#")
            i = isNumber ? decodeNumber(bytes, from: i, to: &out) : decodeName(bytes, from: i, to: &out)
        }
        return out
    }

    /// Appends the character of the numeric reference at `from`, or its `&` if it is invalid.
    /// - Returns: The position after what was read.
    private static func decodeNumber(_ bytes: Bytes, from: Int, to out: inout [UInt8]) -> Int {
        var i = from + 2
        let isHex = i < bytes.count && bytes[i] | 0x20 == UInt8(ascii: "x")
        if isHex { i += 1 }
        // Go computes in 32 bits and ignores overflow.
        var value: Int32 = 0
        while i < bytes.count, let digit = bytes[i].hexDigitValue, isHex || digit < 10 {
            value = value &* (isHex ? 16 : 10) &+ Int32(digit)
            i += 1
        }
        if i < bytes.count && bytes[i] == UInt8(ascii: ";") { i += 1 }
        // Go ignores a reference with a single decimal digit and no semicolon.
        guard i - from > 3 else {
            out.append(bytes[from])
            return from + 1
        }
        switch value {
        case 0x80...0x9F: GoUTF8.append(windowsCode(UInt8(value)), to: &out)
        case 1...0x10FFFF: GoUTF8.append(UInt32(value), to: &out)
        default: GoUTF8.append(0xFFFD, to: &out)
        }
        return i
    }

    /// The code point of a byte in Windows-1252. HTML interprets references in the range 0x80…0x9F this way.
    private static func windowsCode(_ byte: UInt8) -> UInt32 {
        let codes: [UInt16] = [
            0x20AC, 0x81, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160, 0x2039,
            0x0152,
            0x8D, 0x017D, 0x8F, 0x90, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014, 0x02DC, 0x2122,
            0x0161, 0x203A, 0x0153, 0x9D, 0x017E, 0x0178,
        ]
        return UInt32(codes[Int(byte & 0x1F)])
    }

    /// Appends the characters of the named reference at `from`, or the text unchanged.
    /// - Returns: The position after it.
    private static func decodeName(_ bytes: Bytes, from: Int, to out: inout [UInt8]) -> Int {
        var end = from + 1
        while end < bytes.count && bytes[end].isASCIIAlphanumeric { end += 1 }
        let name = bytes[(from + 1)..<end]
        let isEnded = end < bytes.count && bytes[end] == UInt8(ascii: ";")
        // No name is longer than 40 bytes, so longer runs of letters are not looked up.
        if isEnded, name.count <= 40, let entity = entities[Array(name)] {
            out.append(contentsOf: entity.text)
            return end + 1
        }
        for length in stride(from: min(name.count, maxBareNameLength), through: 2, by: -1) {
            if let entity = entities[Array(name.prefix(length))], entity.isSemicolonOptional {
                out.append(contentsOf: entity.text)
                return from + 1 + length
            }
        }
        out.append(contentsOf: Bytes(rebasing: bytes[from..<end]))
        return end
    }
}
