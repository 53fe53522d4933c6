internal import AMModel
internal import AMText

extension Rotation {
    /// How the active periods of a rotation repeat.
    enum Recurrence {
        /// Its intervals name at most weekdays and times of day.
        case weekly
        /// Some name months or days of the month.
        case yearly
        /// All intervals name years, as the intervals of a one-time swap do.
        case within(ClosedRange<Int>)
    }

    var recurrence: Recurrence {
        let all = intervals ?? []
        if all.allSatisfy({ $0.years == nil && $0.months == nil && $0.daysOfMonth == nil }) { return .weekly }
        let years = all.flatMap { $0.years ?? [] }.flatMap { [$0.begin, $0.end] }.map {
            min(max($0, 1), 9999)
        }
        guard all.allSatisfy({ $0.years != nil }), let first = years.min(), let last = years.max() else {
            return .yearly
        }
        return .within(first...last)
    }

    var isWeekly: Bool { if case .weekly = recurrence { true } else { false } }

    var hasHandovers: Bool { Set(participants).count > 1 }
}

/// Simulates the coming years of a schedule to see who is on call.
struct ScheduleOutlook {
    /// A problem with one rotation.
    enum RotationProblem {
        /// Whenever its intervals are active, an earlier rotation takes precedence.
        case covered
        /// Its intervals are over when it starts.
        case startsTooLate
        /// These participants get no shift while the rotation is in effect. In file order.
        case omits([String])
    }

    /// The number of years after which weekdays fall on the same dates again.
    private static let calendarCycle = 28
    /// The maximum number of simulation steps for one rotation. A rotation that needs more is not reported.
    private static let maxSteps = 50_000

    let schedule: Schedule
    /// The year in which the outlook begins.
    private let firstYear: Int

    /// - Parameter year: The current year. If nil, the latest year in which a rotation starts is used.
    init(_ schedule: Schedule, in year: Int?) {
        self.schedule = schedule
        firstYear = year ?? CivilDate(daysSinceEpoch: schedule.rotations.map(\.start.day).max() ?? 0).year
    }

    /// Returns the years to simulate, in order. These are normally the current year and the next. If a
    /// rotation is active only in certain future years or starts in one, the first two of those are added.
    static func years(of outlooks: [ScheduleOutlook]) -> [Range<Timestamp>] {
        let first = outlooks.map(\.firstYear).max() ?? 0
        var years: Set = [first, first + 1]
        for case .within(let named) in outlooks.flatMap(\.schedule.rotations).map(\.recurrence) {
            years.formUnion(named.prefix(2).filter { $0 > first })
        }
        for rotation in outlooks.flatMap({ $0.schedule.rotations.dropLast() }) {
            let year: Int = CivilDate(daysSinceEpoch: rotation.start.day).year
            years.formUnion([year, year + 1].filter { $0 > first })
        }
        return years.sorted().map { beginning(of: $0)..<beginning(of: $0 + 1) }
    }

    /// The participants of a rotation that no other rotation lists.
    func ownParticipants(of index: Int) -> [String] {
        let others = Set(
            schedule.rotations.indices.filter { $0 != index }.flatMap { schedule.rotations[$0].participants })
        return schedule.rotations[index].participants.filter { !others.contains($0) }
    }

    /// Returns whom a rotation puts on call between `now` and its `start`, in the order of their first shifts.
    func participants(beforeStartOf index: Int, from now: Timestamp) -> [String] {
        let rotation: Rotation = schedule.rotations[index]
        let (start, count): (Timestamp, Int) = (rotation.startsAt, Set(rotation.participants).count)
        var (at, found): (Timestamp, [String]) = (now, [])
        for _ in 0..<Self.maxSteps {
            guard at < start, found.count < count else { break }
            let participant: String = rotation.participant(at: at)
            if schedule.rotation(at: at) == index, !found.contains(participant) { found.append(participant) }
            at = schedule.boundary(after: at)
        }
        return found
    }

