internal import AMText

/// Silences are created, changed and expired.
extension Alertmanager {
    /// Creates or changes a silence. While the journal cannot write, only acknowledgements are accepted:
    /// pages and escalation continue meanwhile, and users must be able to stop them.
    mutating func setSilence(_ posted: SilenceDraft, _ request: RequestID) {
        let known = tables.silences[posted.id]
        let draft = posted.withKeptAnnotations(of: known, at: now.wall)
            .redirectedToOriginal { tables.silences[$0] }
        let replacesSilence = known?.isAcknowledgement == false
        if let journalFailure, !draft.isAcknowledgement || replacesSilence {
            return respond(request, .notWritable(journalFailure))
        }
        guard draft.expectedShifts.allSatisfy({ $0.isScheduled(in: tables.settings) }) else {
            return respond(request, .notFound)
        }
        var changes: [SilenceUpdate.Decision] = []
        var count = tables.silences.count
        for part in [draft] + draft.furtherParts {
            let decision = decide(part, count: count)
            switch decision {
            // A large acknowledgement has several parts. Skip one whose alerts have all resolved since the
            // request looked them up.
            case .refused(.invalid(Self.nothingToAcknowledge)): continue
            case .refused(.invalid(let text)): return respond(request, .refused(text))
            case .refused(.notFound): return respond(request, .notFound)
            case .create(let silence, _), .update(let silence):
                if let rejection = rejection(of: silence, replacing: part.id, posted.permission) {
                    return respond(request, rejection)
                }
            }
            if case .create = decision { count += 1 }
            changes.append(decision)
        }
        let first: Silence?
        if draft.annotations[SilenceAnnotation.override] != nil || known?.isOverride == true {
            do throws(SilenceError) {
                first = try storeOverrides(changes, replacing: known, by: posted.user)
            } catch {
                return respond(request, .refused(error.text))
            }
        } else {
            first = changes.compactMap { store($0, by: .init(user: posted.user)) }.first
        }
        guard let first else { return respond(request, .refused(Self.nothingToAcknowledge)) }
        logWarning(draft.warning, about: first)
        respond(
            request, journalFailure.map { .inMemory(id: first.id, failure: $0) } ?? .silence(id: first.id))
    }

    /// - Parameter count: The number of silences, including those that earlier parts of the request create.
    private mutating func decide(_ posted: SilenceDraft, count: Int) -> SilenceUpdate.Decision {
        var draft = posted
        do throws(SilenceError) {
            try draft.completeAnnotations(tables, options, at: now.wall)
        } catch {
            return .refused(error)
        }
        return SilenceUpdate.decide(
            draft,
            known: SilenceUpdate.Known(
                existing: draft.id.isEmpty ? nil : tables.silences[draft.id], count: count),
            rules: silenceRules, now: now.wall, newID: UUIDText.make(using: &randomSource))
    }

    /// Returns why a client may not store a valid silence, or nil if it may.
    /// - Parameter id: The id of the silence to change, or empty for a new silence.
    private func rejection(of silence: Silence, replacing id: String, _ permission: SilencePermission)
        -> Reply?
    {
        let ofOld = tables.silences[id].flatMap {
            permission.rejection(of: $0, isStored: true, tables.settings)
        }
        if let text = ofOld ?? permission.rejection(of: silence, isStored: false, tables.settings) {
            return .forbidden(text)
        }
        guard let policy = tables.settings.silencePolicy, !silence.isOverride,
            !permission.bypassesPolicy(for: silence)
        else {
            return nil
        }
        let text = policy.rejection(of: silence, now: now.wall) {
            SilencedSlots.find(silence, tables.labels, tables.alerts).count {
                !tables.isResolved($0, at: now.wall)
            }
        }
        return text.map { .refused($0) }
    }

