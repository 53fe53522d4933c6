import AMCore
import AMGossip
import AMText

/// For scenes that delay, lose or forge single messages about alerts.
extension SharingNetwork {
    /// The `transit` of a message that neither arrives nor fails.
    static let endlessTransit: Int64 = 3_600_000

    /// Nodes at second 2, which send no notification. Their first periodic comparison is at second 10.
    static func beforeFirstComparison(
        _ names: [String] = ["alpha", "bravo"],
        options tune: (inout EngineOptions) -> Void = { _ in }
    ) -> SharingNetwork {
        var network = SharingNetwork(settings: .simple(wait: 500))
        for name in names { network.add(name, options: tune) }
        network.run(to: 2)
        network.keepsMessages = true
        return network
    }

    /// The kept messages of a node that were written at this second or later.
    func peerMessages(of node: Int, since second: Double = 0) -> [PeerMessage] {
        messages.filter { $0.from == node }.compactMap { try? PeerMessage(parsing: $0.data) }
            .filter { $0.wall >= wall(second) }
    }

    /// Lets a node receive a status message in the name of another.
    mutating func forgeStatus(of sender: Int, to node: Int, change: (inout PeerMessage) -> Void = { _ in }) {
        var message = PeerMessage(from: NodeName(nodes[sender].name))
        message.wall = wall(seconds) + nodes[sender].skew
        change(&message)
        let part = ClusterCodec.encodePart(
            key: PeerMessage.key, data: message.encoded())
        turn(node, [.gossip(.received(.accepted(.max), .user(part)))])
    }
}
