import AMCore
import AMTesting
import AMText
import Testing

struct RotationTests {
    private static func time(_ text: String) throws -> Timestamp {
        try #require(Timestamp(rfc3339: text + ":00Z"))
    }

    private static func shift(start: String, days: Int, zone: String) throws -> Rotation.Shift {
        var shift = Rotation.Shift(members: ["a", "b", "c"])
        (shift.start, shift.days) = (LocalTime(try time(start), in: .utc), days)
        shift.zone = try SystemZones.database.zone(named: zone)
        return shift
    }

    @Test func `handovers keep their local time, before the start as well`() throws {
        let weekly = try Self.shift(start: "2026-04-06T09:00", days: 7, zone: "Europe/Berlin")
        let periods = Rotation(name: "r", shifts: [weekly])
            .periods(from: try Self.time("2026-03-25T00:00"), to: try Self.time("2026-04-06T07:00"))
        #expect(
            periods.map { "\($0.member) \($0.startsAt ?? .zero)" } == [
                "b 2026-03-23T08:00:00Z", "c 2026-03-30T07:00:00Z", "a 2026-04-06T07:00:00Z",
            ])
    }

    @Test(arguments: ["2026-03-28T00:00", "2026-10-24T00:00"])
    func `periods agree with the member of each moment when the clocks change`(first: String) throws {
        let daily = try Self.shift(start: "2026-01-01T02:30", days: 1, zone: "Europe/Berlin")
        var (swap, minutes) = (Rotation.Shift(members: ["d"]), TimeInterval())
        (minutes.times, minutes.zone) = ([.init(begin: 165, end: 200)], daily.zone)
        swap.intervals = [minutes]
        let (rotation, start) = (Rotation(name: "r", shifts: [swap, daily]), try Self.time(first))
        let periods = rotation.periods(from: start, to: start + .hours(72))
        let wrong = (0..<864).map { start + .minutes(5 * $0) }.filter { moment in
            periods.last { ($0.startsAt ?? .zero) <= moment }?.member != rotation.member(at: moment)
        }
        #expect(wrong == [] && periods.dropLast().map(\.endsAt) == periods.dropFirst().map(\.startsAt))
    }

    @Test(arguments: [
        (12, "2026-03-28T19:00", ["c 2026-03-28T08", "a 2026-03-28T20", "b 2026-03-29T07"]),
        (12, "2026-10-24T19:00", ["a 2026-10-24T19", "b 2026-10-25T08"]),
        (36, "2026-03-28T19:00", ["a 2026-03-27T08", "b 2026-03-28T20"]),
    ])
    func `turns that are not whole days keep their local times`(hours: Int, from: String, turns: [String])
        throws
    {
        var shift = try Self.shift(start: "2026-03-27T09:00", days: 0, zone: "Europe/Berlin")
        shift.seconds = hours * 3600
        let start = try Self.time(from)
        let periods = Rotation(name: "r", shifts: [shift]).periods(from: start, to: start + .hours(13))
        #expect(periods.map { "\($0.member) \($0.startsAt ?? .zero)" } == turns.map { $0 + ":00:00Z" })
    }

    @Test(arguments: [
        ("2026-03-28T23:00", "aabbaabb"), ("2026-10-24T23:00", "bbccccaa"),
    ])
    func `an hourly turn is left out when the clocks skip it, and doubled when they repeat it`(
        first: String, members: String
    ) throws {
        var shift = try Self.shift(start: "2026-01-01T00:00", days: 0, zone: "Europe/Berlin")
        shift.seconds = 3600
        let (rotation, start) = (Rotation(name: "r", shifts: [shift]), try Self.time(first))
        #expect((0..<8).map { rotation.member(at: start + .minutes(30 * $0)) }.joined() == members)
    }

    @Test func `a single member has no handover`() {
        let periods = Rotation(name: "r", shifts: [.init(members: ["a"])]).periods(from: .epoch, to: .epoch)
        #expect(periods.map { [$0.startsAt, $0.endsAt] } == [[nil, nil]])
    }
}
