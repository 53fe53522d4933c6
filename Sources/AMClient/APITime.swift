import AMSystem
package import AMText

/// A time in the API: an instant and a UTC offset.
public struct APITime: Sendable, Hashable, CustomStringConvertible {
    /// Whole seconds since 1970 UTC.
    public var seconds: Int64
    /// The fraction of the second in nanoseconds, below 1,000,000,000.
    public var nanoseconds: Int32
    /// The offset from UTC in seconds, positive to the east.
    public var offsetSeconds: Int

    public init(seconds: Int64, nanoseconds: Int32 = 0, offsetSeconds: Int = 0) {
        self.seconds = seconds
        self.nanoseconds = nanoseconds
        self.offsetSeconds = offsetSeconds
    }

    /// Reads RFC 3339, such as `2026-11-21T08:00:00.000Z`. Returns nil if the text is invalid.
    public init?(_ text: String) {
        guard let parsed = try? GoTimeLayout.rfc3339.parse(text) else { return nil }
        self.init(parsed)
    }

    /// The API's value for an absent time, `0001-01-01T00:00:00.000Z`.
    public static let zero = APITime(.zero)

    /// The API's format, with milliseconds.
    public var description: String { moment.apiText(offsetSeconds: offsetSeconds) }

    package init(_ parsed: ParsedTime) {
        self.init(
            seconds: parsed.moment.seconds, nanoseconds: parsed.moment.nanoseconds,
            offsetSeconds: parsed.offsetSeconds)
    }

    /// A time in UTC.
    package init(_ moment: Timestamp) {
        self.init(seconds: moment.seconds, nanoseconds: moment.nanoseconds)
    }

    package var moment: Timestamp { Timestamp(seconds: seconds, nanoseconds: nanoseconds) }
}

extension APITime: Comparable {
    /// The current time, in UTC.
    public static var now: APITime { APITime(SystemClock.wall()) }

    /// Compares the instants. Unlike `==`, it ignores the offsets.
    public static func < (a: APITime, b: APITime) -> Bool { a.moment < b.moment }

    /// Adds a duration, which is limited to about 292 years, and keeps the offset.
    public static func + (time: APITime, duration: Duration) -> APITime {
        let nanoseconds: Int64 = Int64(clamping: duration.attoseconds / 1_000_000_000)
        var sum: APITime = APITime(time.moment + GoDuration(nanoseconds: nanoseconds))
        sum.offsetSeconds = time.offsetSeconds
        return sum
    }

    public static func - (time: APITime, duration: Duration) -> APITime { time + (.zero - duration) }
}
