package import AMText

/// The annotations of a silence that have a meaning for the server.
package enum SilenceAnnotation {
    /// Makes it an acknowledgement. The value is the latest start of the alerts that it holds.
    package static let acknowledgement = "amserver_ack"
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

extension Silence {
    /// The latest start of the alerts that this acknowledgement holds; nil: it is an ordinary silence.
    package var acknowledgesUpTo: Timestamp? {
        guard let value = annotations[SilenceAnnotation.acknowledgement] else { return nil }
        // An Alertmanager in the cluster stores the value as it was posted.
        return value == "true" ? startsAt : Timestamp(rfc3339: value)
    }

    /// For how long nothing must have fired before the silence ends itself; nil: it does not.
    var quietPeriod: GoDuration? {
        if acknowledgesUpTo != nil { return .zero }
        return annotations[SilenceAnnotation.untilResolved].flatMap { try? GoDuration.parsePrometheus($0) }
    }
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
        if draft.annotations[SilenceAnnotation.acknowledgement] != nil { draft.startsAt = now.wall }
        let matchers = try draft.checked(options.dialect)
        let known = silences[draft.id]
        if known == nil, !draft.id.isEmpty { throw .notFound }
        var posted = Silence(
            id: draft.id, matcherSets: [matchers], startsAt: draft.startsAt, endsAt: draft.endsAt,
            updatedAt: now.wall, annotations: draft.annotations, expiresAt: .zero)
        if let value = draft.annotations[SilenceAnnotation.acknowledgement] {
            let running = known?.state(at: now.wall) == .active ? known : nil
            let limit = try latestStart(value, of: posted, before: running?.acknowledgesUpTo)
            draft.annotations.set(SilenceAnnotation.acknowledgement, to: limit.rfc3339Nano())
            draft.startsAt = running?.startsAt ?? now.wall
            return
        }
        if let value = draft.annotations[SilenceAnnotation.untilResolved], posted.quietPeriod == nil {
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
    /// - Parameter before: that of the acknowledgement that it changes.
    private func latestStart(_ value: String, of posted: Silence, before: Timestamp?) throws(SilenceError)
        -> Timestamp
    {
        for other in [SilenceAnnotation.untilResolved, SilenceAnnotation.repetition]
        where posted.annotations[other] != nil {
            throw .annotation(other, "an acknowledgement cannot have it")
        }
        let limit = Timestamp(rfc3339: value)
        guard limit != nil || value == "true" else {
            throw .annotation(
                SilenceAnnotation.acknowledgement,
                "\(Quote.quote(value)) is neither \"true\" nor an RFC 3339 time")
        }
        let starts = SilencedSlots.find(posted, labels, alerts).filter { !isResolved($0, at: now.wall) }
            .map { alerts[$0].times.startsAt }
        guard let latest = starts.filter({ $0 <= limit ?? $0 }).max() else {
            throw .invalid(Self.nothingToAcknowledge)
        }
        return before.map { max(latest, min($0, limit ?? $0)) } ?? latest
    }
}
