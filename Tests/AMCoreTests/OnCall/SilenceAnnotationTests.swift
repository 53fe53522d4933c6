import AMCore
import AMTesting
import AMText
import Testing

struct SilenceAnnotationTests {
    private static let day: Int64 = 86_400

    private static func scene() -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.zones = SystemZones.database
        return EngineScene(.onCall(), options: options)
    }

    /// The occurrences that have the annotation and have not ended.
    private static func upcoming(_ scene: EngineScene) -> [Silence] {
        scene.disk.silences.values.filter {
            $0.annotations["amserver_repeat"] != nil && $0.endsAt > scene.now.wall
        }
    }

    private static func times(_ scene: EngineScene) -> [String] {
        upcoming(scene).map { "\($0.startsAt) \($0.endsAt)" }
    }

    @Test func `a silence waits for its first alert, and ends when none has fired for a while`() {
        var scene = Self.scene()
        let id = scene.set(SilenceDraft("A", 0...9_000, ["amserver_until_resolved": "5m"]), at: 0)
        scene.fire("A", at: 1_000)
        scene.resolve("A", at: 1_005)
        scene.fire("A", at: 1_200)
        scene.resolve("A", at: 2_000)
        scene.restart(after: 100)
        #expect(scene.pages(until: 3_000) == [] && scene.disk.silences[id]?.endsAt == scene.wall(2_300))
    }

    @Test func `a silence counts from an end that was collected while the journal could not write`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(10)
        var scene = EngineScene(.simple(interval: 10), options: options)
        let id = scene.set(SilenceDraft("A", 0...9_000, ["amserver_until_resolved": "5m"]), at: 0)
        scene.fire("A", at: 10)
        scene.advance(to: 50)
        scene.turn([.journal(failure: "full")])
        scene.resolve("A", at: 100)
        scene.advance(to: 200)
        scene.turn([.journal(failure: nil)])
        scene.advance(to: 1_000)
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(400))
    }

    @Test(arguments: [false, true])
    func `a silence counts from its last end over a collection and a restart`(repeatsEarlierEnd: Bool) {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(30)
        var scene = EngineScene(.simple(interval: 10), options: options)
        let id = scene.set(SilenceDraft("A|B", 0...9_000, ["amserver_until_resolved": "5m"]), at: 0)
        for name in ["A", "B"] { scene.fire(name, at: 10) }
        scene.resolve("A", at: 50)
        scene.resolve("B", at: 100)
        scene.advance(to: 170)
        if repeatsEarlierEnd { scene.repeatEnd(of: "A", 10...50, at: 170) }
        scene.restart()
        scene.advance(to: 1_000)
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(400))
    }

    @Test func `ending the running occurrence keeps the series, ending the pending one ends it`() throws {
        var scene = Self.scene()
        let id = scene.set(SilenceDraft("A", 0...600, ["amserver_repeat": "tue,Thursday"]), at: 30)
        scene.expire(id, at: 100)
        #expect(Self.times(scene) == ["2027-01-19T08:00:00Z 2027-01-19T08:10:00Z"])
        scene.standStill(for: Double(4 * Self.day))
        #expect(Self.times(scene) == ["2027-01-21T08:00:00Z 2027-01-21T08:10:00Z"])
        scene.expire(try #require(Self.upcoming(scene).first?.id), at: scene.seconds)
        scene.restart(after: Double(2 * Self.day))
        #expect(Self.times(scene) == [])
    }

    @Test func `a series goes on if its first occurrence is over when it is stored`() {
        var scene = Self.scene()
        scene.set(SilenceDraft("A", 0...600, ["amserver_repeat": "tue"]), at: 700)
        scene.advance(to: 710)
        #expect(Self.times(scene) == ["2027-01-19T08:00:00Z 2027-01-19T08:10:00Z"])
    }

    @Test(arguments: [
        ("mon-fri", "mon,tue,wed,thu,fri"),
        ("Daily Europe/Berlin", "mon,tue,wed,thu,fri,sat,sun Europe/Berlin"),
        ("friday-mon, wed, sun America/Port-au-Prince", "fri,sat,sun,mon,wed America/Port-au-Prince"),
        ("Tuesday, thu", "Tuesday, thu"),
    ])
    func `ranges of days are stored as the lists that older nodes read`(posted: String, stored: String) {
        var scene = Self.scene()
        scene.set(SilenceDraft("A", 100...600, ["amserver_repeat": posted]), at: 0)
        #expect(Self.upcoming(scene).map { $0.annotations["amserver_repeat"] } == [stored])
    }

    @Test func `a silence for working days skips the weekend`() {
        var scene = Self.scene()
        scene.set(SilenceDraft("A", 0...600, ["amserver_repeat": "mon-fri"]), at: 0)
        scene.advance(to: 10)
        #expect(Self.times(scene) == ["2027-01-18T08:00:00Z 2027-01-18T08:10:00Z"])
    }

    @Test func `local times survive the night in which the clocks skip them`() {
        var scene = Self.scene()
        // Saturday 2027-03-27, 02:30 in Berlin.
        let start = 71 * Self.day - 23_400
        scene.set(
            SilenceDraft("A", start...(start + 7_200), ["amserver_repeat": "sun, mon Europe/Berlin"]), at: 0)
        scene.standStill(for: Double(start))
        #expect(Self.times(scene) == ["2027-03-28T01:30:00Z 2027-03-28T02:30:00Z"])
        scene.standStill(for: Double(Self.day))
        #expect(Self.times(scene) == ["2027-03-29T00:30:00Z 2027-03-29T02:30:00Z"])
    }

    @Test func `occurrences that passed while the node was down are skipped`() {
        var scene = Self.scene()
        scene.set(SilenceDraft("A", 0...600, ["amserver_repeat": "sat,sun,mon,tue"]), at: 0)
        scene.restart(after: Double(3 * Self.day + 700))
        #expect(
            Self.times(scene) == ["2027-01-19T08:00:00Z 2027-01-19T08:10:00Z"]
                && scene.disk.silences.count == 3)
    }

    @Test(arguments: [
        ("amserver_ack", "yes", "neither \"true\" nor"), ("amserver_until_resolved", "-1m", "not a duration"),
        ("amserver_repeat", "", "not days"), ("amserver_repeat", "tue,,thu", "not one of"),
        ("amserver_repeat", "tue Mars/Olympus", "unknown time zone"),
        ("amserver_repeat", "tue Local", "name the"), ("amserver_repeat", "mon-", "such as mon-fri"),
        ("amserver_repeat", "tue,wed", "lasts beyond"), ("amserver_repeat", "sat", "lasts beyond"),
    ])
    func `a wrong value is refused`(name: String, value: String, cause: String) {
        var scene = Self.scene()
        let text = scene.set(SilenceDraft("A", 0...(Self.day + 1), [name: value]), at: 0)
        #expect(text.contains(name) && text.contains(cause) && scene.disk.silences.isEmpty, "\(text)")
    }
}
