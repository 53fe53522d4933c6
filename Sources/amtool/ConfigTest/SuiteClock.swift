import AMCore
import AMText

/// Parses the times of a suite: durations from a test's start, times of day in its time zone, or dates.
struct SuiteClock {
    /// The start of the test.
    let start: Timestamp
    /// For times of day, and for dates without an offset.
    let zone: Zone

    /// The default start of tests: a Monday, 12:00 UTC.
    static let defaultStart = Timestamp(seconds: 1_767_614_400)

    /// A period that includes both ends.
    struct Window: Equatable {
        var from: Timestamp
        var to: Timestamp

        /// The sentinel end of a period that lasts until the end of its test.
        static let open: Timestamp = Timestamp(seconds: .min / 4)

        var isOpen: Bool { to == Self.open }

        /// Whether the period has begun and not yet reached its end.
        func isActive(at moment: Timestamp) -> Bool { from <= moment && (isOpen || moment < to) }
    }

    /// The error text for an invalid time, with the valid forms.
    struct InvalidTime: Error, Equatable {
        var text: String
    }

    // Times.

    /// `5m30s`, `Sat 22:00`, `2026-03-02 08:00`, `2026-03-02T08:00:00Z`.
    func time(_ text: String) throws(InvalidTime) -> Timestamp {
        if let duration = Self.duration(text) { return start + duration }
        if let clock = clock(text) { return clock }
        guard let date = Self.date(text, in: zone) else {
            let advice = "write 5m30s (from the start), 22:00, Sat 22:00 or a date"
            throw InvalidTime(text: "\(Quote.quote(text)) is not a time: \(advice)")
        }
        guard date >= start else {
            throw InvalidTime(text: "\(Quote.quote(text)) is before the test begins, \(start)")
        }
        guard date <= start + Self.maxTestDuration else {
            let days = Self.maxTestDuration.prometheusText
            throw InvalidTime(text: "\(Quote.quote(text)) is more than \(days) behind the start, \(start)")
        }
        return date
    }

    /// The maximum length of a test.
    static let maxTestDuration = GoDuration.hours(400 * 24)

    /// Parses a date, with an offset or in the zone.
    static func date(_ text: String, in zone: Zone) -> Timestamp? {
        if let whole = try? GoTimeLayout.rfc3339Nano.parse(text) { return whole.moment }
        for layout in LocalTime.layouts + ["2006-01-02"] {
            if let local = try? GoTimeLayout(layout).parse(text) { return moment(local.moment, in: zone) }
        }
        return nil
    }

    /// Converts a local time to a timestamp.
    /// - Parameter shown: The local time, as if it were UTC.
    private static func moment(_ shown: Timestamp, in zone: Zone) -> Timestamp {
        var guess = shown - .seconds(Int64(zone.offset(at: shown)))
        // Repeat with the offset at the first guess, because a daylight saving change may lie between the two
        // times.
        guess = shown - .seconds(Int64(zone.offset(at: guess)))
        return guess
    }

    /// Parses `22:00` or `Sat 22:00:30` as its next occurrence from the start of the test.
    private func clock(_ text: String) -> Timestamp? {
        let words = text.split(separator: " ")
        guard let last = words.last, words.count <= 2, let second = Self.secondOfDay(last) else { return nil }
        var weekday: Int?
        if words.count == 2 {
            let name = words[0].lowercased()
            weekday = CivilDate.weekdayNames.firstIndex {
                name.utf8.count >= 3 && $0.lowercased().hasPrefix(name)
            }
            if weekday == nil { return nil }
        }
        let today = zone.civil(at: start).date.daysSinceEpoch
        for day in today...(today + 8) {
            if let weekday, CivilDate.weekday(daysSinceEpoch: day) != weekday { continue }
            let shown = Timestamp(seconds: Int64(day) * 86_400 + Int64(second))
            let moment = Self.moment(shown, in: zone)
            if moment >= start { return moment }
        }
        return nil
    }

    private static func secondOfDay(_ text: Substring) -> Int? {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 2 || parts.count == 3, parts.allSatisfy({ $0.utf8.count == 2 }) else {
            return nil
        }
        let digits = parts.joined().utf8
        let numbers = parts.compactMap { UInt8($0) }.map(Int.init)
        guard digits.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }), numbers.count == parts.count, numbers[0] < 24,
            numbers.dropFirst().allSatisfy({ $0 < 60 })
        else { return nil }
        return numbers[0] * 3600 + numbers[1] * 60 + (numbers.count > 2 ? numbers[2] : 0)
    }

    /// Parses `0`, `90s` or `1d12h`. Returns nil if the string is invalid or exceeds `maxTestDuration`.
    static func duration(_ text: String) -> GoDuration? {
        guard let duration = try? GoDuration.parsePrometheus(text), duration <= maxTestDuration else {
            return nil
        }
        return duration
    }

    // Periods.

    /// `TIME to TIME`, `from TIME`, `from TIME to TIME`, `TIME for DURATION`, or one TIME.
    /// - Parameter mayBeOpen: Whether `from TIME` alone has an open end. Otherwise it is that one time.
    func window(_ text: String, mayBeOpen: Bool = false) throws(InvalidTime) -> Window {
        var words = text.split(separator: " ").map(String.init)
        let isOpen = words.first == "from"
        if isOpen { words.removeFirst() }
        if let index = words.firstIndex(of: "to") {
            let from = try time(words[..<index].joined(separator: " "))
            let to = try time(words[(index + 1)...].joined(separator: " "))
            guard from <= to else { throw InvalidTime(text: "\(Quote.quote(text)) ends before it begins") }
            return Window(from: from, to: to)
        }
        if let index = words.firstIndex(of: "for") {
            let from = try time(words[..<index].joined(separator: " "))
            let length = words[(index + 1)...].joined(separator: " ")
            guard let duration = Self.duration(length) else {
                throw InvalidTime(text: "\(Quote.quote(length)) is not a duration: write 90s or 1d12h")
            }
            return Window(from: from, to: from + duration)
        }
        let from = try time(words.joined(separator: " "))
        return Window(from: from, to: isOpen && mayBeOpen ? Window.open : from)
    }

    /// The maximum number of times that one `every …` expression may expand to.
    static let maxMoments = 10_000

    /// One period, or the times of `every DURATION from TIME to TIME`.
    func windows(_ text: String) throws(InvalidTime) -> [Window] {
        let words = text.split(separator: " ").map(String.init)
        guard words.first == "every" else { return [try window(text)] }
        guard words.count > 3, words[2] == "from", words.contains("to") else {
            throw InvalidTime(
                text: "\(Quote.quote(text)) is not a series of times: write every 4h from 30s to 1d")
        }
        guard let step = Self.duration(words[1]), step > .zero else {
            throw InvalidTime(text: "\(Quote.quote(words[1])) is not a duration: write 90s or 1d12h")
        }
        let whole = try window(words.dropFirst(2).joined(separator: " "))
        var all: [Window] = []
        var at = whole.from
        while at <= whole.to {
            guard all.count < Self.maxMoments else {
                throw InvalidTime(text: "\(Quote.quote(text)) are more than \(Self.maxMoments) times")
            }
            all.append(Window(from: at, to: at))
            at = at + step
        }
        return all
    }

    // Output.

    /// The time since the start: `5m30s`.
    func offset(_ moment: Timestamp) -> String { (moment - start).prometheusText }

    /// The local time: `Mon 12:05:30`.
    func clockText(_ moment: Timestamp) -> String {
        GoTimeLayout("Mon 15:04:05").format(moment, in: zone)
    }

}
