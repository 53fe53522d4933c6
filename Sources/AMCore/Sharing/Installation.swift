import AMBytes
import AMGossip
import AMText

/// Distinguishes the nodes that an operator set up together (an *installation*) from foreign nodes
/// (*strangers*). `--cluster.label` cannot do that, because installations from one chart have the same label.
///
/// Two clusters merge when a node of one gets a former address of the other. With shared alerts, each would
/// then send the other's pages to its own receivers. So an installation has an ID, which its nodes keep on
/// disk. A node with another ID is accepted if it has the same configuration, or if it is in this node's
/// `--cluster.peer` and was already running when this node started. Both then use the older ID.
struct Installation: Sendable {
    /// A live node that shares alerts.
    struct Node: Sendable {
        var name: NodeName
        var endpoint: Endpoint
        /// The hash of the configuration that the node started with.
        var configuration: UInt64
    }

    /// What the last messages of a node have said.
    private struct Claim: Sendable {
        var id: UInt64
        var configuration: UInt64 = 0
        /// The node's handshake message, until this node has responded to it.
        var greeting: PeerMessage.Greeting?
    }

    /// The installation's ID, which is the time at which its first node first started, in nanoseconds since
    /// 1970.
    private(set) var id: UInt64
    /// Sorted by name.
    var nodes: [Node] = []
    /// The addresses that `--cluster.peer` resolves to, without this node's address.
    var listed: Set<Endpoint> = []
    /// Other IDs that nodes of this installation have had. The latest comes last.
    private var formerIDs: [UInt64] = []
    private var storedID: UInt64?
    private var claims: [NodeName: Claim] = [:]
    private var greeted: Set<NodeName> = []
    private let startedAt: Timestamp
    private let maxNodes: Int

    init(_ options: EngineOptions, at now: Timestamp) {
        id = options.installation ?? UInt64(max(1, (now - Timestamp.epoch).nanoseconds))
        (storedID, startedAt, maxNodes) = (options.installation, now, options.limits.sharing.peers)
    }

    /// The nodes that have sent a message and belong to another installation.
    var strangers: [Node] { nodes.filter { claims[$0.name].map { !isOwn($0.id) } ?? false } }

    /// Whether a node has sent a message, so that it is known to which installation it belongs.
    func hasHeard(from name: NodeName) -> Bool { claims[name] != nil }

    /// Whether an ID belongs to this installation.
    func isOwn(_ other: UInt64) -> Bool { other == id || formerIDs.contains(other) }

    /// Returns the ID if it must be written to disk. A node that has always been alone stores none.
    mutating func takeUnstoredID() -> UInt64? {
        claims.isEmpty || exchange(&storedID, with: id) == id ? nil : id
    }

    /// Records a message, and returns whether it may have changed which nodes belong to the installation.
    mutating func recordMessage(_ message: PeerMessage) -> Bool {
        let isNew = claims[message.from]?.id != message.installation
        if isNew, claims.count < maxNodes {
            claims[message.from] = Claim(id: message.installation)
            greeted.remove(message.from)
        }
        claims[message.from]?.configuration = message.configuration
        if let greeting = message.greeting { claims[message.from]?.greeting = greeting }
        return isNew || message.greeting != nil || !isOwn(message.installation)
    }

    /// Forgets the nodes that are gone, and lets `review` greet the strangers again. It is called
    /// periodically, because a greeting (handshake message) may have been lost.
    mutating func beginRound() {
        claims = claims.filter { claim in nodes.contains { $0.name == claim.key } }
        greeted = []
    }

    /// Returns the nodes that belong to the installation, and the greetings to send.
    mutating func review(configuration: UInt64) -> (
        peers: [NodeName], greetings: [(NodeName, PeerMessage.Greeting)]
    ) {
        for (name, claim) in claims.sorted(by: { $0.key < $1.key }) where !isOwn(claim.id) {
            guard claim.configuration == configuration || isInvited(name, claim) else { continue }
            formerIDs = formerIDs.suffix(maxNodes) + [max(id, claim.id)]
            id = min(id, claim.id)
        }
        var peers: [NodeName] = []
        var greetings: [(NodeName, PeerMessage.Greeting)] = []
        for node in nodes {
            let claim = claims[node.name]
            guard claim.map({ isOwn($0.id) }) ?? (node.configuration == configuration) else {
                if greeted.insert(node.name).inserted {
                    greetings.append((node.name, .running(since: startedAt)))
                }
                continue
            }
            peers.append(node.name)
            guard let claim, let greeting = claims[node.name]?.greeting.take() else { continue }
            if case .accepts = greeting { continue }
            greetings.append((node.name, .accepts(claim.id)))
        }
        return (peers, greetings)
    }

    /// Whether to accept a node with another ID and another configuration.
    ///
    /// It is accepted if `--cluster.peer` lists it and it was running before this node started: the operator
    /// has then added this node to its cluster. If it started later, it may be a stranger that reuses the
    /// address. It is also accepted if it has already accepted this node.
    private func isInvited(_ name: NodeName, _ claim: Claim) -> Bool {
        let isListed = nodes.contains { $0.name == name && listed.contains($0.endpoint) }
        return switch claim.greeting {
        case .accepts(let accepted): isOwn(accepted)
        case .running(let since): isListed && since <= startedAt
        case nil: false
        }
    }
}
