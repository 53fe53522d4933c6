internal import AMText

/// The annotations of an alert that was ended although its sender reported no recovery. They are annotations
/// so that they reach the peers, the templates and the history.
package enum EndAnnotation {
    package static let cause = "amserver_ended"
    /// The person who has resolved it.
    package static let author = "amserver_resolved_by"

    static let timedOut = Label(cause, "timed out")
    static let replaced = Label(cause, "replaced")
}

extension Tables {
    /// Whether a resolved alert came from an inbound webhook or a manual page, and has expired instead of
    /// being resolved by anybody. This is not stored, because every node can compute it, and a late update
    /// may make the alert fire again.
    func hasTimedOut(_ slot: AlertSlot, _ times: AlertTimes) -> Bool {
        !times.isEndedBySender && (origin(of: slot) != nil || labels.texts.isManualPage(alerts[slot].labels))
    }

    /// Returns a resolved alert as the history records it, with the annotation `timedOut` if it has expired.
    func endedAlert(_ slot: AlertSlot, _ times: AlertTimes) -> EventAlert {
        // An `endsAt` just after the last post is the recovery of a sender whose clock is ahead.
        // Scene: `the history tells an expiry from a recovery, and notifications do not`
        let hasExpired = times.endsAt > times.updatedAt + AlertMerge.clockTolerance
        guard hasExpired || hasTimedOut(slot, times) else { return eventAlert(slot, times) }
        let (annotations, url) = alerts[slot].annotationsAndURL
        let body = AlertBody(
            labels: labels.texts.set(alerts[slot].labels),
            annotations: LabelSet(annotations.labels + [EndAnnotation.timedOut]), generatorURL: url)
        return EventAlert(alerts[slot].fingerprint, body, times)
    }
}
