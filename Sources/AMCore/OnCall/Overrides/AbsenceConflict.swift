package import AMText

/// A time in which a person is on call during their own absence. This happens if the absence is ignored, or if
/// people who are away stand in for each other.
package struct AbsenceConflict: Sendable {
    package var shift: ShiftSwap.Shift
    package var absenceID: String

    var warning: String { "\(Quote.quote(shift.participant)) is away, but on call for \(shift.text)." }

    func contains(_ other: AbsenceConflict) -> Bool {
        absenceID == other.absenceID && shift.startsAt <= other.shift.startsAt
            && other.shift.endsAt <= shift.endsAt
    }
}

extension Schedule {
    /// The conflicts from `start` to `end`, or else within `horizon`, in order.
    package func absenceConflicts(from start: Timestamp, to end: Timestamp? = nil) -> [AbsenceConflict] {
        let end = end ?? start + Self.horizon
        let absences = (overrides + ignoredAbsences).filter {
            $0.replaced != nil && $0.startsAt < end && start < $0.endsAt
        }.sorted { $0.yields(to: $1) }
        let edges = Set(absences.flatMap { [max(start, $0.startsAt), min(end, $0.endsAt)] }).sorted()
        var found: [AbsenceConflict] = []
        for span in zip(edges, edges.dropFirst()).flatMap({ Self.divide($0..<$1, by: [self]) }) {
            let person = participant(at: span.lowerBound)
            // People who name themselves as their stand-in are back for that time.
            guard let absence = absences.last(where: { $0.takes(from: person, at: span.lowerBound) }),
                !absence.standIn.sameBytes(as: person)
            else { continue }
            if let last = found.last, last.absenceID == absence.originalID,
                last.shift.endsAt == span.lowerBound
            {
                found[found.count - 1].shift.endsAt = span.upperBound
            } else {
                let shift = ShiftSwap.Shift(
                    schedule: name, participant: person, startsAt: span.lowerBound, endsAt: span.upperBound)
                found.append(AbsenceConflict(shift: shift, absenceID: absence.originalID))
            }
        }
        return found
    }
}
