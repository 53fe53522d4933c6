package import AMText

/// Participants who follow each other in shifts.
package struct Rotation: Sendable {
    /// Never empty.
    package var participants: [String]
    /// When the rotation becomes active, with a shift of the first participant. The last rotation of a schedule
    /// applies earlier too, and counts those shifts backwards.
    package var start = LocalTime(day: 0, second: 0)
    /// The length of a shift is this many calendar days plus `seconds` of wall-clock time.
    package var days = 7
    package var seconds = 0
    package var zone = Zone.utc
    /// When the rotation is active after its start. Nil means always.
    package var intervals: [TimeInterval]?

    package init(participants: [String]) { self.participants = participants }

    /// The length of a shift without a daylight saving change, in seconds.
    package var usualLength: Int { days * LocalTime.secondsPerDay + seconds }

    package var startsAt: Timestamp { start.moment(in: zone) }

    package func isInIntervals(at moment: Timestamp) -> Bool {
        intervals?.contains { $0.contains(moment) } ?? true
    }

    /// Whose shift it is, whether the rotation is active or not.
    package func participant(at moment: Timestamp) -> String {
        participants[(shift(at: moment) % participants.count + participants.count) % participants.count]
    }

    package func endOfShift(at moment: Timestamp) -> Timestamp { beginning(of: shift(at: moment) + 1) }

    private func beginning(of shift: Int) -> Timestamp {
        LocalTime(day: start.day, second: start.second + shift * usualLength).moment(in: zone)
    }

    /// The number of the last shift that has begun. Dividing the local time by the shift length gives only an
    /// estimate, because daylight saving changes repeat and skip times. The loops correct that estimate.
    private func shift(at moment: Timestamp) -> Int {
        let shown = LocalTime(moment, in: zone)
        let passed = (shown.day - start.day) * LocalTime.secondsPerDay + shown.second - start.second
        var shift = passed / usualLength
        while beginning(of: shift + 1) <= moment { shift += 1 }
        while beginning(of: shift) > moment { shift -= 1 }
        return shift
    }
}
