/// A duration like Go's `time.Duration`: signed nanoseconds in 64 bits (about ±292 years).
@usableFromInline
package struct GoDuration: Hashable, Comparable, Sendable {
    @usableFromInline package var nanoseconds: Int64

    @inlinable
    package init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

    @inlinable
    package static var zero: GoDuration { GoDuration(nanoseconds: 0) }
    /// Creates a duration from whole seconds; saturates.
    @inlinable
    package static func seconds(_ n: Int64) -> GoDuration {
        let (v, o) = n.multipliedReportingOverflow(by: 1_000_000_000)
        return GoDuration(nanoseconds: o ? (n < 0 ? .min : .max) : v)
    }
    /// Creates a duration from whole milliseconds; saturates.
    @inlinable
    package static func milliseconds(_ n: Int64) -> GoDuration {
        let (v, o) = n.multipliedReportingOverflow(by: 1_000_000)
        return GoDuration(nanoseconds: o ? (n < 0 ? .min : .max) : v)
    }
    @inlinable
    package static func minutes(_ n: Int64) -> GoDuration { seconds(n * 60) }
    @inlinable
    package static func hours(_ n: Int64) -> GoDuration { seconds(n * 3600) }

    /// The duration as a floating-point number of seconds.
    package var inSeconds: Double { Double(nanoseconds) / 1e9 }

    @inlinable
    package static func < (a: GoDuration, b: GoDuration) -> Bool { a.nanoseconds < b.nanoseconds }
    /// Adds two durations; saturates on overflow.
    @inlinable
    package static func + (a: GoDuration, b: GoDuration) -> GoDuration {
        let (v, o) = a.nanoseconds.addingReportingOverflow(b.nanoseconds)
        return GoDuration(nanoseconds: o ? (a.nanoseconds < 0 ? .min : .max) : v)
    }
    /// Multiplies a duration; saturates on overflow.
    @inlinable
    package static func * (a: GoDuration, n: Int64) -> GoDuration {
        let (v, o) = a.nanoseconds.multipliedReportingOverflow(by: n)
        return GoDuration(nanoseconds: o ? ((a.nanoseconds < 0) == (n < 0) ? .max : .min) : v)
    }
}
