import AMBytes

/// Nodes that moved to another address. memberlist accepts a name at another address only if the known node
/// has left, and a dead node cannot leave. So a node that knows of the move sends the leave message for it.
extension Membership {
    /// Records that a node no longer responds at its former address, and starts a push/pull with the members
    /// that may still have that address.
    mutating func handleMove(_ name: NodeName, from endpoint: Endpoint, _ step: inout Step) {
        step.log(.info, "\(name) was at \(endpoint) before")
        let place = FormerAddress(name: name, endpoint: endpoint)
        let isNews = !isFormer(place, at: step.now)
        formerAddresses.removeAll { $0.place == place }
        if formerAddresses.count >= GossipLimits.formerAddresses { formerAddresses.removeFirst() }
        formerAddresses.append((place, step.now))
        guard isNews else { return }
        for member in liveMembers where member.name != settings.name && member.name != name {
            if needsLeaveMessage(for: name, to: member) {
                beginPushPull(with: member.endpoint, isJoin: false, &step)
            }
        }
    }

    /// Whether a member needs a leave message for the old address. Members with metadata are AMServer nodes,
    /// which check names themselves. Earlier AMServer versions do not, so the node that moved sends the
    /// message to all members.
    private func needsLeaveMessage(for name: NodeName, to member: Member) -> Bool {
        name == settings.name || member.metadata.isEmpty
    }

    /// Checks the list of another node for former addresses.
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
                // Live nodes are checked when the list is merged.
                let claim = Alive(
                    incarnation: listed.incarnation, node: known.name, address: address, port: endpoint.port,
                    metadata: listed.metadata, versions: known.versions)
                check(claim, at: endpoint, against: known, &step)
            }
        }
        guard let peer, !departed.isEmpty else { return }
        beginPushPull(with: peer, isJoin: false, behind: departed, &step)
    }

    /// Announces the old entry as alive and then as left. The new entry follows in this node's list, which
    /// the peer reads in order.
    private mutating func leaveEntries(for listed: ListedNode, _ known: Member) -> [ListedNode] {
        // The incarnation is too close to its maximum for a newer entry to replace this one.
        guard listed.incarnation < .max - 2 else { return [] }
        var former = listed
        former.incarnation += 1
        former.state = .alive
        former.versions = known.versions
        var left = former
        left.state = .left
        if known.name == settings.name, incarnation <= former.incarnation, let place = indexes[known.name] {
            incarnation = former.incarnation + 1
            members[place].incarnation = incarnation
        }
        return [former, left]
    }

    /// Whether a node was found to have left this address within the last five minutes.
    private func isFormer(_ place: FormerAddress, at now: Nanoseconds) -> Bool {
        formerAddresses.contains { $0.place == place && now - $0.at < .seconds(5 * 60) }
    }
}
