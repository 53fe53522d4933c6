import AMCore
import AMText
import Testing

/// The shifts that the engine reports, and the sheet built from them. The shift of `two` begins at 300.
struct ShiftRecordTests {
    private var scene: EngineScene

    init() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.events, options.retention) = (.changes, .minutes(1))
        scene = EngineScene(.rotating(), options: options)
        scene.turn([.wake])
    }

    private var records: [ShiftRecord] {
        scene.events.compactMap {
            if case .shift(let shift) = $0, shift.receiver == "rota" { shift } else { nil }
        }
    }

    /// Each row as its participant and its end.
    private func rows(_ from: Double, _ to: Double) -> [String] {
        let schedule = scene.value.settings.schedule(named: "rota")
        return ShiftSheet(schedule, records, in: scene.wall(from)...scene.wall(to), at: scene.now.wall).rows
            .map {
                "\($0.participant ?? "?") "
                    + ($0.endsAt.map { "\(Int(($0 - scene.wall(0)).inSeconds))" } ?? "-")
            }
    }

    @Test mutating func `an override stays after its silence is forgotten`() {
        scene.set(.override(by: "team", 100...200), at: 50)
        scene.advance(to: 20_000)
        #expect(scene.participants(at: 150) == ["one"])
        #expect(rows(-10, 1_000) == ["? 0", "one 100", "team 200", "one 300", "two 605100"])
        #expect(rows(150, 150) == ["team 200"])
        #expect(records.filter(\.isHandover).map(\.participant) == ["team", "one", "two"])
        #expect(records.count == 10)
    }

    @Test mutating func `an early end and a longer override are recorded`() {
        let id = scene.set(.override(by: "team", 10...50), at: 10)
        scene.set(.override(by: "team", 10...250, id: id), at: 20)
        scene.expire(id, at: 100)
        scene.advance(to: 200)
        #expect(rows(0, 150) == ["one 10", "team 100", "one 300"])
    }

    @Test mutating func `a new order of participants changes the future alone`() {
        scene.advance(to: 400)
        var settings = Settings.rotating()
        settings.schedules[0].rotations[0].participants.reverse()
        scene.turn([.reload(settings, generation: 1)])
        scene.advance(to: 500)
        #expect(rows(0, 605_100) == ["one 300", "two 400", "one 605100", "two 1209900"])
    }

    @Test mutating func `the shifts of a receiver end when it is removed`() {
        scene.advance(to: 100)
        var settings = Settings.rotating()
        settings.schedules.removeFirst()
        scene.turn([.reload(settings, generation: 1)])
        scene.advance(to: 200)
        #expect(rows(0, 150) == ["one 100", "? 200"])
    }

    @Test(arguments: [(60.0, ["two 605100"]), (10_000.0, ["two 4800", "? 10400", "two 605100"])])
    mutating func `a long downtime is not known, and a restart leaves no gap`(
        downtime: Double, expected: [String]
    ) {
        scene.advance(to: 400)
        let options = scene.value.options
        scene.restart(after: downtime)
        scene.restart(options)
        scene.advance(to: 11_000)
        #expect(rows(300, 11_000) == expected)
    }
}
