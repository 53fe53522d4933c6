internal import AMText

/// A time in which somebody else is on call because of a change.
package struct ShiftTransfer: Sendable {
    package var shift: ShiftSwap.Shift
    package var previous: String

    /// Compares two versions of a schedule within `ranges`, which may overlap. The result is in order.
    static func all(from old: Schedule, to new: Schedule, in ranges: [Range<Timestamp>]) -> [ShiftTransfer] {
        var all: [ShiftTransfer] = []
        var reached = Timestamp.zero
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) where reached < range.upperBound {
            for span in Schedule.divide(max(reached, range.lowerBound)..<range.upperBound, by: [old, new]) {
                let (previous, next) = (
                    old.participant(at: span.lowerBound), new.participant(at: span.lowerBound)
                )
                if previous.sameBytes(as: next) { continue }
                if let last = all.last, last.shift.endsAt == span.lowerBound,
                    (last.shift.participant, last.previous) == (next, previous)
                {
                    all[all.count - 1].shift.endsAt = span.upperBound
                } else {
                    let shift = ShiftSwap.Shift(
                        schedule: new.name, participant: next, startsAt: span.lowerBound,
                        endsAt: span.upperBound)
                    all.append(ShiftTransfer(shift: shift, previous: previous))
                }
            }
            reached = range.upperBound
        }
        return all
    }

    /// The part of a changed time that is examined: the first 90 days that are still to come.
    static func examinedRange(from start: Timestamp, to end: Timestamp, at now: Timestamp) -> Range<Timestamp>
    {
        let start = max(start, now)
        return start..<max(start, min(end, start + Schedule.horizon))
    }
}
