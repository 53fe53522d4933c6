internal import AMText

/// The annotations of a silence that have a meaning for the server.
package enum SilenceAnnotation {
    /// What their names begin with, except for `copyOf` and `swap`: an override with a second such annotation
    /// is an ordinary silence.
    static let prefix = "amserver_"
    /// Makes the silence an acknowledgement. The value is a time, and only alerts that began at or before it
    /// are acknowledged.
    package static let acknowledgement = "amserver_ack"
    /// Restricts an acknowledgement to the alerts with these fingerprints.
    package static let alerts = "amserver_ack_alerts"
    /// Set by the server: the `EscalatedAlerts` of an acknowledgement.
    package static let escalated = "amserver_ack_escalated"
    /// The `AckChannel` whose button made the acknowledgement.
    package static let channel = "amserver_ack_via"
    /// Makes the silence an `Override`. The value is the receiver that takes the shifts.
    package static let override = "amserver_override"
    /// Set by the server: `Override.copyOf`.
    package static let copyOf = "override_copy_of"
    /// Set by the server on all overrides of a swap: the ID of the swap.
    package static let swap = "override_swap"
    /// Makes the silence end itself. The value is a duration: once the silence has matched a firing alert, it
    /// ends when none has fired for that long.
    package static let untilResolved = "amserver_until_resolved"
    /// Set by the server when the silence has matched a firing alert.
    package static let matched = "amserver_matched"
    /// The days on which the silence repeats, and their time zone.
    package static let repetition = "amserver_repeat"
    /// Set by the server: the regular local start and end of a repeating silence, if this occurrence began
    /// late or was moved by a clock change such as daylight saving time.
    package static let usualTimes = "amserver_repeat_times"
}

extension LabelSet {
    /// The annotation names that start with the server's prefix.
    var ownNames: [String] { labels.map(\.name).filter { $0.hasPrefix(SilenceAnnotation.prefix) } }

    /// Sets or removes a label.
    mutating func set(_ name: String, to value: String?) {
        guard self[name] != value else { return }
        self = LabelSet(
            labels.filter { !$0.name.sameBytes(as: name) } + (value.map { [Label(name, $0)] } ?? []))
    }
}

extension SilenceError {
    static func annotation(_ name: String, _ problem: String) -> SilenceError {
        .invalid("invalid silence: annotation \(name): \(problem)")
    }
}

extension SilenceDraft {
    /// Checks the annotations of a posted silence, and fills in what the server decides.
    mutating func completeAnnotations(_ tables: Tables, _ options: EngineOptions, at now: Timestamp)
        throws(SilenceError)
    {
        try checkKeepsOverride(tables.silences[id])
        guard !annotations.isEmpty else { return }
        if isAcknowledgement { startsAt = now }
        let compiled = try checked(options.dialect)
        let known = tables.silences[id]
        if known == nil, !id.isEmpty { throw .notFound }
        if known != nil, annotations[SilenceAnnotation.acknowledgement] == "true" {
            annotations.set(SilenceAnnotation.alerts, to: nil)
        }
        if known?.state(at: now) != .active || annotations[SilenceAnnotation.acknowledgement] == "true" {
            annotations.set(SilenceAnnotation.escalated, to: nil)
        }
        var posted = Silence(
            id: id, matcherSets: [compiled], startsAt: startsAt, endsAt: endsAt,
            updatedAt: now, annotations: annotations, expiresAt: .zero)
        if annotations[SilenceAnnotation.override] != nil {
            return try completeOverride(posted, tables, at: now)
        }
        if let value = annotations[SilenceAnnotation.acknowledgement] {
            let running = known?.state(at: now) == .active ? known : nil
            try posted.checkAcknowledgement(value)
            let limit = try latestStart(
                Timestamp(rfc3339: value), of: posted, changing: running, tables, at: now)
            annotations.set(SilenceAnnotation.acknowledgement, to: limit.rfc3339Nano())
            startsAt = running?.startsAt ?? now
            return
        }
        if let value = annotations[SilenceAnnotation.untilResolved], posted.terms.quietPeriod == nil {
            throw .annotation(
                SilenceAnnotation.untilResolved, "\(Quote.quote(value)) is not a duration such as 10m")
        }
        let edited = known.flatMap { SilenceUpdate.canUpdate($0, to: posted, now: now) ? $0 : nil }
        let keepsTimes = edited?.startsAt == posted.startsAt && edited?.endsAt == posted.endsAt
        posted.annotations.set(SilenceAnnotation.matched, to: edited?.annotations[SilenceAnnotation.matched])
        posted.annotations.set(
            SilenceAnnotation.usualTimes,
            to: keepsTimes ? edited?.annotations[SilenceAnnotation.usualTimes] : nil)
        if let value = annotations[SilenceAnnotation.repetition] {
            if let next = edited.map({ Repetition.id(after: $0.id) }), tables.silences.lastChange(next) != nil
            {
                throw .annotation(
                    SilenceAnnotation.repetition, "it has moved to the next occurrence, \(next)")
            }
            try Repetition(value, zones: options.zones).prepare(&posted, now: edited == nil ? now : .zero)
        }
        annotations = posted.annotations
    }

