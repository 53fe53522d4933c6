internal import AMText

/// Watched groups are also reviewed between their flushes, and flushed at once after an event: a step is due,
/// an acknowledgement begins or ends, a mute ends. Whether anybody is notified is decided in that flush.
extension Alertmanager {
    /// Begins to watch a group, unless it is watched.
    mutating func watch(_ at: UInt32, from stored: GroupWatch = GroupWatch()) {
        guard watches[at] == nil else { return }
        groups[at].keyHash = NotificationLog.hash(key(of: groups[at]))
        watches.insert(stored, at: at, keyHash: groups[at].keyHash)
    }

    /// Gives a new group the watch of the group that it replaces, if there is one.
    mutating func takeOverWatch(_ at: UInt32) {
        guard !watches.handover.isEmpty,
            let former = watches.handover.take(
                for: routes.entries[groups[at].route], labels: labels.texts.set(groups[at].labels))
        else { return }
        watch(at, from: former)
        scheduleReview(at, in: .zero)
    }

    /// Whether the flush of a group must follow the on-call rules.
    func needsWatch(_ at: UInt32) -> Bool {
        if watches[at] != nil || routes.entries[groups[at].route].usesOnCall { return true }
        return hasAcknowledgements
            && groups[at].alerts.contains { slot in
                alerts[slot].silences.contains { silences.slots[Int($0)]?.acknowledgesUpTo != nil }
            }
    }

    /// Has a watched group reviewed after this time at the latest.
    mutating func scheduleReview(_ at: UInt32, in delay: GoDuration) {
        let due = now.steady + min(delay, options.limits.longestReviewPause)
        guard watches[at] != nil, watches.reviewTimes[at].map({ due < $0 }) ?? true else { return }
        watches.reviewTimes[at] = due
        timers.add(.reviewGroup(index: at), at: due)
    }

    /// Reviews all watched groups with a new configuration.
    mutating func reviewAfterReload() {
        watches.configuredAt = now.wall
        for at in 0..<watches.slots.count { scheduleReview(UInt32(at), in: .zero) }
    }

    /// Call when an alert ended or began again.
    mutating func alertChanged(_ slot: UInt32) {
        guard !watches.isEmpty || !silenceWatches.isEmpty else { return }
        for at in alerts[slot].groups { scheduleReview(at, in: options.limits.reviewDelay) }
        for number in alerts[slot].silences {
            scheduleReview(silence: number, in: options.limits.reviewDelay)
        }
    }

    mutating func reviewIsDue(_ at: UInt32) {
        guard var before = watches[at], let due = watches.reviewTimes[at], due <= now.steady else { return }
        watches.reviewTimes[at] = nil
        guard regrouping == nil else { return scheduleReview(at, in: options.limits.slicePause) }
        let hasEvent = review(at, groups[at].flush.flatMap { flushes[$0] }).hasEvent
        // A new group waits for `group_wait`, unless it has taken over a running escalation.
        if hasEvent, groups[at].wasFlushed || watches[at]?.escalation.unacknowledgedSince != nil {
            watches.urgentGroups.insert(at)
            schedule(at, in: .zero)
        }
        before.reviewedAt = now.wall
        if before != watches[at] { writeGroup(at) }
    }

    /// Brings the watch of a group up to date, and schedules its next review.
    /// - Parameter flush: The one that runs or begins, if any.
    mutating func review(_ at: UInt32, _ flush: Flush?) -> (hasEvent: Bool, hasFreeAlerts: Bool) {
        guard var watch = watches[at] else { preconditionFailure("only watched groups are reviewed") }
        let entry = routes.entries[groups[at].route]
        let survey = survey(at, entry.route)
        let isUnmuted = noteMutes(&watch, survey, entry.route)
        var nextFailure: [Timestamp] = []
        if entry.route.escalation.isEmpty {
            watch.escalation = Escalation()
        } else {
            let review = escalationReview(at, watch, survey, flush)
            review.update(&watch.escalation)
            if entry.route.hasFallback, let next = review.nextFailure { nextFailure = [next] }
        }
        let steps = watch.escalation.running(entry.route.escalation).map(\.dueAt)
        let latest = (steps.filter { $0 <= now.wall } + survey.freeAlerts.map(\.marks.freedAt)).max() ?? .zero
        // An acknowledgement also stops the attempts of a running flush.
        let heedsAcknowledgements =
            groups[at].flush != nil
            || entry.recipients.contains { $0.integrations.contains(where: \.notifyAcknowledged) }
        let hasEvent = max(latest, heedsAcknowledgements ? survey.acknowledgedAt : .zero) > watch.handledUpTo
        watch.handledUpTo = min(max(watch.handledUpTo, latest, survey.acknowledgedAt), now.wall)
        watch.reviewedAt = now.wall
        watches[at] = watch
        if let next = (steps + nextFailure + survey.changeTimes).filter({ $0 > now.wall }).min() {
            scheduleReview(at, in: next - now.wall)
        }
        if !watch.inhibitedAlerts.isEmpty { scheduleReview(at, in: options.limits.inhibitionReview) }
        return (hasEvent || isUnmuted, !survey.freeAlerts.isEmpty)
    }

    /// Follows the mutes whose end leaves no record. Returns: whether one has ended for an alert that fires.
    private func noteMutes(_ watch: inout GroupWatch, _ survey: GroupSurvey, _ route: Route) -> Bool {
        let wereInhibited = Set(watch.inhibitedAlerts)
        let isUnmuted =
            route.notifyWhenUnmuted
            && survey.freeAlerts.contains {
                watch.wasInMuteTime || wereInhibited.contains(alerts[$0.slot].fingerprint.rawValue)
            }
        watch.unmutedAt = min(isUnmuted ? watch.reviewedAt : watch.unmutedAt, now.wall)
        watch.wasInMuteTime = route.notifyWhenUnmuted && survey.isInMuteTime
        watch.inhibitedAlerts = route.notifyWhenUnmuted ? survey.inhibitedAlerts : []
        return isUnmuted
    }

    /// Completes a new log entry, of this node or of a peer, with the alerts that stay open although it does
    /// not name them. Limit: no others than its watched groups hold.
    func carryOpenAlerts(into entry: inout LogEntry) {
        let watched = watches.groups(withKey: entry.key.groupKey)
        guard !watched.isEmpty, let previous = notificationLog[entry.key] else { return }
        let unnamed = Set(previous.openAlerts).subtracting(entry.firing).subtracting(entry.resolved)
        guard !unnamed.isEmpty else { return }
        entry.stillOpen = unnamed.intersection(watched.flatMap { groups[$0].alerts.map(hash) }).sorted()
    }

    /// The notification log for other nodes. They take no expired entry, but a group may be acknowledged for
    /// longer than its entries live, and then its end is still owed.
    func entriesForPeers() -> [LogEntry] {
        var entries = notificationLog.stored
        guard !watches.isEmpty else { return entries }
        let soonest = now.wall + options.limits.owedEntryLife
        for i in entries.indices where entries[i].expiresAt < soonest && !entries[i].firing.isEmpty {
            if !watches.groups(withKey: entries[i].key.groupKey).isEmpty { entries[i].expiresAt = soonest }
        }
        return entries
    }
}
