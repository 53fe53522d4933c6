import AMGossip
import AMText
import Testing

@testable import AMCore

/// Which alerts in their resolve grace a node asks for, and what its peer responds.
@Suite struct GraceSupplyTests {
    /// Each chunk has one alert.
    private static func pair(_ settings: Settings, graces: [Int64]) -> ClusterScene {
        var scene = ClusterScene(settings, count: 2) { node, options in
            options.cluster?.sharesAlerts = true
            options.cluster?.settleTimeout = .zero
            options.cluster?.gossip.gossipInterval = .seconds(5)
            options.cluster?.gossip.probeInterval = .seconds(3_600)
            (options.resolveGrace, options.limits.sharing.messageBytes) = (.seconds(graces[node]), 1)
        }
        scene.generatorURL = .prometheusURL
        scene.run(to: 0.1)
        return scene
    }

    @Test func `a peer sends, in chunks, only the alerts with a grace that expire and are still in a group`()
        throws
    {
        var settings = Settings.simple(interval: 8)
        settings.resolveTimeout = .seconds(2)
        var scene = Self.pair(settings, graces: [5, 5])
        scene.post(["alertname": "Reported"], until: 2, to: [0])
        scene.run(to: 10)
        let ends: [(String, Double?)] = [
            ("Expired", 12), ("Timed out", nil), ("Resolved", 900), ("Firing", 900), ("Expiring", 30),
        ]
        for (name, end) in ends { scene.post(["alertname": name], until: end, to: [0]) }
        scene.run(to: 12)
        scene.post(["alertname": "Resolved"], until: 12, to: [0])
        scene.run(to: 13)
        let first = try #require(scene.chunk(from: 0))
        let second = try #require(scene.chunk(from: first.graceChunk?.next ?? 0))
        let expected = ["Expired", "Expiring"].map { [Fingerprint(of: ["alertname": $0])] }
        #expect([first, second].map { $0.records.map(\.fingerprint) } == expected)
        #expect(second.graceChunk?.isLast == true && second.graceChunk?.incompleteFor == .zero)
    }

    /// After the restart at 3, the alert is unconfirmed for four times `resolve_timeout`.
    @Test func `a peer says for how long it withholds an alert`() throws {
        var scene = Self.pair(.simple(), graces: [100, 100])
        scene.post(["alertname": "A"], until: 2, to: [0])
        scene.run(to: 3)
        for node in 0..<2 { scene.restart(node) }
        scene.run(to: 4)
        let message = try #require(scene.chunk(from: 0))
        #expect(message.records.isEmpty && message.graceChunk?.incompleteFor == .seconds(4 * 300 - 1))
    }

    @Test(arguments: [(0, 0), (100, 1)] as [(Int64, Int)])
    func `only a node with a grace fetches expired alerts`(grace: Int64, alerts: Int) {
        var scene = Self.pair(.simple(), graces: [100, grace])
        scene.post(["alertname": "A"], until: 1.5, to: [0])
        scene.run(to: 2)
        scene.replace(1)
        scene.run(to: 3)
        #expect(scene.nodes[1].value.tableSizes.alerts == alerts)
    }

    @Test func `a node asks a peer until the grace is over or the peer is gone`() throws {
        let (start, peer) = (EngineScene.epoch.steady, NodeName("b"))
        var options = EngineOptions(dispatchAt: start)
        options.resolveGrace = .seconds(400)
        var transfer = try #require(GraceTransfer(options, at: start))
        transfer.peersChanged(from: [], to: [peer])
        #expect([399, 400].map { transfer.cursor(of: peer, at: start + .seconds($0)) } == [0, nil])
        transfer.peersChanged(from: [peer], to: [])
        #expect(transfer.cursor(of: peer, at: start) == nil)
    }
}

extension ClusterScene {
    /// The response of the first node to a request of the second.
    fileprivate func chunk(from start: UInt32) -> PeerMessage? {
        var request = PeerMessage(from: NodeName("b"))
        (request.wall, request.graceRequest) = (wall(seconds), start)
        let part = ClusterCodec.encodePart(
            key: PeerMessage.key, data: request.encoded())
        var engine = nodes[0].value
        let moment = Now(wall: wall(seconds), steady: Self.epoch.steady + GoDuration(nanoseconds: now))
        let turn = engine.turn([.gossip(.received(.accepted(9_000), .user(part)))], at: moment)
        for case .gossip(.dial(let dial)) in turn.effects {
            guard case .user(let bytes) = dial.message,
                let message = try? PeerMessage(parsing: ClusterCodec.decodePart(bytes).data),
                message.graceChunk != nil
            else { continue }
            return message
        }
        return nil
    }
}
