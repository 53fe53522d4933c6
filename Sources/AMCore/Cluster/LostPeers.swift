import AMBytes
internal import AMGossip
internal import AMText

/// Decides which nodes the cluster lacks. A peer is *lost* if it vanished without leaving and nobody has
/// replaced it, or if its configured address has never answered.
///
/// `FailedPeers` cannot tell: it lists the addresses to retry, including those of replaced nodes.
struct LostPeers: Sendable {
    private struct Change: Sendable {
        enum Kind: Sendable { case joined, left, vanished }
        var kind: Kind
        var name: NodeName
        var endpoint: Endpoint
        var at: Now
    }

    private let settings: ClusterSettings
    private let maxCount: Int
    /// The latest joins and departures, the oldest first.
    private var changes: [Change] = []
    /// The peers that have vanished and were not replaced, which follow from `changes`.
    private var vanished: [Change] = []
    /// The live peers, each with the time when it joined or last answered a ping. Shadows are left out,
    /// because they notify nobody.
    private var live: [NodeName: (endpoint: Endpoint, seenAt: Now)] = [:]
    /// The latest addresses at which a node has answered, the oldest first.
    private var answered: [Endpoint] = []
    /// The configured addresses that have never answered, each with the time of its first failed join.
    private var unanswered: [(endpoint: Endpoint, failedAt: Now?)] = []

    init(_ settings: ClusterSettings, maxCount: Int) {
        self.settings = settings
        self.maxCount = maxCount
    }

    /// The lost peers, the oldest first. Each is listed for at most `--cluster.reconnect-timeout`.
    func all(at now: SteadyTime) -> [ClusterView.LostPeer] {
        let silent = unanswered.compactMap { one in one.failedAt.map { (endpoint: one.endpoint, since: $0) } }
        return (vanished.map { (endpoint: $0.endpoint, since: $0.at) } + silent)
            .filter {
                settings.reconnectTimeout <= .zero || now - $0.since.steady < settings.reconnectTimeout
            }
            .sorted { $0.since.steady < $1.since.steady }
            .map { ClusterView.LostPeer(endpoint: $0.endpoint, since: $0.since.wall) }
    }

    mutating func update(with notice: GossipNotice, at now: Now) {
        switch notice {
        case .joined(let member):
            markAnswered(member.endpoint)
            guard member.name != settings.gossip.name,
                !member.name.description.hasPrefix(ShadowOptions.namePrefix)
            else { return }
            add(.joined, of: member, at: now)
            live[member.name] = (member.endpoint, now)
        case .gone(let member):
            // A killed pod's replacement can join before the pod is declared dead, so date the departure back.
            guard let seenAt = live.removeValue(forKey: member.name)?.seenAt else { return }
            add(member.state == .left ? .left : .vanished, of: member, at: seenAt)
        case .pinged(let name, _), .pingedIndirectly(let name): live[name]?.seenAt = now
        case .pingedOnlyOnStream(let member): live[member.name]?.seenAt = now
        case .joinEnded(let endpoint, let failure):
            guard let i = unanswered.firstIndex(where: { $0.endpoint == endpoint }) else { return }
            if failure == nil { return markAnswered(endpoint) }
            unanswered[i].failedAt = unanswered[i].failedAt ?? now
        default: break
        }
    }

    // MARK: Members

    private mutating func add(_ kind: Change.Kind, of member: Member, at moment: Now) {
        // A node that restarts under a new name shares its address with its old process until that is declared
        // dead. The address has a node throughout, so neither the join nor the departure counts.
        guard member.endpoint != settings.gossip.advertised,
            !live.values.contains(where: { $0.endpoint == member.endpoint })
        else { return }
        let index = changes.firstIndex { $0.at.steady > moment.steady } ?? changes.count
        changes.insert(
            Change(kind: kind, name: member.name, endpoint: member.endpoint, at: moment), at: index)
        if changes.count > maxCount { changes.removeFirst() }
        vanished = vacancies().filter { $0.kind == .vanished }
    }

    /// The departures that no join has made up for. A node that joins takes its own former place, or else the
    /// latest one. So a pod that restarts under a new name and address does not hide a node that died before.
    private func vacancies() -> [Change] {
        var open: [Change] = []
        for change in changes {
            if change.kind != .joined {
                open.append(change)
            } else if !open.isEmpty {
                let own =
                    open.lastIndex { $0.endpoint == change.endpoint }
                    ?? open.lastIndex { $0.name == change.name }
                open.remove(at: own ?? open.count - 1)
            }
        }
        return open
    }

    // MARK: Configured addresses

    /// Call with the current addresses of `--cluster.peer`.
    mutating func setConfigured(_ endpoints: [Endpoint]) {
        let own = settings.gossip.advertised
        // A name may have an IPv4 and an IPv6 address although its node listens on only one of them.
        let ofOwnFamily = endpoints.filter { $0.address.isIPv4 == own.address.isIPv4 }
        let before = unanswered
        unanswered = (ofOwnFamily.isEmpty ? endpoints : ofOwnFamily)
            // Debian resolves a machine's own name to 127.0.1.1, where its node may not listen.
            .filter { !($0.address.isLoopback && !own.address.isLoopback && $0.port == own.port) }
            .filter { !answered.contains($0) }
            .map { endpoint in before.first { $0.endpoint == endpoint } ?? (endpoint, nil) }
    }

    private mutating func markAnswered(_ endpoint: Endpoint) {
        unanswered.removeAll { $0.endpoint == endpoint }
        answered = answered.filter { $0 != endpoint }.suffix(maxCount - 1) + [endpoint]
    }
}
