internal import AMText

/// Overrides decide whom an escalation step pages. That can be somebody who has already failed to respond. Two
/// rules keep the escalation effective, each among the steps with the same `if`. No step is removed or delayed.
///
/// For example, the route pages Primary, and the steps name Backup after 10 minutes and Manager after 30.
///
/// | Primary stands in for | after 10 minutes | rule |
/// | --- | --- | --- |
/// | Backup | Primary again, and Manager | `bringingForward` |
/// | Backup and Manager | Primary again, and Manager although they are away | also `wakingAbsentPerson` |
extension Escalation {
    /// Returns the steps of a route whose timers have started, in the order in which they are due.
    func running(of route: Route, _ settings: Settings) -> [RunningStep] {
        settings.applyingOverrides(to: running(route.escalation), of: route)
    }
}

extension Settings {
    /// Returns `Route.steps(if:)` as if all were due at `moment`, which shows whom they would page then.
    func steps(of route: Route, if condition: EscalationStep.Condition, allDueAt moment: Timestamp)
        -> [Escalation.RunningStep]
    {
        let steps: [Escalation.RunningStep] = route.steps(if: condition).map {
            let step = EscalationStep(receiver: $0.receiver, after: .zero, condition: condition)
            return Escalation.RunningStep(step: step, since: moment, reason: .notAcknowledged)
        }
        return applyingOverrides(to: steps, of: route)
    }

    /// The same for all conditions, one after the other.
    func steps(of route: Route, allDueAt moment: Timestamp) -> [Escalation.RunningStep] {
        EscalationStep.Condition.allCases.flatMap { steps(of: route, if: $0, allDueAt: moment) }
    }

    fileprivate func applyingOverrides(to running: [Escalation.RunningStep], of route: Route)
        -> [Escalation.RunningStep]
    {
        var steps: [Escalation.RunningStep] = running
        for i in steps.indices { steps[i].schedule = schedule(ofStepTo: steps[i].step.receiver) }
        guard !steps.isEmpty, hasOverrides else { return steps }
        return wakingAbsentPerson(in: bringingForward(in: steps, of: route), of: route)
    }

    /// If an override makes a step redundant, the next step is due at the same time. That step is checked next,
    /// so several redundant steps in a row all get the time of the first.
    private func bringingForward(in running: [Escalation.RunningStep], of route: Route)
        -> [Escalation.RunningStep]
    {
        var (done, waiting): ([Escalation.RunningStep], [Escalation.RunningStep]) = ([], running)
        while !waiting.isEmpty {
            let current: Escalation.RunningStep = waiting.removeFirst()
            if let next = waiting.firstIndex(where: { $0.step.condition == current.step.condition }),
                isRedundantByOverride(current, after: done[...], of: route)
            {
                var early: Escalation.RunningStep = waiting.remove(at: next)
                early.step.after = current.step.after
                // It overtakes the steps with another `if`, so that the list stays in the order of time.
                waiting.insert(early, at: 0)
            }
            done.append(current)
        }
        return done
    }

    /// If neither the step of an absent person nor a later one reaches anybody new, that person is paged instead
    /// of their stand-in. Times and order stay. It goes backwards, because a person who is woken is somebody new
    /// for the earlier steps.
    /// Scene: `of two absent people whose stand-in is on call, only the last is paged`
    private func wakingAbsentPerson(in running: [Escalation.RunningStep], of route: Route)
        -> [Escalation.RunningStep]
    {
        var steps: [Escalation.RunningStep] = running
        for i in steps.indices.reversed() where namesAbsentPerson(steps[i]) {
            let thisAndLater: [Int] = steps.indices[i...].filter {
                steps[$0].step.condition == steps[i].step.condition
            }
            if thisAndLater.allSatisfy({ reachesNobodyNew(steps[$0], after: steps[..<$0], of: route) }) {
                steps[i].schedule = nil
            }
        }
        return steps
    }

    private var hasOverrides: Bool {
        !absencesFromSteps.isEmpty || schedules.contains { !$0.overrides.isEmpty }
    }

    private func namesAbsentPerson(_ step: Escalation.RunningStep) -> Bool {
        schedule(named: step.step.receiver) == nil
            && !step.person(at: step.dueAt).sameBytes(as: step.step.receiver)
    }

    /// Whether a step reaches nobody new because of overrides: its person is away, or it would page somebody
    /// new without them.
    func isRedundantByOverride(
        _ step: Escalation.RunningStep, after earlier: ArraySlice<Escalation.RunningStep>, of route: Route
    ) -> Bool {
        guard reachesNobodyNew(step, after: earlier, of: route) else { return false }
        return namesAbsentPerson(step)
            || !reachesNobodyNew(step, after: earlier, of: route) {
                Schedule(name: $0.name, rotations: $0.rotations)
            }
    }

    /// Whether the route or an earlier step has already paged the step's person. The check uses the time at
    /// which the step is due, so the result does not change later.
    /// - Parameter change: Is applied to each schedule first.
    private func reachesNobodyNew(
        _ step: Escalation.RunningStep, after earlier: ArraySlice<Escalation.RunningStep>, of route: Route,
        change: (Schedule) -> Schedule = { $0 }
    ) -> Bool {
        let person: String = change(step.schedule ?? asSchedule(step.step.receiver)).participant(
            at: step.dueAt)
        let notified: [(Schedule, Timestamp)] =
            [(asSchedule(route.receiver), step.since)]
            + earlier.map { ($0.schedule ?? asSchedule($0.step.receiver), $0.dueAt) }
        return notified.contains { change($0).gives(person, shiftFrom: $1, to: step.dueAt) }
    }
}

extension Route {
    /// The steps with one condition, in the order of their times.
    func steps(if condition: EscalationStep.Condition) -> [EscalationStep] {
        escalation.filter { $0.condition == condition }.sorted { $0.after < $1.after }
    }
}

extension Schedule {
    /// Whether the participant `wanted` is on call at any time from `start` up to and including `end`.
    fileprivate func gives(_ wanted: String, shiftFrom start: Timestamp, to end: Timestamp) -> Bool {
        sequence(first: max(start, end - Self.horizon)) { handover(after: $0, until: end) }
            .contains { participant(at: $0).sameBytes(as: wanted) }
    }
}
