internal import AMText

/// A *review* checks a watched group between its flushes. If there was an *event*, it flushes the group at
/// once, and that flush decides whether anybody is notified. The events are:
/// - An escalation step is due, or an integration that its `after` setting has delayed.
/// - An acknowledgement begins or ends, or a mute ends.
/// - There is a handover, by a rotation or by an override.
extension OnCall {
    /// Begins to watch a group, unless it is watched.
    mutating func watch(_ group: GroupIndex, from stored: GroupWatch = GroupWatch(), _ tables: Tables) {
        guard watches[group] == nil else { return }
        watches.insert(stored, for: group, keyHash: TextHash.of(tables.key(of: group)))
    }

    mutating func resumeWatch(_ stored: GroupWatch, of group: GroupIndex, _ tables: Tables) {
        watch(group, from: stored, tables)
        scheduleReview(group, in: .zero)
    }

    /// Gives a new group the watch of the group that it replaces, if there is one.
    mutating func takeOverWatch(_ group: GroupIndex, _ tables: Tables) {
        guard !watches.handover.isEmpty,
            let former = watches.handover.removeWatch(
                for: tables.route(of: group), labels: tables.groupLabels(of: group))
        else { return }
        resumeWatch(former, of: group, tables)
    }

    /// Schedules a review of a watched group within `delay`.
    mutating func scheduleReview(_ group: GroupIndex, in delay: GoDuration) {
        let due = now.steady + min(delay, limits.maxReviewInterval)
        guard watches[group] != nil, watches.reviewTimes[group].map({ due < $0 }) ?? true else { return }
        watches.reviewTimes[group] = due
        actions.append(.reviewGroup(group, at: due))
    }

    /// Reviews all watched groups with a new configuration.
    mutating func reviewAfterReload() {
        watches.configuredAt = now.wall
        for group in watches.slots.indices { scheduleReview(group, in: .zero) }
    }

    mutating func reviewIsDue(_ group: GroupIndex, isRegrouping: Bool, _ tables: Tables) {
        guard var before = watches[group], let due = watches.reviewTimes[group], due <= now.steady else {
            return
        }
        watches.reviewTimes[group] = nil
        guard !isRegrouping else { return scheduleReview(group, in: limits.slicePause) }
        let hasEvent = review(group, nil, tables).hasEvent
        // A new group waits for `group_wait`, unless it has taken over a running escalation.
        if hasEvent, tables.groups[group].wasFlushed || watches[group]?.escalation.unacknowledgedSince != nil
        {
            watches.urgentGroups.insert(group)
            actions.append(.flush(group))
        } else if tables.groups[group].isFlushing,
            before.handledUpTo < watches[group]?.handledUpTo ?? .zero
        {
            // The review found a change that needs no new flush, such as an acknowledgement. Decide the
            // running flush again, so that it stops retrying.
            actions.append(.renewFlush(group))
        }
        before.reviewedAt = now.wall
        if before != watches[group] { actions.append(.writeGroup(group)) }
    }

