package import AMText

/// A date and time of day without a time zone.
package struct LocalTime: Sendable, Hashable {
    package static let secondsPerDay = 86_400

    /// Days since 1970-01-01.
    package var day: Int
    /// Wall-clock seconds since midnight. A value of more than one day carries over into the following days.
    package var second: Int

    package init(day: Int, second: Int) {
        self.day = day
        self.second = second
    }

    package init(_ moment: Timestamp, in zone: Zone) {
        let civil = zone.civil(at: moment)
        self.init(day: civil.date.daysSinceEpoch, second: civil.minuteOfDay * 60 + civil.second)
    }

    /// The ways to write a date with a time of day.
    package static let layouts = [
        "2006-01-02 15:04", "2006-01-02T15:04", "2006-01-02 15:04:05", "2006-01-02T15:04:05",
    ]

    /// Reads a date, by default with or without a time of day.
    package init?(_ text: String, layouts: [String] = LocalTime.layouts + ["2006-01-02"]) {
        guard let parsed = layouts.compactMap({ try? GoTimeLayout($0).parse(text) }).first else { return nil }
        self.init(parsed.moment, in: .utc)
    }

    /// `2026-01-05 09:00`, with seconds if it has any.
    package var text: String {
        GoTimeLayout(second % 60 == 0 ? "2006-01-02 15:04" : "2006-01-02 15:04:05")
            .format(moment(in: .utc), in: .utc)
    }

    /// Converts to an instant in a time zone. An ambiguous time gives its first occurrence. A skipped time is
    /// moved forward by the length of the gap. Source: RFC 5545 §3.3.5.
    package func moment(in zone: Zone) -> Timestamp {
        let shown = Timestamp(seconds: Int64(day * Self.secondsPerDay + second))
        let offsets = [shown - .hours(24), shown + .hours(24)].map { zone.offset(at: $0) }
        let valid = offsets.first { zone.offset(at: shown - .seconds(Int64($0))) == $0 }
        return shown - .seconds(Int64(valid ?? offsets[0]))
    }
}
