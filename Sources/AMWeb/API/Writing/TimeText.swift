internal import AMCore
internal import AMText

/// Writes times in the format of the API. It caches the last formatted date, which most alerts share.
struct TimeText {
    /// The cached day, in seconds since 1970.
    private var day: Range<Int64> = 0..<0
    private var offsetSeconds = 0
    /// The cached text before the time of day, such as `2006-01-02T`, and after it, such as `Z` or `+02:00`.
    private var date = ShortText<SIMD32<UInt8>>()
    private var zone = ShortText<SIMD16<UInt8>>()

    @inline(never)
    mutating func append(_ moment: Timestamp, offsetSeconds: Int, to out: inout ByteBuilder) {
        if !day.contains(moment.seconds) || offsetSeconds != self.offsetSeconds {
            beginDay(of: moment, offsetSeconds: offsetSeconds)
        }
        date.append(to: &out)
        out.append(bytesOf: Self.clock(UInt32(truncatingIfNeeded: moment.seconds &- day.lowerBound)))
        out.append(bytesOf: Self.fraction(UInt32(truncatingIfNeeded: moment.nanoseconds) / 1_000_000))
        zone.append(to: &out)
    }

    @inline(never)
    private mutating func beginDay(of moment: Timestamp, offsetSeconds: Int) {
        let start = moment.seconds &- ((moment.seconds &+ Int64(offsetSeconds)) % 86_400 + 86_400) % 86_400
        (day, self.offsetSeconds) = (start..<max(start, start &+ 86_400), offsetSeconds)
        var text: [UInt8] = []
        text.reserveCapacity(32)
        moment.appendAPI(to: &text, offsetSeconds: offsetSeconds)
        let clock = text.prefix { $0 != UInt8(ascii: "T") }.count + 1
        (date, zone) = (ShortText(text[..<clock]), ShortText(text.dropFirst(clock + 12)))
    }

    /// The bytes of `15:04:05` for a second of the day.
    @inline(always)
    private static func clock(_ second: UInt32) -> UInt64 {
        let numbers = UInt64(second / 3600) | UInt64(second / 60 % 60) << 24 | UInt64(second % 60) << 48
        // The hours, minutes and seconds are packed into one integer. Multiplying by 103/1024, which is about
        // a tenth, gives the tens digits of all three at once.
        let tens = (numbers &* 103) >> 10 & 0x000F_0000_0F00_000F
        return (0x3030_3A30_303A_3030 | tens | (numbers &- 10 &* tens) << 8).littleEndian
    }

    /// The bytes of `.000`.
    @inline(always)
    private static func fraction(_ millisecond: UInt32) -> UInt32 {
        let digits = millisecond / 100 | (millisecond / 10 % 10) << 8 | (millisecond % 10) << 16
        return (0x3030_302E | digits << 8).littleEndian
    }
}
