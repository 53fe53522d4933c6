package import AMText

extension AlertmanagerView {
    /// Returns a warning for each silence that looks like an override but has no effect, unless it has ended.
    /// The warnings are whole sentences.
    package func overrideWarnings(at now: Timestamp) -> [String] {
        let incomplete = silences.indices.compactMap { number -> String? in
            guard let silence = silences[number], silence.hasMatchersOfOverride, now < silence.endsAt,
                !silence.isOverride
            else { return nil }
            return "The silence \(silence.id) has the matchers of an override, but hands over no shift: "
                + "that needs the annotation \(SilenceAnnotation.override), and no other of the server."
        }
        return Override.limited(warnings: IgnoredOverrides(in: self, at: now).problems + incomplete)
    }
}

extension Override {
    /// The maximum number of overrides that the status and the log warn about individually.
    private static let maxWarnings = 20

    static func limited(warnings: [String]) -> [String] {
        let rest = warnings.count - maxWarnings
        return warnings.prefix(maxWarnings) + (rest > 0 ? ["\(rest) more overrides are ignored."] : [])
    }
}

extension Schedule {
    /// Returns a warning if another override passes a shift of `posted` on to a third person at one of `moments`.
    fileprivate func redirectionWarning(of posted: Override, at moments: [Timestamp]) -> String? {
        for moment in moments {
            let chain = chain(at: moment)
            guard let last = chain.last, !last.standIn.sameBytes(as: posted.standIn),
                chain.contains(where: { $0.originalID == posted.id })
            else { continue }
            return "From \(moment.rfc3339(fractionDigits: 0)), \(Quote.quote(last.standIn)) "
                + "is on call instead, because the override \(last.originalID) takes the shifts of "
                + "\(Quote.quote(last.replaced ?? "")). End it if that is not meant."
        }
        return nil
    }
}

extension Settings {
    /// Returns a warning for the author of an override in these cases: it covers no shift; an absence passes
    /// the shift on; or it makes an escalation step page somebody who was already paged.
    /// - Parameter posted: One of the overrides of these settings.
    func warning(about posted: Override, in range: Range<Timestamp>) -> String? {
        guard !range.isEmpty else { return nil }
        let concerned = (schedules + absencesFromSteps).filter(posted.concerns)
        let moments = Schedule.divide(range, by: concerned).map(\.lowerBound)
        if let text = concerned.lazy.compactMap({ $0.redirectionWarning(of: posted, at: moments) }).first {
            return text
        }
        let hasShift = moments.contains { moment in
            concerned.contains { schedule in
                schedule.participant(at: moment) == posted.replaced
                    || schedule.chain(at: moment).contains { $0.originalID == posted.id }
            }
        }
        if !hasShift, let replaced = posted.replaced, range.upperBound == posted.endsAt {
            return "\(Quote.quote(replaced)) has no shift in this time, so the override changes nothing."
        }
        for route in routesWithDistinctSteps {
            guard concerned.contains(where: { route.addressees.contains(where: $0.name.sameBytes) }) else {
                continue
            }
            if let text = redundantStepWarning(of: route, by: posted, in: range) { return text }
        }
        return nil
    }

    /// Returns a warning if an escalation step still pages the person who is away.
    func namedStepWarning(about absence: Override, in range: Range<Timestamp>) -> String? {
        guard let person = absence.replaced else { return nil }
        for route in routesWithDistinctSteps
        where route.escalation.contains(where: { $0.receiver.sameBytes(as: person) }) {
            for moment in Schedule.divide(range, by: schedules(of: route)).map(\.lowerBound) {
                guard
                    steps(of: route, allDueAt: moment).contains(where: {
                        $0.person(at: moment).sameBytes(as: person)
                    }),
                    let cause = cause(ofStepTo: person, despite: absence, on: route, at: moment)
                else { continue }
                return
                    "From \(moment.rfc3339(fractionDigits: 0)), \(Quote.quote(person)) is still paged by an "
                    + "escalation step of \(Quote.quote(route.receiver)), because \(cause)."
            }
        }
        return nil
    }

    /// Why a step pages a person during their absence, or nil if that is meant.
    private func cause(
        ofStepTo person: String, despite absence: Override, on route: Route, at moment: Timestamp
    ) -> String? {
        if let standIn = schedule(ofStepTo: person)?.participant(at: moment), !standIn.sameBytes(as: person) {
            return "\(Quote.quote(standIn)) is notified before it and no later step reaches anybody else"
        }
        // People who name themselves as their stand-in are back for that time. An absence from one schedule
        // concerns only the routes that use it.
        guard let name = absence.receiver, !person.sameBytes(as: absence.standIn),
            route.addressees.contains(where: name.sameBytes)
        else { return nil }
        return "an override that names a schedule covers only its shifts"
    }

    /// Returns a warning for the first time at which a step would notify the override's stand-in a second
    /// time.
    private func redundantStepWarning(of route: Route, by posted: Override, in range: Range<Timestamp>)
        -> String?
    {
        for moment in Schedule.divide(range, by: schedules(of: route)).map(\.lowerBound) {
            for condition in EscalationStep.Condition.allCases {
                let steps = steps(of: route, if: condition, allDueAt: moment)
                for (i, running) in steps.enumerated() {
                    guard running.person(at: moment).sameBytes(as: posted.standIn),
                        isRedundantByOverride(running, after: steps[..<i], of: route)
                    else { continue }
                    let (start, name) = (
                        moment.rfc3339(fractionDigits: 0), Quote.quote(running.step.receiver)
                    )
                    return "From \(start), the step to \(name) reaches nobody new, because "
                        + "\(Quote.quote(posted.standIn)) is notified before it. "
                        + (i + 1 < steps.count
                            ? "The next step is then due at its time." : "No step follows it.")
                }
            }
        }
        return nil
    }
}
