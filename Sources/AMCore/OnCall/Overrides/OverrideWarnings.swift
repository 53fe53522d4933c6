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
        let concerned = schedules.filter(posted.concerns)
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
        var seen = Set<[String]>()
        for route in allRoutes where !route.escalation.isEmpty && seen.insert(route.addressees).inserted {
            guard concerned.contains(where: { route.addressees.contains(where: $0.name.sameBytes) }) else {
                continue
            }
            if let text = redundantStepWarning(of: route, by: posted, in: range) { return text }
        }
        return nil
    }

    /// Returns a warning if an escalation step names the person who is away. An absence moves only shifts, so
    /// that step still pages them. An absence from one schedule concerns only the routes that use it.
    func namedStepWarning(about absence: Override) -> String? {
        // People who name themselves as their stand-in are back for that time.
        guard let person = absence.replaced, !person.sameBytes(as: absence.standIn) else { return nil }
        let route: Route? = (allRoutes + implicitRoutes).first { route in
            route.escalation.contains { $0.receiver.sameBytes(as: person) }
                && absence.receiver.map { route.addressees.contains(where: $0.sameBytes) } != false
        }
        guard let route else { return nil }
        let name: String = Quote.quote(person)
        return "\(name) is still paged by an escalation step of \(Quote.quote(route.receiver)), because an "
            + "absence covers only shifts. Let the step name a schedule whose only participant is \(name)."
    }

    /// Returns a warning for the first time at which a step would notify the override's stand-in a second
    /// time.
    private func redundantStepWarning(of route: Route, by posted: Override, in range: Range<Timestamp>)
        -> String?
    {
        let ordered = route.escalation.sorted { $0.after < $1.after }
        for moment in Schedule.divide(range, by: route.addressees.compactMap(schedule)).map(\.lowerBound) {
            for condition in EscalationStep.Condition.allCases {
                // Treat all steps with this condition as due at `moment`.
                let steps = ordered.filter { $0.condition == condition }.map {
                    let step = EscalationStep(receiver: $0.receiver, after: .zero, condition: condition)
                    return Escalation.RunningStep(step: step, since: moment, reason: .notAcknowledged)
                }
                for (i, running) in steps.enumerated() {
                    guard
                        asSchedule(running.step.receiver).participant(at: moment).sameBytes(
                            as: posted.standIn),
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
