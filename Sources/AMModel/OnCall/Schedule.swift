package import AMText

/// An on-call receiver. At each moment it forwards to one of its participants, which are other receivers.
package struct Schedule: Sendable {
    /// A time in which one participant is on call.
    package struct Period: Sendable, Equatable {
        package var participant: String
        /// Nil if there is no handover within `horizon`.
        package var startsAt: Timestamp?
        package var endsAt: Timestamp?
        /// The override in effect, or nil if the configuration decides.
        package var cover: Cover?
    }

    /// The maximum time range that `periods` accepts, and how far beyond that range it searches for the start
    /// of the first period and the end of the last.
    package static let horizon = GoDuration.hours(90 * 24)

    package var name: String
    /// The first active rotation is in effect. The last one is always active, even before its start.
    package var rotations: [Rotation]
    /// The overrides that concern this schedule, including past ones. The engine fills them in from its
    /// silences. If two match, the later one wins.
    package internal(set) var overrides: [Override] = []
    /// The absences that move no shift because the configuration does not allow them. Their people are still away.
    package var ignoredAbsences: [Override] = []
    /// The receivers that are notified of each handover.
    package var announce: [String] = []
    /// How long before a shift its participant is reminded, or nil for no reminder.
    package var remindBefore: GoDuration?
    /// Whether people are notified when a request changes their shifts.
    package var notifiesChanges = false

    package init(name: String, rotations: [Rotation]) {
        self.name = name
        self.rotations = rotations
    }

    /// Without duplicates, in the order of the file.
    package var participants: [String] {
        var listed = Set<ByteKey>()
        return rotations.flatMap(\.participants).filter { listed.insert(ByteKey($0)).inserted }
    }

    package func hasParticipant(_ name: String) -> Bool {
        rotations.contains { $0.participants.contains { $0.sameBytes(as: name) } }
    }

    /// The index of the rotation that is in effect.
    package func rotation(at moment: Timestamp) -> Int {
        rotations.dropLast().firstIndex { $0.startsAt <= moment && $0.isInIntervals(at: moment) }
            ?? rotations.count - 1
    }

    package func participantInFile(at moment: Timestamp) -> String {
        rotations[rotation(at: moment)].participant(at: moment)
    }

    /// The first time after `moment`, and not after `limit`, at which another participant takes over.
    package func handover(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        let current = participant(at: moment)
        return firstBoundary(after: moment, until: limit) { !participant(at: $0).sameBytes(as: current) }
    }

    /// Like `handover`, but also stops where a different override, or none, comes into effect.
    package func endOfPeriod(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        let (current, covered) = (participant(at: moment), cover(at: moment))
        return firstBoundary(after: moment, until: limit) {
            !participant(at: $0).sameBytes(as: current) || cover(at: $0) != covered
        }
    }

    private func firstBoundary(
        after moment: Timestamp, until limit: Timestamp, where isWanted: (Timestamp) -> Bool
    ) -> Timestamp? {
        var next = boundary(after: moment)
        while next <= limit {
            if isWanted(next) { return next }
            next = boundary(after: next)
        }
        return nil
    }

    /// The next time at which a shift, an interval or an override may begin or end.
    package func boundary(after moment: Timestamp) -> Timestamp {
        var earliest = overrideBoundary(after: moment) ?? Timestamp(seconds: .max)
        for rotation in rotations {
            earliest = min(earliest, rotation.endOfShift(at: moment))
            for interval in rotation.intervals ?? [] {
                earliest = min(earliest, interval.boundary(after: moment))
            }
        }
        return earliest
    }

    /// Splits a time range wherever a shift or an interval of the schedules, or one of `intervals`, may begin
    /// or end. The parts are in order, without gaps.
    package static func divide(
        _ range: Range<Timestamp>, by schedules: [Schedule], and intervals: [TimeInterval] = []
    ) -> [Range<Timestamp>] {
        var parts: [Range<Timestamp>] = []
        var at = range.lowerBound
        while at < range.upperBound {
            let ends = schedules.map { $0.boundary(after: at) } + intervals.map { $0.boundary(after: at) }
            let end = ends.reduce(range.upperBound, min)
            parts.append(at..<end)
            at = end
        }
        return parts
    }

    /// Returns the error message for an invalid range of `periods`, or nil if the range is valid.
    package static func rangeError(from start: Timestamp, to end: Timestamp) -> String? {
        if end < start { return "end must not be before start" }
        return end > start + horizon ? "start and end must be at most 90 days apart" : nil
    }

    /// Returns the complete periods that overlap a range, in order and without gaps. A period also ends where
    /// its `cover` changes.
    package func periods(from start: Timestamp, to end: Timestamp) -> [Period] {
        var periods: [Period] = []
        var begin: Timestamp?
        while true {
            let at = begin ?? start - Self.horizon
            let (current, covered) = (participant(at: at), cover(at: at))
            let next = endOfPeriod(after: at, until: end + Self.horizon)
            if next.map({ $0 > start }) ?? true {
                periods.append(Period(participant: current, startsAt: begin, endsAt: next, cover: covered))
            }
            guard let next, next <= end else { return periods }
            begin = next
        }
    }
}

extension Route {
    /// The receivers that the route names, and the participants of those that are schedules. There are no
    /// duplicates, and the route's own receiver comes first.
    package func receiverNames(_ schedules: [Schedule]) -> [String] {
        if schedules.isEmpty, escalation.isEmpty { return [receiver] }
        var listed = Set<ByteKey>()
        return addressees.flatMap { name in
            [name] + (schedules.first { $0.name.sameBytes(as: name) }?.participants ?? [])
        }
        .filter { listed.insert(ByteKey($0)).inserted }
    }
}

extension Settings {
    package func schedule(named name: String) -> Schedule? { schedules.first { $0.name.sameBytes(as: name) } }

    /// What decides whom a step to this receiver pages, or nil if it always pages the receiver itself.
    package func schedule(ofStepTo name: String) -> Schedule? {
        schedule(named: name) ?? absencesFromSteps.first { $0.name.sameBytes(as: name) }
    }

    /// The schedules that decide whom a route and its steps page.
    package func schedules(of route: Route) -> [Schedule] {
        ([schedule(named: route.receiver)] + route.escalation.map { schedule(ofStepTo: $0.receiver) })
            .compactMap(\.self)
    }

    /// Whether a person has a shift in any schedule.
    package func isOnCall(_ person: String, at moment: Timestamp) -> Bool {
        schedules.contains { $0.participant(at: moment).sameBytes(as: person) }
    }

    /// Returns any receiver as a schedule. An ordinary receiver becomes a schedule with itself as the only
    /// participant.
    package func asSchedule(_ name: String) -> Schedule {
        schedule(named: name) ?? Schedule(name: name, rotations: [Rotation(participants: [name])])
    }
}
