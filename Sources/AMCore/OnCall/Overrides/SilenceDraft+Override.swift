internal import AMText

/// The checks of a posted override.
extension SilenceDraft {
    /// Rejects an edit that would turn an override into a silence that matches nothing. The client has
    /// dropped the annotation, and its user would believe that the shift is still covered.
    func checkKeepsOverride(_ known: Silence?) throws(SilenceError) {
        guard let known, known.isOverride, annotations[SilenceAnnotation.override] == nil,
            matchers.contains(where: {
                [Override.receiverLabel, Override.participantLabel].contains($0.name)
            })
        else { return }
        throw .annotation(
            SilenceAnnotation.override, "it is missing, but \(known.id) is an override; to end it, expire it")
    }

    /// Validates a posted override. An edit of an override that has begun keeps its start time.
    /// - Parameter posted: This draft as a silence, with the annotation `SilenceAnnotation.override`.
    mutating func completeOverride(_ posted: Silence, _ tables: Tables, at now: Timestamp)
        throws(SilenceError)
    {
        if let other = annotations.ownNames.first(where: { $0 != SilenceAnnotation.override }) {
            throw .annotation(other, "an override cannot have it")
        }
        guard let candidate = Override(posted) else {
            throw .override(
                "its matchers must be \(Override.receiverLabel)=\"NAME\", \(Override.participantLabel)=\"NAME\" or both"
            )
        }
        let settings = tables.settings
        if let fault = settings.fault(of: candidate, among: settings.possibleStandIns) {
            throw .override(fault)
        }
        if let known = tables.silences[id], SilenceUpdate.canUpdate(known, to: posted, now: now) {
            // Keep the stored start if it has passed. A client may send it back rounded to seconds, which
            // would change the time of a handover that has already happened.
            if known.startsAt <= now { startsAt = known.startsAt }
        } else if let full = settings.schedules.first(where: {
            $0.overrides.count { $0.endsAt > now } >= Override.maxCount && candidate.concerns($0)
        }) {
            throw .override(
                "\(Quote.quote(full.name)) has too many overrides that have not ended (limit: \(Override.maxCount))"
            )
        }
    }
}

extension SilenceError {
    fileprivate static func override(_ problem: String) -> SilenceError {
        .invalid("invalid override: \(problem)")
    }
}
