internal import AMText

/// Reports who is on call: at the start, at each change, and again after `TurnRecord.renewal`.
struct TurnReporter: Sendable {
    private let longestPause: GoDuration
    /// The last record of each on-call receiver. Shape: in the order of the configuration.
    private var latest: [TurnRecord] = []
    /// When to call `review`; nil: only after a change of the configuration.
    var wakeAt: SteadyTime? = SteadyTime(nanoseconds: .min)

    init(_ limits: Limits) { longestPause = limits.longestReviewPause }

    mutating func review(_ rotations: [Rotation], at now: Now) -> [TurnRecord] {
        let (old, moment) = (latest, now.wall)
        var known = Dictionary(old.map { (ByteKey($0.receiver), $0) }) { first, _ in first }
        var records: [TurnRecord] = []
        latest = rotations.map { rotation in
            let limit = moment + TurnRecord.longest
            var record = TurnRecord(
                receiver: rotation.name, member: rotation.member(at: moment),
                cover: rotation.cover(at: moment).map(TurnRecord.Cover.init), startsAt: moment,
                endsAt: rotation.endOfPeriod(after: moment, until: limit) ?? limit)
            if let last = known.removeValue(forKey: ByteKey(rotation.name)) {
                let holds =
                    last.startsAt <= moment && moment < min(last.endsAt, last.startsAt + TurnRecord.renewal)
                if holds, last.isSameTurn(as: record), last.endsAt <= record.endsAt { return last }
                // The review comes a little after a planned handover.
                if last.endsAt <= moment, moment - last.endsAt < longestPause {
                    record.startsAt = last.endsAt
                }
                record.isHandover = !last.member.sameBytes(as: record.member)
            }
            records.append(record)
            return record
        }
        // A record without a length ends the turn of a receiver that is gone.
        for last in old where known[ByteKey(last.receiver)] != nil {
            records.append(
                TurnRecord(receiver: last.receiver, member: last.member, startsAt: moment, endsAt: moment))
        }
        wakeAt = latest.map { now.steady + min($0.endsAt - moment, longestPause) }.min()
        return records
    }
}
