import AMBytes
import AMGossip
import AMText

/// Both sides of an `InitialFetch`.
extension AlertSharing {
    /// Whether this node is fetching the alerts from a peer.
    var isFetching: Bool { fetch?.candidates(among: peers).isEmpty == false }

    /// Asks a peer if that is due, and reports a change of the progress.
    mutating func reviewFetch(using random: inout SeededRandom) {
        guard let current = fetch, shutdown == nil else { return }
        let candidates = current.candidates(among: peers)
        let isSourceGone = current.source.map { !candidates.contains($0) } ?? false
        if candidates.isEmpty {
            if current.askAt != nil { fetch?.beginStep(at: nil) }
        } else if current.askAt == nil || isSourceGone {
            fetch?.beginStep(at: now.steady + limits.stepDelay)
        } else if let askAt = current.askAt, askAt <= now.steady {
            if current.source != nil { fetch?.beginStep(at: nil) }
            let next = fetch?.leastAsked(of: candidates) ?? []
            let responsive = next.filter(responsivePeers.contains)
            if let name = (responsive.isEmpty ? next : responsive).randomElement(using: &random) {
                requestGraceChunks(from: peers)
                ask(name, from: 0)
            }
        }
        let progress = progress(of: current)
        guard progress != current.reported else { return }
        fetch?.reported = progress
        actions.append(.fetched(progress))
    }

    private func progress(of fetch: InitialFetch) -> InitialFetch.Progress {
        let awaitsGrace = fetch.finished.contains { graceTransfer?.cursor(of: $0, at: now.steady) != nil }
        if isFetching || awaitsGrace { return .running }
        if fetch.hasAllAlerts { return .complete }
        // A node with another configuration becomes a peer only after a handshake.
        let awaitsHandshake = installation.nodes.contains {
            !peers.contains($0.name) && !installation.hasHeard(from: $0.name)
        }
        if awaitsHandshake { return .running }
        return peers.isEmpty ? .unavailable : .complete
    }

    private mutating func ask(_ name: NodeName, from bucket: Int, isPeerFetching: Bool = false) {
        var message = header()
        message.digest = digest
        message.fetchStep = fetch?.ask(name, from: bucket, at: now.steady)
        message.fetchStep?.isPeerFetching = isPeerFetching
        send(message, to: [name])
    }

    /// Handles a message of this node's fetch, or of a peer's.
    mutating func handle(_ step: PeerMessage.FetchStep, of message: PeerMessage, _ reader: AlertReader) {
        let name = message.from
        if !message.digest.isEmpty { return respond(to: step, message.digest, of: name) }
        if !message.wanted.isEmpty {
            links[name]?.fetchStep = step
            return reply(to: message, reader)
        }
        guard fetch?.expects(step, from: name) == true else { return }
        if !message.markedBuckets.isEmpty {
            guard fetch?.source == nil else { return }
            if compare(message, reader) {
                fetch?.awaitRecords(from: name, timeoutAt: now.steady + limits.heartbeat)
                return
            }
        }
        switch step.bucket {
        // The source has lost records. Wait a moment, because the cause may last.
        case 0: fetch?.beginStep(at: now.steady + limits.stepDelay)
        case PeerMessage.buckets:
            fetch?.finish(with: name, isPeerFetching: step.isPeerFetching)
            fetch?.beginStep(at: now.steady)
        default:
            fetch?.beginStep(at: nil)
            ask(name, from: step.bucket, isPeerFetching: step.isPeerFetching)
        }
    }

    /// Lists the next alerts in which a new node differs. If there are none, the response ends its fetch.
    private mutating func respond(to step: PeerMessage.FetchStep, _ other: [UInt64], of name: NodeName) {
        let differing = buckets(differingFrom: other).filter { $0 >= step.bucket }
        var message = marks(of: differing)
        var response = step
        response.bucket = differing.dropFirst(message.markedBuckets.count).first ?? PeerMessage.buckets
        if fetch?.hasAllAlerts == false { response.isPeerFetching = true }
        message.fetchStep = response
        send(message, to: [name])
    }
}
