internal import AMText

/// Silences are created, changed and expired.
extension Alertmanager {
    static let notWritable = "the journal cannot be written now, so that a silence would not be kept"

    /// Creates or changes a silence.
    mutating func setSilence(_ draft: SilenceDraft, _ request: RequestID) {
        guard journalFailure == nil else {
            answer(request, .unavailable(Self.notWritable))
            return
        }
        switch decide(draft) {
        case .refused(.notFound): answer(request, .notFound)
        case .refused(.invalid(let text)): answer(request, .refused(text))
        case .update(var silence):
            // An acknowledgement that takes in more alerts begins anew, so that this is announced.
            if silence.acknowledgesUpTo ?? .zero > silences[silence.id]?.acknowledgesUpTo ?? .zero {
                silence.startsAt = now.wall
            }
            orderAfterKnown(&silence)
            silences.update(silence)
            publish(silence, .updated)
            logWarning(draft.warning, about: silence)
            answer(request, .silence(id: silence.id))
        case .create(let silence, let expired):
            if var expired {
                orderAfterKnown(&expired)
                silences.update(expired)
                publish(expired, .expired)
            }
            add(silence)
            publish(silence, .created)
            logWarning(draft.warning, about: silence)
            answer(request, .silence(id: silence.id))
        }
    }

    private mutating func decide(_ posted: SilenceDraft) -> SilenceUpdate.Decision {
        var draft = posted
        do throws(SilenceError) {
            try completeAnnotations(&draft)
        } catch {
            return .refused(error)
        }
        return SilenceUpdate.decide(
            draft,
            known: SilenceUpdate.Known(
                existing: draft.id.isEmpty ? nil : silences[draft.id], count: silences.count),
            rules: silenceRules, now: now.wall, newID: UUIDText.make(using: &randomSource))
    }

    private mutating func logWarning(_ warning: String?, about silence: Silence) {
        guard let warning else { return }
        let fields = [LogField("id", silence.id), LogField("reason", warning)]
        log(LogLine(.warn, "Silence without effect", component: "silences", fields))
    }

    /// If the clock stepped back, a change must still count as later than the previous one.
    private func orderAfterKnown(_ silence: inout Silence) {
        guard let known = silences[silence.id], known.updatedAt >= silence.updatedAt else { return }
        // Peers with different versions of the same time would each keep their own. So the step differs from
        // node to node, and is longer than those of `amend`.
        let step = cluster == nil ? 1 : 1000 + Int64(now.wall.nanoseconds) % 499_979
        silence.updatedAt = known.updatedAt + GoDuration(nanoseconds: step)
    }

    private var silenceRules: SilenceRules {
        SilenceRules(
            dialect: options.dialect, maxCount: options.maxSilences, maxSize: options.maxSilenceSize,
            retention: options.retention, outlastsPeers: cluster != nil)
    }

    /// Expires a silence.
    mutating func expireSilence(id: String, _ request: RequestID) {
        guard journalFailure == nil else {
            answer(request, .unavailable(Self.notWritable))
            return
        }
        guard let silence = silences[id] else {
            answer(request, .notFound)
            return
        }
        expire(silence)
        answer(request, .done)
    }

    /// Ends a silence now, unless it has ended.
    mutating func expire(_ silence: Silence) {
        if var expired = SilenceUpdate.expire(silence, now: now.wall, silenceRules) {
            orderAfterKnown(&expired)
            silences.update(expired)
            publish(expired, .expired)
        }
    }

    /// Adds a silence, and records it in the alerts that it matches.
    mutating func add(_ silence: Silence) {
        let number = silences.insert(silence, &labels)
        for slot in SilencedSlots.find(silence, labels, alerts) { alerts[slot].silences.append(number) }
    }

    mutating func publish(_ silence: Silence, _ action: SilenceEvent.Action) {
        emit(.silence(SilenceEvent(action, silence)))
        out.changes.append(.silence(silence))
        publishWhenWritten(.silence(silence))
        silenceChanged(silence)
        if options.logSilences {
            let message =
                switch action {
                case .created: "create silence"
                case .updated: "update silence"
                case .expired: "expire silence"
                }
            log(LogLine(.info, message, component: "silences", SilenceLogFields.of(silence)))
        }
    }

    private mutating func answer(_ request: RequestID, _ reply: Reply) {
        pending.add(.effect(.reply(request, reply)))
    }
}
