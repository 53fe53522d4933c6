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
        options.limits.resolvedResendWait = .zero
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

    @Test(arguments: [[:], ["amserver_until_resolved": "5m"]] as [LabelSet])
    func `a silence that is not counting keeps no resolved alert`(annotations: LabelSet) {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(30)
        options.limits.resolvedResendWait = .zero
        var scene = EngineScene(.simple(interval: 50), options: options)
        scene.set(SilenceDraft("A|B", 0...9_000, annotations), at: 0)
        for name in ["A", "B"] { scene.fire(name, at: 10) }
        scene.resolve("A", at: 20)
        scene.advance(to: 130)
        #expect(scene.disk.alerts.count == 1)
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
    func `ranges of days are stored as lists`(posted: String, stored: String) {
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

    @Test func `a series whose occurrences have no length is refused`() {
        var scene = Self.scene()
        let text = scene.set(SilenceDraft("A", 100...100, ["amserver_repeat": "tue"]), at: 0)
        #expect(text.contains("must be after") && scene.disk.silences.isEmpty, "\(text)")
    }

    @Test func `an occurrence whose start the clocks skip keeps its length, and is retained after its end`() {
        var scene = Self.scene()
        let start = 71 * Self.day - 23_400
        scene.set(SilenceDraft("A", start...(start + 2_400), ["amserver_repeat": "sun Europe/Berlin"]), at: 0)
        scene.standStill(for: Double(start))
        #expect(Self.times(scene) == ["2027-03-28T01:30:00Z 2027-03-28T02:10:00Z"])
        #expect(Self.upcoming(scene).map { $0.expiresAt - $0.endsAt } == [scene.value.options.retention])
    }

    @Test(
        arguments: [
            (100, 600, "05:00:00Z", "06:00:00Z"), (120, 600, "08:02:00Z", "08:10:00Z"),
            (100, 660, "08:01:40Z", "08:11:00Z"),
        ] as [(Int64, Int64, String, String)])
    func `an edit of a moved occurrence changes the series only if it changes the times`(
        start: Int64, end: Int64, from: String, until: String
    ) {
        var scene = Self.scene()
        let moved: LabelSet = [
            "amserver_repeat": "tue", "amserver_repeat_times": "2027-01-15T05:00:00 2027-01-15T06:00:00",
        ]
        scene.merge(SilenceDraft("A", 100...600, moved, id: "a"), at: 0)
        scene.set(SilenceDraft("A", start...end, moved, id: "a"), at: 10)
        scene.advance(to: 130)
        #expect(Self.times(scene) == ["2027-01-19T\(from) 2027-01-19T\(until)"])
    }

    @Test(arguments: [false, true])
    func `a peer's late version of a past occurrence ends the series, or leaves it ended`(isEdit: Bool) throws
    {
        var scene = Self.scene()
        let series: LabelSet = ["amserver_repeat": "tue"]
        scene.merge(SilenceDraft("A", 100...200, series, id: "a"), at: 20)
        scene.advance(to: 110)
        let next = try #require(Self.upcoming(scene).first)
        if isEdit { scene.expire(next.id, at: 110) }
        scene.merge(SilenceDraft("A", isEdit ? 100...300 : 50...50, series, id: "a"), at: 120, delay: 70)
        scene.advance(to: 130)
        #expect(Self.times(scene) == [])
    }

    @Test func `a node that returns continues no series whose repetition was removed meanwhile`() throws {
        var scene = ClusterScene(.onCall(), count: 2)
        scene.run(to: 20)
        scene.turn(0, [.setSilence(SilenceDraft("A", 40...900, ["amserver_repeat": "tue"]), scene.request())])
        scene.run(to: 25)
        scene.kill(1)
        let id = try #require(scene.nodes[1].disk.silences.keys.first)
        scene.turn(0, [.setSilence(SilenceDraft("A", 40...900, id: id), scene.request())])
        scene.run(to: 45)
        scene.restart(1)
        scene.run(to: 65)
        #expect(scene.nodes.map(\.disk.silences.count) == [1, 1])
    }

    private static let untilResolved: LabelSet = ["amserver_until_resolved": "10s"]

    @Test func `on a single node a short wait is exact, also after older silences were collected`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.retention, options.maintenanceInterval) = (.seconds(10), .seconds(100))
        var scene = EngineScene(.onCall(), options: options)
        for name in ["X", "Y"] { scene.set(SilenceDraft(name, 0...5), at: 0) }
        let id = scene.set(SilenceDraft("A", 0...9_000, Self.untilResolved), at: 0)
        scene.fire("A", at: 1)
        scene.resolve("A", at: 150)
        scene.advance(to: 165)
        #expect(scene.disk.silences.mapValues(\.endsAt) == [id: scene.wall(160)])
    }

    @Test(arguments: [false, true])
    func `neither an alert from before a silence nor a posted annotation counts as its first alert`(
        isPosted: Bool
    ) {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.resolve("A", at: 20)
        let annotations: LabelSet =
            isPosted ? ["amserver_until_resolved": "10s", "amserver_matched": "true"] : Self.untilResolved
        let id = scene.set(SilenceDraft("A", 30...9_000, annotations), at: 30)
        scene.advance(to: 100)
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(9_000))
    }

    @Test func `the match is a newer version for the peers, and the next occurrence waits for its own`()
        throws
    {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.set(SilenceDraft("A", 0...600, Self.untilResolved), at: 0)
        scene.advance(to: 5)
        let matched = try #require(scene.disk.silences[id])
        #expect(matched.annotations["amserver_matched"] == "true" && matched.updatedAt > scene.wall(0))
        let series = LabelSet(matched.annotations.labels + [Label("amserver_repeat", "tue")])
        scene.set(SilenceDraft("A", 0...600, series, id: id), at: 5)
        scene.advance(to: 10)
        #expect(Self.upcoming(scene).map { $0.annotations["amserver_matched"] } == [nil])
    }

    @Test func `after a stop, a silence waits for the senders to repeat its alerts`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 0...9_000, Self.untilResolved), at: 0)
        scene.resolve("A", at: 20)
        scene.advance(to: 25)
        scene.restart(after: 100)
        scene.fire("A", at: 180)
        #expect(scene.pages(until: 300) == [])
    }

    @Test func `a silence ends with its alerts although a peer has failed`() {
        var scene = ClusterScene(.onCall(), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 30, to: [0])
        scene.turn(0, [.setSilence(SilenceDraft("A", 20...9_000, Self.untilResolved), scene.request())])
        scene.kill(1)
        scene.run(to: 180)
        #expect(scene.nodes[0].disk.silences.values.map { $0.endsAt <= scene.wall(180) } == [true])
    }
}
