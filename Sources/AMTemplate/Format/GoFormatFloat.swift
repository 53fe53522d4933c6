import AMText
private import CPure

/// Formats floating-point numbers like Go's strconv, with an optional precision and exact rounding.
/// Source: Go strconv.AppendFloat.
enum GoFormatFloat {
    /// Appends a number in the form of a verb, one of `e E f g G b x X`, with a minus sign if it is negative.
    /// Without a precision, it has the fewest digits that parse to the same number. `e`, `E` and `f` need a
    /// precision, which must not be negative.
    static func append(_ value: Double, verb: Unicode.Scalar, precision: Int?, to out: inout [UInt8]) {
        if value.isNaN { return out.append(contentsOf: "NaN".utf8) }
        if value.isInfinite { return out.append(contentsOf: (value < 0 ? "-Inf" : "+Inf").utf8) }
        if value.sign == .minus { out.append(UInt8(ascii: "-")) }
        let size = value.magnitude
        switch verb {
        case "b": appendBinary(size, to: &out)
        case "x", "X": appendHex(size, isUpper: verb == "X", precision: precision, to: &out)
        default: appendDecimal(size, verb: verb, precision: precision, to: &out)
        }
    }

    /// With a precision, Go's decimal verbs write the same as those of C.
    private static func appendDecimal(
        _ size: Double, verb: Unicode.Scalar, precision: Int?, to out: inout [UInt8]
    ) {
        guard let precision else {
            let text: String = GoNumber.format(size)
            return out.append(contentsOf: (verb == "G" ? text.uppercased() : text).utf8)
        }
        // The largest number has 309 digits before its point.
        var text = [UInt8](repeating: 0, count: precision + 320)
        let length: Int32 = am_format_double(&text, precision + 320, verb.value, Int32(precision), size)
        out.append(contentsOf: text.prefix(max(Int(length), 0)))
    }

    private static func appendExponent(
        _ exponent: Int, mark: Unicode.Scalar, minimum: Int, to out: inout [UInt8]
    ) {
        out.append(UInt8(ascii: mark))
        out.append(UInt8(ascii: exponent < 0 ? "-" : "+"))
        DecimalDigits.append(UInt64(exponent.magnitude), minimum: minimum, to: &out)
    }

    /// Appends the integer mantissa in decimal and the power of two: `4503599627370496p-52`.
    private static func appendBinary(_ size: Double, to out: inout [UInt8]) {
        let (mantissa, exponent) = parts(size)
        DecimalDigits.append(mantissa, to: &out)
        appendExponent(exponent, mark: "p", minimum: 1, to: &out)
    }

    /// Appends `0x1.8p+01`; a precision rounds to the nearest, halves to even.
    private static func appendHex(_ size: Double, isUpper: Bool, precision: Int?, to out: inout [UInt8]) {
        var (mantissa, exponent) = parts(size)
        exponent = mantissa == 0 ? 0 : exponent + 52
        // Shifts the mantissa so that bit 60 is the digit before the point. The 60 bits below it are 15 hex
        // digits.
        let one: UInt64 = 1 << 60
        mantissa <<= 8
        while mantissa != 0 && mantissa < one {
            mantissa <<= 1
            exponent -= 1
        }
        if let precision, precision < 15 {
            let unit = one >> UInt64(4 * precision)
            let rest = mantissa % unit
            mantissa -= rest
            let isOdd = mantissa / unit % 2 == 1
            if rest > unit / 2 || (rest == unit / 2 && isOdd) { mantissa += unit }
            if mantissa >= one << 1 {
                mantissa >>= 1
                exponent += 1
            }
        }
        out.append(UInt8(ascii: "0"))
        out.append(UInt8(ascii: isUpper ? "X" : "x"))
        out.append(UInt8(ascii: "0") + UInt8(mantissa >> 60 & 1))
        mantissa <<= 4
        if precision.map({ $0 > 0 }) ?? (mantissa != 0) { out.append(UInt8(ascii: ".")) }
        var count = 0
        while precision.map({ count < $0 }) ?? (mantissa != 0) {
            out.append(UInt8.hexDigit(mantissa >> 60, isUpper: isUpper))
            mantissa <<= 4
            count += 1
        }
        appendExponent(exponent, mark: isUpper ? "P" : "p", minimum: 2, to: &out)
    }

    /// The number as an integer mantissa and a power of two.
    private static func parts(_ size: Double) -> (mantissa: UInt64, exponent: Int) {
        let biased = Int(size.exponentBitPattern)
        // Subnormal numbers have no hidden bit.
        if biased == 0 { return (size.significandBitPattern, -1074) }
        return (size.significandBitPattern | 1 << 52, biased - 1075)
    }
}
