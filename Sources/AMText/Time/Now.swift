/// A reading of the steady (monotonic) clock, in nanoseconds since an arbitrary point.
@usableFromInline
package struct SteadyTime: Hashable, Comparable, Sendable {
    @usableFromInline package var nanoseconds: Int64
    @inlinable
    package init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }
    @inlinable
    package static func < (a: SteadyTime, b: SteadyTime) -> Bool { a.nanoseconds < b.nanoseconds }
    @inlinable
    package static func + (a: SteadyTime, d: GoDuration) -> SteadyTime {
        SteadyTime(nanoseconds: (GoDuration(nanoseconds: a.nanoseconds) + d).nanoseconds)
    }
    @inlinable
    package static func - (a: SteadyTime, b: SteadyTime) -> GoDuration {
        GoDuration(nanoseconds: a.nanoseconds - b.nanoseconds)
    }
}

/// The time of an event. The wall clock is for times that users see (`startsAt`, `repeat_interval`), the
/// steady clock for timers, so that a jump of the wall clock does not affect timers.
@usableFromInline
package struct Now: Sendable, Hashable {
    @usableFromInline package var wall: Timestamp
    @usableFromInline package var steady: SteadyTime
    @inlinable
    package init(wall: Timestamp, steady: SteadyTime) {
        self.wall = wall
        self.steady = steady
    }
}
