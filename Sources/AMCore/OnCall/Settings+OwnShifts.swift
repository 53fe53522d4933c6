package import AMText

extension Settings {
    /// Returns a participant's current shifts and those of the next 90 days in all schedules, sorted by
    /// start. Adjacent periods are joined into one shift, for example if an override extends a regular shift.
    package func shifts(of participant: String, at now: Timestamp) -> [(
        schedule: String, period: Schedule.Period
    )] {
        var found: [(schedule: String, period: Schedule.Period)] = []
        for schedule in schedules
        where schedule.participantsAndStandIns.contains(where: participant.sameBytes) {
            var joined: [Schedule.Period] = []
            for period in schedule.periods(from: now, to: now + Schedule.horizon)
            where period.participant.sameBytes(as: participant) {
                if let last = joined.last, last.endsAt == period.startsAt {
                    joined[joined.count - 1].endsAt = period.endsAt
                } else {
                    joined.append(period)
                }
            }
            found += joined.map { (schedule.name, $0) }
        }
        return found.sorted { $0.period.startsAt ?? .zero < $1.period.startsAt ?? .zero }
    }
}
