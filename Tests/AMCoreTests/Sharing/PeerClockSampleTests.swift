import AMCore
import AMText
import Testing

/// A node estimates a peer's clock from its latest messages.
@Suite struct PeerClockSampleTests {
    /// Each accurate status of the peer arrives shortly after a message that has waited.
    @Test func `a steady flow of messages that have waited shows no wrong clock`() {
        var network = SharingNetwork.beforeFirstComparison()
        for second in stride(from: 13.0, through: 61, by: 4) {
            network.run(to: second)
            network.forgeStatus(of: 1, to: 0) { $0.wall = $0.wall - .seconds(8) }
        }
        #expect(network.warnings(0) == [])
    }

    @Test func `eight later samples replace those of a clock that was ahead`() {
        var network = SharingNetwork.beforeFirstComparison()
        network.forgeStatus(of: 1, to: 0) { $0.wall = $0.wall + .seconds(12) }
        var warnings: [Int] = []
        for second in stride(from: 5.0, through: 41, by: 4) {
            network.run(to: second)
            network.forgeStatus(of: 1, to: 0)
            warnings.append(network.warnings(0).count)
        }
        #expect(warnings.contains(1) && warnings.last == 0)
    }
}
