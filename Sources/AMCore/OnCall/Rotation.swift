package import AMText

/// An on-call receiver: at each moment it stands for one of its members, which are other receivers.
package struct Rotation: Sendable {
    /// Members that take turns.
    package struct Shift: Sendable {
        /// Shape: at least one.
        package var members: [String]
        /// A handover to the first member. Turns are counted from it in both directions.
        package var start = LocalTime(day: 0, second: 0)
        /// The length of a turn. Unit: calendar days.
        package var days = 7
        package var zone = Zone.utc
        /// When the shift counts; nil: always.
        package var intervals: [TimeInterval]?

        package init(members: [String]) { self.members = members }

        fileprivate func handover(_ turn: Int) -> Timestamp {
            LocalTime(day: start.day + turn * days, second: start.second).moment(in: zone)
        }

        fileprivate func turn(at moment: Timestamp) -> Int {
            var turn = (LocalTime(moment, in: zone).day - start.day) / days + 1
            while handover(turn) > moment { turn -= 1 }
            return turn
        }
    }

    /// A time in which one member is on call.
    package struct Period: Sendable, Equatable {
        package var member: String
        /// nil: no handover is within `horizon`.
        package var startsAt: Timestamp?
        package var endsAt: Timestamp?
    }

    /// Limit: the range of one question for periods, and how far beyond it handovers are looked for.
    package static let horizon = GoDuration.hours(90 * 24)

    package var name: String
    /// The first shift that counts decides. Shape: the last one has no intervals.
    package var shifts: [Shift]

    package init(name: String, shifts: [Shift]) {
        self.name = name
        self.shifts = shifts
    }

    /// Shape: each once, in the order of the file.
    package var members: [String] {
        var listed = Set<ByteKey>()
        return shifts.flatMap(\.members).filter { listed.insert(ByteKey($0)).inserted }
    }

    package func member(at moment: Timestamp) -> String {
        for shift in shifts where shift.intervals?.contains(where: { $0.contains(moment) }) ?? true {
            let count = shift.members.count
            return shift.members[(shift.turn(at: moment) % count + count) % count]
        }
        preconditionFailure("the last shift of an on-call receiver always counts")
    }

    /// The first time after `moment`, and not after `limit`, at which another member takes over.
    package func handover(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        let current = member(at: moment)
        var at = moment
        while let next = boundary(after: at), next <= limit {
            if !member(at: next).sameBytes(as: current) { return next }
            at = next
        }
        return nil
    }

    /// The next time at which a turn or an interval may begin or end.
    private func boundary(after moment: Timestamp) -> Timestamp? {
        shifts.flatMap { shift in
            (shift.intervals ?? []).map { $0.boundary(after: moment) }
                + [shift.handover(shift.turn(at: moment) + 1)]
        }.min()
    }

    /// Why periods are not listed for a range; nil: they are.
    package static func rangeError(from start: Timestamp, to end: Timestamp) -> String? {
        if end < start { return "end must not be before start" }
        return end > start + horizon ? "start and end must be at most 90 days apart" : nil
    }

    /// The whole periods that touch a range. Shape: in order, without gaps.
    package func periods(from start: Timestamp, to end: Timestamp) -> [Period] {
        var periods: [Period] = []
        var begin: Timestamp?
        while true {
            let at = begin ?? start - Self.horizon
            let next = handover(after: at, until: end + Self.horizon)
            if next.map({ $0 > start }) ?? true {
                periods.append(Period(member: member(at: at), startsAt: begin, endsAt: next))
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
        return ([receiver] + escalation.map(\.receiver))
            .flatMap { name in [name] + (rotations.first { $0.name.sameBytes(as: name) }?.members ?? []) }
            .filter { listed.insert(ByteKey($0)).inserted }
    }
}

extension Settings {
    package func rotation(named name: String) -> Rotation? { rotations.first { $0.name.sameBytes(as: name) } }
}
