/// Date and time of day at an offset from UTC.
package struct CivilTime: Hashable, Sendable {
    package var date: CivilDate
    /// 0 … 23.
    package var hour: Int
    /// 0 … 59.
    package var minute: Int
    /// 0 … 59.
    package var second: Int
    /// 0 … 999,999,999.
    package var nanosecond: Int
    /// The offset, in seconds east of UTC.
    package var offsetSeconds: Int
    /// The day of the week; Sunday is 0.
    package var weekday: Int

    /// Converts a moment to local time. Moments beyond the range of 64-bit seconds saturate.
    package init(_ moment: Timestamp, offsetSeconds: Int = 0) {
        let (sum, overflow) = Int(moment.seconds).addingReportingOverflow(offsetSeconds)
        let local = overflow ? (offsetSeconds < 0 ? Int.min : Int.max) : sum
        var (days, rest) = local.quotientAndRemainder(dividingBy: 86_400)
        if rest < 0 {
            rest += 86_400
            days -= 1
        }
        date = CivilDate(daysSinceEpoch: days)
        weekday = CivilDate.weekday(daysSinceEpoch: days)
        let clock = UInt32(truncatingIfNeeded: rest)
        hour = Int(clock / 3600)
        minute = Int(clock / 60 % 60)
        second = Int(clock % 60)
        nanosecond = min(max(Int(moment.nanoseconds), 0), 999_999_999)
        self.offsetSeconds = offsetSeconds
    }

    /// Converts local time to a moment. `secondOfDay` may be negative or exceed a day. The date is clamped to
    /// 2^46 days from the epoch.
    package static func moment(
        of date: CivilDate, secondOfDay: Int, nanosecond: Int = 0, offsetSeconds: Int = 0
    ) -> Timestamp {
        let days = min(max(date.daysSinceEpoch, -(1 << 46)), 1 << 46)
        return Timestamp(
            seconds: Int64(days * 86_400 + secondOfDay - offsetSeconds),
            nanoseconds: Int32(truncatingIfNeeded: nanosecond))
    }

    /// Minutes since midnight, local time.
    package var minuteOfDay: Int { hour * 60 + minute }
}
