import AMCore
import AMText
import Testing

/// What silences cost after their end.
struct EndedSilenceTests {
    private static func listLengths(_ scene: EngineScene) -> [Int] {
        let alerts = scene.value.view().alerts
        return alerts.indices.compactMap { alerts[$0]?.silences.count }
    }

    private static func silencedBy(_ scene: EngineScene) -> [String] {
        var reader = StatusReader(scene.value.view(), at: scene.now.wall)
        return reader.status(of: 0).silencedBy
    }

    @Test func `an alert lists one ended silence of each meaning, and a new alert tries no more`() {
        var scene = EngineScene(.onCall(), firing: "A")
        for end in 20..<70 as Range<Int64> {
            scene.set(SilenceDraft("A|B", 0...end), at: 0)
            scene.acknowledge("A|B", 0...end)
        }
        scene.advance(to: 100)
        let before = scene.value.matchingWork.silences
        scene.fire("B", at: 100)
        #expect(Self.listLengths(scene) == [2, 1])
        #expect(scene.value.matchingWork.silences - before == 1)
        scene.restart()
        #expect(Self.listLengths(scene) == [2, 1])
    }

    @Test(arguments: ["(web|db)-.*", "(?i)web-.*", ".*"])
    func `no silence that was over before an alert began is tried, also at a start`(pattern: String) {
        var scene = EngineScene(.onCall())
        for _ in 0..<20 { scene.set(SilenceDraft(pattern + "x", 0...50), at: 0) }
        scene.fire("web-x", at: 100)
        scene.advance(to: 200)
        #expect(scene.value.matchingWork.silences == 0)
        scene.restart()
        #expect(scene.value.matchingWork.silences == 0)
    }

    @Test(arguments: ["an older alert", "an extension", "a clock set back"])
    func `a silence that was skipped for a label is found again`(cause: String) throws {
        var scene = EngineScene(.onCall())
        let id = scene.set(SilenceDraft("(A|B).*", 0...50), at: 0)
        scene.advance(to: 100)
        for host in ["1", "2"] { scene.post(["alertname": "A", "host": host], until: 900) }
        #expect(Self.listLengths(scene) == [0, 0])
        if cause == "an extension" {
            var extended = try #require(scene.disk.silences[id])
            (extended.endsAt, extended.updatedAt) = (scene.wall(900), scene.wall(40))
            var state = PeerState()
            state.silences = [SilenceRecord(extended)]
            scene.turn([.mesh(state, isJoin: false)])
        } else if cause == "a clock set back" {
            scene.now.wall = scene.wall(40)
            scene.turn([.wake])
        }
        scene.post(["alertname": "A", "host": "3"], from: cause == "an extension" ? 100 : 40, until: 900)
        #expect(Self.listLengths(scene).last == 1)
    }

