package import AMText

/// An on-call receiver: at each moment it stands for one of its members, which are other receivers.
package struct Rotation: Sendable {
    /// Members that take turns.
    package struct Shift: Sendable {
        /// Shape: at least one.
        package var members: [String]
        /// A handover to the first member. Turns are counted from it in both directions.
        package var start = LocalTime(day: 0, second: 0)
        /// The length of a turn: so many calendar days, and `seconds` more on the clock.
        package var days = 7
        package var seconds = 0
        package var zone = Zone.utc
        /// When the shift counts; nil: always.
        package var intervals: [TimeInterval]?

        package init(members: [String]) { self.members = members }

        /// The length of a turn in which the clocks do not change. Unit: seconds.
        package var usualLength: Int { days * LocalTime.secondsPerDay + seconds }

        package func counts(at moment: Timestamp) -> Bool {
            intervals?.contains { $0.contains(moment) } ?? true
        }

        /// Whose turn it is, whether the shift counts or not.
        package func member(at moment: Timestamp) -> String {
            members[(turn(at: moment) % members.count + members.count) % members.count]
        }

        package func endOfTurn(at moment: Timestamp) -> Timestamp { beginning(of: turn(at: moment) + 1) }

        private func beginning(of turn: Int) -> Timestamp {
            LocalTime(day: start.day, second: start.second + turn * usualLength).moment(in: zone)
        }

        /// The last turn that has begun. The time on the clock gives only a guess, since clocks repeat and
        /// skip times.
        private func turn(at moment: Timestamp) -> Int {
            let shown = LocalTime(moment, in: zone)
            let passed = (shown.day - start.day) * LocalTime.secondsPerDay + shown.second - start.second
            var turn = passed / usualLength
            while beginning(of: turn + 1) <= moment { turn += 1 }
            while beginning(of: turn) > moment { turn -= 1 }
            return turn
        }
    }

    /// A time in which one member is on call.
    package struct Period: Sendable, Equatable {
        package var member: String
        /// nil: no handover is within `horizon`.
        package var startsAt: Timestamp?
        package var endsAt: Timestamp?
        /// nil: the file decides.
        package var cover: Cover?
    }

    /// Limit: the range of one question for periods, and how far beyond it handovers are looked for.
    package static let horizon = GoDuration.hours(90 * 24)

    package var name: String
    /// The first shift that counts decides. Shape: the last one has no intervals.
    package var shifts: [Shift]
    /// Those that concern it, ended ones too. The engine fills them in from its silences.
    /// Shape: of two that match, the later one wins.
    package internal(set) var overrides: [Override] = []
    /// The receivers that are told of each of its handovers.
    package var announce: [String] = []

    package init(name: String, shifts: [Shift]) {
        self.name = name
        self.shifts = shifts
    }

    /// Shape: each once, in the order of the file.
    package var members: [String] {
        var listed = Set<ByteKey>()
        return shifts.flatMap(\.members).filter { listed.insert(ByteKey($0)).inserted }
    }

    func hasMember(_ name: String) -> Bool {
        shifts.contains { $0.members.contains { $0.sameBytes(as: name) } }
    }

    /// The position of the shift that decides.
    package func shift(at moment: Timestamp) -> Int {
        guard let index = shifts.firstIndex(where: { $0.counts(at: moment) }) else {
            preconditionFailure("the last shift of an on-call receiver always counts")
        }
        return index
    }

    func memberInFile(at moment: Timestamp) -> String { shifts[shift(at: moment)].member(at: moment) }

    /// The first time after `moment`, and not after `limit`, at which another member takes over.
    package func handover(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        let current = member(at: moment)
        return firstBoundary(after: moment, until: limit) { !member(at: $0).sameBytes(as: current) }
    }

    /// The same for the end of a period, which also comes where its `cover` changes.
    func endOfPeriod(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        let (current, covered) = (member(at: moment), cover(at: moment))
        return firstBoundary(after: moment, until: limit) {
            !member(at: $0).sameBytes(as: current) || cover(at: $0) != covered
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

    /// The next time at which a turn, an interval or an override may begin or end.
    package func boundary(after moment: Timestamp) -> Timestamp {
        var earliest = overrideBoundary(after: moment) ?? Timestamp(seconds: .max)
        for shift in shifts {
            earliest = min(earliest, shift.endOfTurn(at: moment))
            for interval in shift.intervals ?? [] {
                earliest = min(earliest, interval.boundary(after: moment))
            }
        }
        return earliest
    }

    /// Cuts a range wherever a turn or an interval of the rotations, or one of `intervals`, may begin or end.
    /// Shape: in order, without gaps.
    package static func divide(
        _ range: Range<Timestamp>, by rotations: [Rotation], and intervals: [TimeInterval] = []
    ) -> [Range<Timestamp>] {
        var parts: [Range<Timestamp>] = []
        var at = range.lowerBound
        while at < range.upperBound {
            let ends = rotations.map { $0.boundary(after: at) } + intervals.map { $0.boundary(after: at) }
            let end = ends.reduce(range.upperBound, min)
            parts.append(at..<end)
            at = end
        }
        return parts
    }

    /// Why periods are not listed for a range; nil: they are.
    package static func rangeError(from start: Timestamp, to end: Timestamp) -> String? {
        if end < start { return "end must not be before start" }
        return end > start + horizon ? "start and end must be at most 90 days apart" : nil
    }

    /// The whole periods that touch a range. One also ends where its `cover` changes.
    /// Shape: in order, without gaps.
    package func periods(from start: Timestamp, to end: Timestamp) -> [Period] {
        var periods: [Period] = []
        var begin: Timestamp?
        while true {
            let at = begin ?? start - Self.horizon
            let (current, covered) = (member(at: at), cover(at: at))
            let next = endOfPeriod(after: at, until: end + Self.horizon)
            if next.map({ $0 > start }) ?? true {
                periods.append(Period(member: current, startsAt: begin, endsAt: next, cover: covered))
            }
            guard let next, next <= end else { return periods }
            begin = next
        }
    }
}

extension Route {
    /// The receivers that it names, and the members of the on-call ones among them.
    /// Shape: each once, its own first.
    package func receiverNames(_ rotations: [Rotation]) -> [String] {
        if rotations.isEmpty, escalation.isEmpty { return [receiver] }
        var listed = Set<ByteKey>()
        return addressees.flatMap { name in
            [name] + (rotations.first { $0.name.sameBytes(as: name) }?.members ?? [])
        }
        .filter { listed.insert(ByteKey($0)).inserted }
    }
}

extension Settings {
    package func rotation(named name: String) -> Rotation? { rotations.first { $0.name.sameBytes(as: name) } }

    /// Any receiver as a rotation: an ordinary one is its own only member.
    package func asRotation(_ name: String) -> Rotation {
        rotation(named: name) ?? Rotation(name: name, shifts: [Rotation.Shift(members: [name])])
    }
}
