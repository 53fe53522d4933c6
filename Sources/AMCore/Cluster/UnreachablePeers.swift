import AMBytes
internal import AMGossip
internal import AMText

/// Finds the members that advertise an address at which this node cannot reach them, as containers on
/// different hosts do by default. Such a member joins through a configured address, answers no probe, is
/// declared dead, and joins again, forever.
///
/// `LostPeers` cannot tell, because it takes a member that has never answered for a node that was killed
/// before this one started. Nor can the health score, which also stays high in the survivor of an outage.
package struct UnreachablePeers: Sendable {
    /// The words by which the warning is recognised.
    package static let symptom: String = "keeps joining but answers no probe"

    private enum State: Sendable, Equatable {
        case unproven
        case hasAnswered
        /// It was declared dead with this incarnation. `hasPinged` says whether it has pinged this node since.
        case diedOnce(incarnation: UInt32, hasPinged: Bool)
        case unreachable
    }

    private struct Peer: Sendable {
        let endpoint: Endpoint
        var state: State = .unproven
        /// When it was declared dead or left, or nil while it is a member.
        var goneAt: SteadyTime?
    }

    private let maxCount: Int
    /// How long a peer is remembered after it has gone.
    private let retention: GoDuration
    private var peers: [NodeName: Peer] = [:]

    init(_ limits: Limits) { (maxCount, retention) = (limits.failedPeers, limits.warningKept) }

    var warnings: [String] { peers.keys.sorted().compactMap(warning) }

    /// When `forgetAbsent` is due next, or nil if no remembered peer is absent.
    var forgetAt: SteadyTime? { peers.values.compactMap(\.goneAt).min().map { $0 + retention } }

    /// - Returns: The warning that begins or ends with the notice, if any.
    mutating func update(with notice: GossipNotice, at now: SteadyTime) -> (begun: String?, over: String?) {
        switch notice {
        case .joined(let member): return (nil, add(member))
        case .gone(let member): return (remove(member, at: now), nil)
        case .pinged(let name, _), .pingedIndirectly(let name): return (nil, recordAnswer(of: name))
        case .pingedOnlyOnStream(let member): return (nil, recordAnswer(of: member.name))
        case .pingFromNonMember(let name):
            if case .diedOnce(let incarnation, _) = peers[name]?.state {
                peers[name]?.state = .diedOnce(incarnation: incarnation, hasPinged: true)
            }
            return (nil, nil)
        default: return (nil, nil)
        }
    }

    /// Forgets the peers that have been absent for `retention`. Returns the warnings that end, sorted.
    mutating func forgetAbsent(at now: SteadyTime) -> [String] {
        let absent = peers.keys.sorted().filter { peers[$0]?.goneAt.map { $0 + retention <= now } == true }
        let ended = absent.compactMap(warning)
        for name in absent { peers[name] = nil }
        return ended
    }

    /// A member that has moved starts afresh. Returns the warning about its old address, which ends.
    private mutating func add(_ member: Member) -> String? {
        guard peers[member.name]?.endpoint != member.endpoint else {
            peers[member.name]?.goneAt = nil
            return nil
        }
        let ended = warning(about: member.name)
        if peers[member.name] != nil || peers.count < maxCount {
            peers[member.name] = Peer(endpoint: member.endpoint)
        }
        return ended
    }

    /// Returns the warning if it begins now.
    private mutating func remove(_ member: Member, at now: SteadyTime) -> String? {
        peers[member.name]?.goneAt = now
        guard member.state == .dead else { return nil }
        switch peers[member.name]?.state {
        case .unproven:
            peers[member.name]?.state = .diedOnce(incarnation: member.incarnation, hasPinged: false)
            return nil
        // A peer that resumes after a pause can list a killed node as alive, which then dies a second time.
        // So the member must have shown that it runs: by a ping, or by raising its incarnation.
        // Scene: `a killed node that a paused peer lists again causes no warning`
        case .diedOnce(let incarnation, let hasPinged) where hasPinged || member.incarnation > incarnation:
            peers[member.name]?.state = .unreachable
            return warning(about: member.name)
        default: return nil
        }
    }

    /// Returns the warning if it ends now.
    private mutating func recordAnswer(of name: NodeName) -> String? {
        defer { peers[name]?.state = .hasAnswered }
        return warning(about: name)
    }

    private func warning(about name: NodeName) -> String? {
        guard let peer = peers[name], peer.state == .unreachable else { return nil }
        return
            "\(name) at \(peer.endpoint) \(Self.symptom), so it misses alerts and notifications may be sent"
            + " twice: set its --cluster.advertise-address to an address that all nodes can reach"
    }
}
