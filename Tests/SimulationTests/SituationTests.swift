import AMCore
import AMTesting
import AMText
import Testing

@testable import AMSimulation

/// Rare situations that the seeded runs arrange on purpose must really occur in them.
struct SituationTests {
    /// With `send_resolved`, the resolved notification shows when the flush came.
    @Test func `a node restarts between a resolution and its flush, and the alert fires again`() {
        let occurs = (1...20).contains { (seed: UInt64) in
            let run = OnCallRun(seed: seed, nodes: 1, switches: [.crashes, .refires])
            #expect(run.run().report.faults == [])
            return run.site.world.workload.timelines.contains { alert in
                let messages = run.site.world.notifications.filter {
                    $0.notification.alerts[0].labels == alert.labels
                }
                let (end, next) = (alert.firing[0].upperBound, alert.firing[1].lowerBound)
                return messages.map { $0.notification.alerts[0].isResolved } == [false, true, false, true]
                    && run.site.plan.restarts.map(\.span).contains {
                        end < $0.lowerBound && $0.upperBound < min(messages[1].second, next)
                            && next < $0.upperBound + Prometheus.resend
                    }
            }
        }
        #expect(occurs)
    }
}
