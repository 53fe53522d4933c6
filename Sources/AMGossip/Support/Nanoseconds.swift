/// An instant of the steady clock or a duration, in nanoseconds. Instants count from an arbitrary origin.
/// Arithmetic saturates instead of overflowing.
package struct Nanoseconds: Hashable, Comparable, Sendable {
    package var count: Int64

    package init(_ count: Int64) { self.count = count }

    package static func milliseconds(_ count: Int64) -> Nanoseconds { Nanoseconds(1_000_000) * count }
    package static func seconds(_ count: Int64) -> Nanoseconds { Nanoseconds(1_000_000_000) * count }
    package static let zero = Nanoseconds(0)

    /// - Parameter span: Must be positive.
    static func random(below span: Nanoseconds, using random: inout some RandomNumberGenerator) -> Self {
        Nanoseconds(Int64.random(in: 0..<span.count, using: &random))
    }

    package static func < (a: Nanoseconds, b: Nanoseconds) -> Bool { a.count < b.count }
    package static func + (a: Nanoseconds, b: Nanoseconds) -> Nanoseconds {
        let (sum, overflow) = a.count.addingReportingOverflow(b.count)
        return Nanoseconds(overflow ? (b.count > 0 ? .max : .min) : sum)
    }
    /// Subtracts two instants or durations, saturating on overflow.
    package static func - (a: Nanoseconds, b: Nanoseconds) -> Nanoseconds {
        let (difference, overflow) = a.count.subtractingReportingOverflow(b.count)
        return Nanoseconds(overflow ? (b.count < 0 ? .max : .min) : difference)
    }
    package static func * (a: Nanoseconds, times: Int64) -> Nanoseconds {
        let (product, overflow) = a.count.multipliedReportingOverflow(by: times)
        return Nanoseconds(overflow ? ((a.count > 0) == (times > 0) ? .max : .min) : product)
    }
}
