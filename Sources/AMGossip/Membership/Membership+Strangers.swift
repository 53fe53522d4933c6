package import AMBytes

/// What a node that avoids strangers knows of the origin of messages.
struct Acquaintances: Sendable {
    /// The addresses of the configured peers.
    var seeds: Set<Endpoint> = []
    /// Where the packets of members come from. Behind address translation, that is not where they are reached.
    var sources: [NodeName: Endpoint] = [:]
}

/// memberlist makes one cluster of any two nodes that meet, and a cluster calls the address of a lost member for
/// hours. A node with `avoidsStrangers` deals only with its seeds, and with the nodes that it has learned from them.
extension Membership {
    /// Call with the addresses of the configured peers before they are joined.
    package mutating func setSeeds(_ endpoints: [Endpoint]) { acquaintances.seeds = Set(endpoints) }

    /// Whether the node may call an address at which it knows no member.
    package func mayCall(_ endpoint: Endpoint) -> Bool {
        !settings.avoidsStrangers || acquaintances.seeds.contains(endpoint)
    }

    /// Whether a list of nodes is that of another cluster.
    func isOfStranger(_ list: PushPull) -> Bool {
        settings.avoidsStrangers
            && !list.nodes.contains { node in
                let endpoint = node.address.map {
                    Endpoint($0, node.port == 0 ? settings.bindPort : node.port)
                }
                return node.state == .alive && isKnown(node.name, at: endpoint)
            }
    }

    /// The messages of a packet that are not a stranger's. An answer to a ping can do no harm.
    mutating func withoutStrangers(_ messages: [Message], from origin: Endpoint) -> [Message] {
        guard settings.avoidsStrangers else { return messages }
        for case .ping(let ping) in messages where isKnown(ping.source.node, at: ping.source.endpoint) {
            acquaintances.sources[ping.source.node] = origin
        }
        if acquaintances.sources.count > members.count {
            // any order, it stays a dictionary
            acquaintances.sources = acquaintances.sources.filter { indexes[$0.key] != nil }
        }
        let isOfMember = members.contains {
            $0.endpoint == origin || acquaintances.sources[$0.name] == origin
        }
        return isOfMember ? messages : messages.filter { if case .ack = $0 { true } else { false } }
    }

    /// Two clusters often use the same names, so the address counts too.
    func isKnown(_ name: NodeName, at endpoint: Endpoint?) -> Bool {
        name != settings.name && endpoint != nil && member(name)?.endpoint == endpoint
    }
}
