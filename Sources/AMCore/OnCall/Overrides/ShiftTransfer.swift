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
                all.add(
                    span, of: new.name, from: old.participant(at: span.lowerBound),
                    to: new.participant(at: span.lowerBound))
            }
            reached = range.upperBound
        }
        return all
    }

    /// Compares whom the steps of a route page with two sets of overrides. Steps that name a schedule are left
    /// out, because its shifts say the same.
    static func all(ofStepsOf route: Route, from old: Settings, to new: Settings, in range: Range<Timestamp>)
        -> [ShiftTransfer]
    {
        guard
            route.escalation.contains(where: { step in
                new.absencesFromSteps.contains { $0.name.sameBytes(as: step.receiver) }
            })
        else { return [] }
        var byStep: [[ShiftTransfer]] = route.escalation.map { _ in [] }
        for span in Schedule.divide(range, by: old.schedules(of: route) + new.schedules(of: route)) {
            let moment: Timestamp = span.lowerBound
            let pairs = zip(old.steps(of: route, allDueAt: moment), new.steps(of: route, allDueAt: moment))
            for (i, (before, after)) in pairs.enumerated()
            where new.schedule(named: after.step.receiver) == nil {
                byStep[i].add(
                    span, of: route.receiver, from: before.person(at: moment), to: after.person(at: moment))
            }
        }
        return byStep.flatMap(\.self)
    }

    /// The part of a changed time that is examined: the first 90 days that are still to come.
    static func examinedRange(from start: Timestamp, to end: Timestamp, at now: Timestamp) -> Range<Timestamp>
    {
        let start = max(start, now)
        return start..<max(start, min(end, start + Schedule.horizon))
    }
}

extension [ShiftTransfer] {
    /// Adds a span if it changes hands, or extends the last transfer by it.
    fileprivate mutating func add(
        _ span: Range<Timestamp>, of name: String, from previous: String, to next: String
    ) {
        if previous.sameBytes(as: next) { return }
        if let last, last.shift.endsAt == span.lowerBound,
            (last.shift.participant, last.previous) == (next, previous)
        {
            self[count - 1].shift.endsAt = span.upperBound
        } else {
            let shift = ShiftSwap.Shift(
                schedule: name, participant: next, startsAt: span.lowerBound, endsAt: span.upperBound)
            append(ShiftTransfer(shift: shift, previous: previous))
        }
    }
}
