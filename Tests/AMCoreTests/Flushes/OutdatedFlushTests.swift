import AMCore
import AMText
import Testing

/// A node may send a group as it was before its peer's last notification.
@Suite struct OutdatedFlushTests {
    private static func nodes(_ settings: Settings) -> SharingNetwork {
        var network = SharingNetwork(settings: settings)
        for name in ["alpha", "bravo"] {
            network.add(
                name, change: { $0.sharesAlerts = false }, options: { $0.alertGCInterval = .seconds(10) })
        }
        return network
    }

    /// The second node flushes ten seconds before the first, and has dropped `B` when its end is repeated.
    @Test(arguments: [[], [EscalationStep.to("backup", after: 9000)]])
    func `an end is not sent again because a peer notified during the wait`(steps: [EscalationStep]) {
        var network = Self.nodes(.onCall(steps: steps))
        for (node, second) in [(1, 20.0), (0, 30)] {
            network.run(to: second)
            for name in ["A", "B"] { network.post(name, to: node, from: 20, until: 9000) }
        }
        for (node, second) in [(0, 135.0), (1, 135), (1, 200)] {
            network.run(to: second)
            network.post("B", to: node, from: 20, until: 135)
        }
        network.run(to: 235)
        for node in 0..<2 { network.post("C", to: node, from: 235, until: 9000) }
        network.run(to: 600)
        #expect(network.summaries == ["+2 -0", "+1 -1", "+2 -0"])
    }

    /// Only the second node has an old resolution of `B` when it flushes at 130.
    @Test func `an end that is over by the end of the wait is no reason to notify before the first node`() {
        var network = Self.nodes(.onCall())
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 9000) }
        network.run(to: 100)
        network.post("B", to: 1, from: 5, until: 10)
        network.run(to: 140)
        for node in 0..<2 { network.post("B", to: node, from: 140, until: 9000) }
        network.run(to: 600)
        #expect(network.summaries == ["+1 -0", "+2 -0"] && network.sent.map(\.node) == [0, 0])
    }

    /// The second node's flush at 300 has the end of `A`, and the first node pages during its wait.
    @Test(arguments: [100, 3000] as [Int64], [300.5, 303])
    func `a page is not sent again because the clock was set back during a flush`(lead: Int64, at: Double) {
        var network = Self.nodes(.onCall(repeatAfter: 36_000))
        network.run(to: 20)
        network.setClock(1, ahead: .seconds(lead))
        network.run(to: 300)
        network.post("A", to: 1, from: 200, until: 250)
        network.run(to: at)
        network.setClock(1, ahead: .zero)
        for node in 0..<2 { network.post("A", to: node, from: 280, until: 9000) }
        network.run(to: 900)
        #expect(network.summaries == ["+1 -0"])
    }

    /// The same flush goes on after the standstill, or begins again because its deadline has passed.
    @Test(arguments: [330.0, 500])
    func `a page is not sent again because the node stood still during a flush`(resumesAt: Double) {
        var network = Self.nodes(.onCall(repeatAfter: 36_000))
        network.run(to: 300)
        network.post("A", to: 1, from: 200, until: 250)
        network.run(to: 303)
        for node in 0..<2 { network.post("A", to: node, from: 280, until: 9000) }
        network.run(to: 310)
        network.standStill(1, until: resumesAt)
        network.run(to: 900)
        #expect(network.summaries == ["+1 -0"])
    }

    /// Only the first node has `A`, and only the second gets the end of `C`.
    @Test func `a notification that lacks the free alert does not restart the time to its step`() {
        var network = Self.nodes(.onCall(steps: [.to("backup", after: 300)]))
        network.run(to: 20)
        for node in 0..<2 {
            for name in ["B", "C"] { network.post(name, to: node, from: 20, until: 9000) }
        }
        network.run(to: 60)
        network.set(SilenceDraft("B|C", 60...3000, SilenceDraft.acknowledging), on: 0)
        network.run(to: 100)
        network.post("A", to: 0, from: 100, until: 9000)
        network.post("C", to: 1, from: 20, until: 100)
        network.run(to: 700)
        #expect(network.sent.first { $0.notification.receiver == "backup" }.map { Int($0.seconds) } == 430)
    }
}
