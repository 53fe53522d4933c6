import AMGossip
import AMText
import Testing

@testable import AMCore

/// A new node that has no peer to fetch alerts from waits a second for one, before it is ready.
struct QuietPeriodTests {
    private let start: SteadyTime = EngineScene.epoch.steady

    private func readiness() -> Readiness {
        let gossip = GossipSettings(name: NodeName("a"), advertised: ClusterScene.endpoint(0))
        return Readiness(ClusterSettings(gossip: gossip, peers: ["b:9094"]), at: start)
    }

    @Test func `the wait begins again when the fetch loses its peer`() {
        var readiness = readiness()
        readiness.fetchChanged(to: .running, at: start)
        readiness.update(.ended, expectsAlerts: true, at: start)
        readiness.fetchChanged(to: .unavailable, at: start + .seconds(5))
        readiness.update(.ended, expectsAlerts: true, at: start + .seconds(5))
        #expect(!readiness.hasState && readiness.wakeAt == start + .seconds(6))
    }

    @Test func `the wait does not begin before the join has ended`() {
        var readiness = readiness()
        readiness.fetchChanged(to: .running, at: start)
        readiness.fetchChanged(to: .unavailable, at: start + .seconds(1))
        readiness.update(.ended, expectsAlerts: true, at: start + .seconds(5))
        #expect(!readiness.hasState && readiness.wakeAt == start + .seconds(6))
    }
}
