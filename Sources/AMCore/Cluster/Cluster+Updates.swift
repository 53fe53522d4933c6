internal import AMGossip
internal import AMText

/// Sends records to the other nodes.
extension Cluster {
    /// Sends a change of this node: in packets, or on streams if it is long or many messages wait already.
    mutating func publish(_ update: ClusterUpdate) {
        let record = StreamUpdateQueue.Record(update)
        if membership.queuedUpdates < limits.gossipBacklog {
            let part = ClusterCodec.encodePart(key: update.kind.key, data: record.bytes)
            if part.count <= limits.gossipMessage { return broadcast(part, update.kind, record.subject) }
        }
        for index in outboxes.indices where outboxes[index].kind == update.kind {
            outboxes[index].add(record)
        }
        sendBatches()
    }

    private mutating func broadcast(_ part: [UInt8], _ kind: ClusterUpdate.Kind, _ subject: String?) {
        events.append(.broadcast(part, about: subject.map { NodeName("\(kind.key)/\($0)") }))
    }

    /// Forwards a received message unchanged. Long messages are not forwarded, because their sender sends
    /// them to all nodes.
    mutating func forward(_ data: [UInt8], _ kind: ClusterUpdate.Kind, _ subject: String?) {
        guard !data.isEmpty, data.count <= limits.gossipMessage else { return }
        broadcast(ClusterCodec.encodePart(key: kind.key, data: data), kind, subject)
        switch kind {
        case .silences: counters.silencesPropagated += 1
        case .entries: counters.entriesPropagated += 1
        }
    }

    /// Sends a message about shared alerts to AMServer nodes. A lost message is not retried here, because
    /// `AlertSharing` repairs the loss.
    mutating func share(_ data: [UInt8], alerts: Int, to names: [NodeName], isCompact: Bool, ticket: UInt64?)
    {
        guard !names.isEmpty else { return }
        let part = ClusterCodec.encodePart(key: PeerMessage.key, data: data)
        if let ticket {
            for name in names {
                let tag = tag(.records(to: name, ticket: ticket))
                events.append(
                    .sendToMembers([name], part, tag: tag, isCompact: isCompact, awaitsReceipt: true))
            }
        } else {
            events.append(.sendToMembers(names, part, tag: tag(.alerts), isCompact: isCompact))
        }
        counters.sharedSent.alerts += UInt64(alerts * names.count)
        counters.sharedSent.bytes += UInt64(data.count * names.count)
    }

    /// Records that a stream message was sent to `attempts` nodes and failed for `failures` of them.
    mutating func sendEnded(_ tag: UInt64, attempts: Int, failures: Int) {
        switch sends.removeValue(forKey: tag) {
        case .updates(let kind, let since):
            let seconds = (now.steady - since).inSeconds
            switch kind {
            case .silences: counters.oversizedSilences.count(attempts, failures, seconds)
            case .entries: counters.oversizedEntries.count(attempts, failures, seconds)
            }
            batchEnded(tag, hasFailed: failures > 0)
        case .relayRequest: batchEnded(tag, hasFailed: failures > 0)
        case .alerts: counters.sharedSent.messages += UInt64(max(0, attempts - failures))
        case .records(let name, let ticket):
            let hasArrived = attempts > failures
            if hasArrived { counters.sharedSent.messages += 1 }
            let outcome = PeerLink.Outcome(
                peer: name, ticket: ticket, hasArrived: hasArrived, roundTrip: roundTrips[name] ?? .zero)
            actions.append(.recordsEnded(outcome))
        case .relay, nil: break
        }
    }

    private mutating func batchEnded(_ tag: UInt64, hasFailed: Bool) {
        for index in outboxes.indices { outboxes[index].sendEnded(tag, hasFailed: hasFailed) }
        sendBatches()
    }
}

extension ClusterCounters.Oversized {
    fileprivate mutating func count(_ attempts: Int, _ failures: Int, _ seconds: Double) {
        sent += UInt64(attempts)
        failed += UInt64(failures)
        self.seconds.observe(seconds)
    }
}
