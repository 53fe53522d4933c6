/// The logarithms of the protocol's formulas, without a mathematics library.
enum Logarithm {
    /// The natural logarithm of a positive number.
    static func natural(_ x: Double) -> Double {
        precondition(x > 0 && x.isFinite, "a logarithm is of a positive number")
        let ln2 = 0.693147180559945309417232
        var exponent = Double(x.exponent)
        var rest = x.significand
        // The series converges fast between 0.7 and 1.5.
        if rest > 1.4142135623730951 {
            rest /= 2
            exponent += 1
        }
        // ln r = 2 · artanh((r − 1) / (r + 1))
        let s = (rest - 1) / (rest + 1)
        var term = s
        var sum = 0.0
        var n = 1.0
        while n < 60 {
            sum += term / n
            term *= s * s
            n += 2
        }
        return exponent * ln2 + 2 * sum
    }

    /// The decimal logarithm of a number of at least 1, in thousandths, rounded down.
    static func thousandthsOfDecimal(_ n: Int) -> Int64 {
        let ln10 = 2.302585092994045684017991
        // The epsilon corrects rounding errors at powers of ten. No other logarithm is this close to a whole
        // thousandth.
        return Int64(1000 * natural(Double(max(1, n))) / ln10 + 1e-9)
    }

    /// The decimal logarithm, rounded up.
    static func decimalCeiling(_ n: Int) -> Int {
        var digits = 0
        var power = 1
        while power < n {
            digits += 1
            let (next, overflow) = power.multipliedReportingOverflow(by: 10)
            if overflow { break }
            power = next
        }
        return digits
    }

    /// The binary logarithm, rounded up.
    static func binaryCeiling(_ n: Int) -> Int { n <= 1 ? 0 : Int.bitWidth - (n - 1).leadingZeroBitCount }
}
