internal import AMText

/// What a node has seen of a silence that ends itself or repeats. It is kept in memory only.
struct SilenceWatch: Sendable {
    var reviewAt: SteadyTime?
    /// Whether this node knows that one of its alerts fired.
    var hasSeenAlert = false
    /// One of its alerts that fired at the last review. While that alert fires, the others need not be
    /// checked.
    var firingAlert: Fingerprint?
    /// Since when none of its alerts fires, and when this node noticed that.
    var quiet: (since: Timestamp, noticedAt: SteadyTime)?
}

/// How far a node can rely on what it knows of silences and alerts.
struct NodeCondition {
    /// False while the journal cannot write, while peers may have newer silences than this node, and for a
    /// shadow.
    var mayChangeSilences: Bool
    /// Whether the node was recently down or paused, so that senders may not have repeated all their alerts
    /// yet.
    var awaitsSenders: Bool
    /// Whether it knows of no other node, alive or failed.
    var isAlone: Bool
    var hasFailedPeers: Bool
    /// Whether every member has shared its alerts with it for the whole resend window, including those that are
    /// in their resolve grace.
    var hasAlertsOfPeers: Bool
}

/// Acknowledgements and silences end themselves when their alerts are over, and silences repeat.
extension OnCall {
    /// Reviews a new version of a silence at once, if it ends itself or repeats.
    mutating func watch(_ silence: Silence, _ tables: Tables) {
        guard silence.terms.quietPeriod != nil || silence.annotations[SilenceAnnotation.repetition] != nil,
            let number = tables.silences.number(silence.id)
        else { return }
        silenceWatches[number, default: SilenceWatch()].firingAlert = nil
        scheduleReview(silence: number, in: .zero)
    }

    /// Schedules a review of a watched silence within `delay`.
    mutating func scheduleReview(silence number: SilenceNumber, in delay: GoDuration) {
        let due = now.steady + min(delay, limits.maxReviewInterval)
        guard let watch = silenceWatches[number], watch.reviewAt.map({ due < $0 }) ?? true else { return }
        silenceWatches[number]?.reviewAt = due
        actions.append(.reviewSilence(number, at: due))
    }

    /// - Parameter numbers: The new number of each silence, or nil for a removed one.
    mutating func renumberSilenceWatches(_ numbers: SilenceRenumbering) {
        let before = silenceWatches.sorted { $0.key < $1.key }
        silenceWatches = [:]
        for (old, watch) in before {
            guard let number = numbers[old] else { continue }
            silenceWatches[number] = watch
            if number != old, let due = watch.reviewAt { actions.append(.reviewSilence(number, at: due)) }
        }
    }

    mutating func reviewIsDue(silence number: SilenceNumber, _ node: NodeCondition, _ tables: Tables) {
        guard let due = silenceWatches[number]?.reviewAt, due <= now.steady else { return }
        silenceWatches[number]?.reviewAt = nil
        if let delay = review(silence: number, node, tables) {
            scheduleReview(silence: number, in: delay)
        } else {
            silenceWatches[number] = nil
        }
    }

    /// Checks whether a silence must repeat or end itself. It changes the silence at most once, because the
    /// tables show a change only after this call. Another review then follows at once.
    /// - Returns: The time until the next review, or nil if none is needed.
    private mutating func review(silence number: SilenceNumber, _ node: NodeCondition, _ tables: Tables)
        -> GoDuration?
    {
        guard var silence = tables.silences.slots[number] else { return nil }
        if now.wall < silence.startsAt { return silence.startsAt - now.wall }
        guard node.mayChangeSilences else {
            // Keep observing: a resolved alert may be removed meanwhile, and its `endsAt` would be lost.
            if var watch = silenceWatches[number], silence.terms.quietPeriod != nil {
                _ = observe(silence, &watch, tables)
                silenceWatches[number] = watch
            }
            return limits.reviewDelay
        }
        if let days = silence.annotations[SilenceAnnotation.repetition],
            createNextOccurrence(days, from: silence, tables)
        {
            silence.annotations.set(SilenceAnnotation.repetition, to: nil)
            silence.annotations.set(SilenceAnnotation.usualTimes, to: nil)
            actions.append(.amend(silence))
            return .zero
        }
        guard let period = silence.terms.quietPeriod, now.wall < silence.endsAt,
            var watch = silenceWatches[number]
        else { return nil }
        let firesFor = observe(silence, &watch, tables)
        silenceWatches[number] = watch
        if silence.purpose == .mute, silence.annotations[SilenceAnnotation.matched] == nil {
            guard watch.hasSeenAlert else { return max(period, limits.senderCheckInterval) }
            silence.annotations.set(SilenceAnnotation.matched, to: "true")
            actions.append(.amend(silence))
            return .zero
        }
        guard let quiet = watch.quiet else { return max(firesFor, limits.reviewDelay) }
        if now.wall < quiet.since + period { return quiet.since + period - now.wall }
        guard knowsAllAlerts(of: silence, watch, since: quiet.noticedAt, node) else {
            return limits.senderCheckInterval
        }
        actions.append(.expire(silence))
        return nil
    }

