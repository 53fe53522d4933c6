import AMCore
import AMSimulation
import AMText
import Testing

struct TeamsRunTests {
    @Test(arguments: [(1, 20), (2, 2), (3, 3)]) func `runs with all troubles pass`(nodes: Int, count: UInt64)
    {
        for seed in 1...count {
            var run = TeamsRun(seed: seed, nodes: nodes, troubles: Set(Trouble.allCases))
            let report = run.run()
            #expect(report.faults == [], "seed \(seed)")
            #expect(report.notified > 10, "seed \(seed)")
        }
    }

    @Test func `equal seeds give equal runs`() {
        var (one, other) = (TeamsRun(seed: 1, nodes: 2), TeamsRun(seed: 1, nodes: 2))
        #expect(one.run() == other.run())
    }

    private static let wrongSettings: [String: @Sendable (inout Settings) -> Void] = [
        "ops-backup was not sent": { $0.route.escalation.removeFirst() },
        "everyone was not sent": { $0.route.escalation.removeLast() },
        "ops-backup was sent too early": { $0.route.escalation[0].after = .minutes(1) },
        "everyone was sent too early": { $0.route.escalation[2].after = .seconds(30) },
        "the end was never sent": { $0.receivers[0].integrations[0].sendResolved = false },
    ]

    @Test(arguments: wrongSettings.keys.sorted()) func `the checks notice a broken rule`(text: String) throws
    {
        let spoil = try #require(Self.wrongSettings[text])
        #expect(Self.finds(text) { TeamsRun(seed: $0, nodes: 1, troubles: [.outages], spoil: spoil) })
    }

    @Test func `the checks notice a step that comes twice`() {
        let isFound = Self.finds("was sent twice") {
            TeamsRun(seed: $0, nodes: 1, troubles: [], injectedBug: .doublesNotifications)
        }
        #expect(isFound)
    }

    @Test func `the checks notice a link that holds all that its matchers match`() {
        let isFound = Self.finds("nobody who pressed a link had seen it") { seed in
            var run = TeamsRun(seed: seed, nodes: 1, troubles: [.links])
            run.spoilDraft = { draft in
                draft.annotations = LabelSet(
                    draft.annotations.labels.filter { $0.name != SilenceAnnotation.alerts })
            }
            return run
        }
        #expect(isFound)
    }

    @Test func `the checks notice an extension that makes a mute of an acknowledgement`() {
        let isFound = Self.finds("nobody who pressed a link had seen it") { seed in
            var run = TeamsRun(seed: seed, nodes: 1, troubles: [.links, .extensions])
            run.spoilDraft = { $0.keepsAnnotations = false }
            return run
        }
        #expect(isFound)
    }

    @Test func `the checks notice an acknowledgement that ends early`() {
        let isFound = Self.finds("acknowledged, but not held") { seed in
            var run = TeamsRun(seed: seed, nodes: 1, troubles: [.links])
            run.spoilDraft = { $0.endsAt = $0.startsAt + .seconds(30) }
            return run
        }
        #expect(isFound)
    }

    private static func finds(_ text: String, in makeRun: (UInt64) -> TeamsRun) -> Bool {
        (1...30).contains { (seed: UInt64) in
            var run = makeRun(seed)
            return run.run().faults.contains { $0.contains(text) }
        }
    }
}