    /// Returns the problem of a rotation, or nil if it has none or its intervals are never active.
    func problem(of index: Int) -> RotationProblem? {
        let rotation = schedule.rotations[index]
        // If this rotation is weekly, simulate ordinary weeks: ignore the earlier rotations that apply only
        // on specific dates.
        // If this rotation applies only on specific dates, it may be too short to give everybody a shift.
        // Then check only the participants that no other rotation lists.
        let earlierRotations = schedule.rotations[..<index].filter { $0.isWeekly || !rotation.isWeekly }
        let simulated = Schedule(name: schedule.name, rotations: earlierRotations + [rotation])
        var waiting = Set(rotation.isWeekly ? rotation.participants : ownParticipants(of: index))
        var (wasActive, wasInEffect, wasEarly) = (false, false, false)
        var (at, end) = times(of: rotation)
        let start: Timestamp = rotation.startsAt
        for _ in 0..<Self.maxSteps {
            if wasInEffect, waiting.isEmpty { return nil }
            guard at < end else {
                guard wasInEffect else { return wasActive ? .covered : wasEarly ? .startsTooLate : nil }
                return .omits(rotation.participants.filter { waiting.remove($0) != nil })
            }
            let participant = rotation.participant(at: at)
            if at < start {
                wasEarly = wasEarly || rotation.isInIntervals(at: at)
            } else if rotation.isInIntervals(at: at) {
                wasActive = true
                if simulated.rotation(at: at) == earlierRotations.count {
                    wasInEffect = true
                    waiting.remove(participant)
                }
            }
            at =
                wasInEffect && !waiting.contains(participant)
                ? rotation.endOfShift(at: at) : simulated.boundary(after: at)
        }
        return nil
    }

    /// Whether the problem of a recurring rotation comes only from rotations above it that start later, as when
    /// new participants take over from some date.
    func isReplaced(_ index: Int) -> Bool {
        let rotation: Rotation = schedule.rotations[index]
        if case .within = rotation.recurrence { return false }
        let older: [Rotation] = schedule.rotations[..<index].filter { $0.startsAt <= rotation.startsAt }
        let before = Schedule(name: schedule.name, rotations: older + schedule.rotations[index...])
        return older.count < index && ScheduleOutlook(before, in: firstYear).problem(of: older.count) == nil
    }

    /// Whether a rotation had no problem in the schedule's first years, such as one whose only effective dates
    /// are now past. Only a yearly rotation can develop a problem as time passes.
    func workedAtFirst(_ index: Int) -> Bool {
        guard case .yearly = schedule.rotations[index].recurrence else { return false }
        let intervals: [TimeInterval] = schedule.rotations[...index].flatMap { $0.intervals ?? [] }
        let firstNamed: Int? = intervals.flatMap { $0.years ?? [] }.map(\.begin).min()
        // Begin a year earlier, because a rotation with years may be what replaces this one.
        let year: Int? = firstNamed.map { min(max($0, 1), firstYear) - 1 }
        return ScheduleOutlook(schedule, in: year).problem(of: index) == nil
    }

    /// Returns a time range that is long enough to contain every case that the rotation can produce.
    private func times(of rotation: Rotation) -> (start: Timestamp, end: Timestamp) {
        let start: Timestamp = max(Self.beginning(of: firstYear), rotation.startsAt)
        let year: Int = max(firstYear, CivilDate(daysSinceEpoch: rotation.start.day).year)
        switch rotation.recurrence {
        case .weekly:
            // A round gives each participant one shift. After seven rounds, the pattern of weekdays repeats.
            // The extra year covers daylight saving changes, and shifts that are not whole days.
            let round = min(
                rotation.usualLength * rotation.participants.count, 100 * 366 * LocalTime.secondsPerDay)
            return (start, Timestamp(seconds: Self.beginning(of: year + 1).seconds + Int64(7 * round)))
        case .yearly:
            return (start, Self.beginning(of: year + Self.calendarCycle))
        case .within(let years):
            guard years.upperBound >= firstYear else { return (start, start) }
            // Add a day at both ends, because the rotation's time zone may differ from UTC.
            let end = min(years.upperBound, max(years.lowerBound, firstYear) + Self.calendarCycle) + 1
            return (Self.beginning(of: years.lowerBound) - .hours(24), Self.beginning(of: end) + .hours(24))
        }
    }

    private static func beginning(of year: Int) -> Timestamp {
        CivilTime.moment(of: CivilDate(year: year, month: 1, day: 1), secondOfDay: 0)
    }
}
