package import AMText

/// What a change of the schedules would do. It runs the engine's planner on a view.
package struct OverridePreview: Sendable {
    /// The overrides of the request, in its order.
    let posted: [Override]
    let after: Settings
    private let before: Settings
    private let now: Timestamp

    package init(_ draft: SilenceDraft, in view: AlertmanagerView, at now: Timestamp) throws(ShiftSwap
        .Failure)
    {
        let rules = SilenceRules(retention: .zero)
        let decisions = ([draft.redirectedToOriginal(view.silence(id:))] + draft.furtherParts).map {
            let known = SilenceUpdate.Known(existing: $0.id.isEmpty ? nil : view.silence(id: $0.id), count: 0)
            return SilenceUpdate.decide($0, known: known, rules: rules, now: now, newID: "")
        }
        var planner = OverridePlanner(view.silences, view.settings, rules, seed: 0, at: now)
        do throws(SilenceError) {
            posted = try planner.apply(decisions).compactMap(Override.init)
        } catch {
            throw .invalid(error.text)
        }
        (before, after, self.now) = (view.settings, planner.result, now)
        let eligible = before.possibleStandIns
        for part in posted {
            if let text = before.fault(of: part, among: eligible) { throw .invalid(text) }
            if let text = draft.permission.rejection(of: part, isStored: false, before) {
                throw .forbidden(text)
            }
        }
    }

    /// Whole sentences: who would be on call or paged while away, and then the earliest warning for each stand-in.
    package var warnings: [String] {
        var warned = Set<String>()
        let steps: [String] = posted.compactMap { after.namedStepWarning(about: $0, in: range(of: $0)) }
        return conflicts.map(\.warning) + steps
            + posted.sorted { $0.startsAt < $1.startsAt }.compactMap { part in
                guard !warned.contains(part.standIn),
                    let text = after.warning(about: part, in: range(of: part))
                else { return nil }
                warned.insert(part.standIn)
                return text
            }
    }

    /// Each person's first conflict. One that existed before counts only for the stand-in.
    private var conflicts: [AbsenceConflict] {
        var found: [AbsenceConflict] = []
        for (old, new) in zip(before.schedules, after.schedules) {
            for part in posted where part.concerns(new) {
                let span = range(of: part)
                let known = old.absenceConflicts(from: span.lowerBound, to: span.upperBound)
                found += new.absenceConflicts(from: span.lowerBound, to: span.upperBound).filter { conflict in
                    conflict.shift.participant.sameBytes(as: part.standIn)
                        || !known.contains { $0.contains(conflict) }
                }
            }
        }
        var warned = Set<String>()
        return found.sorted { $0.shift.startsAt < $1.shift.startsAt }.filter {
            warned.insert($0.shift.participant).inserted
        }
    }

    /// The shifts that change hands, by their start.
    package var transfers: [ShiftTransfer] {
        zip(before.schedules, after.schedules).flatMap { old, new in
            ShiftTransfer.all(from: old, to: new, in: posted.filter { $0.concerns(new) }.map(range(of:)))
        }.sorted { $0.shift.startsAt < $1.shift.startsAt }
    }

    /// The steps that name a person and change hands, by their start. The `schedule` of each is the receiver
    /// of the step's route.
    package var stepTransfers: [ShiftTransfer] {
        after.routesWithDistinctSteps.flatMap { route in
            posted.flatMap { ShiftTransfer.all(ofStepsOf: route, from: before, to: after, in: range(of: $0)) }
        }.sorted { $0.shift.startsAt < $1.shift.startsAt }
    }

    private func range(of part: Override) -> Range<Timestamp> {
        ShiftTransfer.examinedRange(from: part.startsAt, to: part.endsAt, at: now)
    }
}
