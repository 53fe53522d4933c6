import AMCore
import AMTesting
import AMText
import Testing

/// A peer's deliveries must not hide a node that cannot send, and an outage of the service must blame no node.
struct LocalFailureTests {
    /// Two nodes, of which the first gets `result` for each attempt, after `attemptTime` seconds.
    private static func scene(
        _ result: DeliveryOutcome.Result, pages: Int = 3, every interval: Double = 70, pause: Int64 = 0,
        attemptTime: Double = 0.01
    ) -> ClusterScene {
        var scene = ClusterScene(.paced(pause), count: 2) { $1.logLevel = .warn }
        scene.respond = { node, _, _ in node == 0 ? result : .delivered(keep: nil) }
        scene.run(to: 12)
        for number in 0..<pages {
            // The first node begins after 10 seconds, and the second after 25.
            let start = scene.seconds
            scene.post(["alertname": "A\(number)"], until: 9_000, to: [0, 1])
            scene.deliveryTime = attemptTime
            scene.run(to: start + 18)
            scene.deliveryTime = 0.01
            scene.run(to: start + interval)
        }
        return scene
    }

    private static func failedCounts(_ scene: ClusterScene) -> [UInt64] {
        scene.nodes.map {
            $0.value.view().counters.notifications.values.flatMap(\.failed.values).reduce(0, +)
        }
    }

    private static func shown(_ scene: ClusterScene) -> [String] {
        scene.nodes.flatMap { $0.value.view().failingIntegrations() }.map {
            "\($0.id.name) \($0.failure.text) \($0.isDeliveredByPeer)"
        }
    }

    /// With a slow attempt, the peer delivers while that attempt is still in flight.
    @Test(.long, arguments: [0, 5] as [Int64], [(true, 0.01), (true, 20), (false, 0.01)])
    func `takeovers count from the third on, and are shown until this node delivers`(
        pause: Int64, attempt: (mayRetry: Bool, seconds: Double)
    ) {
        var scene = Self.scene(
            .failed(text: "down", retry: attempt.mayRetry, reason: .other), pages: 4, pause: pause,
            attemptTime: attempt.seconds)
        scene.run(to: 360)
        // A failure without a retry always counts, as in Alertmanager.
        #expect(Self.failedCounts(scene) == [attempt.mayRetry ? 2 : 4, 0])
        #expect(Self.shown(scene) == ["team/webhook[0] down true"])
        scene.respond = { _, _, _ in .delivered(keep: nil) }
        scene.post(["alertname": "B"], until: 9_000, to: [0, 1])
        scene.run(to: 371)
        #expect(Self.shown(scene) + scene.faults == [])
    }

    @Test(.long) func `a node that cannot send is found although pages are rare`() {
        #expect(Self.failedCounts(Self.scene(.outage, every: 330)) == [1, 0])
    }

    @Test(.long, arguments: [0, 5] as [Int64]) func `a rate limit does not count`(pause: Int64) {
        var scene = Self.scene(.tooFast, pause: pause)
        scene.run(to: 270)
        #expect(Self.failedCounts(scene) == [0, 0])
        #expect(Self.shown(scene) == [])
    }

    /// The first node is idle between the outages. With one group, it also loses both races at their ends.
    @Test(.long, arguments: [(14.0, 1, 0), (45, 1, 0), (45, 5, 0), (45, 2, 5)] as [(Double, Int, Int64)])
    func `two short outages of the service count on no node`(length: Double, groups: Int, pause: Int64) {
        var scene = ClusterScene(.paced(pause), count: 3) { $1.logLevel = .warn }
        scene.run(to: 12)
        for outage in 1...2 {
            let end = scene.seconds + 10 + length
            scene.respond = { node, _, second in
                second < end || node == 0 && groups == 1 ? .outage : .delivered(keep: nil)
            }
            for number in 0..<groups {
                scene.post(["alertname": "A\(outage)\(number)"], until: 9_000, to: [0, 1, 2])
                scene.run(to: scene.seconds + 3)
            }
            scene.run(to: end + 100)
            #expect(Self.failedCounts(scene) == [0, 0, 0])
            #expect(Self.shown(scene) == [])
        }
    }

    @Test(.long) func `a later node that loses every race is not cut off`() {
        var scene = ClusterScene(.paced(0), count: 2) { $1.logLevel = .warn }
        scene.run(to: 12)
        for number in 0..<4 {
            let end = scene.seconds + 30
            scene.respond = { node, _, second in second < end || node == 1 ? .outage : .delivered(keep: nil) }
            scene.post(["alertname": "A\(number)"], until: 9_000, to: [0, 1])
            scene.run(to: end + 70)
        }
        #expect(Self.failedCounts(scene) == [0, 0])
        #expect(Self.shown(scene) == [])
    }

    @Test func `a failure is shown for an hour`() {
        var scene = Self.scene(.outage)
        #expect(Self.shown(scene).count == 1)
        scene.skew(0, 3_600)
        scene.turn(0, [.wake])
        #expect(Self.shown(scene) == [])
    }
}
