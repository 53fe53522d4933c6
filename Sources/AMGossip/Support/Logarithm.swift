private import CPure

/// The logarithms of the protocol's formulas.
enum Logarithm {
    static func natural(_ x: Double) -> Double { am_log(x) }

    /// The decimal logarithm of a number of at least 1, in thousandths, rounded down.
    static func thousandthsOfDecimal(_ n: Int) -> Int64 { Int64(1000 * am_log10(Double(max(1, n)))) }

    /// The decimal logarithm, rounded up.
    static func decimalCeiling(_ n: Int) -> Int { Int(am_log10(Double(max(1, n))).rounded(.up)) }

    /// The binary logarithm, rounded up.
    static func binaryCeiling(_ n: Int) -> Int { n <= 1 ? 0 : Int.bitWidth - (n - 1).leadingZeroBitCount }
}