    @Test func `after an end that nobody saw under a silence, a node without the alert pages again`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.set(SilenceDraft("A", 50...80), at: 50)
        scene.disk.alerts = [:]
        scene.restart(after: 200)
        scene.fire("A", at: 300)
        #expect(scene.pages(until: 600) == ["310 team +A first notification"])
    }

    @Test func `ended silences mute again when the clock is set back`() {
        var scene = EngineScene(.onCall(), firing: "A")
        let ids = [50, 60, 70].map { scene.set(SilenceDraft("A", 0...$0), at: 0) }
        scene.advance(to: 100)
        scene.now.wall = scene.wall(40)
        scene.turn([.wake])
        #expect(Self.silencedBy(scene) == ids)
    }

    @Test func `an ended silence mutes again when a peer has extended it`() throws {
        var scene = EngineScene(.onCall(), firing: "A")
        let ids = [50, 60].map { scene.set(SilenceDraft("A", 0...$0), at: 0) }
        scene.advance(to: 100)
        var extended = try #require(scene.disk.silences[ids[0]])
        (extended.endsAt, extended.updatedAt) = (scene.wall(900), scene.wall(40))
        var state = PeerState()
        state.silences = [SilenceRecord(extended)]
        scene.turn([.mesh(state, isJoin: false)])
        #expect(Self.silencedBy(scene) == [ids[0]])
    }

    /// The peers' clocks are ahead. One has expired the silence before it began, and another has then edited it.
    @Test func `an edit that wins over an expiry mutes an alert that arrived between the two`() {
        var scene = EngineScene(.onCall())
        scene.merge(SilenceDraft("A", 8...8, id: "s"), at: 5, delay: -3)
        scene.fire("A", at: 6)
        scene.merge(SilenceDraft("A", 10...500, id: "s"), at: 7, delay: -3)
        #expect(scene.pages(until: 20) == [])
    }

    @Test func `forgotten silences leave no slots, and the others go on as before`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.retention, options.maintenanceInterval) = (.seconds(1), .seconds(50))
        var scene = EngineScene(.onCall(), options: options)
        scene.fire("A", at: 0)
        var lasting: [String] = []
        for round in 0..<5 as Range<Int64> {
            for _ in 0..<40 { scene.set(SilenceDraft("A", 0...(round * 50 + 10)), at: Double(round * 50)) }
            lasting.append(scene.acknowledge("A", (round * 50)...5_000))
        }
        scene.advance(to: 260)
        #expect(scene.value.view().silences.count == 5)
        #expect(Self.silencedBy(scene) == lasting)
        scene.resolve("A", at: 300)
        scene.advance(to: 440)
        #expect(
            lasting.map { scene.disk.silences[$0]?.endsAt } == Array(repeating: scene.wall(436), count: 5))
    }

    @Test(arguments: [0, 1, 2])
    func `a pattern that hid an end counts also after other alerts with that label have skipped it`(
        others: Int
    ) {
        var scene = EngineScene(.onCall(route: { $0.groupBy = .all }), firing: "A")
        scene.set(SilenceDraft("A.*", 50...80), at: 50)
        scene.disk.alerts = [:]
        scene.restart(after: 200)
        scene.advance(to: 300)
        for host in 0..<others { scene.post(["alertname": "A", "host": "\(host)"], until: 900) }
        scene.fire("A", at: 305)
        #expect(scene.pages(until: 400, after: 310) == ["315 team +A first notification"])
    }

    @Test(arguments: [[5, 80], [80, 5]] as [[Int64]], [false, true])
    func `the silence that ended last stays listed, in whatever order they were created`(
        ends: [Int64], restarts: Bool
    ) throws {
        var scene = EngineScene(.onCall(), firing: "A")
        for end in ends { scene.set(SilenceDraft("A", 0...end), at: 0) }
        if restarts { scene.restart(after: 100) } else { scene.standStill(for: 100) }
        let view = scene.value.view()
        #expect(try #require(view.alerts[0]).silences.map { view.silences[$0]?.endsAt } == [scene.wall(80)])
    }

    @Test func `after the clock is set back, a new alert is muted by the silence of that time`() {
        var scene = EngineScene(.onCall())
        let ids = [0...50, 60...70].map { scene.set(SilenceDraft("A", $0), at: 0) }
        scene.advance(to: 100)
        scene.turn([.wake])
        scene.now.wall = scene.wall(40)
        scene.post(["alertname": "A"], until: 900)
        #expect(Self.silencedBy(scene) == [ids[0]])
    }

    /// What an alert meets that expires before its first flush, while the node is down.
    enum Cover: CaseIterable { case pattern, otherLabels, acknowledgementOfOthers, earlierAcknowledgement }

    @Test(arguments: Cover.allCases)
    func `only a silence that applied to an alert cancels the page that it is owed`(cover: Cover) {
        var scene = EngineScene(.onCall())
        var draft = SilenceDraft("A.*", 0...500, id: "s")
        switch cover {
        case .pattern: break
        case .otherLabels: draft.matchers.append(.init(name: "job", value: "", op: .notEqual))
        case .acknowledgementOfOthers:
            draft.annotations = [
                "amserver_ack": scene.wall(2).rfc3339Nano(),
                SilenceAnnotation.alerts: "\(Fingerprint(of: ["alertname": "AB"]))",
            ]
        case .earlierAcknowledgement: draft.annotations = SilenceDraft.acknowledging
        }
        scene.set(SilenceDraft("A", 5_000...6_000), at: 0)
        scene.advance(to: 1)
        scene.post(["alertname": "A"], until: 240)
        scene.merge(draft, at: 2)
        scene.advance(to: 5)
        scene.restart(after: 1_000)
        #expect(scene.pages(until: 1_200).contains { $0.contains("+A") } == (cover != .pattern))
    }

    @Test func `a silence that is extended after the clock was set back mutes new alerts`() {
        var scene = EngineScene(.onCall())
        let id = scene.set(SilenceDraft("(A|B).*", 0...50), at: 0)
        scene.set(SilenceDraft("X", 0...60), at: 0)
        scene.advance(to: 100)
        for host in ["1", "2"] { scene.post(["alertname": "A", "host": host], until: 900) }
        scene.now.wall = scene.wall(40)
        #expect(scene.set(SilenceDraft("(A|B).*", 0...900, id: id), at: 100) == id)
        // The wall clock then shows 70, so the other silence has ended again.
        scene.advance(to: 130)
        scene.post(["alertname": "A", "host": "3"], until: 900)
        #expect(scene.pages(until: 400) == [])
    }
}
