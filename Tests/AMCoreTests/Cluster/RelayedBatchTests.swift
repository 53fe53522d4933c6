import AMCore
import AMGossip
import AMText
import Testing

/// The way of a batch to a node that its sender cannot reach.
@Suite struct RelayedBatchTests {
    @Test(arguments: [false, true])
    func `while streams to a node fail or hang, its batches go through two other nodes, one at a time`(
        hangs: Bool
    ) {
        let (others, relays) = (["c", "d"], ["b through c", "b through d"])
        var sender = Sender()
        #expect(sender.setSilence() == ["b", "c", "d"])
        #expect(sender.end(others) == [])
        #expect(
            (hangs ? sender.turn([], milliseconds: 1_000) : sender.end(["b"], .failed("reset"))) == relays)

        #expect(sender.setSilence() == (hangs ? others : ["b", "c", "d"]))
        #expect(sender.end(others) == [])
        #expect(sender.end(relays) == relays)
        #expect(sender.end(relays) == [])

        #expect(sender.end(["b"]) == (hangs ? ["b"] : []))
        #expect(sender.end(["b"]) == [])
        #expect(sender.setSilence() == ["b", "c", "d"])
    }

    @Test func `a node that once missed a silence still relays log entries`() {
        var sender = Sender()
        _ = sender.setSilence()
        _ = sender.end(["b", "d"])
        let relayed = sender.end(["c"], .failed("reset"))
        _ = sender.end(relayed)
        // An inbound event writes log entries at once.
        let now = ClusterScene.epoch.wall + .seconds(1)
        let batch = AlertBatch(InboundPost("A", "critical", at: now), now: now)
        _ = sender.turn([.alerts(batch, RequestID(number: 2))])
        #expect(sender.end(["b"], .failed("reset")).contains("b through c"))
    }
}

/// The first of four nodes, which sends all changes on streams. The test decides how each stream ends. Each
/// method returns the recipients of the new streams.
private struct Sender {
    private var node: ClusterScene.Node
    private var elapsed = GoDuration.milliseconds(500)
    private var open: [(id: StreamID, recipient: String)] = []

    init() {
        var scene = ClusterScene(.simple(), count: 4) { _, options in
            options.limits.gossipBacklog = 0
            options.cluster?.gossip.probeInterval = .seconds(3_600)
        }
        scene.run(to: 0.5)
        node = scene.nodes[0]
    }

    mutating func setSilence() -> [String] {
        turn([.setSilence(SilenceDraft("A", 0...900), RequestID(number: 1))])
    }

    mutating func end(_ recipients: [String], _ end: StreamEnd = .written) -> [String] {
        let ended = open.filter { recipients.contains($0.recipient) }
        open.removeAll { recipients.contains($0.recipient) }
        return turn(ended.map { .gossip(.ended($0.id, end)) })
    }

    mutating func turn(_ inputs: [Input], milliseconds: Int64 = 100) -> [String] {
        elapsed = elapsed + .milliseconds(milliseconds)
        let now = Now(wall: ClusterScene.epoch.wall + elapsed, steady: ClusterScene.epoch.steady + elapsed)
        let before = open.count
        for case .gossip(.dial(let dial)) in node.turn(inputs, at: now).effects {
            guard case .user(let bytes) = dial.message, let part = try? ClusterCodec.decodePart(bytes),
                let target = (0..<4).first(where: { ClusterScene.endpoint($0) == dial.to })
            else { continue }
            let request = part.key == ClusterCodec.relayKey ? try? ClusterCodec.decodePart(part.data) : nil
            open.append((dial.id, (request.map { "\($0.key) through " } ?? "") + ClusterScene.name(target)))
        }
        return open[before...].map(\.recipient).sorted()
    }
}
