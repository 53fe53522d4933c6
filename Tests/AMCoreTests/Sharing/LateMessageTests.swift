import AMCore
import AMText
import Testing

/// A message arrives after its sender has dropped out of the cluster.
@Suite struct LateMessageTests {
    @Test(arguments: [false, true], [false, true])
    func `a peer that is long gone delays no resolved notification`(isKilled: Bool, hasLateMessage: Bool) {
        var network = SharingNetwork(settings: .simple(wait: 1, interval: 2))
        for name in ["alpha", "bravo"] { network.add(name) }
        network.run(to: 2)
        if isKilled { network.kill(1) } else { network.stop(1) }
        network.run(to: 50)
        #expect(network.nodes[0].value.view().cluster?.peers.count == 1)
        if hasLateMessage { network.forgeStatus(of: 1, to: 0) }
        network.run(to: 400)
        network.post("A", to: 0, from: 400, until: 404)
        network.run(to: 410)
        #expect(network.summaries == ["+1 -0", "+0 -1"])
    }
}
