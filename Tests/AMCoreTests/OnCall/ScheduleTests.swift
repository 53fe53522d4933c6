import AMCore
import AMTesting
import AMText
import Testing

struct ScheduleTests {
    private static func time(_ text: String) throws -> Timestamp {
        try #require(Timestamp(rfc3339: text + ":00Z"))
    }

    private static func rotation(start: String, days: Int, zone: String) throws -> Rotation {
        var rotation = Rotation(participants: ["a", "b", "c"])
        (rotation.start, rotation.days) = (LocalTime(try time(start), in: .utc), days)
        rotation.zone = try SystemZones.database.zone(named: zone)
        return rotation
    }

    @Test func `handovers keep their local time, before the start as well`() throws {
        let weekly = try Self.rotation(start: "2026-04-06T09:00", days: 7, zone: "Europe/Berlin")
        let periods = Schedule(name: "r", rotations: [weekly])
            .periods(from: try Self.time("2026-03-25T00:00"), to: try Self.time("2026-04-06T07:00"))
        #expect(
            periods.map { "\($0.participant) \($0.startsAt ?? .zero)" } == [
                "b 2026-03-23T08:00:00Z", "c 2026-03-30T07:00:00Z", "a 2026-04-06T07:00:00Z",
            ])
    }

    @Test(arguments: ["2026-03-28T00:00", "2026-10-24T00:00"])
    func `periods agree with the participant of each moment when the clocks change`(first: String) throws {
        let daily = try Self.rotation(start: "2026-01-01T02:30", days: 1, zone: "Europe/Berlin")
        var (swap, minutes) = (Rotation(participants: ["d"]), TimeInterval())
        (minutes.times, minutes.zone) = ([.init(begin: 165, end: 200)], daily.zone)
        swap.intervals = [minutes]
        let (schedule, start) = (Schedule(name: "r", rotations: [swap, daily]), try Self.time(first))
        let periods = schedule.periods(from: start, to: start + .hours(72))
        let wrong = (0..<864).map { start + .minutes(5 * $0) }.filter { moment in
            periods.last { ($0.startsAt ?? .zero) <= moment }?.participant != schedule.participant(at: moment)
        }
        #expect(wrong == [] && periods.dropLast().map(\.endsAt) == periods.dropFirst().map(\.startsAt))
    }

    @Test(arguments: [
        (12, "2026-03-28T19:00", ["c 2026-03-28T08", "a 2026-03-28T20", "b 2026-03-29T07"]),
        (12, "2026-10-24T19:00", ["a 2026-10-24T19", "b 2026-10-25T08"]),
        (36, "2026-03-28T19:00", ["a 2026-03-27T08", "b 2026-03-28T20"]),
    ])
    func `shifts that are not whole days keep their local times`(hours: Int, from: String, shifts: [String])
        throws
    {
        var rotation = try Self.rotation(start: "2026-03-27T09:00", days: 0, zone: "Europe/Berlin")
        rotation.seconds = hours * 3600
        let start = try Self.time(from)
        let periods = Schedule(name: "r", rotations: [rotation]).periods(from: start, to: start + .hours(13))
        #expect(periods.map { "\($0.participant) \($0.startsAt ?? .zero)" } == shifts.map { $0 + ":00:00Z" })
    }

    @Test(arguments: [
        ("2026-03-28T23:00", "aabbaabb"), ("2026-10-24T23:00", "bbccccaa"),
    ])
    func `an hourly shift is left out when the clocks skip it, and doubled when they repeat it`(
        first: String, participants: String
    ) throws {
        var rotation = try Self.rotation(start: "2026-01-01T00:00", days: 0, zone: "Europe/Berlin")
        rotation.seconds = 3600
        let (schedule, start) = (Schedule(name: "r", rotations: [rotation]), try Self.time(first))
        #expect((0..<8).map { schedule.participant(at: start + .minutes(30 * $0)) }.joined() == participants)
    }

    @Test func `a single participant has no handover`() {
        let periods = Schedule(name: "r", rotations: [.init(participants: ["a"])]).periods(
            from: .epoch, to: .epoch)
        #expect(periods.map { [$0.startsAt, $0.endsAt] } == [[nil, nil]])
    }
}