    /// Returns the time to store in a posted acknowledgement: the latest start among the alerts that it
    /// covers.
    /// - Parameter limit: The posted latest start, or nil to cover all alerts that fire.
    private func latestStart(
        _ limit: Timestamp?, of posted: Silence, changing running: Silence?, _ tables: Tables,
        at now: Timestamp
    ) throws(SilenceError) -> Timestamp {
        let before = running?.acknowledgesUpTo.map { min($0, limit ?? $0) }
        let matched = SilencedSlots.find(posted, tables.labels, tables.alerts)
        let starts = matched.compactMap { slot -> Timestamp? in
            let times = tables.alerts[slot].times
            if tables.isResolved(slot, at: now) || times.beganAt > limit ?? times.beganAt { return nil }
            // An alert that was posted without `startsAt` may count as beginning when it was received. Other
            // nodes may have received it a moment later, so use the current time to cover it there too.
            return times.hasMovingStart ? max(times.beganAt, min(now, limit ?? now)) : times.beganAt
        }
        if let latest = starts.max() { return max(latest, before ?? latest) }
        // No matching alert fires, but a running acknowledgement may still be extended. One sender may have
        // resolved an alert that another sender still reports as firing.
        guard let before, limit != nil, running?.matcherSets == posted.matcherSets else {
            throw .invalid(Alertmanager.nothingToAcknowledge)
        }
        return before
    }

    var isAcknowledgement: Bool { annotations[SilenceAnnotation.acknowledgement] != nil }

    /// Returns the draft with the `amserver_` annotations of `known`, the silence that it edits, if the
    /// request omitted annotations.
    func withKeptAnnotations(of known: Silence?, at now: Timestamp) -> SilenceDraft {
        guard keepsAnnotations, let known else { return self }
        // "Recreate" in Grafana or karma posts the ID of an expired silence with a new start, and its form shows
        // an ordinary silence. An edit that is saved just too late has the old start. An override is nothing
        // without its annotation.
        let isRecreated = known.state(at: now) == .expired && startsAt.seconds != known.startsAt.seconds
        guard !isRecreated || known.isOverride else { return self }
        var draft = self
        let kept = known.annotations.labels.filter { $0.name.hasPrefix(SilenceAnnotation.prefix) }
        draft.annotations = LabelSet(kept + annotations.labels)
        // Do not keep the override annotation of a silence that is not an override. An Alertmanager in the
        // cluster accepts it on any silence, but this server would reject the edit.
        if !known.isOverride { draft.annotations.set(SilenceAnnotation.override, to: nil) }
        // The stored annotation may be `true` instead of a time. Replace it by the time that it stands for,
        // because posting `true` again would also acknowledge the alerts that fire now.
        if let limit = known.acknowledgesUpTo, !isAcknowledgement {
            draft.annotations.set(SilenceAnnotation.acknowledgement, to: limit.rfc3339Nano())
        }
        return draft
    }
}

extension Silence {
    /// - Parameter value: The value of `SilenceAnnotation.acknowledgement`.
    fileprivate func checkAcknowledgement(_ value: String) throws(SilenceError) {
        for other in [SilenceAnnotation.untilResolved, SilenceAnnotation.repetition]
        where annotations[other] != nil {
            throw .annotation(other, "an acknowledgement cannot have it")
        }
        guard isAcknowledgement else {
            throw .annotation(
                SilenceAnnotation.acknowledgement,
                "\(Quote.quote(value)) is neither \"true\" nor an RFC 3339 time")
        }
        let entries = annotations[SilenceAnnotation.alerts].map(AlertList.entries) ?? []
        guard entries.count <= AlertList.upperLimit else {
            throw .annotation(
                SilenceAnnotation.alerts, "it lists \(entries.count) alerts (limit: \(AlertList.upperLimit))")
        }
        if let wrong = entries.first(where: { Fingerprint(hex: $0) == nil }) {
            throw .annotation(SilenceAnnotation.alerts, "\(Quote.quote(wrong)) is not a fingerprint")
        }
    }
}
