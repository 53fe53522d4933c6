internal import AMText

/// What the engine does when incidents begin and end.
extension Alertmanager {
    /// The stage that makes alerts which have begun anew under a silence count as new, and prepares `noteEnds`.
    mutating func noteNewIncidents(_ flush: inout Flush) -> StageResult {
        amend(flush.entriesBeforeNewStarts(tables))
        flush.notePostdatedEntries(tables)
        return .pass
    }

    /// Notes which incidents a flush has seen end, also if they have begun anew since: an attempt of this node or
    /// of a peer may have reached the receiver without an answer.
    mutating func noteEnds(seenBy flush: Flush) {
        let positions = flush.seenEnds
        guard !positions.isEmpty else { return }
        amend(flush.entries(afterEndOf: positions, tables, at: now))
        let unmuted = Set(flush.remaining)
        for i in positions {
            owedEnds.noteRelease(of: flush.snapshot[i].slot, wasMuted: !unmuted.contains(i))
        }
    }

    /// Notes the ends in a restored group whose flush was under way, or came due during the stop.
    mutating func noteEnds(inRestored at: UInt32) {
        guard tables.groups[at].dueAt <= max(now.steady, options.dispatchAt) else { return }
        let ended = tables.groups[at].alerts.filter { tables.isResolved($0, at: now.wall) }
        guard !ended.isEmpty else { return }
        let (hashes, route) = (Set(ended.map(tables.hash)), tables.route(of: at))
        let entries = tables.logEntries(of: tables.key(of: at), route).filter { tables.countsEnds($0, route) }
        amend(entries.compactMap { $0.withoutFiring(hashes.contains) })
    }

    /// A node that joins empty gets each log entry from several peers, of which only some may have noted an end
    /// in it. An Alertmanager never does.
    mutating func takeEnds(notedIn copy: LogEntry) {
        guard tables.hearing.latest.begin.isZero, cluster?.isHoldingNotifications == true,
            let known = tables.notificationLog[copy.key], known.timestamp == copy.timestamp,
            let amended = known.withoutFiring(Set(copy.publishedOpen).contains)
        else { return }
        amend([amended])
    }

    /// Call after all alerts are restored. The journal does not say which ends were muted, so those count that were
    /// muted at the stop, or so shortly before it that no sender may have repeated them since.
    mutating func restoreMutedEnds() {
        let stop = tables.hearing.latest.begin
        let moments = [stop, stop - options.limits.senderGrace]
        for slot in 0..<UInt32(tables.alerts.slots.count)
        where tables.alerts.slots[Int(slot)]?.times.isResolved(at: stop) == true {
            let end = tables.alerts[slot].times.endsAt
            owedEnds.noteRelease(
                of: slot, wasMuted: moments.contains { tables.isMuted(slot, at: max($0, end)) })
        }
    }

    /// Those of the resolved alerts that have waited for their notification for the whole retention.
    mutating func abandonedEnds(among ended: Set<UInt32>, of flush: Flush) -> Set<UInt32> {
        let oldest = now.wall - options.retention
        let overdue = ended.filter {
            max(tables.alerts[$0].times.endsAt, tables.alerts[$0].times.updatedAt) <= oldest
        }
        if !overdue.isEmpty, let failure = flush.failure {
            let fields = [
                LogField("aggrGroup", flush.groupKey), LogField("num_alerts", .int(overdue.count)),
                LogField("err", failure),
            ]
            let message = "Resolved notification is given up after the retention"
            log(LogLine(.warn, message, component: "dispatcher", fields))
        }
        return overdue
    }

    /// Whether the probed alert, which is resolved, must return to its group of a route.
    mutating func owesEnd(of slot: UInt32, on route: Int) -> Bool {
        let entry = tables.routes.entries[route]
        let labels = tables.labels.texts.set(router.withGroupLabels(of: route, probe) { LabelRun($0) })
        let key = GroupKey.text(routeKey: entry.key, labels: labels)
        return owedEnds.isOwed(slot, on: entry, groupKey: key, tables)
    }

    private mutating func amend(_ entries: [LogEntry]) {
        for entry in entries { write(entry, isShared: false) }
    }
}

extension Tables {
    /// Whether a group is past its `group_wait` and has an alert to notify of, and an integration has yet to get
    /// its first notification. A new configuration can cause that, and Alertmanager then notifies at once.
    func lacksFirstNotification(_ at: UInt32, at now: Timestamp) -> Bool {
        let (group, own) = (groups[at], ownRecipient(of: route(of: at), at: now))
        guard group.wasFlushed else { return false }
        let isUntold = own.integrations.contains { integration in
            let id = IntegrationID(integration, of: own)
            let last = group.lastNotifications.first { $0.integration == id }
            return integration.after == .zero && last?.success?.firing ?? 0 == 0
        }
        return isUntold && settings.intervals(muting: route(of: at).route, at: now).isEmpty
            && group.alerts.contains { !isResolved($0, at: now) && !isSuppressed($0, at: now) }
    }

    /// Whether a silence or another alert mutes an alert.
    private func isSuppressed(_ slot: UInt32, at moment: Timestamp) -> Bool {
        silences.slots.muting(of: alerts[slot], at: moment).isSilenced
            || inhibitor(of: slot, at: moment) != nil
    }

    /// Whether a silence, another alert, or a time interval of one of its routes mutes an alert.
    fileprivate func isMuted(_ slot: UInt32, at moment: Timestamp) -> Bool {
        if isSuppressed(slot, at: moment) { return true }
        return routeSets.lists[Int(alerts[slot].routeSet)].contains {
            !settings.intervals(muting: routes.entries[$0].route, at: moment).isEmpty
        }
    }
}
