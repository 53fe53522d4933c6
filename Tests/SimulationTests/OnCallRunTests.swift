import AMCore
import AMSimulation
import AMText
import Testing

struct OnCallRunTests {
    @Test(arguments: [(1, 40), (3, 2)]) func `on-call runs pass`(nodes: Int, count: UInt64) {
        for seed in 1...count {
            var run = OnCallRun(seed: seed, nodes: nodes)
            let report = run.run()
            #expect(report.faults == [] && report.notified > 10, "seed \(seed)")
        }
    }

    private static let spoilers: [String: @Sendable (inout Settings) -> Void] = [
        "not escalated to backup": { $0.route.escalation.removeFirst() },
        "not escalated to fallback": { $0.route.escalation.removeLast() },
        "escalated too early": { $0.route.escalation[0].after = .minutes(4) },
        "who is not on call": { $0.rotations[0].shifts.removeFirst() },
        "on call was not notified": { $0.receivers[0].integrations = [] },
        "notified twice": { $0.route.repeatInterval = .minutes(1) },
        "end of a mute was not notified": { $0.route.notifyWhenUnmuted = false },
        "was not announced": { $0.receivers[0].integrations[0].notifyAcknowledged = false },
        "never got the end": { $0.receivers[0].integrations[0].notifyResolvedWhenMuted = false },
    ]

    @Test(arguments: spoilers.keys.sorted()) func `the checks notice a broken rule`(text: String) throws {
        let spoil = try #require(Self.spoilers[text])
        let isFound = (1...60).contains { (seed: UInt64) in
            var run = OnCallRun(seed: seed, nodes: 1, spoil: spoil)
            return run.run().faults.contains { $0.contains(text) }
        }
        #expect(isFound)
    }
}
