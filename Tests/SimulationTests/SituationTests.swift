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

    @Test(.long) func `a node is declared dead twice in the strict phase`() {
        let occurs = Self.someStrictPhase { lines in lines.count { $0.contains("the death of") } == 2 }
        #expect(occurs)
    }

    @Test(.long) func `a catch-up fails at first in the strict phase`() {
        let occurs = Self.someStrictPhase { lines in
            let later = lines.drop { !$0.contains("catching up with its peers") }
            let exchanges = later.filter {
                $0.contains("no route to host") || $0.contains("brings push/pull")
            }
            return exchanges.first?.contains("no route to host") == true
                && exchanges.contains { $0.contains("brings push/pull") }
        }
        #expect(occurs)
    }

    @Test(.long, arguments: [InjectedBug.neverCatchesUp, .catchesUpOnce, .givesUpCatchUp])
    func `the checks find a missing catch-up`(_ bug: InjectedBug) {
        let isFound = (1...20).contains { (seed: UInt64) in
            var world = Self.world(seed, bug)
            guard world.run().faults.contains(where: { $0.contains("notified twice") }) else { return false }
            var correct = Self.world(seed)
            #expect(correct.run().faults == [], "seed \(seed)")
            return true
        }
        #expect(isFound)
    }

    private static func world(_ seed: UInt64, _ bug: InjectedBug? = nil) -> World {
        World(seed: seed, hours: 1, nodes: 2, hasSlowReceivers: true, injectedBug: bug)
    }

    /// Whether the trace lines of one node in the strict phase meet a condition, for one of a few seeds.
    private static func someStrictPhase(where holds: ([String]) -> Bool) -> Bool {
        (1...10).contains { (seed: UInt64) in
            var world = world(seed)
            // Random pauses could meet the condition by chance.
            world.faultPlan.standstills = 0
            world.run(until: world.plan.faultsEndAt + world.settling)
            world.isTraced = true
            #expect(world.run().faults == [])
            return world.clusterNodes.contains { machine in
                holds(
                    world.trace.filter {
                        $0.contains(" of \(machine):") || $0.contains("death of \(machine)")
                    })
            }
        }
    }
}
