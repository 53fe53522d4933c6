import AMBytes
internal import AMGossip
internal import AMText

/// Passes inputs to the cluster and performs its actions.
extension Alertmanager {
    /// Whether the node has received the cluster's state since startup, or has none to wait for.
    package var hasClusterState: Bool { cluster?.readiness.hasState ?? true }

    /// Passes an input to the cluster, if the node does not run alone.
    mutating func pass(_ input: ClusterInput) {
        guard let actions = cluster?.handle(input, at: now, using: &randomSource) else { return }
        runThroughWorkList(actions.map(FeatureAction.cluster))
    }

    mutating func applyClusterAction(_ action: ClusterAction) {
        switch action {
        case .transport(let action): out.effects.append(.gossip(action))
        case .lookUp(let lookup): out.effects.append(.lookUp(lookup))
        // Wait for the disk, because the snapshot may contain changes that are not written yet.
        case .encodeState: pending.add(.effect(.encodeState(snapshot())))
        case .decodeState(let bytes, let isJoin): out.effects.append(.decodeState(bytes, isJoin: isJoin))
        case .merge(let message): merge(message)
        case .membersChanged:
            if let cluster { events?.nodesChanged(cluster.peers, own: cluster.settings.gossip.name) }
            if let peers = cluster?.peers { shadow?.peersChanged(peers, at: now) }
            let nodes = (cluster?.metadata ?? []).filter(\.peerMetadata.sharesAlerts).map {
                Installation.Node(
                    name: $0.name, endpoint: $0.endpoint, configuration: $0.peerMetadata.configuration)
            }
            share(.peers(nodes, members: cluster?.otherNotifyingMembers ?? []))
            for index in queues.all.indices { sendToQueue(index, .changed) }
        case .missedAlerts:
            share(.compare)
            shadow?.loseContact()
        case .recordsEnded(let outcome): share(.recordsEnded(outcome))
        case .resume:
            reviewHeartbeats(all: true)
            workList.resumesFlushes = true
        case .log(let line): log(line)
        case .left where sharing?.shutdown != nil: sharing?.shutdown?.hasLeftCluster = true
        case .left: pending.add(.effect(.hasLeft))
        }
    }

    mutating func updatePeerAddresses(_ found: PeerAddresses) {
        let own = cluster?.settings.gossip.advertised
        share(.listed(found.endpoints.filter { $0 != own }))
        pass(.lookedUp(found))
    }

    /// Leaves the cluster, if there is one.
    mutating func leaveCluster() {
        if cluster == nil { pending.add(.effect(.hasLeft)) } else { pass(.leave) }
    }

    /// Sends a change of this node to the cluster as soon as it is on disk.
    mutating func publishWhenWritten(_ update: ClusterUpdate) {
        if cluster != nil { pending.add(.publish(update)) }
    }
}
