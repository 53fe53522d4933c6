package import AMText

/// Whether an alert is over. An alert fires until the `endsAt` that its sender gave. An unconfirmed alert
/// causes no notification, as in a restarted Alertmanager, unless nobody has been notified of it yet
/// (`Standing.owed`).
package enum Life: Sendable {
    /// Its `endsAt` has not passed, however long the node was down, or `EndRule` still waits for a peer.
    case firing
    /// It has expired, but may still be firing, so the node waits for its sender to post it again. The node
    /// may have missed an update during a gap, or `--alerts.resolve-grace` gives a restarted sender time.
    case unconfirmed
    case resolved
}

extension GapTracker {
    func life(of times: AlertTimes, _ rule: EndRule = EndRule(), at now: Timestamp) -> Life {
        guard times.isResolved(at: now) else { return .firing }
        if let deadline = confirmationDeadline(of: times), now < deadline { return .unconfirmed }
        return rule.isResolved(times, at: now) ? .resolved : .firing
    }

    /// Until when an alert whose `endsAt` has passed waits for another post, or nil if it does not wait.
    func confirmationDeadline(of times: AlertTimes, withGrace: Bool = true) -> Timestamp? {
        // Do not wait if the sender has posted the alert as resolved, perhaps to a peer while this node was
        // away.
        // Scene: `an alert that was posted as resolved to a peer during the gap is not unconfirmed`
        guard !times.isEndedBySender else { return nil }
        let grace = withGrace && hasResolveGrace(times) ? resolveGrace : .zero
        let graceEnd = times.endsAt + grace
        // If the alert was over before any gap began, no update was lost, so only the resolve grace applies.
        // Scene: `a crash revives no alert that ran out on an idle server`
        guard let gap = gaps.lastIndex(where: { $0.begin < graceEnd }) else { return graceEnd }
        // The same holds if the alert was posted after the gap.
        // Scene: `a stop equals a pause, and a second gap changes no verdict`
        guard times.updatedAt < gaps[gap].end else { return graceEnd }
        // A node that started without a journal has the alert from a peer, and keeps the original deadline.
        // Otherwise each replacement of a node would renew the resolve grace.
        // Scene: `a rollout keeps the deadline, and the next incident pages`
        if gaps[gap].begin.isZero, hasResolveGrace(times) { return graceEnd }
        // Wait for four times `resolve_timeout`, 20 minutes by default. If Prometheus has restarted too, it
        // sends no alert until the rule's `for` duration has passed, which is often 15 minutes.
        // Scene: `a restart of sender and server together sends nothing`
        let usual = min(gaps[gap].resolveTimeout, maxUnconfirmedTime) * 4
        // Wait longer for a slow sender: one that sets `endsAt` 40 minutes ahead may post only every half
        // hour.
        // Scene: `a sender with a long interval gets its own time, up to an hour`
        let wait = max(usual, times.endsAt - times.updatedAt)
        // The wait is capped: a job that set `endsAt` a week ahead will never post again, and the receiver
        // must not wait another week.
        // Scene: `a sender with a long interval gets its own time, up to an hour`
        return max(graceEnd, deadline(of: max(min(wait, maxUnconfirmedTime), grace), afterGap: gap))
    }
}

extension Tables {
    /// Since when an alert with a resolve grace is *expired*, or nil if it is not: Alertmanager no longer has it as
    /// firing. That lasts beyond the grace.
    func expiry(of times: AlertTimes, at now: Timestamp) -> Timestamp? {
        guard gapTracker.hasResolveGrace(times), endRule.isResolved(times, at: now) else { return nil }
        var expiry = times.endsAt
        // A restarted Alertmanager has forgotten the alert at once. Here its sender gets the time to repeat it.
        // Scene: `an alert that expired during a restart of the server holds no incident open`
        if let gap = gapTracker.gaps.lastIndex(where: { $0.begin < times.endsAt }),
            times.updatedAt < gapTracker.gaps[gap].end, !gapTracker.gaps[gap].begin.isZero
        {
            let wait = min(gapTracker.resendWindow, times.endsAt - times.updatedAt)
            expiry = max(expiry, gapTracker.deadline(of: wait, afterGap: gap))
        }
        return expiry <= now ? expiry : nil
    }
}

extension InhibitionTable {
    /// Returns the alert that inhibits the alert in `slot` (the target), and the index of the inhibition
    /// rule. After a gap, an unconfirmed source still inhibits a target that has not been posted since.
    func cause(
        of slot: AlertSlot, among alerts: Chunked<AlertSlot, Alert?>, _ gapTracker: GapTracker,
        at now: Timestamp
    )
        -> (rule: UInt32, slot: AlertSlot)?
    {
        if let cause = cause(of: alerts[taken: slot], at: now) { return cause }
        // If the target has been posted since the gap, only a firing source inhibits it. A restarted
        // Alertmanager would know only the target too, and would page.
        // Scene: `a target that is posted again pages, as in Alertmanager`
        guard let gap = gapTracker.gap(after: alerts[taken: slot].times) else { return nil }
        var moment = gap.begin
        while moment < now, let cause = cause(of: alerts[taken: slot], at: moment) {
            let source = alerts[taken: cause.slot].times
            // For example, ClusterDown inhibited NodeDown at shutdown, and has expired first. Neither was
            // posted since, so there is no evidence that NodeDown now fires alone.
            // Scene: `an unheard target stays inhibited while the source waits for its sender`
            // The source's resolve grace is ignored here, or it would delay the page of a firing target.
            // Scene: `an unconfirmed alert inhibits nothing that fires`
            if source.isResolved(at: now),
                now < gapTracker.confirmationDeadline(of: source, withGrace: false) ?? now
            {
                return cause
            }
            // This source is resolved. Look again at the time when it ended, because a second source may have
            // outlasted it, and be unconfirmed now.
            // Scene: `an unconfirmed source inhibits although another source has resolved`
            guard moment < source.endsAt else { break }
            moment = source.endsAt
        }
        return nil
    }
}

extension AlertmanagerView {
    package func life(of times: AlertTimes, at now: Timestamp) -> Life {
        gapTracker.life(of: times, endRule, at: now)
    }

    package func isResolved(_ times: AlertTimes, at now: Timestamp) -> Bool {
        life(of: times, at: now) == .resolved
    }

    /// Whether a slot has an alert that is not resolved.
    func isListed(_ slot: AlertSlot, at now: Timestamp) -> Bool {
        guard let times = alerts[slot]?.times else { return false }
        return !isResolved(times, at: now)
    }
}
