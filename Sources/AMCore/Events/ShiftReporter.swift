internal import AMText

/// Reports who is on call: at startup, at each change, and again after `ShiftRecord.renewal`.
struct ShiftReporter: Sendable {
    private let maxPause: GoDuration
    /// The last record of each on-call receiver. In the order of the configuration.
    private var latest: [ShiftRecord] = []
    /// When to call `review`, or nil if only a configuration change requires it.
    var wakeAt: SteadyTime? = SteadyTime(nanoseconds: .min)

    init(_ limits: Limits) { maxPause = limits.maxReviewInterval }

    mutating func review(_ schedules: [Schedule], at now: Now) -> [ShiftRecord] {
        let (old, moment) = (latest, now.wall)
        var known = Dictionary(old.map { (ByteKey($0.receiver), $0) }) { first, _ in first }
        var records: [ShiftRecord] = []
        latest = schedules.map { schedule in
            let limit = moment + ShiftRecord.maxValidity
            var record = ShiftRecord(
                receiver: schedule.name, participant: schedule.participant(at: moment),
                cover: schedule.cover(at: moment).map(ShiftRecord.Cover.init), startsAt: moment,
                endsAt: schedule.endOfPeriod(after: moment, until: limit) ?? limit)
            if let last = known.removeValue(forKey: ByteKey(schedule.name)) {
                let isValid =
                    last.startsAt <= moment && moment < min(last.endsAt, last.startsAt + ShiftRecord.renewal)
                if isValid, last.isSameShift(as: record), last.endsAt <= record.endsAt { return last }
                // If the last record has only just ended, start the new one at its end. A review runs
                // slightly after a planned handover, which would otherwise leave a gap.
                if last.endsAt <= moment, moment - last.endsAt < maxPause {
                    record.startsAt = last.endsAt
                }
                record.isHandover = !last.participant.sameBytes(as: record.participant)
            }
            records.append(record)
            return record
        }
        // A zero-length record ends the shift of a receiver that was removed.
        for last in old where known[ByteKey(last.receiver)] != nil {
            records.append(
                ShiftRecord(
                    receiver: last.receiver, participant: last.participant, startsAt: moment, endsAt: moment))
        }
        wakeAt = latest.map { now.steady + min($0.endsAt - moment, maxPause) }.min()
        return records
    }
}
