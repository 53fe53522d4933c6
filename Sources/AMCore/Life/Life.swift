package import AMText

/// Whether an alert is over. The sender's word stands until the end that it gave, and where a node cannot know
/// more, it does what a restarted Alertmanager does: nothing.
package enum Life: Sendable {
    /// Its end has not come, however long the node was away.
    case firing
    /// It ran out during or after a gap, and its sender still has time to post it again.
    case unconfirmed
    case resolved
}

extension Hearing {
    func life(of times: AlertTimes, _ rule: EndRule = EndRule(), at now: Timestamp) -> Life {
        guard times.isResolved(at: now) else { return .firing }
        if !times.isEndedBySender, let at = gaps.lastIndex(where: { $0.begin < times.endsAt }),
            times.updatedAt < gaps[at].end
        {
            // By default 15 minutes, in which the rules of a restarted Prometheus are pending.
            let wait = max(min(gaps[at].resolveTimeout, longestWait) * 3, times.endsAt - times.updatedAt)
            if now < end(of: min(wait, longestWait), afterGap: at) { return .unconfirmed }
        }
        return rule.isResolved(times, at: now) ? .resolved : .firing
    }
}

extension InhibitionTable {
    /// The alert that inhibits the one in a slot, and the position of its rule. An unconfirmed source inhibits
    /// only what is unheard since the same gap.
    func cause(of slot: UInt32, among alerts: Chunked<Alert?>, _ hearing: Hearing, at now: Timestamp)
        -> (rule: UInt32, slot: UInt32)?
    {
        if let cause = cause(of: alerts[taken: Int(slot)], at: now) { return cause }
        guard let gap = hearing.gap(after: alerts[taken: Int(slot)].times) else { return nil }
        var moment = gap.begin
        while moment < now, let cause = cause(of: alerts[taken: Int(slot)], at: moment) {
            let source = alerts[taken: Int(cause.slot)].times
            if hearing.life(of: source, at: now) == .unconfirmed { return cause }
            guard moment < source.endsAt else { break }
            moment = source.endsAt
        }
        return nil
    }
}

extension AlertmanagerView {
    package func life(of times: AlertTimes, at now: Timestamp) -> Life { hearing.life(of: times, at: now) }

    package func isResolved(_ times: AlertTimes, at now: Timestamp) -> Bool {
        life(of: times, at: now) == .resolved
    }

    /// Whether a slot holds an alert that is not resolved.
    func isListed(_ slot: Int, at now: Timestamp) -> Bool {
        guard let times = alerts[slot]?.times else { return false }
        return !isResolved(times, at: now)
    }
}
