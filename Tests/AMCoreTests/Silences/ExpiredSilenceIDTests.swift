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
}
