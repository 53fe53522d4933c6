import AMCore
import AMSimulation
import AMText
import Testing

struct HeartbeatRunTests {
    @Test(arguments: [1, 3]) func `missing heartbeats are raised and resolved`(nodes: Int) {
        var run = HeartbeatRun(seed: 1, nodes: nodes)
        let report = run.run()
        #expect(report.faults == [])
        #expect(report.notified > 2)
    }

    private static func timeouts(plus seconds: Int64) -> @Sendable (inout Settings) -> Void {
        { settings in
            for i in settings.heartbeats.indices {
                settings.heartbeats[i].timeout = settings.heartbeats[i].timeout + .seconds(seconds)
            }
        }
    }

    private static let spoilers: [String: @Sendable (inout Settings) -> Void] = [
        "raised falsely": timeouts(plus: -100),
        "listed falsely": { $0.heartbeats[0].matchers = [] },
        "starts at": timeouts(plus: 5),
        "not listed": timeouts(plus: 30),
        "not raised": { $0.receivers[0].integrations = [] },
        "not resolved": { $0.receivers[0].integrations[0].sendResolved = false },
    ]

    @Test(arguments: spoilers.keys.sorted()) func `the checks notice a broken rule`(text: String) throws {
        let spoil = try #require(Self.spoilers[text])
        let isNoticed = (1...5).contains { (seed: UInt64) in
            var run = HeartbeatRun(seed: seed, nodes: 1, spoil: spoil)
            return run.run().faults.contains { $0.hasPrefix(text) }
        }
        #expect(isNoticed)
    }
}