    /// Whether a silence that ends itself is counting its waiting time from this alert's `endsAt`. The alert
    /// must then be kept, because after a restart nothing else records that time.
    func countsFromEnd(of alert: Alert, _ tables: Tables) -> Bool {
        alert.silences.contains {
            silenceWatches[$0]?.quiet?.since == alert.times.endsAt
                && tables.silences.slots[taken: $0].purpose == .mute
        }
    }

    /// Updates `watch` from the alerts of a silence. Returns the time until the `endsAt` of one that fires,
    /// or a time that is not positive if none fires.
    private func observe(_ silence: Silence, _ watch: inout SilenceWatch, _ tables: Tables) -> GoDuration {
        func fires(_ slot: AlertSlot) -> Bool { !tables.isResolved(slot, at: now.wall) }
        func counts(_ slot: AlertSlot) -> Bool {
            let times = tables.alerts[slot].times
            return silence.effect(onAlertSince: times.beganAt) != .predates
                && (times.endsAt > silence.startsAt || fires(slot))
        }
        if let slot = watch.firingAlert.flatMap({ tables.alerts.find($0) }), counts(slot), fires(slot) {
            return tables.alerts[slot].times.endsAt - now.wall
        }
        let slots = SilencedSlots.find(silence, tables.labels, tables.alerts).filter(counts)
        let lastEnd = slots.map { tables.alerts[$0].times.endsAt }.max()
        if !slots.isEmpty { watch.hasSeenAlert = true }
        watch.firingAlert = slots.first(where: fires).map { tables.alerts[$0].fingerprint }
        if watch.firingAlert != nil {
            watch.quiet = nil
        } else {
            let since = [watch.quiet?.since, lastEnd].compactMap(\.self).max() ?? now.wall
            watch.quiet = (min(since, now.wall), watch.quiet?.noticedAt ?? now.steady)
        }
        return (lastEnd ?? now.wall) - now.wall
    }

    /// Whether the node can be sure that the silence's alerts are also resolved for all senders and on the
    /// other nodes. If the silence ended while one of them still fired, that alert would be notified.
    private func knowsAllAlerts(
        of silence: Silence, _ watch: SilenceWatch, since: SteadyTime, _ node: NodeCondition
    ) -> Bool {
        let window = limits.resendWindow
        if node.awaitsSenders { return false }
        guard !node.isAlone else {
            // For an acknowledgement, wait until every sender has had time to repeat its alerts: one sender
            // may resolve an alert that another still reports as firing.
            return !silence.isAcknowledgement || now.steady - since >= window
        }
        if silence.isAcknowledgement, node.hasFailedPeers { return false }
        return now.steady - since >= window && (watch.hasSeenAlert || node.hasAlertsOfPeers)
    }

    /// Creates the next occurrence of a silence that has begun, unless it exists.
    /// - Returns: Whether the series continues with that occurrence.
    private mutating func createNextOccurrence(_ days: String, from silence: Silence, _ tables: Tables)
        -> Bool
    {
        var nextID = Repetition.id(after: silence.id)
        // A silence that was expired while it was pending has equal start and end, and that ends the series.
        // A silence whose start is after its end was only stored late, so its series continues.
        guard silence.startsAt != silence.endsAt else {
            // A peer that did not know of the expiry may have created later occurrences. Expire those too.
            while let later = tables.silences[nextID] {
                actions.append(.expire(later))
                nextID = Repetition.id(after: nextID)
            }
            return false
        }
        guard tables.silences.lastChange(nextID) == nil else { return true }
        do throws(SilenceError) {
            let next = try Repetition(days, zones: zones)
                .occurrence(after: silence, now: now.wall, retention: retention)
            actions.append(.create(next))
            return true
        } catch {
            let fields = [LogField("id", silence.id), LogField("err", error.text)]
            actions.append(
                .log(
                    LogLine(
                        .warn, "Failed to create the next occurrence of a repeating silence",
                        component: "silences", fields)))
            return false
        }
    }
}
