import AMCore
import AMText
import Testing

/// A new node fetches the alerts in their resolve grace in several messages.
@Suite struct GraceChunkTests {
    @Test(arguments: [false, true]) func `a new node is ready only when it has all of them`(losesChunk: Bool)
    {
        var scene = ClusterScene(.simple(wait: 600), count: 2) { _, options in
            options.cluster?.sharesAlerts = true
            options.resolveGrace = .seconds(400)
            options.limits.sharing.messageBytes = 1
        }
        scene.generatorURL = .prometheusURL
        scene.run(to: 2)
        for number in 0..<15 { scene.post(["alertname": "A", "i": "\(number)"], until: 4, to: [0]) }
        scene.run(to: 5)
        scene.streamDelay = 100_000_000
        scene.replace(1)
        while !scene.nodes[1].value.hasClusterState, scene.seconds < 25 {
            scene.streamLossOneIn = losesChunk && (7..<8).contains(scene.seconds) ? 1 : 0
            scene.run(to: scene.seconds + 0.1)
        }
        #expect(scene.nodes[1].value.tableSizes.alerts == 15 && scene.seconds < 20)
    }
}
