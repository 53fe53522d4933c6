import AMCore
import AMSimulation
import AMText
import Testing

struct StormRunTests {
    @Test(arguments: StormRun.Incident.allCases, [1, 3])
    func `200 groups reach one robot`(incident: StormRun.Incident, nodes: Int) {
        var run = StormRun(seed: 1, nodes: nodes, incident: incident)
        let report = run.run()
        #expect(report.faults == [])
        #expect(report.notified > 350)
    }

    private static func robots(_ change: @escaping @Sendable (inout IntegrationRef) -> Void)
        -> @Sendable (inout Settings) -> Void
    {
        { settings in for i in 0..<2 { change(&settings.receivers[i].integrations[0]) } }
    }

    private static let spoilers: [String: @Sendable (inout Settings) -> Void] = [
        "the robot was blocked": robots { $0.destination = nil },
        "the pause was not kept": robots { $0.pause = .milliseconds(3_050) },
        "waited too long": robots { $0.pause = .seconds(5) },
        "never notified": robots { $0.pause = .hours(1) },
        "the end was never notified": robots { $0.sendResolved = false },
        "notified twice": { $0.route.repeatInterval = .minutes(5) },
        "escalated without a failure": { $0.route.escalation[0].condition = .unacknowledged },
        "not escalated": { $0.route.escalation = [] },
    ]

    @Test(arguments: spoilers.keys.sorted()) func `the checks notice a broken rule`(text: String) throws {
        let incident: StormRun.Incident = text == "not escalated" ? .failingRobot : .nothing
        var run = StormRun(seed: 1, nodes: 1, incident: incident, spoil: try #require(Self.spoilers[text]))
        #expect(run.run().faults.contains { $0.hasPrefix(text) })
    }
}
