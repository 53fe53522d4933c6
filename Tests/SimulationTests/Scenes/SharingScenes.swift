import AMCore
import AMSimulation
import AMTesting
import AMText
import Testing

/// Nodes share alerts: if one gets an alert, all list it.
@Suite struct SharingScenes {
    /// A load balancer sends each post to a random node.
    @Test(.long) func `alerts that reach only one node are listed by all and notified once`() {
        var wrong: [String] = []
        for seed: UInt64 in 1...2 {
            let timelines = (0..<8).map { i in
                let begin = 60 + Double(i) * 40
                return Workload.AlertTimeline(
                    labels: SceneSetup.labels("Alert\(i)"), firing: [begin...(begin + 600)])
            }
            let workload = Workload(SceneSetup.settings(), stories: timelines)
            var world = SceneSetup.world(nodes: 3, seconds: 1_800, workload, seed: seed) { plan in
                plan.cluster.senderRoute = .anyNode
            }
            world.run(until: 500)
            let listed = (0..<3).map { world.firing($0).count }
            if listed != [8, 8, 8] { wrong.append("\(seed): \(listed) are listed") }
            wrong += world.run().faults
            let received = SceneSetup.received(world)
            wrong += received.filter { $0.value != ["F", "R"] }.map { "\($0.key): \(String($0.value))" }
                .sorted()
            if received.count != 8 { wrong.append("\(seed): \(received.count) groups were notified") }
        }
        #expect(wrong == [])
    }

    /// Two senders whose values differ. The checks require the newest description in each notification.
    /// Behind a load balancer every description has to travel.
    @Test(.long, arguments: [(ClusterPlan.SenderRoute.everyNode, 1.1), (.anyNode, 2.5)])
    func `changing descriptions cost a bounded multiple of the bytes of constant ones`(
        route: ClusterPlan.SenderRoute, factor: Double
    ) {
        let timelines = (0..<40).map { i in
            let labels: LabelSet = ["alertname": "Alert\(i % 2)", "instance": "host-\(i)"]
            return Workload.AlertTimeline(labels: labels, firing: [30...900])
        }
        var workload = Workload(SceneSetup.settings(interval: 20, repeats: 40), stories: timelines)
        workload.senders = 2
        let reports = [true, false].map { hasValues in
            workload.hasValues = hasValues
            var world = SceneSetup.world(nodes: 3, seconds: 400, workload) { $0.cluster.senderRoute = route }
            return world.run()
        }
        #expect(reports.flatMap(\.faults) == [])
        #expect(reports[0].notified > 10)
        #expect(Double(reports[0].messageBytes) < factor * Double(reports[1].messageBytes))
    }

    /// The only sender cannot reach the first node.
    @Test(.long) func `a node lists alerts whose sender cannot reach it`() {
        let timelines = [Workload.AlertTimeline(labels: SceneSetup.labels("Down"), firing: [60...700])]
        let workload = Workload(SceneSetup.settings(), stories: timelines)
        var world = SceneSetup.world(nodes: 3, seconds: 1_500, workload) { $0.cluster.senderRoute = .gapped }
        world.run(until: 300)
        let listed = (0..<3).map { world.firing($0).count }
        let faults = world.run().faults
        #expect(listed == [1, 1, 1] && faults == [])
        #expect(SceneSetup.received(world).map(\.value) == [["F", "R"]])
    }
}
