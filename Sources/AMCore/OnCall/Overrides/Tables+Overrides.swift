internal import AMText

extension Tables {
    /// Updates the on-call receivers, the steps and the recipients of routes from the silences that are
    /// overrides.
    /// - Returns: The names of the on-call receivers, and of the people in steps, whose overrides have changed.
    mutating func applyOverrides() -> Set<ByteKey> {
        let before: Settings = settings
        settings.apply(silences.overrides)
        let names: [String] = (settings.schedules + settings.absencesFromSteps + before.absencesFromSteps)
            .map(\.name)
        let changed: [(name: String, old: Schedule?, new: Schedule?)] = names.compactMap { name in
            let (old, new) = (before.schedule(ofStepTo: name), settings.schedule(ofStepTo: name))
            return old?.overrides == new?.overrides ? nil : (name, old, new)
        }
        if changed.contains(where: { $0.old?.participantsAndStandIns != $0.new?.participantsAndStandIns }) {
            routes = RouteTable(settings)
        }
        return Set(changed.map { ByteKey($0.name) })
    }
}

extension SilenceTable {
    var overrides: [Override] { slots.indices.compactMap { slots[$0].flatMap(Override.init) } }

    /// Restores what an override has lost in an edit on a peer. A client that does not support annotations
    /// drops them, and the silence would no longer be an override. Clients also truncate the start, which would
    /// move a past handover and page again. Every node that knew the override makes the same repair, so a node
    /// that has lost its journal gets the repaired version from its peers.
    /// - Parameter before: The version before the peer's edit.
    /// - Returns: The repaired silence, or nil if it has lost nothing.
    func repairingEdit(of before: Silence) -> Silence? {
        guard before.isOverride, var silence = self[before.id], silence.matcherSets == before.matcherSets
        else { return nil }
        let lacksAnnotations = silence.annotations[SilenceAnnotation.override] == nil
        for name in [SilenceAnnotation.override, SilenceAnnotation.copyOf, SilenceAnnotation.swap]
        where lacksAnnotations {
            silence.annotations.set(name, to: before.annotations[name])
        }
        // A repair only moves the start forward, so two nodes cannot undo each other's repairs forever.
        let isTruncated =
            silence.startsAt < before.startsAt && silence.startsAt.seconds == before.startsAt.seconds
            && before.startsAt <= silence.updatedAt
        if isTruncated { silence.startsAt = before.startsAt }
        return lacksAnnotations || isTruncated ? silence : nil
    }

    /// Returns the copies of an override whose times a peer has changed, adjusted to the new times.
    /// Alertmanager changes only the original. The copies keep their `updatedAt`.
    func copiesFollowingEdit(of before: Silence) -> [Silence] {
        guard let edited = self[before.id],
            edited.endsAt != before.endsAt || edited.startsAt > before.startsAt
        else { return [] }
        return overrides.filter { $0.copyOf == before.id && $0.endsAt == before.endsAt }.compactMap { known in
            // A copy with the time of the edit was written by that edit, and has arrived first.
            // Scene: `the copies of a postponed start stay as the peer wrote them if they arrive first`
            // A later copy with the old end was made by a node that did not know the edit.
            // Scene: `a takeover that has ended does not return as a copy that was made during a partition`
            guard let changedAt = lastChange(known.id), changedAt != edited.updatedAt else { return nil }
            var copy = edited.overrideCopy(id: known.id, from: max(known.startsAt, edited.startsAt))
            copy.updatedAt = changedAt
            return copy
        }
    }
}
