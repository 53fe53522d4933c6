internal import AMText

/// The last time in which this node received no posts, because it was down or stood still.
struct Absence: Sendable {
    let begin: Timestamp
    let end: Now
    /// The longest time that a sender needs to repeat an alert.
    let senderGrace: GoDuration
    private let resolveTimeout: GoDuration
    /// Whether the senders' time has passed since the end, by the steady clock.
    private(set) var hadSendersTime = false
    /// The absences whose senders' time this one has interrupted. Shape: these have none of their own, so that a
    /// node which keeps standing still resolves alerts in the end.
    private var interrupted: [Absence] = []

    init(from begin: Timestamp, to end: Now, resolveTimeout: GoDuration, _ limits: Limits) {
        (self.begin, self.end, self.resolveTimeout, senderGrace) = (
            begin, end, resolveTimeout, limits.senderGrace
        )
    }

    /// Goes on waiting for the senders that the node was waiting for when this absence began.
    mutating func takeOver(from previous: Absence?) {
        guard var previous, !previous.hadSendersTime else { return }
        interrupted = previous.interrupted.filter {
            ($0.end.wall..<$0.end.wall + senderGrace).contains(begin)
        }
        previous.interrupted = []
        interrupted.append(previous)
    }

    var length: GoDuration { end.wall - begin }

    /// The journal's last sign of life may be older than the stop, and that must not make it a long one.
    func isShort(_ limits: Limits) -> Bool { length <= limits.shortAbsence + limits.signOfLifeAge }

    /// Whether an alert had ended before it, and no sender has repeated that.
    func follows(endOf times: AlertTimes) -> Bool { times.updatedAt <= begin && times.endsAt <= begin }

    mutating func advance(to now: SteadyTime) { hadSendersTime = now - end.steady >= senderGrace }

    /// How long the sender of an alert may need to repeat it. Senders post again before the end that they gave.
    /// The end of an alert that a start has kept is not the sender's.
    func repeatTime(of times: AlertTimes) -> GoDuration {
        let life = times.isUnconfirmed && times.isTimeout ? resolveTimeout : times.endsAt - times.updatedAt
        return min(life, senderGrace)
    }

    /// Whether an alert that has timed out may have done so only because this node missed a post.
    func explainsTimeout(_ times: AlertTimes, at moment: Timestamp) -> Bool {
        !hadSendersTime && !times.isEndedBySender && times.updatedAt <= end.wall
            && moment < end.wall + repeatTime(of: times)
            && (times.endsAt >= begin || interrupted.contains { $0.explainsTimeout(times, at: begin) })
    }

    /// The times with which an alert comes back from the journal.
    ///
    /// One that timed out during the absence stays, unconfirmed, until its sender has had time to repeat it.
    /// After a long absence every firing alert is unconfirmed, because its end may have been posted meanwhile.
    /// - Parameter isInGroup: Whether a group holds it. If none does, its end has been reported.
    func restored(_ stored: AlertTimes, isInGroup: Bool, _ limits: Limits)
        -> AlertTimes
    {
        var times = stored
        guard stored.isResolved(at: end.wall) else {
            if !isShort(limits) { times.isUnconfirmed = true }
            return times
        }
        let doubt = isInGroup ? doubtfulTime(of: stored, limits) : .zero
        guard !stored.isEndedBySender, stored.endsAt + doubt > begin else { return times }
        // It inhibits meanwhile, so a long `resolve_timeout` counts only for senders that rely on it.
        let life = max(stored.endsAt - stored.updatedAt, limits.unconfirmedLife)
        times.endsAt = end.wall + max(min(life, resolveTimeout), repeatTime(of: stored))
        (times.isTimeout, times.isUnconfirmed) = (true, true)
        return times
    }

    /// For how long before the absence a timeout counts as one in it. The journal may lack the last refresh, and
    /// the node may still have been waiting for a slow sender after an earlier absence.
    private func doubtfulTime(of times: AlertTimes, _ limits: Limits) -> GoDuration {
        !times.isUnconfirmed && times.endsAt - times.updatedAt > senderGrace ? senderGrace : limits.refreshLag
    }
}
