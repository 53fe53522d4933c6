package enum UUIDText {
    /// A random UUID (version 4) from 128 random bits, in lower case.
    /// Source: RFC 9562 §5.4.
    package static func make(high: UInt64, low: UInt64) -> String {
        let high = high & 0xFFFF_FFFF_FFFF_0FFF | 0x4000
        let low = low & 0x3FFF_FFFF_FFFF_FFFF | 0x8000_0000_0000_0000
        return String(unsafeUninitializedCapacity: 36) { text in
            var at = 0
            for digit in 0..<32 {
                if digit == 8 || digit == 12 || digit == 16 || digit == 20 {
                    text[at] = 0x2D
                    at += 1
                }
                let word = digit < 16 ? high : low
                text[at] = UInt8.hexDigit(word >> UInt64(60 - 4 * (digit & 15)))
                at += 1
            }
            return at
        }
    }

    /// A random UUID (version 4).
    package static func make(using random: inout some RandomNumberGenerator) -> String {
        let high = random.next()
        return make(high: high, low: random.next())
    }

    /// Whether the API accepts a string as a UUID in a path. The usual form has 36 characters with dashes,
    /// and may follow `urn:uuid:` or be in braces. 32 digits without dashes are also valid, as are both cases
    /// and any version. The string is not normalized, so a silence is found only by its exact ID.
    /// Source: google/uuid Parse, which go-openapi/strfmt calls.
    package static func isValid(_ text: String) -> Bool {
        let bytes = Array(text.utf8)
        switch bytes.count {
        case 32: return bytes.allSatisfy { $0.isASCIIHexDigit }
        case 36: return isDashed(bytes[...])
        case 38: return bytes.first == 0x7B && bytes.last == 0x7D && isDashed(bytes[1..<37])
        case 45:
            let prefix = bytes[..<9].map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }
            return prefix == Array("urn:uuid:".utf8) && isDashed(bytes[9...])
        default: return false
        }
    }

    private static func isDashed(_ bytes: ArraySlice<UInt8>) -> Bool {
        bytes.enumerated().allSatisfy { index, byte in
            switch index {
            case 8, 13, 18, 23: byte == 0x2D
            default: byte.isASCIIHexDigit
            }
        }
    }
}
