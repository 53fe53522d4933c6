// The standard library classifies characters, but not bytes. Whitespace is missing on purpose: JSON, HTML and
// HTTP each define their own.
extension UInt8 {
    @inlinable package var isASCIIDigit: Bool { self &- 0x30 < 10 }
    @inlinable package var isASCIILetter: Bool { (self | 0x20) &- 0x61 < 26 }
    @inlinable package var isASCIIAlphanumeric: Bool { isASCIIDigit || isASCIILetter }
    @inlinable package var isASCIIHexDigit: Bool { hexDigitValue != nil }

    /// The value of a hexadecimal digit in either case; nil if this is not one.
    @inlinable package var hexDigitValue: UInt32? {
        if isASCIIDigit { return UInt32(self &- 0x30) }
        let letter: UInt8 = (self | 0x20) &- 0x61
        return letter < 6 ? UInt32(letter &+ 10) : nil
    }

    /// The hexadecimal digit for the lowest four bits of a number.
    @inlinable package static func hexDigit(_ bits: some BinaryInteger, isUpper: Bool = false) -> UInt8 {
        let value: UInt8 = UInt8(truncatingIfNeeded: bits) & 15
        let offset: UInt8 = value < 10 ? 0x30 : (isUpper ? 0x37 : 0x57)
        return value &+ offset
    }
}
