import AMClient
import AMCore
import AMText

/// A silence that the server has accepted, and what the notes say about it.
struct WrittenSilence {
    let id: String
    /// As it was posted.
    let content: PostableSilence
    /// The silence before the change, or nil for a new one.
    var previous: APISilence?

    /// The period that the server has stored. No new silence begins in the past, and the start of an
    /// acknowledgement cannot be chosen.
    private func period(at now: Timestamp) -> SilencePeriod {
        var period = SilencePeriod(content)
        if content.isAcknowledgement, let previous { period.start = previous.content.startsAt.moment }
        if id != previous?.id { period.start = max(period.start, now) }
        return period
    }

    /// The old period, if there is one, and the new one.
    func periods(at now: Timestamp, in zone: Zone) -> [String] {
        let new: SilencePeriod = period(at: now)
        let line: String = "\(new.state(at: now)): \(new.text(in: zone))"
        guard let previous else { return [line + "."] }
        let old = SilencePeriod(previous.content)
        return old == new ? [line + ", as before."] : ["Before: \(old.text(in: zone)).", line + "."]
    }

    /// How to take it back. Expiring undoes neither a change nor a series that has begun.
    func advice(at now: Timestamp) -> [String] {
        if let days = content.repetition {
            let ids: String = now < period(at: now).start ? id : "\(id) \(Repetition.id(after: id))"
            return [
                "It repeats on \(days)\(Repetition.namesZone(days) ? "" : " UTC").",
                "Expiring a pending occurrence ends the series; an active one ends only itself.",
                "End the series now: amtool silence expire \(ids)",
            ]
        }
        if previous == nil {
            // The end of an acknowledgement notifies at once, and restarts the escalation.
            return ["Undo\(content.isAcknowledgement ? ", notifies again" : ""): amtool silence expire \(id)"]
        }
        return content.isAcknowledgement ? ["It covers only the alerts that it had acknowledged before."] : []
    }
}

extension PostableSilence {
    /// The days on which it repeats, or nil if it does not.
    var repetition: String? { annotations[SilenceAnnotation.repetition] }
}
