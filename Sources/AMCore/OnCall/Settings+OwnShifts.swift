package import AMText

extension Settings {
    /// The current shifts of a participant and those of the next 90 days, over all schedules and by their start.
    /// A shift goes on where an override begins or ends and the participant stays the same.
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
