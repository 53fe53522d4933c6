import AMCore
import AMSimulation
import AMText
import Testing

struct OverrideRunTests {
    @Test(arguments: [(1, 20), (3, 2)]) func `runs with overrides pass`(nodes: Int, count: UInt64) {
        for seed in 1...count {
            var run = OverrideRun(seed: seed, nodes: nodes)
            let report = run.run()
            #expect(report.faults == [], "seed \(seed)")
            #expect(report.notified > 10, "seed \(seed)")
        }
    }

    private static let wrongSettings: [String: @Sendable (inout Settings) -> Void] = [
        "came too early": { $0.route.escalation[1].after = .minutes(4) },
        "had not come": { $0.route.escalation.removeLast() },
        "paged twice": { $0.route.repeatInterval = .minutes(1) },
        "never got the end": { $0.receivers[3].integrations[0].sendResolved = false },
    ]

    @Test(arguments: wrongSettings.keys.sorted()) func `the checks notice a broken rule`(text: String) throws
    {
        let spoil = try #require(Self.wrongSettings[text])
        let isFound = (1...20).contains { (seed: UInt64) in
            var run = OverrideRun(seed: seed, nodes: 1, spoil: spoil)
            return run.run().faults.contains { $0.contains(text) }
        }
        #expect(isFound)
    }

    @Test(arguments: ["without a turn", "not paged at the handover", "has another turn"])
    func `the checks notice an override that lasts too long`(text: String) {
        let isFound = (1...20).contains { (seed: UInt64) in
            var run = OverrideRun(seed: seed, nodes: 1)
            run.spoilDraft = { $0.endsAt = $0.endsAt + .minutes(5) }
            return run.run().faults.contains { $0.contains(text) }
        }
        #expect(isFound)
    }
}
