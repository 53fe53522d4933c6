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

    @Test func `a single member has no handover`() {
        let periods = Rotation(name: "r", shifts: [.init(members: ["a"])]).periods(from: .epoch, to: .epoch)
        #expect(periods.map { [$0.startsAt, $0.endsAt] } == [[nil, nil]])
    }
}
