internal import AMText

/// After a restart or a reload, every group's timer starts as if the group were new. Alertmanager recreates
/// its groups then, and so flushes them after at most `group_wait`. If the old timer simply continued, a page
/// could come a whole `group_interval` later than with Alertmanager.
extension Alertmanager {
    /// The *first wait*: the time from the creation of a group to its first flush. It is `group_wait`, or
    /// zero if the alert began longer ago than that. A manual page does not wait, because nothing joins it.
    func firstWait(of group: GroupIndex, forAlertSince startsAt: Timestamp) -> GoDuration {
        if tables.labels.texts.isManualPage(tables.groups[group].labels) { return .zero }
        let wait = tables.routes.entries[tables.groups[group].route].route.groupWait
        return startsAt + wait < now.wall ? .zero : wait
    }

    /// Call when a reload has put all alerts into their groups.
    mutating func restartTimersAfterReload() {
        for group in tables.groups.slots.indices {
            guard let state = tables.groups.slots[group] else { continue }
            // If a notification is in flight or has failed, the group has already waited, so flush it at
            // once.
            var wait = state.isFlushing || state.hasFailed ? .zero : tables.route(of: group).route.groupWait
            for slot in state.alerts where wait > .zero {
                wait = firstWait(of: group, forAlertSince: tables.alerts[slot].times.startsAt)
            }
            restartTimer(of: group, in: wait)
        }
    }

    /// Call when an alert joins a group, or a sender posts it to this node. After a restart, a group's timer
    /// starts again when the first of its alerts is posted. Startup would be too early: Prometheus may have
    /// restarted too, and then posts nothing for minutes.
    /// - Parameter startsAt: The start as posted. The stored alert may have an earlier one from before the
    ///   restart, which Alertmanager would have forgotten.
    mutating func restartTimerAtFirstPost(of slot: AlertSlot, startsAt: Timestamp, in group: GroupIndex) {
        guard tables.groups[group].awaitsFirstPost, tables.isConfirmedSinceStartup(slot, at: now.wall) else {
            return
        }
        tables.groups[group].awaitsFirstPost = false
        // The minimum wait lets the other alerts of the same rule evaluation arrive.
        let wait = max(firstWait(of: group, forAlertSince: startsAt), options.limits.reviewDelay)
        restartTimer(of: group, in: wait)
        if tables.groups[group].expiriesSeenAt != .zero {
            // Flush early for the withheld resolution alone (`Flush.awaitsGroupWait`). On a later node, that flush
            // would outlast the wait, and delay the page.
            // Scene: `a withheld resolution goes before the page of a new alert, which keeps its time`
            var lead = wait - options.limits.withheldLead
            // If a time interval mutes the route by then, a flush that is due sooner is the last one, and keeps its time.
            // Scene: `a new alert just before the day does not keep the night's incident open`
            // Otherwise a sooner resolution would only lengthen the backoff that the page inherits in an outage.
            // Scene: `a flush that is due during group_wait does not bring the resolution forward`
            if !tables.settings.intervals(muting: tables.route(of: group).route, at: now.wall + lead).isEmpty
            {
                lead = min(lead, tables.groups[group].dueAt - now.steady)
            }
            let early = max(lead, options.limits.reviewDelay)
            schedule(group, in: positionWait == .zero ? early : wait)
        }
        writeGroup(group)
    }

    /// Call when a flush has ended. If the group has only alerts that are resolved, unconfirmed or not posted
    /// since startup, the next post restarts its timer. Alertmanager would have no such group now, and would
    /// give the next alert `group_wait`.
    mutating func awaitFirstPostIfDrained(_ group: GroupIndex) {
        for slot in tables.groups[group].alerts
        where tables.isConfirmedSinceStartup(slot, at: now.wall) && !tables.isResolved(slot, at: now.wall) {
            return
        }
        tables.groups[group].awaitsFirstPost = true
    }

    /// The time from a flush that begins now to the next one.
    func timeToNextFlush(of group: GroupIndex, late: GoDuration) -> GoDuration {
        let interval = max(.zero, tables.route(of: group).route.groupInterval - late)
        let firstWaitEnd = tables.groups[group].firstWaitEnd
        return now.steady < firstWaitEnd ? min(interval, firstWaitEnd - now.steady) : interval
    }

    /// If the first wait of a restarted timer has ended while an earlier flush is still running, returns the
    /// time after which the caller replaces that flush. It may be retrying a broken integration, and must not
    /// delay a new alert for the other integrations.
    func replacementTime(ofFlushIn group: GroupIndex) -> SteadyTime? {
        let end = tables.groups[group].firstWaitEnd
        guard let flush = tables.flush(of: group), !flush.awaitsCluster,
            flush.startedAt.steady < end, end <= now.steady
        else { return nil }
        // Do not replace a flush that still waits for the nodes with a lower cluster position. The new alert
        // would skip that wait. The flush keeps its wait if one of those nodes leaves.
        // Scene: `an alert that ends the first wait still waits for the nodes before this one`
        return flush.startedAt.steady + max(flush.positionWait, positionWait)
    }

    /// Flushes the group after `wait`. A flush that is due sooner still happens too.
    private mutating func restartTimer(of group: GroupIndex, in wait: GoDuration) {
        tables.groups[group].firstWaitEnd = now.steady + wait
        if tables.groups[group].dueAt > now.steady + wait || tables.groups[group].isOverdue {
            schedule(group, in: wait)
        }
    }
}

extension Tables {
    /// Whether a group is past its `group_wait` and has an alert to report, but an integration has not had
    /// its first notification. A restart with a new configuration can cause that. The group is then flushed
    /// without waiting for an update, because some senders post only once.
    func lacksFirstNotification(_ index: GroupIndex, at now: Timestamp) -> Bool {
        let (group, own) = (groups[index], ownRecipient(of: route(of: index), at: now))
        guard group.wasFlushed else { return false }
        let lacksNotification = own.integrations.contains { integration in
            let id = IntegrationID(integration, of: own)
            let last = group.lastNotifications.first { $0.integration == id }
            // An integration with an `after` delay is notified only later, if nobody acknowledges, so skip
            // it.
            return integration.after == .zero && last?.success?.firing ?? 0 == 0
        }
        return lacksNotification && settings.intervals(muting: route(of: index).route, at: now).isEmpty
            && group.alerts.contains { !isResolved($0, at: now) && !isSuppressed($0, at: now) }
    }

    /// Whether Alertmanager, which stores no alerts, would have this alert in its groups: it was posted since
    /// startup, and is not unconfirmed.
    func isConfirmedSinceStartup(_ slot: AlertSlot, at now: Timestamp) -> Bool {
        gapTracker.startedAt <= alerts[slot].times.updatedAt && life(of: slot, at: now) != .unconfirmed
    }
}

extension GapTracker {
    /// Whether this post of a stored alert may be the first one that its group has been waiting for
    /// (`restartTimerAtFirstPost`). This quick check saves reading the groups for most posts.
    ///
    /// Just after a gap, it is true for every firing post. A peer may already have shared the alert, so the
    /// stored times do not show whether this post is the first.
    func mayBeFirstPost(_ times: AlertTimes, after old: AlertTimes, at now: Timestamp) -> Bool {
        guard old.updatedAt > resumedAt else { return true }
        return !times.isResolved(at: now) && (old.isResolved(at: now) || awaitsSenders(at: now))
    }
}
