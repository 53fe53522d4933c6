package import AMText

/// The days on which a silence repeats: `tue,thu Europe/Berlin`, `mon-fri`, `daily`.
package struct Repetition {
    /// Sunday is 0. Never empty.
    private var weekdays: [Int] = []
    private let zone: Zone
    private let storedText: String

    init(_ text: String, zones: ZoneDatabase) throws(SilenceError) {
        storedText = Self.withSingleDays(text)
        let words = Self.words(of: storedText)
        guard (1...2).contains(words.count) else {
            throw Self.error(
                "\(Quote.quote(text)) is not days and a time zone such as \"tue,thu Europe/Berlin\"")
        }
        for word in words[0].lowercased().split(separator: ",", omittingEmptySubsequences: false) {
            guard let found = Self.weekday(word) else {
                throw Self.error(
                    "\(Quote.quote(String(word))) is not one of mon,tue,wed,thu,fri,sat,sun, "
                        + "a range such as mon-fri, or daily")
            }
            if !weekdays.contains(found) { weekdays.append(found) }
        }
        let name = words.count == 2 ? String(words[1]) : "UTC"
        if name == "Local" { throw Self.error("Local may differ between nodes; name the time zone") }
        do throws(TimeError) {
            zone = try zones.zone(named: name)
        } catch {
            throw Self.error(error.text)
        }
    }

    /// Expands `daily` and ranges into lists of days, which is the stored form. A string without `daily` or
    /// a range is returned unchanged.
    private static func withSingleDays(_ text: String) -> String {
        let words = Self.words(of: text)
        let entries = words.first?.split(separator: ",", omittingEmptySubsequences: false) ?? []
        guard entries.contains(where: { days(inRange: $0) != nil }) else { return text }
        let names = entries.flatMap { entry -> [String] in
            guard let range = days(inRange: entry) else { return [String(entry)] }
            return range.map { CivilDate.weekdayNames[$0].prefix(3).lowercased() }
        }
        var listed = Set<String>()
        let list = names.filter { listed.insert($0).inserted }.joined(separator: ",")
        return ([list] + words.dropFirst().map { String($0) }).joined(separator: " ")
    }

    /// Whether a time zone follows the days. Without one, they count in UTC.
    package static func namesZone(_ text: String) -> Bool { words(of: text).count > 1 }

    /// The day of the week of `start` in the series' zone, such as `Sunday in Europe/Berlin`, if that is not one
    /// of the series' days. Otherwise nil, also if the string is invalid.
    package static func unchosenDay(of start: Timestamp, in text: String, zones: ZoneDatabase) -> String? {
        guard let series = try? Repetition(text, zones: zones) else { return nil }
        let weekday: Int = CivilDate.weekday(daysSinceEpoch: LocalTime(start, in: series.zone).day)
        if series.weekdays.contains(weekday) { return nil }
        return "\(CivilDate.weekdayNames[weekday]) in \(words(of: text).dropFirst().first ?? "UTC")"
    }

    /// Splits at spaces, except those around commas.
    private static func words(of text: String) -> [Substring] {
        text.split(separator: ",", omittingEmptySubsequences: false)
            .map { String($0).trimmingWhiteSpace() }.joined(separator: ",").split(separator: " ")
    }

    private static func weekday(_ word: Substring) -> Int? {
        CivilDate.weekdayNames.firstIndex { word.count >= 3 && $0.lowercased().hasPrefix(word) }
    }

    /// The days of `daily`, or of a range, which may pass the weekend: `fri-mon`.
    private static func days(inRange entry: Substring) -> [Int]? {
        let text = entry.lowercased()
        let ends = (text == "daily" ? "mon-sun" : text).split(
            separator: "-", omittingEmptySubsequences: false)
        guard ends.count == 2, let first = weekday(ends[0]), let last = weekday(ends[1]) else { return nil }
        return (0...(last - first + 7) % 7).map { (first + $0) % 7 }
    }

    private static func error(_ problem: String) -> SilenceError {
        .annotation(SilenceAnnotation.repetition, problem)
    }

    /// The id of the occurrence after a silence. Every node computes the same.
    package static func id(after id: String) -> String {
        UUIDText.make(high: TextHash.of("next " + id), low: TextHash.of("after " + id))
    }

    /// Validates a posted repeating silence and sets its annotations. A silence whose start has passed will
    /// begin now. Its posted times are then saved in an annotation, so that later occurrences use them.
    func prepare(_ silence: inout Silence, now: Timestamp) throws(SilenceError) {
        var (day, start, end) = usualTimes(of: silence)
        guard start < end else {
            throw Self.error("the local time of the end must be after that of the start")
        }
        silence.annotations.set(SilenceAnnotation.repetition, to: storedText)
        if silence.startsAt.seconds < now.seconds {
            silence.annotations.set(SilenceAnnotation.usualTimes, to: Self.text(day, start, end))
        }
        for _ in 0...weekdays.count {
            let next = self.day(after: day)
            if end - start > (next - day) * LocalTime.secondsPerDay {
                throw Self.error("the silence lasts beyond the start of its next occurrence")
            }
            day = next
        }
    }

    /// Returns the first occurrence after `silence` whose end is still in the future. Its `updatedAt` is one
    /// nanosecond after that of `silence`, so that any edit by a user is newer.
    func occurrence(after silence: Silence, now: Timestamp, retention: GoDuration) -> Silence {
        var (day, start, end) = usualTimes(of: silence)
        end = max(end, start + 1)
        var next = silence
        // Skip the occurrences that began more than nine days ago. They have ended, because none lasts longer
        // than a week.
        day = max(day, LocalTime(now, in: zone).day - 9)
        repeat {
            day = self.day(after: day)
            next.startsAt = LocalTime(day: day, second: start).moment(in: zone)
            next.endsAt = LocalTime(day: day, second: end).moment(in: zone)
            if next.endsAt <= next.startsAt { next.endsAt = next.startsAt + .seconds(Int64(end - start)) }
        } while next.endsAt <= now
        next.id = Self.id(after: silence.id)
        next.updatedAt = silence.updatedAt + GoDuration(nanoseconds: 1)
        next.expiresAt = next.endsAt + retention
        next.annotations.set(SilenceAnnotation.matched, to: nil)
        next.annotations.set(SilenceAnnotation.usualTimes, to: nil)
        if usualTimes(of: next) != (day, start, end) {
            next.annotations.set(SilenceAnnotation.usualTimes, to: Self.text(day, start, end))
        }
        return next
    }

    private func day(after day: Int) -> Int {
        var next = day + 1
        while !weekdays.contains(CivilDate.weekday(daysSinceEpoch: next)) { next += 1 }
        return next
    }

    /// The day of an occurrence, and its start and end in seconds on the clock since that day's midnight.
    private func usualTimes(of silence: Silence) -> (day: Int, start: Int, end: Int) {
        var times = (silence.annotations[SilenceAnnotation.usualTimes] ?? "").split(separator: " ")
            .compactMap { Timestamp(rfc3339: $0 + "Z") }.map { LocalTime($0, in: .utc) }
        if times.count != 2 { times = [silence.startsAt, silence.endsAt].map { LocalTime($0, in: zone) } }
        // Limit the length, because a silence from a peer has not been validated.
        let days = min(max(times[1].day - times[0].day, 0), 8)
        return (times[0].day, times[0].second, days * LocalTime.secondsPerDay + times[1].second)
    }

    /// Two local times: `2026-03-29T02:30:00 2026-03-29T04:00:00`.
    private static func text(_ day: Int, _ start: Int, _ end: Int) -> String {
        [start, end].map { LocalTime(day: day, second: $0).moment(in: .utc).rfc3339Nano().dropLast() }
            .joined(separator: " ")
    }
}
