package import AMText

extension AlertmanagerView {
    /// Returns a warning for each silence that looks like an override but has no effect, unless it has ended.
    /// The warnings are whole sentences, in the order in which the silences were created.
    package func overrideWarnings(at now: Timestamp) -> [String] {
        let meant = silences.indices.compactMap { number in
            silences[number].flatMap { $0.hasMatchersOfOverride && now < $0.endsAt ? $0 : nil }
        }
        guard !meant.isEmpty else { return [] }
        let eligible = settings.possibleStandIns
        let warnings = meant.compactMap { silence -> String? in
            guard let stored = Override(silence) else {
                return "The silence \(silence.id) has the matchers of an override, but hands over no shift: "
                    + "that needs the annotation \(SilenceAnnotation.override), and no other of the server."
            }
            return settings.fault(of: stored, among: eligible).map {
                "The override \(silence.id) is ignored, and the file decides who is on call: \($0)."
            }
        }
        let rest = warnings.count - Override.maxWarnings
        return warnings.prefix(Override.maxWarnings)
            + (rest > 0 ? ["\(rest) more overrides are ignored."] : [])
    }
}

extension Override {
    /// The maximum number of overrides that the status warns about individually.
    fileprivate static let maxWarnings = 20
}

extension Schedule {
    /// Returns a warning if another override changes the effect of `posted` at one of `moments`. The other
    /// override may pass the shift on to a third person, or keep the replaced person on call.
    fileprivate func redirectionWarning(of posted: Override, at moments: [Timestamp]) -> String? {
        for moment in moments {
            let chain = chain(at: moment)
            guard let last = chain.last, last.id != posted.id, !last.standIn.sameBytes(as: posted.standIn)
            else { continue }
            let start = "From \(moment.rfc3339(fractionDigits: 0)), \(Quote.quote(last.standIn)) "
            if chain.contains(where: { $0.id == posted.id }) {
                return start + "is on call instead, because the override \(last.id) takes the shifts of "
                    + "\(Quote.quote(last.replaced ?? "")). End it if that is not meant."
            }
            if posted.replaced?.sameBytes(as: last.standIn) == true {
                return start + "stays on call for \(Quote.quote(name)) by the override \(last.id). "
                    + "End it unless the two are meant as a swap."
            }
        }
        return nil
    }

    /// Returns another override that competes with `posted`: it gives one of the same shifts to a different
    /// stand-in, and may win because it does not start earlier.
    fileprivate func rival(of posted: Override, in range: Range<Timestamp>) -> Override? {
        let moments = Self.divide(range, by: [self]).map(\.lowerBound)
        return overrides.first { other in
            other.id != posted.id && other.startsAt >= posted.startsAt
                && !other.standIn.sameBytes(as: posted.standIn)
                && moments.contains { moment in
                    let participant = participantInFile(at: moment)
                    return posted.takes(from: participant, at: moment)
                        && other.takes(from: participant, at: moment)
                }
        }
    }
}

extension Settings {
    /// Returns a warning for the author of an override in these cases: it covers no shift; another override
    /// may win over it or pass the shift on; or it makes an escalation step page somebody who was already
    /// paged. Only the first 90 days of the override are checked.
    package func warning(aboutOverride draft: SilenceDraft, at now: Timestamp) -> String? {
        guard draft.annotations[SilenceAnnotation.override] != nil,
            let matchers = try? draft.checked(.fallback),
            let posted = Override(
                Silence(
                    id: draft.id, matcherSets: [matchers], startsAt: max(draft.startsAt, now),
                    endsAt: draft.endsAt,
                    updatedAt: now, annotations: draft.annotations, expiresAt: .zero)),
            posted.startsAt < posted.endsAt
        else { return nil }
        let range = posted.startsAt..<min(posted.endsAt, posted.startsAt + Schedule.horizon)
        let concerned = schedules.filter(posted.concerns)
        var changed = self
        let others = schedules.flatMap(\.overrides).filter { $0.id != posted.id }
        var listed = Set<String>()
        changed.apply(others.filter { listed.insert($0.id).inserted } + [posted])
        let after = concerned.compactMap { changed.schedule(named: $0.name) }
        let moments = Schedule.divide(range, by: after).map(\.lowerBound)
        if let text = after.lazy.compactMap({ $0.redirectionWarning(of: posted, at: moments) }).first {
            return text
        }
        let takesShift = moments.contains { moment in
            after.contains { schedule in
                posted.takes(from: schedule.participantInFile(at: moment), at: moment)
                    || schedule.chain(at: moment).contains { $0.id == posted.id }
            }
        }
        if !takesShift, let replaced = posted.replaced, range.upperBound == posted.endsAt {
            return "\(Quote.quote(replaced)) has no shift in this time, so the override changes nothing."
        }
        if let rival = concerned.lazy.compactMap({ $0.rival(of: posted, in: range) }).first {
            return "The override \(rival.id) gives a part of this time to \(Quote.quote(rival.standIn)), and "
                + (rival.startsAt == posted.startsAt ? "may win because it starts at the same time" : "wins")
                + ". End it if that is not meant."
        }
        var seen = Set<[String]>()
        for route in allRoutes where !route.escalation.isEmpty && seen.insert(route.addressees).inserted {
            guard concerned.contains(where: { route.addressees.contains(where: $0.name.sameBytes) }) else {
                continue
            }
            if let text = changed.redundantStepWarning(of: route, by: posted, in: range) { return text }
        }
        return nil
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
