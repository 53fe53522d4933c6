package import AMText

/// The shifts of one on-call receiver in a range of time. Past shifts come from the history, and the others
/// from the current configuration and overrides.
package struct ShiftSheet: Sendable {
    package struct Row: Sendable, Equatable {
        /// Nil if nothing was recorded.
        package var participant: String?
        package var cover: ShiftRecord.Cover?
        /// Nil if the time is too far outside the range to have been looked up.
        package var startsAt: Timestamp?
        package var endsAt: Timestamp?
    }

    /// The first and last shift may extend beyond the range. To find their start and end, the history is read
    /// for this long before and after the range.
    private static let margin = GoDuration.hours(15 * 24)

    /// In order, without gaps.
    package private(set) var rows: [Row] = []

    /// Returns the period whose history records are needed for `range`.
    package static func recordedSpan(for range: ClosedRange<Timestamp>, at now: Timestamp) -> Range<Timestamp>
    {
        range.lowerBound - margin..<min(range.upperBound + margin, now)
    }

    /// Creates the sheet for a range that does not begin in the past.
    package init(_ schedule: Schedule, in range: ClosedRange<Timestamp>) {
        rows = schedule.periods(from: range.lowerBound, to: range.upperBound).map {
            Row(
                participant: $0.participant, cover: $0.cover.map(ShiftRecord.Cover.init),
                startsAt: $0.startsAt,
                endsAt: $0.endsAt)
        }
    }

    /// Creates the sheet for a range that begins in the past.
    /// - Parameters:
    ///   - schedule: The schedule, or nil if the configuration no longer has it.
    ///   - records: The records of this receiver, oldest first.
    package init(
        _ schedule: Schedule?, _ records: [ShiftRecord], in range: ClosedRange<Timestamp>, at now: Timestamp
    ) {
        let span = Self.recordedSpan(for: range, at: now)
        var reached = span.lowerBound
        for (i, record) in records.enumerated() {
            let next = i + 1 < records.count ? records[i + 1].startsAt : span.upperBound
            let (start, end) = (max(record.startsAt, reached), min(record.endsAt, next, span.upperBound))
            guard start < end else { continue }
            if reached < start { append(Row(startsAt: reached, endsAt: start)) }
            append(Row(participant: record.participant, cover: record.cover, startsAt: start, endsAt: end))
            reached = end
        }
        if reached < span.upperBound { append(Row(startsAt: reached, endsAt: span.upperBound)) }
        rows[0].startsAt = nil
        if span.upperBound < now {
            rows[rows.count - 1].endsAt = nil
        } else if let schedule {
            var planned = ShiftSheet(schedule, in: now...max(now, range.upperBound)).rows
            planned[0].startsAt = now
            for row in planned { append(row) }
        }
        rows.removeAll { row in
            row.endsAt.map { $0 <= range.lowerBound } == true
                || row.startsAt.map { $0 > range.upperBound } == true
        }
    }

    private mutating func append(_ row: Row) {
        guard let last = rows.last, last.participant.map(ByteKey.init) == row.participant.map(ByteKey.init),
            last.cover?.id == row.cover?.id, last.cover?.replaces == row.cover?.replaces
        else { return rows.append(row) }
        (rows[rows.count - 1].cover, rows[rows.count - 1].endsAt) = (row.cover, row.endsAt)
    }
}
