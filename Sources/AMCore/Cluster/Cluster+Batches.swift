internal import AMGossip
internal import AMText

/// Sends the contents of the outboxes in batches, and relays the batches of other nodes.
extension Cluster {
    /// Keeps outboxes for exactly these nodes. Updates for a node that left can be dropped, because it
    /// exchanges the whole state when it rejoins.
    mutating func keepOutboxes(for nodes: [NodeName]) {
        let known = Dictionary(grouping: outboxes, by: \.node)
        outboxes = nodes.flatMap { node in
            known[node] ?? ClusterUpdate.Kind.allCases.map { Outbox(node: node, kind: $0) }
        }
    }

    /// Sends the batches that are due, and sets `batchesDueAt`.
    mutating func sendBatches() {
        let pause = isLeaving ? .zero : limits.streamPause
        batchesDueAt = nil
        for index in outboxes.indices {
            if let due = outboxes[index].overdueAt(limits), due <= now.steady {
                outboxes[index].startRelaying()
            }
            for path in Outbox.Path.allCases {
                guard let due = outboxes[index][path].dueAt(pause: pause, now: now.steady) else { continue }
                if due <= now.steady {
                    sendBatch(of: index, path)
                } else {
                    batchesDueAt = earliest(batchesDueAt, due)
                }
            }
            batchesDueAt = earliest(batchesDueAt, outboxes[index].overdueAt(limits))
        }
    }

    private mutating func sendBatch(of index: Int, _ path: Outbox.Path) {
        let (node, kind) = (outboxes[index].node, outboxes[index].kind)
        var channel = outboxes[index][path]
        let records = channel.queue.next(bytes: limits.streamBatch)
        let tag = tag(path == .direct ? .updates(kind, since: now.steady) : .relayRequest)
        (channel.inFlight, channel.sentAt) = ((tag, records), now.steady)
        outboxes[index][path] = channel
        let part = ClusterCodec.encodePart(key: kind.key, data: records.flatMap(\.bytes))
        switch path {
        case .direct: events.append(.sendToMembers([node], part, tag: tag))
        case .relayed:
            let request = ClusterCodec.encodePart(key: node.description, data: part)
            let message = ClusterCodec.encodePart(key: ClusterCodec.relayKey, data: request)
            events.append(.sendToMembers(relays(to: node, kind), message, tag: tag))
        }
    }

    /// The AMServer nodes that are asked to pass batches on to a node.
    private func relays(to node: NodeName, _ kind: ClusterUpdate.Kind) -> [NodeName] {
        let unreachable = Set(
            outboxes.filter { $0.kind == kind && $0.isUnreachable }.map(\.node) + [node])
        return Array(metadata.map(\.name).filter { !unreachable.contains($0) }.prefix(limits.relays))
    }

    /// Passes a batch of another node on to a live node. It is tried once, and never relayed again.
    mutating func relay(_ data: [UInt8], _ kind: ClusterUpdate.Kind, to name: String) {
        let inFlight = sends.values.count { if case .relay = $0 { true } else { false } }
        guard inFlight < limits.relayStreams,
            let node = outboxes.first(where: { $0.node.description == name })?.node
        else { return }
        let part = ClusterCodec.encodePart(key: kind.key, data: data)
        events.append(.sendToMembers([node], part, tag: tag(.relay)))
    }

    /// Descriptions of the broken invariants of the outboxes, for tests.
    var brokenOutboxInvariants: [String] {
        outboxes.flatMap { [$0[.direct], $0[.relayed]] }.compactMap { channel in
            if let batch = channel.inFlight {
                return sends[batch.tag] == nil ? "a batch waits for a send that has ended" : nil
            }
            return channel.queue.isEmpty || batchesDueAt != nil ? nil : "updates wait without a timer"
        }
    }
}
