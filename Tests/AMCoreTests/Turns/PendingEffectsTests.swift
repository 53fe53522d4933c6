import AMText
import Testing

@testable import AMCore

/// Effects that wait for the disk.
@Suite struct PendingEffectsTests {
    /// The numbers of cancelled deliveries.
    private static func numbers(_ effects: [Effect]) -> [UInt64] {
        effects.compactMap { if case .cancel(let id) = $0 { id.number } else { nil } }
    }

    private static func numbers(_ effects: [PendingEffect]) -> [UInt64] {
        numbers(effects.compactMap { if case .effect(let effect) = $0 { effect } else { nil } })
    }

    private static func effect(_ number: UInt64) -> PendingEffect {
        .effect(.cancel(DeliveryID(number: number)))
    }

    private static func newAlert(_ scene: EngineScene) -> AlertBatch {
        AlertBatch(alerts: [PlainAlert(labels: ["alertname": "New"])], now: scene.wall(1))
    }

    @Test func `effects leave in the order of their turns, none before the changes that it confirms`() {
        var pending = PendingEffects()
        for (turn, hasChanges) in [(1, true), (2, false), (3, true), (4, false)] as [(UInt64, Bool)] {
            pending.add(Self.effect(turn))
            pending.endTurn(turn, hasChanges: hasChanges)
        }
        let released = (0...3).map { Self.numbers(pending.release(durableUpTo: $0)) }
        #expect(released == [[], [1, 2], [], [3, 4]])
        pending.add(Self.effect(5))
        pending.endTurn(5, hasChanges: false)
        #expect(Self.numbers(pending.release(durableUpTo: 3)) == [5])
    }

    @Test func `a response and a notification wait for the disk, and the outcome of that is in no hurry`()
        throws
    {
        var scene = EngineScene(.simple())
        scene.post(["alertname": "A"], until: 100)
        let later = Now(wall: scene.wall(1), steady: scene.now.steady + .seconds(1))
        let flush = scene.value.turn([.alerts(Self.newAlert(scene), scene.request())], at: later)
        let ids = flush.effects.compactMap { if case .deliver(let sent) = $0 { sent.id } else { nil } }
        let outcome = DeliveryOutcome(id: try #require(ids.first), result: .delivered(keep: nil), seconds: 0)
        let end = scene.value.turn([.delivered(outcome)], at: later)
        #expect(flush.waiters == 2 && end.waiters == 0 && !end.changes.isEmpty)
    }

    private static func draft(_ scene: EngineScene, _ name: String) -> SilenceDraft {
        SilenceDraft(
            matchers: [.init(name: "alertname", value: name, op: .equal)], startsAt: scene.wall(0),
            endsAt: scene.wall(1000), createdBy: "me", comment: "c")
    }

    private static func replies(_ turn: Turn) -> [String] {
        turn.effects.compactMap { effect in
            switch effect {
            case .reply(let id, .silence): "\(id.number) kept"
            case .reply(let id, .unavailable): "\(id.number) unavailable"
            case .reply(let id, .alerts): "\(id.number) accepted"
            default: nil
            }
        }
    }

    @Test func `if the journal fails, silences that are not on disk are refused, and nothing waits any more`()
    {
        let scene = EngineScene(.simple())
        var value = scene.value
        let first = value.turn(
            [.setSilence(Self.draft(scene, "A"), RequestID(number: 1))], at: scene.now, durableUpTo: 0)
        let second = value.turn(
            [
                .setSilence(Self.draft(scene, "B"), RequestID(number: 2)),
                .alerts(Self.newAlert(scene), RequestID(number: 3)),
            ], at: scene.now, durableUpTo: 0)
        let third = value.turn([.journal(failure: "full")], at: scene.now, durableUpTo: first.number)
        let fourth = value.turn(
            [
                .setSilence(Self.draft(scene, "C"), RequestID(number: 4)),
                .alerts(Self.newAlert(scene), RequestID(number: 5)),
            ], at: scene.now, durableUpTo: first.number)
        #expect(Self.replies(first) == [] && Self.replies(second) == [])
        #expect(Self.replies(third) == ["1 kept", "2 unavailable", "3 accepted"])
        #expect(Self.replies(fourth) == ["4 unavailable", "5 accepted"] && fourth.changes.isEmpty)
        let fifth = value.turn([.journal(failure: nil)], at: scene.now, durableUpTo: first.number)
        #expect(fifth.changes.first == .startOver)
    }

    @Test func `a journal that was replaced gets the whole state, and effects wait for that`() {
        let scene = EngineScene(.simple())
        var value = scene.value
        _ = value.turn(
            [.setSilence(Self.draft(scene, "A"), RequestID(number: 1))], at: scene.now, durableUpTo: 0)
        let whole = value.turn([.journal(failure: nil)], at: scene.now, durableUpTo: 0)
        let end = value.turn([], at: scene.now, durableUpTo: whole.number)
        #expect(whole.changes.first == .startOver)
        #expect(Self.replies(whole) == [] && Self.replies(end) == ["1 kept"])
    }
}
