internal import AMText

/// What attempts, those of this node and those of its peers, mean for a line and the groups in it.
extension Pacing {
    /// A peer has delivered, so it keeps the line.
    mutating func merge(_ entry: LogEntry, line: Int) {
        let reported = Set(entry.firing + entry.resolved)
        for place in table.places(for: entry.key) where reported.isSuperset(of: place.firing) {
            leave(place)
            actions.append(.owesEnd(false, place.delivery.id, group: place.ticket.group))
        }
        guard table.wasSent(entry) else { return }
        notePeer(sentAt: entry.timestamp, line: line)
        noteSuccess(line: line, at: entry.timestamp)
    }

    mutating func notePeer(sentAt: Timestamp, line: Int) {
        // The peer's clock may be ahead.
        let moment = now.steady + min(sentAt - now.wall, .zero)
        table.lines[line].peerSentAt = max(table.lines[line].peerSentAt ?? moment, moment)
    }

    mutating func noteSuccess(line: Int, at moment: Timestamp) {
        table.lines[line].unansweredSince = nil
        guard let since = table.lines[line].failingSince, min(since, now.wall) <= moment else { return }
        for place in table.places(in: line) { forgiveFailure(place) }
        table.lines[line].failingSince = nil
    }

    mutating func noteFailure(of delivery: Delivery, line: Int, retryAt: SteadyTime) {
        let old = table.lines[line]
        // The pause after a later attempt, and a longer wait, still hold.
        let pauseEnd = old.startedAt.flatMap { $0 > delivery.startedAt ? $0 + old.pause : nil }
        table.lines[line].retryAt = max(retryAt, old.retryAt ?? pauseEnd ?? retryAt)
        table.lines[line].unansweredSince = nil
        beginFailing(line)
    }

    /// From now on the groups that wait count as failed, for the steps with `if: failed`.
    mutating func beginFailing(_ line: Int) {
        guard table.lines[line].failingSince == nil else { return }
        table.lines[line].failingSince = now.wall
        for place in table.places(in: line) {
            actions.append(.tellOnCall(.attemptFailed(place.delivery, group: place.ticket.group)))
        }
    }

    /// Takes back the failure that a group has from its line. A notification that has failed repeatedly keeps
    /// it: the service may take all messages but this one.
    mutating func forgiveFailure(_ place: Place) {
        let delivery = place.delivery
        guard let since = table.lines[place.line].failingSince,
            delivery.attempts < 2 || delivery.lastReason == .rateLimited
        else { return }
        actions.append(.tellOnCall(.failuresVoid(delivery.id, group: place.ticket.group, since: since)))
    }
}
