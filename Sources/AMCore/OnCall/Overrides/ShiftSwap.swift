package import AMText

/// An exchange of shifts between two people, as two overrides. It is planned on a view, and the engine stores
/// both overrides or neither.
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
    }

    package enum Failure: Error {
        case invalid(String)
        /// The shifts in the request do not match the schedule, or another override prevents the swap.
        case conflict(String)
        case forbidden(String)
    }

    /// The remaining parts of the two shifts, each with its participant after the swap.
    package let result: [Shift]
    /// Warnings about the two overrides, as whole sentences.
    package let warnings: [String]
    /// The first override, with the second in `furtherParts`.
    package let draft: SilenceDraft

    package init(
        _ first: Shift, _ second: Shift, by author: String, comment: String, _ permission: SilencePermission,
        in view: AlertmanagerView, at now: Timestamp
    ) throws(Failure) {
        guard !first.participant.sameBytes(as: second.participant) else {
            throw .invalid("both shifts belong to \(Quote.quote(first.participant))")
        }
        var (settings, drafts, result) = (view.settings, [SilenceDraft](), [Shift]())
        for (shift, standIn) in [(first, second.participant), (second, first.participant)] {
            var rest = try Self.rest(of: shift, view.settings, at: now)
            rest.participant = standIn
            let (planned, replaced) = try Self.plan(rest, from: shift.participant, &settings, at: now)
            if let text = permission.rejection(of: planned, isStored: false, view.settings) {
                throw .forbidden(text)
            }
            drafts.append(Self.draft(planned, replacing: replaced, by: author, comment: comment))
            result.append(rest)
        }
        // The engine checks the limit for each override separately, so check both together here.
        if let full = settings.schedules.first(where: {
            $0.overrides.count { $0.endsAt > now } > Override.maxCount
        }) {
            throw .invalid(
                "\(Quote.quote(full.name)) has too many overrides that have not ended (limit: \(Override.maxCount))"
            )
        }
        // Look for warnings only after both overrides are applied. With the first alone, an escalation step
        // may seem to page the same person twice.
        warnings = zip(drafts, Self.provisionalIDs).compactMap { draft, id in
            var planned = draft
            planned.id = id
            return settings.warning(aboutOverride: planned, at: now)
        }
        var draft = drafts[0]
        (draft.furtherParts, draft.permission) = ([drafts[1]], permission)
        (self.draft, self.result) = (draft, result)
    }

    /// Temporary IDs for the two planned overrides. If two overrides have the same start, the greater ID
    /// wins. These IDs sort before every real ID, so they lose every tie. A plan that works despite that also
    /// works with the real IDs.
    private static let provisionalIDs = ["!", "!!"]

    /// The part of a shift that is still to come.
    private static func rest(of shift: Shift, _ settings: Settings, at now: Timestamp) throws(Failure)
        -> Shift
    {
        guard let schedule = settings.schedule(named: shift.schedule) else {
            throw .invalid("\(Quote.quote(shift.schedule)) is not an on-call receiver")
        }
        var rest = shift
        rest.startsAt = max(shift.startsAt, now)
        guard rest.startsAt < rest.endsAt else {
            throw .invalid("a shift must end after its start, and in the future")
        }
        if let text = Schedule.rangeError(from: rest.startsAt, to: rest.endsAt) { throw .invalid(text) }
        guard holds(rest, in: schedule) else {
            throw .conflict(
                "\(Quote.quote(shift.participant)) is not on call for \(Quote.quote(shift.schedule)) for all of the time "
                    + "from \(rest.startsAt.rfc3339(fractionDigits: 0)) to \(rest.endsAt.rfc3339(fractionDigits: 0))"
            )
        }
        return rest
    }

    private static func holds(_ shift: Shift, in schedule: Schedule) -> Bool {
        schedule.participant(at: shift.startsAt).sameBytes(as: shift.participant)
            && schedule.handover(after: shift.startsAt, until: shift.endsAt).map { $0 == shift.endsAt }
                != false
    }

    /// Finds an override that gives the shift to its new participant, and applies it to the settings.
    /// - Returns: The override, and the ID of the override that it replaces, or an empty string.
    private static func plan(
        _ shift: Shift, from owner: String, _ settings: inout Settings, at now: Timestamp
    )
        throws(Failure) -> (Override, replaced: String)
    {
        var listed = Set<String>()
        let existing = settings.schedules.flatMap(\.overrides).filter { listed.insert($0.id).inserted }
        var planned = Override(
            id: provisionalIDs[listed.contains(provisionalIDs[0]) ? 1 : 0], standIn: shift.participant,
            receiver: shift.schedule, replaced: nil, startsAt: shift.startsAt, endsAt: shift.endsAt,
            createdBy: "", comment: "")
        if let text = settings.fault(of: planned, among: settings.possibleStandIns) { throw .invalid(text) }
        let cover = settings.asSchedule(shift.schedule).cover(at: shift.startsAt)?.override
        // If an override that names this schedule already covers exactly this shift, for example from an
        // earlier swap, replace it. A second override would have the same start, and then either could win.
        let isReplaced = cover.map {
            $0.receiver != nil && max($0.startsAt, now) == shift.startsAt && $0.endsAt == shift.endsAt
        }
        let replaced = isReplaced == true ? cover?.id ?? "" : ""
        // First try an override of the whole schedule. If another override wins over it, try one that also
        // names `owner` as the person who is replaced.
        for giver in [nil, owner] {
            planned.replaced = giver
            var changed = settings
            changed.apply(existing.filter { $0.id != replaced } + [planned])
            guard holds(shift, in: changed.asSchedule(shift.schedule)) else { continue }
            settings = changed
            return (planned, replaced)
        }
        throw .conflict(
            "another override would keep \(Quote.quote(shift.participant)) from taking this shift of "
                + "\(Quote.quote(shift.schedule)); end that one first")
    }

    private static func draft(_ planned: Override, replacing id: String, by author: String, comment: String)
        -> SilenceDraft
    {
        let matchers = [
            (Override.receiverLabel, planned.receiver), (Override.participantLabel, planned.replaced),
        ]
        .compactMap { name, value in
            value.map { SilenceDraft.DraftMatcher(name: name, value: $0, op: .equal) }
        }
        return SilenceDraft(
            id: id, matchers: matchers, startsAt: planned.startsAt, endsAt: planned.endsAt, createdBy: author,
            comment: comment, annotations: [SilenceAnnotation.override: planned.standIn])
    }
}
