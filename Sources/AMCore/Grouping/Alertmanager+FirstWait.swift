internal import AMText

/// After a start or a reload, the timer of every group begins as that of a new group. Alertmanager makes its groups
/// anew then, so a timer that simply went on could page a whole `group_interval` later than it does.
extension Alertmanager {
    /// How long a new group waits. An alert that is older than `group_wait` has already waited, at its client.
    func firstWait(of group: GroupIndex, forAlertSince startsAt: Timestamp) -> GoDuration {
        let wait = tables.routes.entries[tables.groups[group].route].route.groupWait
        return startsAt + wait < now.wall ? .zero : wait
    }

    /// Call when a reload has put all alerts into their groups.
    mutating func restartTimersAfterReload() {
        for group in tables.groups.slots.indices {
            guard let state = tables.groups.slots[group] else { continue }
            // A notification that is under way or has failed has had its wait.
            var wait = state.flush != nil || state.hasFailed ? .zero : tables.route(of: group).route.groupWait
            for slot in state.alerts where wait > .zero {
                wait = firstWait(of: group, forAlertSince: tables.alerts[slot].times.startsAt)
            }
            restartTimer(of: group, in: wait)
        }
    }

    /// Call when an alert joins a group, or a sender posts it to this node. After a start the timer counts from the
    /// group's first post, because a Prometheus that has restarted too is silent for minutes.
    /// - Parameter startsAt: As posted. Alertmanager has forgotten the earlier start that merging keeps here.
    mutating func restartTimerAtFirstPost(of slot: AlertSlot, startsAt: Timestamp, in group: GroupIndex) {
        guard tables.groups[group].awaitsFirstPost, tables.isKnownWithoutJournal(slot, at: now.wall) else {
            return
        }
        tables.groups[group].awaitsFirstPost = false
        // The other alerts of the sender's evaluation arrive meanwhile.
        restartTimer(
            of: group, in: max(firstWait(of: group, forAlertSince: startsAt), options.limits.reviewDelay))
        writeGroup(group)
    }

    /// Call when a flush has ended. If only restored, unconfirmed or resolved alerts are left, Alertmanager has no
    /// such group now, and would give the next alert `group_wait`.
    mutating func awaitFirstPostIfDrained(_ group: GroupIndex) {
        for slot in tables.groups[group].alerts
        where tables.isKnownWithoutJournal(slot, at: now.wall) && !tables.isResolved(slot, at: now.wall) {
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

    /// Whether the first wait has ended while an earlier flush still runs. That may be retrying a restored
    /// notification to a broken integration, which must not keep a new alert from the others.
    func flushOutlastsFirstWait(of group: GroupIndex) -> Bool {
        guard let flush = tables.flush(of: group), !flush.awaitsCluster else { return false }
        // A flush that waits for the nodes before this one is not replaced, or the new alert would skip that wait.
        // Scene: `an alert that ends the first wait still waits for the nodes before this one`
        guard flush.startedAt.steady + positionWait < now.steady else { return false }
        let end = tables.groups[group].firstWaitEnd
        return flush.startedAt.steady < end && end <= now.steady
    }

    /// A flush that is due sooner takes place as well.
    private mutating func restartTimer(of group: GroupIndex, in wait: GoDuration) {
        tables.groups[group].firstWaitEnd = now.steady + wait
        if tables.groups[group].dueAt > now.steady + wait || tables.groups[group].isOverdue {
            schedule(group, in: wait)
        }
    }
}

extension Tables {
    /// Whether a group is past its `group_wait` and has an alert to notify of, and an integration has yet to get
    /// its first notification. A start with a new configuration can cause that. It is then flushed without
    /// waiting for a post, because some senders post only once.
    func lacksFirstNotification(_ index: GroupIndex, at now: Timestamp) -> Bool {
        let (group, own) = (groups[index], ownRecipient(of: route(of: index), at: now))
        guard group.wasFlushed else { return false }
        let isUntold = own.integrations.contains { integration in
            let id = IntegrationID(integration, of: own)
            let last = group.lastNotifications.first { $0.integration == id }
            return integration.after == .zero && last?.success?.firing ?? 0 == 0
        }
        return isUntold && settings.intervals(muting: route(of: index).route, at: now).isEmpty
            && group.alerts.contains { !isResolved($0, at: now) && !isSuppressed($0, at: now) }
    }

    /// Whether an Alertmanager in the place of this node would have an alert in its groups: it was posted since the
    /// start, and is not unconfirmed.
    func isKnownWithoutJournal(_ slot: AlertSlot, at now: Timestamp) -> Bool {
        hearing.startedAt <= alerts.times(of: slot).updatedAt && life(of: slot, at: now) != .unconfirmed
    }
}

extension Hearing {
    /// Whether a post of a stored alert can be the first post of one of its groups. Most posts cannot, and so need
    /// not read their groups. During the grace period, a peer's copy may have updated the times before the post.
    func mayBeFirstPost(_ times: AlertTimes, after old: AlertTimes, at now: Timestamp) -> Bool {
        guard old.updatedAt > resumedAt else { return true }
        return !times.isResolved(at: now) && (old.isResolved(at: now) || awaitsSenders(at: now))
    }
}
