package import AMText

extension TimeInterval {
    /// The next time at which the interval may begin or end: at one of its times of day, at midnight, or when
    /// its time zone changes the offset.
    package func boundary(after moment: Timestamp) -> Timestamp {
        let period = (zone ?? .utc).period(at: moment)
        let local = CivilTime(moment, offsetSeconds: period.offsetSeconds)
        let later = (times ?? []).flatMap { [$0.begin, $0.end] }.filter { $0 > local.minuteOfDay }
        let minutes = (later.min() ?? 24 * 60) - local.minuteOfDay
        let seconds = min(moment.seconds + Int64(minutes * 60 - local.second), period.end)
        return Timestamp(seconds: max(seconds, moment.seconds + 1))
    }
}

extension [TimeInterval] {
    /// The times within a year at which one of the intervals may begin or end, in order.
    package func boundaries(after start: Timestamp) -> some Sequence<Timestamp> {
        let end = start + .hours(366 * 24)
        return sequence(first: start) { moment in
            lazy.map { $0.boundary(after: moment) }.min().flatMap { $0 <= end ? $0 : nil }
        }.dropFirst()
    }
}

extension NamedTimeInterval {
    /// When the interval next begins or ends, or nil if that is more than a year away.
    package func nextChange(after moment: Timestamp) -> Timestamp? {
        let isActive = contains(moment)
        return elements.boundaries(after: moment).first { contains($0) != isActive }
    }

    /// The parts of a range of at most a year in which the interval is active, in order.
    package func activePeriods(in range: Range<Timestamp>) -> [Range<Timestamp>] {
        var periods: [Range<Timestamp>] = []
        var start = contains(range.lowerBound) ? range.lowerBound : nil
        for moment in elements.boundaries(after: range.lowerBound).prefix(while: range.contains) {
            if contains(moment) {
                start = start ?? moment
            } else if let begun = start {
                periods.append(begun..<moment)
                start = nil
            }
        }
        if let start { periods.append(start..<range.upperBound) }
        return periods
    }
}
