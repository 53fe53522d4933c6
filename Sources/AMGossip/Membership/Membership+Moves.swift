import AMBytes

/// Tells Alertmanager peers about nodes that moved to another address. memberlist accepts a known name at a
/// new address only if the old node has announced that it left, which a killed node cannot do. So a node that
/// knows of the move sends that leave message in its place.
extension Membership {
    /// Records that a node no longer responds at its former address, and starts a push/pull with the members
    /// that may still have that address.
    mutating func handleMove(_ name: NodeName, from endpoint: Endpoint, _ step: inout Step) {
        step.log(.info, "\(name) was at \(endpoint) before")
        let address = FormerAddress(name: name, endpoint: endpoint)
        let isNews = !isFormer(address, at: step.now)
        formerAddresses.removeAll { $0.address == address }
        if formerAddresses.count >= GossipLimits.formerAddresses { formerAddresses.removeFirst() }
        formerAddresses.append((address, step.now))
        guard isNews else { return }
        for member in liveMembers where member.name != settings.name && member.name != name {
            if needsLeaveMessage(for: name, to: member) {
                beginPushPull(with: member.endpoint, isJoin: false, &step)
            }
        }
    }

    /// Whether a member must be told that `name` has left its old address. Alertmanager nodes, which have no
    /// metadata, must always be told. AMServer nodes detect a move themselves, except for early versions. For
    /// the sake of those versions, the node that moved tells all members.
    private func needsLeaveMessage(for name: NodeName, to member: Member) -> Bool {
        name == settings.name || member.metadata.isEmpty
    }

    /// Looks for outdated addresses of nodes in a peer's member list, and sends the peer leave messages for
    /// them.
    /// - Parameter peer: The sender of the list, or nil if this node must not send its own list in return.
    mutating func checkFormerAddresses(_ nodes: [ListedNode], of peer: Endpoint?, _ step: inout Step) {
        guard !hasLeft, settings.checksNames else { return }
        let asker = peer.flatMap { endpoint in members.first { $0.endpoint == endpoint } }
        var departed: [ListedNode] = []
        for listed in nodes where listed.state != .left {
            guard listed.name == settings.name || !formerAddresses.isEmpty, let known = member(listed.name),
                !known.state.isGone, let address = listed.address
            else { continue }
            let endpoint = Endpoint(address, listed.port == 0 ? settings.bindPort : listed.port)
            guard endpoint != known.endpoint else { continue }
            if isFormer(FormerAddress(name: listed.name, endpoint: endpoint), at: step.now) {
                guard let asker, needsLeaveMessage(for: listed.name, to: asker) else { continue }
                departed += leaveEntries(for: listed, known)
            } else if listed.name == settings.name, listed.state != .alive {
                // The peer lists this node's name as suspected or dead at another address, so check that
                // address. If it is listed as alive, merging the list starts the check.
                let claim = Alive(
                    incarnation: listed.incarnation, node: known.name, address: address, port: endpoint.port,
                    metadata: listed.metadata, versions: known.versions)
                check(claim, at: endpoint, against: known, &step)
            }
        }
        guard let peer, !departed.isEmpty else { return }
        beginPushPull(with: peer, isJoin: false, behind: departed, &step)
    }

    /// Returns two list entries that make a peer give up a node's old address. The second says that the node
    /// has left that address. The first says that it is alive there, because a peer ignores the second for a
    /// node that it considers dead. The peer then reads the new address from this node's list.
    private mutating func leaveEntries(for listed: ListedNode, _ known: Member) -> [ListedNode] {
        // Give up if the incarnation is too close to its maximum for newer entries to replace this one.
        guard listed.incarnation < .max - 2 else { return [] }
        var former = listed
        former.incarnation += 1
        former.state = .alive
        former.versions = known.versions
        var left = former
        left.state = .left
        if known.name == settings.name, incarnation <= former.incarnation, let index = indexes[known.name] {
            incarnation = former.incarnation + 1
            members[index].incarnation = incarnation
        }
        return [former, left]
    }

    /// Whether a node was found to have left this address within the last five minutes.
    private func isFormer(_ address: FormerAddress, at now: Nanoseconds) -> Bool {
        formerAddresses.contains { $0.address == address && now - $0.at < .seconds(5 * 60) }
    }
}
