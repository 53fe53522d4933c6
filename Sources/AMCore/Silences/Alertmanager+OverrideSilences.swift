internal import AMText

/// Stores what `OverridePlanner` decides.
extension Alertmanager {
    /// Stores all silences of a change, or none.
    /// - Parameter known: The silence that the request names, if any.
    /// - Returns: The silence of the first decision.
    mutating func storeOverrides(
        _ decisions: [SilenceUpdate.Decision], replacing known: Silence?, by user: String?
    )
        throws(SilenceError) -> Silence?
    {
        var planner = makePlanner()
        let planned = try planner.apply(decisions)
        let writes = planner.writes
        let added = writes.filter { tables.silences[$0.id] == nil }
        for (i, silence) in added.enumerated() {
            try SilenceUpdate.checkCount(tables.silences.count + i, silenceRules)
            try SilenceUpdate.checkSize(silence, silenceRules)
        }
        let edited = known.flatMap { $0.isOverride && now.wall < $0.endsAt ? $0 : nil }
        // Clients send the stored author back with an edit, so that name does not say who made it.
        let author = planned.first.flatMap { $0.createdBy == edited?.createdBy ? nil : $0.createdBy }
        store(writes, as: edited == nil ? .created : .edited, by: user, author: author)
        return planned.first
    }

    /// Ends all overrides of the change to which `silence` belongs.
    /// - Returns: The response if the request is rejected.
    mutating func expireOverrides(
        with silence: Silence, by user: String?, _ permission: SilencePermission
    )
        -> Reply?
    {
        var planner = makePlanner()
        let parts = planner.parts(of: silence)
        for part in parts where part.copyOf == nil {
            if let text = permission.rejection(of: part, isStored: true, tables.settings) {
                return .forbidden(text)
            }
        }
        do throws(SilenceError) {
            try planner.end(Set(parts.map(\.originalID)))
        } catch {
            return .refused(error.text)
        }
        store(planner.writes, as: .ended, by: user)
        return nil
    }

    private mutating func makePlanner() -> OverridePlanner {
        let seed = randomSource.next()
        return OverridePlanner(tables.silences.slots, tables.settings, silenceRules, seed: seed, at: now.wall)
    }

    /// - Parameter author: The name that the client gives, which counts if no user is signed in.
    private mutating func store(
        _ writes: [Silence], as kind: ShiftChange.Action, by user: String?, author: String? = nil
    ) {
        let actor = SilenceEvent.Actor(user: user)
        let change = ShiftChange(kind, by: user ?? author, writes: writes, tables, at: now.wall)
        for var silence in writes {
            let isNew = tables.silences[silence.id] == nil
            ensureUpdatedAtIncreases(&silence)
            if isNew { add(silence) } else { replace(silence) }
            let action: SilenceEvent.Action =
                isNew ? .created : now.wall < silence.endsAt ? .updated : .expired
            publish(
                silence, action, by: silence.annotations[SilenceAnnotation.copyOf] == nil ? actor : .server)
        }
        overridesDidChange()
        handovers.announce(change, tables.settings, at: now)
    }
}
