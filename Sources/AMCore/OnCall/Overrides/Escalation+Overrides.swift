internal import AMText

/// With an override, the backup can be the same person who has not responded.
extension Escalation {
    /// The steps of a route whose time is being counted. If an override lets a step reach nobody new, the
    /// next one with the same condition is due at its time.
    /// In the order in which they are due.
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

    /// Whether a step reaches somebody whom the route or an earlier step has already reached, only because of
    /// overrides. It uses the time at which the step is due, so the result does not change later.
    func isRedundantByOverride(
        _ step: Escalation.RunningStep, after earlier: ArraySlice<Escalation.RunningStep>, of route: Route
    ) -> Bool {
        let notified = [(route.receiver, step.since)] + earlier.map { ($0.step.receiver, $0.dueAt) }
        func isSpent(_ schedule: (String) -> Schedule) -> Bool {
            let participant = schedule(step.step.receiver).participant(at: step.dueAt)
            return notified.contains { name, since in
                schedule(name).gives(participant, shiftFrom: since, to: step.dueAt)
            }
        }
        return isSpent(asSchedule) && !isSpent { Schedule(name: $0, rotations: asSchedule($0).rotations) }
    }
}

extension Schedule {
    /// Whether a participant has the shift at some time of a range, its end included.
    fileprivate func gives(_ wanted: String, shiftFrom start: Timestamp, to end: Timestamp) -> Bool {
        sequence(first: max(start, end - Self.horizon)) { handover(after: $0, until: end) }
            .contains { participant(at: $0).sameBytes(as: wanted) }
    }
}