    /// Brings the watch of a group up to date, and schedules its next review.
    /// - Parameter flush: The flush that is starting, if any.
    mutating func review(_ group: GroupIndex, _ flush: Flush?, _ tables: Tables) -> (
        hasEvent: Bool, hasFreeAlerts: Bool
    ) {
        guard var watch = watches[group] else { preconditionFailure("only watched groups are reviewed") }
        let entry = tables.route(of: group)
        let survey = GroupSurvey(of: group, tables, at: now.wall)
        let isUnmuted = updateMutes(&watch, survey, entry.route, tables)
        var nextFailure: [Timestamp] = []
        if !entry.tracksUnacknowledgedTime {
            watch.escalation = Escalation()
        } else {
            let review = escalationReview(group, watch, survey, flush, tables)
            updateEscalation(&watch, of: group, by: review, tables)
            applyFinalStatuses(&watch.escalation, of: group, tables)
            copyAdvancesFromLog(&watch, of: group, tables)
            if entry.escalatesOnFailure, let next = review.nextFailure { nextFailure = [next] }
        }
        let heedsAcknowledgements = entry.recipients.contains {
            $0.integrations.contains(where: \.notifyAcknowledged)
        }
        // Escalating an acknowledged alert ends its acknowledgement, and integrations with
        // `notify_acknowledged` are notified of that. The requested step may take `advanceDelay` to reach
        // this node, so that notification waits as long.
        let lifted = survey.freeAlerts.filter { heedsAcknowledgements && $0.marks.isEscalated }
        let delayed: [DelayedIntegration] = watch.escalation
            .pagedReceivers(on: entry, tables.settings, at: now.wall).flatMap(\.delayed)
        let steps =
            watch.escalation.running(of: entry.route, tables.settings).map(\.dueAt)
            + lifted.map { $0.marks.escalatedAt + limits.advanceDelay }
            + handoverTimes(watch, entry.route, tables.settings) + delayed.map(\.dueAt)
        let silenced = entry.notifiesSilenced ? [survey.silencedAt] : []
        let freed = survey.freeAlerts.map { _, marks in
            marks.isEscalated && marks.escalatedAckEndsAt <= now.wall
                ? marks.escalatedAckEndsAt : marks.muteEndedAt
        }
        let latest = (steps.filter { $0 <= now.wall } + silenced + freed).max() ?? .zero
        let hasEvent = max(latest, heedsAcknowledgements ? survey.acknowledgedAt : .zero) > watch.handledUpTo
        watch.handledUpTo = min(max(watch.handledUpTo, latest, survey.acknowledgedAt), now.wall)
        watch.reviewedAt = now.wall
        watches[group] = watch
        if let next = (steps + nextFailure + survey.changeTimes).filter({ $0 > now.wall }).min() {
            scheduleReview(group, in: next - now.wall)
        }
        if !watch.inhibitedAlerts.isEmpty { scheduleReview(group, in: limits.inhibitionReview) }
        return (hasEvent || isUnmuted, !survey.freeAlerts.isEmpty)
    }

    /// For each schedule that a group pages, as the route's receiver or in a step that is due, returns the last
    /// handover that no review has handled, and the next time at which there may be one.
    private func handoverTimes(_ watch: GroupWatch, _ route: Route, _ settings: Settings) -> [Timestamp] {
        let due: [Schedule?] = watch.escalation.running(of: route, settings).filter { $0.dueAt <= now.wall }
            .map(\.schedule)
        let since: Timestamp = max(watch.handledUpTo, now.wall - Schedule.horizon)
        return ([settings.schedule(named: route.receiver)] + due).compactMap(\.self).flatMap {
            [$0.lastHandover(after: since, until: now.wall), $0.boundary(after: now.wall)].compactMap(\.self)
        }
    }

    /// Records in the watch which inhibitions and time intervals mute the group, if its route has
    /// `pagesWhenUnmuted`. Unlike silences, they leave no record of their end, so it is detected by comparing
    /// two reviews.
    /// - Returns: Whether such a mute has ended for a firing alert.
    private func updateMutes(
        _ watch: inout GroupWatch, _ survey: GroupSurvey, _ route: Route, _ tables: Tables
    )
        -> Bool
    {
        let wereInhibited = Set(watch.inhibitedAlerts)
        let isUnmuted =
            route.pagesWhenUnmuted
            && survey.freeAlerts.contains {
                watch.wasInMuteTime || wereInhibited.contains(tables.alerts[$0.slot].fingerprint.rawValue)
            }
        watch.unmutedAt = min(isUnmuted ? watch.reviewedAt : watch.unmutedAt, now.wall)
        watch.wasInMuteTime = route.pagesWhenUnmuted && survey.isInMuteTime
        watch.inhibitedAlerts = route.pagesWhenUnmuted ? survey.inhibitedAlerts : []
        return isUnmuted
    }
}