    /// Applies a decision. Returns the silence as it is stored, or nil if it was rejected.
    private mutating func store(_ decision: SilenceUpdate.Decision, by actor: SilenceEvent.Actor) -> Silence?
    {
        switch decision {
        case .refused: return nil
        case .update(var silence):
            // An acknowledgement that is extended to more alerts gets a new start, so that it is announced
            // again.
            if let known = tables.silences[silence.id], silence.acknowledgesMore(than: known) {
                silence.startsAt = now.wall
            }
            ensureUpdatedAtIncreases(&silence)
            let matched: [AlertSlot]? = replace(silence)
            publish(silence, .updated, by: actor, matched: matched)
            return silence
        case .create(let silence, let expired):
            if var expired {
                ensureUpdatedAtIncreases(&expired)
                replace(expired)
                publish(expired, .expired, by: actor)
            }
            let matched: [AlertSlot] = add(silence)
            publish(silence, .created, by: actor, matched: matched)
            return silence
        }
    }

    private mutating func logWarning(_ warning: String?, about silence: Silence) {
        guard let warning else { return }
        let fields = [LogField("id", silence.id), LogField("reason", warning)]
        log(LogLine(.warn, "Silence without effect", component: "silences", fields))
    }

    /// Makes a changed silence's `updatedAt` later than that of the stored version, even if the clock stepped
    /// back.
    func ensureUpdatedAtIncreases(_ silence: inout Silence) {
        guard let known = tables.silences[silence.id], known.updatedAt >= silence.updatedAt else { return }
        // Add a small step to the stored time. In a cluster the step is pseudo-random, so that two nodes do
        // not choose the same `updatedAt`: Alertmanager peers would each keep the version that they got
        // first. Automatic changes (`OnCallAction.amend`) add a smaller step, so a user's change wins over
        // them.
        let step = cluster == nil ? 1 : 1000 + Int64(now.wall.nanoseconds) % 499_979
        silence.updatedAt = known.updatedAt + GoDuration(nanoseconds: step)
    }

    var silenceRules: SilenceRules {
        SilenceRules(
            dialect: options.dialect, maxCount: options.maxSilences, maxSize: options.maxSilenceSize,
            retention: options.retention)
    }

    /// Expires a silence, even if the journal cannot write: otherwise nobody could unmute an alert.
    mutating func expireSilence(
        id: String, _ request: RequestID, user: String?, _ permission: SilencePermission
    ) {
        guard let silence = tables.silences[id] else {
            respond(request, .notFound)
            return
        }
        if let text = permission.rejection(of: silence, isStored: true, tables.settings) {
            return respond(request, .forbidden(text))
        }
        if !silence.isOverride {
            expire(silence, by: .init(user: user))
        } else if let rejection = expireOverrides(with: silence, by: user, permission) {
            return respond(request, rejection)
        }
        respond(request, journalFailure.map { .inMemory(id: id, failure: $0) } ?? .done)
    }

    /// Ends a silence now, unless it has ended.
    mutating func expire(_ silence: Silence, by actor: SilenceEvent.Actor = .server) {
        if var expired = SilenceUpdate.expire(silence, now: now.wall, silenceRules) {
            ensureUpdatedAtIncreases(&expired)
            replace(expired)
            publish(expired, .expired, by: actor)
        }
    }

    /// - Parameter matched: The slots of the alerts that it matches, if the caller has searched them.
    mutating func publish(
        _ silence: Silence, _ action: SilenceEvent.Action, by actor: SilenceEvent.Actor = .server,
        matched: [AlertSlot]? = nil
    ) {
        events?.add(.silence(SilenceEvent(action, silence, by: actor)))
        out.changes.append(.silence(silence))
        publishWhenWritten(.silence(silence))
        sendToOnCall(.silenceChanged(silence, matched: matched))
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

    private mutating func respond(_ request: RequestID, _ reply: Reply) {
        pending.add(.effect(.reply(request, reply)))
    }
}

extension Reply {
    /// The response to a silence while the journal cannot write.
    static func notWritable(_ failure: String) -> Reply {
        .unavailable("the journal cannot be written now, so the silence cannot be saved: \(failure)")
    }
}
