import AMCore
import AMText
import Testing

@Suite struct ExpiredSilenceIDTests {
    @Test func `ids are kept over a restart, up to a number and for a time`() {
        var scene = ClusterScene(.simple(), count: 1) { _, options in
            (options.retention, options.maintenanceInterval) = (.seconds(10), .seconds(10))
            (options.limits.expiredSilenceIDs, options.limits.expiredSilenceIDLife) = (3, .seconds(100))
        }
        scene.silence("ends by itself", until: 8, at: 0)
        let ids = (0..<5).map { scene.silence("\($0)", until: 600_000_000, at: 0) }
        for (second, id) in ids.enumerated() {
            scene.run(to: Double(second + 1))
            scene.expire(id, at: 0)
        }
        scene.run(to: 30)
        scene.restart(0)
        #expect(Set(scene.nodes[0].disk.silences.keys) == Set(ids.suffix(3)))
        #expect(scene.nodes[0].value.view().counters.expiredSilenceIDs == 3)
        scene.run(to: 130)
        #expect(scene.nodes[0].disk.silences.isEmpty)
    }

    /// A node that keeps silences for 10 seconds after their end, and their ids for 100 more.
    private static func forgetful() -> ClusterScene {
        ClusterScene(.simple(), count: 1) { _, options in
            (options.retention, options.maintenanceInterval) = (.seconds(10), .seconds(10))
            options.limits.expiredSilenceIDLife = .seconds(100)
        }
    }

    private static func copy(_ silence: Silence) -> Input {
        var state = PeerState()
        state.silences = [SilenceRecord(silence)]
        return .mesh(state, isJoin: false)
    }

    @Test(arguments: [false, true])
    func `a peer does not bring back a silence that was shortened, or expired before it began`(
        isPending: Bool
    ) throws {
        var scene = Self.forgetful()
        scene.turn(0, [.setSilence(SilenceDraft("A", (isPending ? 20 : 0)...9_000), scene.request())])
        let old = try #require(scene.nodes[0].disk.silences.values.first)
        scene.run(to: 1)
        if isPending {
            scene.expire(old.id, at: 0)
        } else {
            scene.turn(0, [.setSilence(SilenceDraft("A", 0...5, id: old.id), scene.request())])
        }
        scene.run(to: 30)
        scene.restart(0)
        scene.turn(0, [Self.copy(old)])
        #expect(scene.silence(old.id, at: 0) == nil)
    }

    @Test func `a later version from a peer outlives the id of the expired one`() throws {
        var scene = Self.forgetful()
        let id = scene.silence("A", until: 9_000, at: 0)
        var later = try #require(scene.silence(id, at: 0))
        later.updatedAt = scene.wall(2)
        scene.run(to: 1)
        scene.expire(id, at: 0)
        scene.run(to: 30)
        scene.turn(0, [Self.copy(later)])
        scene.run(to: 130)
        scene.restart(0)
        #expect(scene.silence(id, at: 0) == later)
    }

    @Test func `a silence from a peer without retention is not taken for an id at a start`() {
        var scene = EngineScene(.onCall())
        let silence = Silence(
            id: "s", matcherSets: [[SilenceMatcher(name: "alertname", op: .equal, value: "A")]],
            startsAt: scene.wall(0), endsAt: scene.wall(500), updatedAt: scene.wall(0),
            expiresAt: scene.wall(500))
        scene.turn([Self.copy(silence)])
        scene.restart()
        scene.fire("A", at: 5)
        #expect(scene.pages(until: 200) == [])
    }
}
