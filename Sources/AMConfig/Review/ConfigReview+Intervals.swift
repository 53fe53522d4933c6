internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds named intervals that never match, or that always match.
    mutating func reviewIntervals() {
        var constant = ConstantIntervals()
        for (key, list) in namedIntervals {
            for (index, interval) in list.enumerated() {
                let path = ConfigPath().key(key).index(index)
                let name = Array(interval.name.utf8)
                let empty = interval.elements.map { NeverMatchReason(of: $0, in: options.year) }
                for (elementIndex, why) in empty.enumerated() where interval.elements.count > 1 {
                    guard let reason = why.reason else { continue }
                    add(
                        why.severity, "interval-never", at: path.key("time_intervals").index(elementIndex),
                        "an element of time interval \(Quote.quote(interval.name)) never matches: \(reason)")
                }
                if empty.allSatisfy({ $0.reason != nil }) {
                    constant.never.insert(name)
                    let why: NeverMatchReason? = empty.max { $0.severity < $1.severity }
                    if why?.severity == .note { constant.past.insert(name) }
                    let reason = why?.reason ?? "it has no elements"
                    add(
                        why?.severity ?? .warning, "interval-never", at: path,
                        "time interval \(Quote.quote(interval.name)) never matches: \(reason)")
                } else if interval.elements.contains(where: \.isEverything) {
                    constant.always.insert(name)
                    add(
                        .warning, "interval-always", at: path,
                        "time interval \(Quote.quote(interval.name)) matches at every moment")
                } else if let (first, second) = AlternativeEntries.found(in: interval.elements) {
                    add(
                        .warning, "interval-means-either", at: path.key("time_intervals").index(second.index),
                        "the entries of time interval \(Quote.quote(interval.name)) mean one or the other: it "
                            + "matches at its \(first.field) on any day, and at its \(second.field) whatever "
                            + "the other entry says",
                        suggestion: "If both must hold, write \(first.field) and \(second.field) into one "
                            + "entry, without the second dash.")
                }
            }
        }
        reviewMuting(below: settings.route, at: ConfigPath().key("route"), above: [], constant)
        reviewLists()
    }

    /// Finds routes with two intervals that were probably meant to be combined with AND, and not with OR.
    private mutating func reviewLists() {
        var elements: [[UInt8]: TimeInterval] = [:]
        for interval in settings.timeIntervals where interval.elements.count == 1 {
            elements[Array(interval.name.utf8)] = interval.elements[0]
        }
        var found: [(path: ConfigPath, names: String, state: String)] = []
        walk(settings.route, at: ConfigPath().key("route")) { route, path in
            for (key, names, state) in [
                ("active_time_intervals", route.activeTimeIntervals, "active"),
                ("mute_time_intervals", route.muteTimeIntervals, "muted"),
            ] where names.count > 1 {
                let all = names.compactMap { elements[Array($0.utf8)] }
                guard all.count == names.count, let (first, second) = AlternativeEntries.found(in: all) else {
                    continue
                }
                let both = "\(Quote.quote(names[first.index])) and \(Quote.quote(names[second.index]))"
                found.append((path.key(key).index(second.index), both, state))
            }
        }
        for (path, names, state) in found {
            add(
                .warning, "interval-means-either", at: path,
                "the route is \(state) in each of the time intervals \(names), not only where both hold",
                suggestion:
                    "If both must hold, define one interval with one entry that has the settings of both."
            )
        }
    }

    /// Why an element of an interval never matches.
    private struct NeverMatchReason {
        /// The reason, or nil if the element can match.
        var reason: String?
        var severity: ReviewFinding.Severity = .warning

        init(of element: TimeInterval, in year: Int?) {
            let fields = [
                ("times", element.times), ("weekdays", element.weekdays),
                ("days_of_month", element.daysOfMonth), ("months", element.months), ("years", element.years),
            ]
            if let empty = fields.first(where: { $0.1?.isEmpty == true }) {
                reason = "\(empty.0) is an empty list"
            } else if let months = element.months, months.allSatisfy({ $0.begin > 12 || $0.end < 1 }) {
                reason = "there is no such month"
            } else if let days = element.daysOfMonth, let months = element.months,
                !Self.hasDay(days, months)
            {
                reason = "its months have none of its days"
            } else if let year, let years = element.years, years.allSatisfy({ $0.end < year }) {
                reason = "its years are past"
                // Last year's holidays are harmless, and must not fail `--strict` on 1 January.
                severity = .note
            }
        }

        /// Whether one of the months has one of the days, in a leap year.
        private static func hasDay(_ days: [TimeInterval.Range], _ months: [TimeInterval.Range]) -> Bool {
            let lengths = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]
            return lengths.enumerated().contains { index, length in
                months.contains { $0.begin <= index + 1 && index + 1 <= $0.end }
                    && days.contains { range in
                        let begin = range.begin < 0 ? length + 1 + range.begin : range.begin
                        let end = range.end < 0 ? length + 1 + range.end : range.end
                        return begin <= length && end >= 1 && begin <= end
                    }
            }
        }
    }
}

extension TimeInterval {
    /// Whether it contains every moment.
    fileprivate var isEverything: Bool {
        years == nil && Self.covers(times, 0, 24 * 60, overlap: 0) && allowedWeekdays.count == 7
            && Self.covers(daysOfMonth, 1, 31) && Self.covers(months, 1, 12)
    }

    /// Whether the ranges together cover everything from `first` to `last`.
    private static func covers(_ ranges: [Range]?, _ first: Int, _ last: Int, overlap: Int = 1) -> Bool {
        guard let ranges else { return true }
        var next = first
        for range in ranges.sorted(by: { $0.begin < $1.begin }) where range.begin > 0 || first == 0 {
            if range.begin > next { return false }
            next = max(next, range.end + overlap)
        }
        return next >= last + overlap
    }
}
