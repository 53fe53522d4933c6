internal import AMText

/// Records in the log entries what Alertmanager would have sent at a flush, and `Withholding` has held back.
extension Flush {
    /// Call when the flush is over or is replaced.
    /// - Returns: The entries that change.
    func withholdExpiries(_ tables: Tables) -> [LogEntry] {
        guard !awaitsCluster, findsWithheld || hasExpiredAlert else { return [] }
        // The route for the other hours may share the entries of its steps.
        // Scene: `a muted route does not make the other route's step page for a return`
        guard tables.settings.intervals(muting: tables.route(of: group).route, at: startedAt.wall).isEmpty
        else { return [] }
        return tables.logEntries(of: groupKey, tables.route(of: group)).compactMap { entry in
            // A later entry may list alerts that this flush lacks.
            let isOlder = entry.timestamp <= startedAt.wall || postdatedEntries[entry.key] == entry.timestamp
            guard isOlder, entry.isIncidentOpen, isFor(entry.key.integrationID) else { return nil }
            var next = entry
            next.withheld = withheld(after: entry, tables)
            return next == entry ? nil : next
        }
    }

    /// The slots of the alerts whose resolution is withheld. They must stay in the group.
    func withheldSlots(_ tables: Tables) -> [AlertSlot] {
        guard findsWithheld || hasExpiredAlert else { return [] }
        let hashes = Set(
            tables.logEntries(of: groupKey, tables.route(of: group)).flatMap(\.withheld.resolved))
        return snapshot.filter { hashes.contains($0.hash) }.map(\.slot)
    }

    var hasExpiredAlert: Bool { snapshot.contains { $0.expiredAt != nil } }

    private func withheld(after entry: LogEntry, _ tables: Tables) -> Withheld {
        let (knowledge, id) = (ReceiverKnowledge(entry), entry.key.integrationID)
        let sendsResolved =
            tables.route(of: group).recipient(named: id.receiver).integration(id)?.sendResolved == true
        let delivery = deliveries.first { $0.id == id }
        let (isDone, isFormer) = (delivery?.state ?? .done == .done, delivery?.role == .former)
        var (unmuted, muted) = ([FlushAlert](), [FlushAlert]())
        let kept = Set(remaining)
        for (i, alert) in snapshot.enumerated() {
            if kept.contains(i) { unmuted.append(alert) } else { muted.append(alert) }
        }

        var state = knowledge.withheld
        let expired = unmuted.filter {
            $0.expiredAt != nil && !state.resolved.contains($0.hash)
                && (knowledge.lists($0.hash)
                    || !isFormer
                        && knowledge.isFresh(
                            expiryAt: $0.expiredAt, seenUpTo: tables.groups[group].expiriesSeenAt))
        }
        state.dropped.formUnion(
            muted.filter { $0.expiredAt != nil && !state.resolved.contains($0.hash) }.map(\.hash))
        // A return cancels its resolution, unless the delivery has yet to send news, which goes after that resolution.
        let back = unmuted.filter { isDone && $0.life == .firing && state.resolved.contains($0.hash) }
        // A failure after the grace is no return. If it is acknowledged at once, the resolution waits for its page.
        // Scene: `an acknowledged failure after the grace does not join the old incident`
        state.dropped.formUnion(back.filter { $0.times.beganAt >= state.until }.map(\.hash))
        let returned = back.filter { !state.dropped.contains($0.hash) }
        state.resolved = state.resolved.union(expired.map(\.hash)).subtracting(returned.map(\.hash))

        if !expired.isEmpty || !returned.isEmpty {
            // Alertmanager's entry would now list only the unmuted alerts that fire. An alert that the group lacks
            // has ended long ago if the integration lacks `send_resolved`, and may otherwise be known to a peer.
            // Scene: `a silenced alert pages when its silence ends after a withheld resolution`
            let firing = Set(unmuted.lazy.filter { !$0.isResolved && $0.expiredAt == nil }.map(\.hash))
            // A former receiver goes on waiting for its muted alerts.
            let known = isFormer ? [] : sendsResolved ? snapshot.map(\.hash) : entry.firing
            state.dropped.formUnion(known.filter { !firing.contains($0) && !state.resolved.contains($0) })
            // It would list an acknowledged alert too, even if the receiver has not heard of that one.
            state.closesIncident =
                (isFormer || firing.isEmpty)
                && entry.firing.allSatisfy {
                    state.resolved.contains($0) || state.dropped.contains($0)
                }
        }
        // An attempt without a response may have reached the receiver.
        // Scene: `an alert pages when it returns after its resolution had no response`
        if !isDone, delivery?.isDelivering == true || delivery?.attempts ?? 0 > 0 {
            state.dropped.formUnion(state.resolved)
        }

        // Keep a resolution while its grace runs, or while a mute or a failure keeps it from being sent. Keep that of
        // a muted alert that is back, or of one that the receiver never got, only if it closes the incident.
        let mayWait =
            sendsResolved
            && (!isDone || keepsResolvedAlerts || unmuted.isEmpty || muted.contains { !$0.isResolved })
        let waiting = snapshot.filter { alert in
            guard state.resolved.contains(alert.hash), !alert.isResolved || mayWait else { return false }
            let isBack = alert.life == .firing && isDone
            return state.closesIncident || !isBack && knowledge[alert.hash].isOpen
        }
        state.dropped.formUnion(state.resolved.subtracting(waiting.map(\.hash)))
        state.dropped.formIntersection(entry.firing)
        state.resolved = Set(waiting.map(\.hash))
        let deadlines = waiting.filter { $0.expiredAt != nil }.compactMap {
            tables.gapTracker.confirmationDeadline(of: $0.times)
        }
        state.until = deadlines.min() ?? state.until
        return state
    }
}
