import AMBytes
import AMCore
import AMGossip
import AMMessages
import AMText

/// Messages between AMServer nodes.
enum Peers {
    /// A node that shares alerts and has some. Each input gets a new copy of it.
    private static let node: Alertmanager = {
        let start = Now(wall: Timestamp(seconds: 1_800_000_000), steady: SteadyTime(nanoseconds: 1))
        guard let address = IPAddress([10, 0, 0, 1]) else { preconditionFailure("four bytes are an address") }
        let gossip = GossipSettings(name: NodeName("me"), advertised: Endpoint(address, 9094))
        var options = EngineOptions(dispatchAt: start.steady)
        options.cluster = ClusterSettings(gossip: gossip)
        options.perAlertnameLimit = 8
        let route = Route(receiver: "team")
        let settings = Settings(route: route, receivers: [Receiver(name: "team", integrations: [])])
        var node = Alertmanager(
            options: options, settings: settings, randomSource: SeededRandom(seed: 1), now: start)
        // With a peer, posts lead to offers, which a message can answer.
        let alive = Alive(
            incarnation: 1, node: NodeName("a"), address: address, port: 9095,
            metadata: PeerMetadata(sharesAlerts: true, configuration: settings.contentHash).bytes,
            versions: [1, 5, 2, 0, 0, 0])
        let hello = GossipEvent.datagram(from: Endpoint(address, 9095), Message.alive(alive).encoded(.v2))
        _ = node.turn([.gossip(hello)], at: start)
        let alerts = (0..<3).map { PlainAlert(labels: ["alertname": "A\($0)"]) }
        _ = node.turn([.alerts(AlertBatch(alerts: alerts, now: start.wall), RequestID(number: 1))], at: start)
        let changed = (0..<3).map { PlainAlert(labels: ["alertname": "A\($0)"], annotations: ["value": "1"]) }
        _ = node.turn(
            [.alerts(AlertBatch(alerts: changed, now: start.wall), RequestID(number: 2))], at: start)
        return node
    }()

    /// Decodes a message, checks that it can be encoded and decoded again, and passes it to a node several
    /// times.
    static func message(_ input: [UInt8]) {
        if let message = try? PeerMessage(parsing: input) {
            must(
                (try? PeerMessage(parsing: message.encoded())) == message,
                "an encoded message is decoded"
            )
            for record in message.records {
                must(
                    record.registers.count <= AlertRegisters.limit, "a record has at most this many registers"
                )
            }
        }
        receive(ClusterCodec.encodePart(key: PeerMessage.key, data: input))
    }

    static func relay(_ input: [UInt8]) {
        receive(ClusterCodec.encodePart(key: ClusterCodec.relayKey, data: input))
    }

    private static func receive(_ part: [UInt8]) {
        var node = node
        for second in 1...3 as ClosedRange<Int64> {
            let now = Now(
                wall: Timestamp(seconds: 1_800_000_000 + 10 * second),
                steady: SteadyTime(nanoseconds: 10_000_000_000 * second))
            _ = node.turn([.gossip(.received(.accepted(UInt64(second)), .user(part)))], at: now)
        }
        _ = node.view().cluster?.warnings
    }
}
