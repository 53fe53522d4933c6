internal import AMText

/// An override can make an escalation step page the same person who has already failed to respond. The next
/// step is then brought forward.
extension Escalation {
    /// Returns the steps of a route whose timers have started, in the order in which they are due. If a step
    /// pages nobody new because of an override, the next step with the same condition becomes due at the same
    /// time.
    func running(of route: Route, _ settings: Settings) -> [RunningStep] {
        var steps = running(route.escalation)
        guard steps.count > 1, settings.hasOverrides else { return steps }
        for i in steps.indices {
            let condition = steps[i].step.condition
            guard let next = steps[(i + 1)...].firstIndex(where: { $0.step.condition == condition }),
                settings.isRedundantByOverride(steps[i], after: steps[..<i], of: route)
            else { continue }
            steps[next].step.after = steps[i].step.after
            steps.insert(steps.remove(at: next), at: i + 1)
        }
        return steps
    }
}

extension Settings {
    var hasOverrides: Bool { schedules.contains { !$0.overrides.isEmpty } }

    /// Whether overrides make a step redundant. That is so if the route or an earlier step has already paged
    /// the step's person, and without overrides the step would page somebody new. The check uses the time at
    /// which the step is due, so the result does not change later.
    func isRedundantByOverride(
        _ step: Escalation.RunningStep, after earlier: ArraySlice<Escalation.RunningStep>, of route: Route
    ) -> Bool {
        let notified = [(route.receiver, step.since)] + earlier.map { ($0.step.receiver, $0.dueAt) }
        func reachesNobodyNew(_ schedule: (String) -> Schedule) -> Bool {
            let participant = schedule(step.step.receiver).participant(at: step.dueAt)
            return notified.contains { name, since in
                schedule(name).gives(participant, shiftFrom: since, to: step.dueAt)
            }
        }
        return reachesNobodyNew(asSchedule)
            && !reachesNobodyNew { Schedule(name: $0, rotations: asSchedule($0).rotations) }
    }
}

extension Schedule {
    /// Whether the participant `wanted` is on call at any time from `start` up to and including `end`.
    fileprivate func gives(_ wanted: String, shiftFrom start: Timestamp, to end: Timestamp) -> Bool {
        sequence(first: max(start, end - Self.horizon)) { handover(after: $0, until: end) }
            .contains { participant(at: $0).sameBytes(as: wanted) }
    }
}
