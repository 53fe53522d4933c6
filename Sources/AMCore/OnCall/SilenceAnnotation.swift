package import AMText

/// The annotations of a silence that have a meaning for the server.
package enum SilenceAnnotation {
    /// What all their names begin with.
    static let prefix = "amserver_"
    /// Makes it an acknowledgement. The value is the latest start of the alerts that it holds.
    package static let acknowledgement = "amserver_ack"
    /// The fingerprints of the only alerts that an acknowledgement holds.
    package static let alerts = "amserver_ack_alerts"
    /// It ends when it has matched a firing alert and then none for this long.
    package static let untilResolved = "amserver_until_resolved"
    /// Set by the server: it has matched a firing alert.
    package static let matched = "amserver_matched"
    /// The days on which it returns, and their time zone.
    package static let repetition = "amserver_repeat"
    /// Set by the server on an occurrence that began late or that a change of the clocks moved: its usual
    /// times.
    package static let usualTimes = "amserver_repeat_times"
}

extension Timestamp {
    package init?(rfc3339 text: String) {
        var text = text
        guard let parsed = text.withUTF8({ Timestamp.parseRFC3339(UnsafeRawBufferPointer($0)) }) else {
            return nil
        }
        self = parsed.moment
    }
}

extension LabelSet {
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

extension Alertmanager {
    package static let nothingToAcknowledge = "no firing alert matches, so there is nothing to acknowledge"

    /// Checks the annotations of a posted silence, and fills in what the server decides.
    func completeAnnotations(_ draft: inout SilenceDraft) throws(SilenceError) {
        guard !draft.annotations.isEmpty else { return }
        if draft.isAcknowledgement { draft.startsAt = now.wall }
        let matchers = try draft.checked(options.dialect)
        let known = silences[draft.id]
        if known == nil, !draft.id.isEmpty { throw .notFound }
        if known != nil, draft.annotations[SilenceAnnotation.acknowledgement] == "true" {
            draft.annotations.set(SilenceAnnotation.alerts, to: nil)
        }
        var posted = Silence(
            id: draft.id, matcherSets: [matchers], startsAt: draft.startsAt, endsAt: draft.endsAt,
            updatedAt: now.wall, annotations: draft.annotations, expiresAt: .zero)
        if let value = draft.annotations[SilenceAnnotation.acknowledgement] {
            let running = known?.state(at: now.wall) == .active ? known : nil
            try posted.checkAcknowledgement(value)
            let limit = try latestStart(Timestamp(rfc3339: value), of: posted, changing: running)
            draft.annotations.set(SilenceAnnotation.acknowledgement, to: limit.rfc3339Nano())
            draft.startsAt = running?.startsAt ?? now.wall
            return
        }
        if let value = draft.annotations[SilenceAnnotation.untilResolved], posted.terms.quietPeriod == nil {
            throw .annotation(
                SilenceAnnotation.untilResolved, "\(Quote.quote(value)) is not a duration such as 10m")
        }
        let edited = known.flatMap { SilenceUpdate.canUpdate($0, to: posted, now: now.wall) ? $0 : nil }
        let keepsTimes = edited?.startsAt == posted.startsAt && edited?.endsAt == posted.endsAt
        posted.annotations.set(SilenceAnnotation.matched, to: edited?.annotations[SilenceAnnotation.matched])
        posted.annotations.set(
            SilenceAnnotation.usualTimes,
            to: keepsTimes ? edited?.annotations[SilenceAnnotation.usualTimes] : nil)
        if let value = draft.annotations[SilenceAnnotation.repetition] {
            if let next = edited.map({ Repetition.id(after: $0.id) }), silences.lastChange(next) != nil {
                throw .annotation(
                    SilenceAnnotation.repetition, "it has moved to the next occurrence, \(next)")
            }
            try Repetition(value, zones: options.zones).prepare(
                &posted, now: edited == nil ? now.wall : .zero)
        }
        draft.annotations = posted.annotations
    }

    /// The latest start of the alerts that a posted acknowledgement holds.
    /// - Parameter limit: The posted one; nil: it takes in all that fires.
    private func latestStart(_ limit: Timestamp?, of posted: Silence, changing running: Silence?)
        throws(SilenceError) -> Timestamp
    {
        let before = running?.acknowledgesUpTo.map { min($0, limit ?? $0) }
        let starts = SilencedSlots.find(posted, labels, alerts).compactMap { slot -> Timestamp? in
            let times = alerts[slot].times
            if isResolved(slot, at: now.wall) || times.beganAt > limit ?? times.beganAt { return nil }
            // Other nodes got the same post a moment later.
            return times.hasMovingStart ? max(times.beganAt, min(now.wall, limit ?? now.wall)) : times.beganAt
        }
        if let latest = starts.max() { return max(latest, before ?? latest) }
        // It can be extended while one of two senders calls its alerts resolved.
        guard let before, limit != nil, running?.matcherSets == posted.matcherSets else {
            throw .invalid(Self.nothingToAcknowledge)
        }
        return before
    }
}

extension SilenceDraft {
    var isAcknowledgement: Bool { annotations[SilenceAnnotation.acknowledgement] != nil }

    /// The draft with the annotations that it keeps of the silence that it changes.
    func withKeptAnnotations(of known: Silence?) -> SilenceDraft {
        guard keepsAnnotations, let known else { return self }
        var draft = self
        let kept = known.annotations.labels.filter { $0.name.hasPrefix(SilenceAnnotation.prefix) }
        draft.annotations = LabelSet(kept + annotations.labels)
        // A stored `true` would take in what fires now.
        if let limit = known.acknowledgesUpTo, !isAcknowledgement {
            draft.annotations.set(SilenceAnnotation.acknowledgement, to: limit.rfc3339Nano())
        }
        return draft
    }
}

extension Silence {
    /// - Parameter value: That of `SilenceAnnotation.acknowledgement`.
    fileprivate func checkAcknowledgement(_ value: String) throws(SilenceError) {
        for other in [SilenceAnnotation.untilResolved, SilenceAnnotation.repetition]
        where annotations[other] != nil {
            throw .annotation(other, "an acknowledgement cannot have it")
        }
        guard acknowledgesUpTo != nil else {
            throw .annotation(
                SilenceAnnotation.acknowledgement,
                "\(Quote.quote(value)) is neither \"true\" nor an RFC 3339 time")
        }
        let entries = annotations[SilenceAnnotation.alerts].map(AlertList.entries) ?? []
        guard entries.count <= AlertList.longest else {
            throw .annotation(
                SilenceAnnotation.alerts, "it lists \(entries.count) alerts (limit: \(AlertList.longest))")
        }
        if let wrong = entries.first(where: { Fingerprint(hex: $0) == nil }) {
            throw .annotation(SilenceAnnotation.alerts, "\(Quote.quote(wrong)) is not a fingerprint")
        }
    }
}
