internal import AMText

/// What a node has seen of a silence that ends itself or returns. Shape: in memory only.
struct SilenceWatch: Sendable {
    var reviewAt: SteadyTime?
    /// Whether this node knows that one of its alerts fired.
    var hasSeenAlert = false
    /// One of its alerts that fired at the last review. While it does, the others need no look.
    var firingAlert: Fingerprint?
    /// Since when none of its alerts fires, and when this node noticed that.
    var quiet: (since: Timestamp, noticedAt: SteadyTime)?
}

/// Acknowledgements and silences end themselves when their alerts are over, and silences return.
extension Alertmanager {
    /// Call when a silence was created, changed, merged or restored.
    mutating func silenceChanged(_ silence: Silence) {
        let isAcknowledgement = silence.acknowledgesUpTo != nil
        if isAcknowledgement { hasAcknowledgements = true }
        if isAcknowledgement || !watches.isEmpty {
            for slot in SilencedSlots.find(silence, labels, alerts) {
                for at in alerts[slot].groups {
                    if isAcknowledgement { watch(at) }
                    scheduleReview(at, in: .zero)
                }
            }
        }
        guard silence.terms.quietPeriod != nil || silence.annotations[SilenceAnnotation.repetition] != nil,
            let number = silences.number(silence.id)
        else { return }
        silenceWatches[number, default: SilenceWatch()].firingAlert = nil
        scheduleReview(silence: number, in: .zero)
    }

    /// Has a watched silence reviewed after this time at the latest.
    mutating func scheduleReview(silence number: UInt32, in delay: GoDuration) {
        let due = now.steady + min(delay, options.limits.longestReviewPause)
        guard let watch = silenceWatches[number], watch.reviewAt.map({ due < $0 }) ?? true else { return }
        silenceWatches[number]?.reviewAt = due
        timers.add(.reviewSilence(number: number), at: due)
    }

    /// - Parameter numbers: The new number of each silence; nil: it is gone.
    mutating func renumberSilenceWatches(_ numbers: [UInt32?]) {
        let before = silenceWatches.sorted { $0.key < $1.key }
        silenceWatches = [:]
        for (old, watch) in before {
            guard let number = numbers[Int(old)] else { continue }
            silenceWatches[number] = watch
            if number != old, let due = watch.reviewAt { timers.add(.reviewSilence(number: number), at: due) }
        }
    }

    mutating func reviewIsDue(silence number: UInt32) {
        guard let due = silenceWatches[number]?.reviewAt, due <= now.steady else { return }
        silenceWatches[number]?.reviewAt = nil
        if let delay = review(silence: number) {
            scheduleReview(silence: number, in: delay)
        } else {
            silenceWatches[number] = nil
        }
    }

    /// Returns: the time until the next review; nil: none is needed.
    private mutating func review(silence number: UInt32) -> GoDuration? {
        guard var silence = silences.slots[Int(number)] else { return nil }
        // The others may know a later version of it.
        guard journalFailure == nil, cluster?.isHoldingNotifications != true else {
            return options.limits.reviewDelay
        }
        if now.wall < silence.startsAt { return silence.startsAt - now.wall }
        if let days = silence.annotations[SilenceAnnotation.repetition] { passOn(days, from: &silence) }
        guard let period = silence.terms.quietPeriod, now.wall < silence.endsAt,
            var watch = silenceWatches[number]
        else { return nil }
        let firesFor = observe(silence, &watch)
        silenceWatches[number] = watch
        if silence.acknowledgesUpTo == nil, silence.annotations[SilenceAnnotation.matched] == nil {
            guard watch.hasSeenAlert else { return max(period, options.limits.senderCheckInterval) }
            silence.annotations.set(SilenceAnnotation.matched, to: "true")
            amend(&silence)
        }
        guard let quiet = watch.quiet else { return max(firesFor, options.limits.reviewDelay) }
        if now.wall < quiet.since + period { return quiet.since + period - now.wall }
        guard knowsAllAlerts(of: silence, watch, since: quiet.noticedAt) else {
            return options.limits.senderCheckInterval
        }
        expire(silence)
        return nil
    }

