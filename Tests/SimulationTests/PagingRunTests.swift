import AMCore
import AMSimulation
import AMText
import Testing

struct PagingRunTests {
    @Test(arguments: [(1, 20), (2, 3), (3, 3)]) func `runs pass`(nodes: Int, count: UInt64) {
        for seed in 1...count {
            var run = PagingRun(seed: seed, nodes: nodes)
            let report = run.run()
            #expect(report.faults == [], "seed \(seed)")
            #expect(report.notified > 10, "seed \(seed)")
        }
    }

    @Test(arguments: [
        68,  // after a refused push message, the call waited for the slot of its node
        100,  // the old name of a killed node still had its turn
        111,  // a retry of an undelivered end carried the alert's new firing, and failed
        126,  // the end of the last firing hung, which let the call come at once
        156,  // an alert fired anew whose end had not been delivered, so the count began without a message
        165,  // an acknowledgement ran out after the end of its alert, but before the post that told of it
        185,  // a node was killed while it waited for its turn, and then waited for its old name too
    ])
    func `seeds that failed once pass`(seed: UInt64) {
        var run = PagingRun(seed: seed)
        #expect(run.run().faults == [])
    }

    @Test func `equal seeds give equal runs`() {
        var (one, other) = (PagingRun(seed: 1, nodes: 2), PagingRun(seed: 1, nodes: 2))
        #expect(one.run() == other.run())
    }

    /// The first receiver is the member `one`.
    private static let wrongSettings: [String: @Sendable (inout Settings) -> Void] = [
        "too early for a turn": { $0.receivers[0].integrations[1].after = .seconds(1) },
        "the call of one": { $0.receivers[0].integrations[1].after = .hours(1) },
        "before any push message": { $0.receivers[0].integrations[0].after = .hours(1) },
        "but had no free alert": { $0.rotations[0].shifts[0].members.reverse() },
        "a wrong notice": { $0.rotations[0].shifts[0].start.second -= 5 },
        "the notice to one": { $0.receivers[0].integrations[0].notifyHandover = false },
        "the notice to chat": { $0.rotations[1].announce = [] },
    ]

    @Test(arguments: wrongSettings.keys.sorted()) func `the checks notice a broken rule`(text: String) throws
    {
        let spoil = try #require(Self.wrongSettings[text])
        #expect(Self.faults { PagingRun(seed: $0, nodes: 1, spoil: spoil) }.contains { $0.contains(text) })
    }

    @Test(arguments: ["the call", "the notice"]) func `the checks notice what comes twice`(text: String) {
        let faults = Self.faults { PagingRun(seed: $0, nodes: 1, injectedBug: .doublesNotifications) }
        #expect(faults.contains { $0.hasPrefix(text) && $0.contains("was sent twice") })
    }

    private static func faults(of makeRun: (UInt64) -> PagingRun) -> some Sequence<String> {
        (1...8).flatMap { (seed: UInt64) in
            var run = makeRun(seed)
            return run.run().faults
        }
    }
}
