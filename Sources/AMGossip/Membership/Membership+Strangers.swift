package import AMBytes

/// The addresses from which a node with `avoidsStrangers` accepts messages, besides those that its members
/// advertise.
struct Acquaintances: Sendable {
    /// The addresses of the configured peers.
    var seeds: Set<Endpoint> = []
    /// The source address of each member's packets. Behind NAT, it differs from the member's advertised
    /// address.
    var sources: [NodeName: Endpoint] = [:]
}

/// Keeps a node with `avoidsStrangers` from merging two clusters by accident.
///
/// A cluster keeps contacting the address of a lost member for hours. If a node of another cluster (a
/// *stranger*) gets that address, memberlist merges the two clusters. So a node with `avoidsStrangers` talks
/// only to its configured peers (*seeds*) and to the nodes that it has learned of from them.
extension Membership {
    /// Call with the addresses of the configured peers before they are joined.
    package mutating func setSeeds(_ endpoints: [Endpoint]) { acquaintances.seeds = Set(endpoints) }

    /// Whether this node may contact an address at which it knows no member.
    package func mayContact(_ endpoint: Endpoint) -> Bool {
        !settings.avoidsStrangers || acquaintances.seeds.contains(endpoint)
    }

    /// Whether a member list comes from another cluster.
    func isFromOtherCluster(_ list: PushPull) -> Bool {
        settings.avoidsStrangers
            && !list.nodes.contains { node in
                let endpoint = node.address.map {
                    Endpoint($0, node.port == 0 ? settings.bindPort : node.port)
                }
                return node.state == .alive && isKnown(node.name, at: endpoint)
            }
    }

    /// Drops the messages of a packet that comes from a stranger, except for acks, which are harmless.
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

    /// Whether another member has this name and address. The name is not enough, because two clusters often
    /// use the same names.
    func isKnown(_ name: NodeName, at endpoint: Endpoint?) -> Bool {
        name != settings.name && endpoint != nil && member(name)?.endpoint == endpoint
    }
}