    /// Looks at the alerts of a silence. Returns: for how long one of them fires without a refresh.
    private func observe(_ silence: Silence, _ watch: inout SilenceWatch) -> GoDuration {
        let limit = silence.acknowledgesUpTo
        func counts(_ slot: UInt32) -> Bool {
            let times = alerts[slot].times
            return times.beganAt <= limit ?? times.beganAt
                && (times.endsAt > silence.startsAt || !isResolved(slot, at: now.wall))
        }
        if let slot = watch.firingAlert.flatMap({ alerts.find($0) }), counts(slot),
            !isResolved(slot, at: now.wall)
        {
            return alerts[slot].times.endsAt - now.wall
        }
        let slots = SilencedSlots.find(silence, labels, alerts).filter(counts)
        let lastEnd = slots.map { alerts[$0].times.endsAt }.max()
        if !slots.isEmpty { watch.hasSeenAlert = true }
        watch.firingAlert = slots.first { !isResolved($0, at: now.wall) }.map { alerts[$0].fingerprint }
        if watch.firingAlert != nil {
            watch.quiet = nil
        } else {
            let since = [watch.quiet?.since, lastEnd].compactMap(\.self).max() ?? now.wall
            watch.quiet = (min(since, now.wall), watch.quiet?.noticedAt ?? now.steady)
        }
        return (lastEnd ?? now.wall) - now.wall
    }

    /// Whether the alerts that are over here are over for their senders and for the other nodes too. If the
    /// silence ended before that, they would be notified.
    private func knowsAllAlerts(of silence: Silence, _ watch: SilenceWatch, since: SteadyTime) -> Bool {
        let grace = options.limits.senderGrace
        if let gap = standstill.gap, now.steady - gap.noticedAt < grace { return false }
        let isAcknowledgement = silence.acknowledgesUpTo != nil
        guard let cluster, cluster.peers.count + cluster.failed.count > 1 else {
            // Of two senders, one may call an alert resolved that the other is about to repeat.
            return !isAcknowledgement || now.steady - since >= grace
        }
        if isAcknowledgement, cluster.failed.count > 0 { return false }
        return now.steady - since >= grace && (watch.hasSeenAlert || sharing != nil)
    }

    /// Creates the next occurrence of a silence that has begun, and moves the annotation to it.
    private mutating func passOn(_ days: String, from silence: inout Silence) {
        var nextID = Repetition.id(after: silence.id)
        // One that was stored only after its posted end begins after that end. Its series goes on.
        guard silence.startsAt != silence.endsAt else {
            // It was ended while pending. A node that did not know that may have continued the series.
            while let later = silences[nextID] {
                expire(later)
                nextID = Repetition.id(after: nextID)
            }
            return
        }
        if silences.lastChange(nextID) == nil {
            do throws(SilenceError) {
                let next = try Repetition(days, zones: options.zones)
                    .occurrence(after: silence, now: now.wall, retention: options.retention)
                add(next)
                publish(next, .created)
            } catch {
                let fields = [LogField("id", silence.id), LogField("err", error.text)]
                return log(LogLine(.warn, "Silence cannot be repeated", component: "silences", fields))
            }
        }
        silence.annotations.set(SilenceAnnotation.repetition, to: nil)
        silence.annotations.set(SilenceAnnotation.usualTimes, to: nil)
        amend(&silence)
    }

    /// Stores a change that every node makes alike, and that loses against any change by a user.
    private mutating func amend(_ silence: inout Silence) {
        silence.updatedAt = silence.updatedAt + GoDuration(nanoseconds: 1)
        replace(silence)
        publish(silence, .updated)
    }
}
