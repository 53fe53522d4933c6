import AMCore
import AMTesting
import AMText
import Testing

/// Enumerates gap × alert × log entry × neighbour.
@Suite struct LifeTests {
    enum GapKind: CaseIterable { case stop, pause }

    /// The end of `A`, which is posted at 0. The gap lasts from 60 to 400.
    enum End: Double, CaseIterable {
        case beforeGap = 30, inGap = 240, afterGap = 500, farAway = 1_000_000
    }

    /// The last notification about `A` that the receiver got.
    enum Entry: CaseIterable { case nothing, firing, resolvedByPeer }

    /// What `B`, of the same group, does after the gap.
    enum Neighbour: CaseIterable { case absent, fires, flaps }

    private struct Outcome: Equatable {
        /// At 700 and at 1,800.
        var lives: [Life] = []
        var messages: [String] = []
    }

    private static func play(
        _ end: End, _ entry: Entry, _ neighbour: Neighbour, first: GapKind, second: GapKind?
    ) -> Outcome {
        var scene = EngineScene(.simple(wait: entry == .nothing ? 70 : 1, interval: 20, groupBy: .names([])))
        scene.post(["alertname": "A"], until: end.rawValue)
        scene.advance(to: 60)
        var state = PeerState()
        for var logged in scene.disk.logEntries.values where entry == .resolvedByPeer {
            (logged.timestamp, logged.resolved, logged.firing) = (scene.wall(200), logged.firing, [])
            state.entries.append(logged)
        }
        scene.notifications = []
        if first == .stop {
            scene.restart(after: 340, dispatchAfter: 1)
            scene.turn([.mesh(state, isJoin: true)])
        } else {
            scene.standStill(for: 340, then: [.mesh(state, isJoin: false)])
        }
        scene.advance(to: 550)
        if let second { scene.miss(15, by: second) }
        if neighbour != .absent { scene.fire("B", at: 600) }
        var outcome = Outcome(lives: [scene.lifeOfFirst(at: 700)])
        if neighbour == .flaps {
            scene.resolve("B", at: 700)
            scene.fire("B", at: 800)
        }
        outcome.lives.append(scene.lifeOfFirst(at: 1800))
        outcome.messages = scene.notifications.map(\.notification.names)
        return outcome
    }

    private static func expected(_ end: End, _ entry: Entry, _ neighbour: Neighbour) -> Outcome {
        let ofNeighbour =
            [.absent: [], .fires: ["+B"], Neighbour.flaps: ["+B", "-B", "+B"]][neighbour] ?? []
        if end == .beforeGap || entry == .resolvedByPeer {
            return Outcome(lives: [.resolved, .resolved], messages: ofNeighbour)
        }
        let messages = (entry == .nothing ? ["+A"] : []) + ofNeighbour.map { "+A" + $0 }
        if end == .farAway { return Outcome(lives: [.firing, .firing], messages: messages) }
        return Outcome(
            lives: [.unconfirmed, .resolved], messages: messages + ["-A" + (ofNeighbour.last ?? "")])
    }

    @Test(.long, arguments: End.allCases, Entry.allCases)
    func `a stop equals a pause, and a second gap changes no verdict`(end: End, entry: Entry) {
        for neighbour in Neighbour.allCases {
            for first in GapKind.allCases {
                for second in [nil, GapKind.stop, .pause] {
                    let outcome = Self.play(end, entry, neighbour, first: first, second: second)
                    #expect(outcome == Self.expected(end, entry, neighbour), "\((neighbour, first, second))")
                }
            }
        }
    }

    @Test(arguments: GapKind.allCases) func `further gaps at most double the wait`(kind: GapKind) {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 60)
        while scene.notifications.count < 2, scene.seconds < 5000 {
            scene.miss(200, by: kind)
            scene.advance(to: scene.seconds + 60)
        }
        #expect(scene.notifications.map(\.at) == [1, 260 + 2 * 1200])
    }

    @Test(arguments: [(240.0, 1200.0), (1800, 1800), (7200, 3600)])
    func `a sender with a long interval gets its own time, up to an hour`(life: Double, wait: Double) {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: life)
        scene.advance(to: 60)
        scene.restart(after: 9940)
        #expect([9999, 10_000].map { scene.lifeOfFirst(at: $0 + wait) } == [.unconfirmed, .resolved])
    }

    @Test func `a crash revives no alert that ran out on an idle server`() {
        var scene = EngineScene(.simple(interval: 300))
        scene.post(["alertname": "A"], until: 185)
        scene.advance(to: 195)
        scene.restart(after: 1)
        #expect(scene.lifeOfFirst(at: 196) == .resolved)
    }

    @Test(arguments: [false, true])
    func `a row that version 0.3.0 has flagged keeps only an end that its sender gave`(isMadeUp: Bool) {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 500)
        scene.advance(to: 250)
        scene.disk.alerts[0]?.times.hasFormat6Flag = isMadeUp
        scene.disk.alerts[0]?.times.isFromRuleEvaluator = !isMadeUp
        scene.disk.alerts[0]?.times.isTimeout = isMadeUp
        scene.restart(after: 10)
        #expect(scene.lifeOfFirst(at: 270) == (isMadeUp ? .unconfirmed : .firing))
    }

    /// The new server has the log and no alerts. The repeated end of `B` comes first.
    @Test(
        arguments: [(false, 0), (false, 1_200), (true, 0), (true, 1_200)] as [(Bool, Int64)], [false, true])
    func `after a switch, a group is resolved only when the senders have had their time`(
        _ senders: (isRepeated: Bool, grace: Int64), sendResolved: Bool
    ) {
        let (isRepeated, grace) = senders
        var scene = EngineScene(.onCall(integration: { $0.sendResolved = sendResolved }), firing: "A", "B")
        scene.repeatEnd(of: "B", 0...50, at: 50)
        scene.advance(to: 200)
        (scene.disk.alerts, scene.disk.groups, scene.disk.aliveAt) = ([:], [:], nil)
        scene.restart(.withGrace(grace))
        scene.repeatEnd(of: "B", 0...50, at: 210)
        if isRepeated { scene.fire("A", at: 320) }
        let resolved = "\(grace == 0 ? 410 : 1_410) team -B all alerts resolved"
        #expect(scene.pages(until: 1_900, after: 200) == (!isRepeated && sendResolved ? [resolved] : []))
    }

    /// The inherited entry still lists `B`, whose end was never logged. Alertmanager pages at 810 too.
    @Test(arguments: [0, 1_200] as [Int64])
    func `without send_resolved, a new incident in the grace after a switch pages`(grace: Int64) {
        var scene = EngineScene(.onCall(integration: { $0.sendResolved = false }), firing: "A", "B")
        scene.resolve("B", at: 50)
        scene.advance(to: 200)
        (scene.disk.alerts, scene.disk.groups, scene.disk.aliveAt) = ([:], [:], nil)
        scene.restart(.withGrace(grace))
        scene.fire("A", at: 210)
        scene.resolve("A", at: 400)
        scene.fire("B", at: 800)
        #expect(scene.pages(until: 900, after: 200) == ["810 team +B first notification"])
    }
}

extension EngineScene {
    mutating func miss(_ seconds: Double, by kind: LifeTests.GapKind) {
        if kind == .stop { restart(after: seconds) } else { standStill(for: seconds) }
    }

    /// The life of the alert that was posted first.
    mutating func lifeOfFirst(at second: Double) -> Life {
        advance(to: second)
        let view = value.view()
        return view.alerts[0].map { view.life(of: $0.times, at: now.wall) } ?? .resolved
    }
}
