import AMBytes
internal import AMGossip
internal import AMText

/// Decides which nodes the cluster lacks. A peer is *lost* if it vanished without leaving and nobody has
/// replaced it, or if its configured address has never answered.
///
/// A member can vanish only after it has answered this process. Peers list a killed node as alive for some
/// seconds, so its replacement hears of it, and would otherwise report its own predecessor.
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

    private struct LiveMember: Sendable {
        var endpoint: Endpoint
        /// When it last answered, or else when it joined.
        var seenAt: Now
        var hasResponded = false
    }

    private let settings: ClusterSettings
    private let maxCount: Int
    /// The latest joins and departures, the oldest first.
    private var changes: [Change] = []
    /// The peers that have vanished and were not replaced, which follow from `changes`.
    private var vanished: [Change] = []
    /// The members that count as alive, including this node.
    private var live: [NodeName: LiveMember] = [:]
    /// The latest addresses at which a node has answered, the oldest first.
    private var responsive: [Endpoint] = []
    /// The configured addresses that have never answered, each with the time of its first failed join.
    private var unresponsive: [(endpoint: Endpoint, failedAt: Now?)] = []

    init(_ settings: ClusterSettings, maxCount: Int) {
        self.settings = settings
        self.maxCount = maxCount
    }

    /// The lost peers, the oldest first. Each is listed for at most `--cluster.reconnect-timeout`.
    func all(at now: SteadyTime) -> [ClusterView.LostPeer] {
        // A node that has just joined may not have been pinged yet.
        let silent = unresponsive.filter { members(at: $0.endpoint).isEmpty }
            .compactMap { one in one.failedAt.map { (endpoint: one.endpoint, since: $0) } }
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
            live[member.name] = LiveMember(endpoint: member.endpoint, seenAt: now)
            add(.joined, of: member, at: now)
        case .gone(let member): remove(member)
        case .pinged(let name, _), .pingedIndirectly(let name): recordResponse(of: name, at: now)
        case .pingedOnlyOnStream(let member):
            // This is reported at the end of the probe, by when the node's replacement may have joined.
            let back = GoDuration(settings.gossip.probeInterval) * -1
            recordResponse(of: member.name, at: Now(wall: now.wall + back, steady: now.steady + back))
        case .joinEnded(let endpoint, failure: nil):
            markResponsive(endpoint)
            // A node that restarts under a new name shares its address with its old process for a while. Then
            // only a ping shows which of them answers.
            let names = members(at: endpoint)
            if names.count == 1 { recordResponse(of: names[0], at: now) }
        case .joinEnded(let endpoint, _):
            guard let i = unresponsive.firstIndex(where: { $0.endpoint == endpoint }) else { return }
            unresponsive[i].failedAt = unresponsive[i].failedAt ?? now
        default: break
        }
    }

    // MARK: Members

    private func members(at endpoint: Endpoint) -> [NodeName] {
        live.filter { $0.value.endpoint == endpoint }.keys.sorted()
    }

    private mutating func recordResponse(of name: NodeName, at moment: Now) {
        guard var known = live[name] else { return }
        if !known.hasResponded { markResponsive(known.endpoint) }
        known.hasResponded = true
        if known.seenAt.steady < moment.steady { known.seenAt = moment }
        live[name] = known
    }

    /// A killed pod's replacement can join before the pod is declared dead, so a departure is dated back to
    /// the last answer.
    private mutating func remove(_ member: Member) {
        guard let known = live.removeValue(forKey: member.name) else { return }
        if member.state == .left {
            markResponsive(member.endpoint)
            add(.left, of: member, at: known.seenAt)
        } else if known.hasResponded {
            add(.vanished, of: member, at: known.seenAt)
        } else if let join = changes.lastIndex(where: { $0.name == member.name }) {
            // It may have been dead all along, so it has replaced nobody.
            changes.remove(at: join)
            vanished = vacancies().filter { $0.kind == .vanished }
        }
    }

    private mutating func add(_ kind: Change.Kind, of member: Member, at moment: Now) {
        // Shadows notify nobody, so they are neither missed nor a replacement.
        guard member.name != settings.gossip.name,
            !member.name.description.hasPrefix(ShadowOptions.namePrefix)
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
        let before = unresponsive
        unresponsive = (ofOwnFamily.isEmpty ? endpoints : ofOwnFamily)
            // Debian resolves a machine's own name to 127.0.1.1, where its node may not listen.
            .filter { !($0.address.isLoopback && !own.address.isLoopback && $0.port == own.port) }
            .filter { !responsive.contains($0) }
            .map { endpoint in before.first { $0.endpoint == endpoint } ?? (endpoint, nil) }
    }

    private mutating func markResponsive(_ endpoint: Endpoint) {
        unresponsive.removeAll { $0.endpoint == endpoint }
        responsive = responsive.filter { $0 != endpoint }.suffix(maxCount - 1) + [endpoint]
    }
}
