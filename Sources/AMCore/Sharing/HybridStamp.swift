package import AMText

/// The time at which an update was accepted, in an order on which all nodes agree: first the wall clock, then
/// a counter for updates at the same clock reading. If two nodes create the same stamp, their names decide.
/// Source: Kulkarni et al., "Logical Physical Clocks".
package struct HybridStamp: Hashable, Comparable, Sendable {
    /// Nanoseconds since 1970, from 0 to `latest`.
    package var wall: Int64
    /// Distinguishes updates at the same clock reading.
    package var counter: UInt32

    /// The latest possible stamp, in the year 2116. It ensures that sums of stamps and durations never
    /// overflow.
    package static let latest: Int64 = 1 << 62 - 1

    /// Creates a stamp. A time out of range becomes the nearest valid one.
    package init(wall: Int64, counter: UInt32 = 0) {
        self.wall = min(max(wall, 0), Self.latest)
        self.counter = counter
    }

    /// Creates the first stamp of a time.
    package init(_ moment: Timestamp) { self.init(wall: (moment - .epoch).nanoseconds) }

    package static func < (a: HybridStamp, b: HybridStamp) -> Bool {
        a.wall == b.wall ? a.counter < b.counter : a.wall < b.wall
    }

    package var next: HybridStamp {
        counter == .max ? HybridStamp(wall: wall + 1) : HybridStamp(wall: wall, counter: counter + 1)
    }
}
