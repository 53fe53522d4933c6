package import AMText

/// An exchange between two people of all shifts that each has in a range of time, as one takeover per shift.
package struct ShiftSwap: Sendable {
    package struct Shift: Sendable {
        package var schedule: String
        /// The participant who is on call in this shift.
        package var participant: String
        package var startsAt: Timestamp
        package var endsAt: Timestamp

        package init(schedule: String, participant: String, startsAt: Timestamp, endsAt: Timestamp) {
            (self.schedule, self.participant, self.startsAt, self.endsAt) = (
                schedule, participant, startsAt, endsAt
            )
        }

        /// Whether the participant is on call for all of this time.
        func isScheduled(in settings: Settings) -> Bool {
            let schedule = settings.asSchedule(schedule)
            return schedule.participant(at: startsAt).sameBytes(as: participant)
                && schedule.handover(after: startsAt, until: endsAt) ?? endsAt == endsAt
        }

        var text: String {
            "\(Quote.quote(schedule)) from \(startsAt.rfc3339(fractionDigits: 0)) to \(endsAt.rfc3339(fractionDigits: 0))"
        }
    }

    package enum Failure: Error {
        case invalid(String)
        /// The shifts in the request do not match the schedule, or an absence prevents the swap.
        case conflict(String)
        case forbidden(String)
    }

    /// The maximum number of shifts that one person gives away in a swap.
    private static let maxShifts = 100

    /// The shifts of the first range and then those of the second, each with its participant after the swap.
    package let result: [Shift]
    /// Whole sentences.
    package let warnings: [String]
    /// One takeover, with the others in `furtherParts`.
    package let draft: SilenceDraft

    package init(
        _ first: Shift, _ second: Shift, by author: String, comment: String, _ permission: SilencePermission,
        in view: AlertmanagerView, at now: Timestamp
    ) throws(Failure) {
        guard !first.participant.sameBytes(as: second.participant) else {
            throw .invalid("both shifts belong to \(Quote.quote(first.participant))")
        }
        var (given, taken) = ([Shift](), [Shift]())
        for (range, standIn) in [(first, second.participant), (second, first.participant)] {
            let shifts = try Self.shifts(in: range, view.settings, at: now)
            if let text = view.settings.fault(ofStandIn: standIn, among: view.settings.possibleStandIns) {
                throw .invalid(text)
            }
            given += shifts
            taken += shifts.map {
                Shift(schedule: $0.schedule, participant: standIn, startsAt: $0.startsAt, endsAt: $0.endsAt)
            }
        }
        // The first part gives the swap its ID. Take the one that ends last, because it is kept longest.
        let parts = taken.sorted { $0.endsAt > $1.endsAt }.map { shift in
            var part = SilenceDraft(
                standIn: shift.participant, receiver: shift.schedule, replaced: nil, startsAt: shift.startsAt,
                endsAt: shift.endsAt)
            (part.createdBy, part.comment) = (author, comment)
            return part
        }
        var draft = parts[0]
        (draft.furtherParts, draft.permission, draft.expectedShifts) = (
            Array(parts.dropFirst()), permission, given
        )
        let preview = try OverridePreview(draft, in: view, at: now)
        if let lost = taken.first(where: { !$0.isScheduled(in: preview.after) }) {
            throw .conflict(
                "\(Quote.quote(lost.participant)) is away during the shift of \(lost.text); end that absence first"
            )
        }
        (self.draft, result, warnings) = (draft, taken, preview.warnings)
    }

    /// The shifts that the participant has in the rest of a range. The result is never empty.
    private static func shifts(in range: Shift, _ settings: Settings, at now: Timestamp) throws(Failure)
        -> [Shift]
    {
        guard let schedule = settings.schedule(named: range.schedule) else {
            throw .invalid("\(Quote.quote(range.schedule)) is not an on-call receiver")
        }
        var (shift, shifts) = (range, [Shift]())
        shift.startsAt = max(range.startsAt, now)
        guard shift.startsAt < range.endsAt else {
            throw .invalid("a shift must end after its start, and in the future")
        }
        if let text = Schedule.rangeError(from: shift.startsAt, to: range.endsAt) { throw .invalid(text) }
        let name = Quote.quote(range.participant)
        while shift.startsAt < range.endsAt {
            shift.endsAt = schedule.handover(after: shift.startsAt, until: range.endsAt) ?? range.endsAt
            if schedule.participant(at: shift.startsAt).sameBytes(as: range.participant) {
                shifts.append(shift)
            }
            guard shifts.count <= maxShifts else {
                throw .invalid("\(name) has too many shifts of \(range.text) (limit: \(maxShifts))")
            }
            shift.startsAt = shift.endsAt
        }
        if shifts.isEmpty { throw .conflict("\(name) has no shift of \(range.text)") }
        return shifts
    }
}
