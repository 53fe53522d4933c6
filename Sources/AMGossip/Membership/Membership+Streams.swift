import AMBytes

/// The purpose of a stream that this node opened or will open.
enum OutgoingStream: Sendable {
    /// An exchange of member lists and application states. `former` has entries that tell the peer that nodes
    /// have left their old addresses. They are sent before this node's list.
    case pushPull(with: Endpoint, isJoin: Bool, former: [ListedNode])
    /// A ping of a `NameCheck`, with its sequence number.
    case nameCheck(UInt32)
    /// A ping of the probe with this number.
    case probe(UInt32)
    /// An application message with its tag.
    case reliableSend(UInt64)
}

/// A stream that waits until the application has provided its state.
enum StateRequest: Sendable {
    /// This node will open the stream with this number.
    case dial(UInt64)
    /// This node will respond to the push/pull that arrived on this stream.
    case reply(StreamID, PushPull)
}

/// The progress of a message that goes to each member on a stream.
struct ReliableSend: Sendable {
    var attempts = 0
    var ended = 0
    var failures = 0
}

/// Opening streams and responding to them. Source: memberlist net.go handleConn; state.go pushPull.
extension Membership {
    // MARK: Outgoing

    /// Opens a stream, or returns false if too many are open.
    mutating func dial(
        _ message: StreamMessage, to endpoint: Endpoint, _ exchange: OutgoingStream, timeout: Nanoseconds,
        isCompact: Bool = false, awaitsReceipt: Bool = false, _ step: inout Step
    ) -> Bool {
        guard let id = register(exchange) else { return false }
        let awaitsReply = if case .reliableSend = exchange { false } else { true }
        var form = settings.form
        if isCompact { form.isCompressing = false }
        var dial = Dial(
            id: .dialled(id), to: endpoint, message: message, awaitsReply: awaitsReply, timeout: timeout,
            form: form)
        dial.awaitsReceipt = awaitsReceipt
        step.actions.append(.dial(dial))
        return true
    }

    private mutating func register(_ exchange: OutgoingStream) -> UInt64? {
        guard outgoingStreams.count < GossipLimits.outgoingStreams else { return nil }
        defer { nextStream += 1 }
        outgoingStreams[nextStream] = exchange
        return nextStream
    }

    /// Handles the response on a stream that this node opened.
    mutating func handleResponse(_ message: StreamMessage, _ id: UInt64, _ step: inout Step) {
        guard let exchange = outgoingStreams.removeValue(forKey: id) else { return }
        switch (exchange, message) {
        case (.pushPull(let endpoint, let isJoin, _), .pushPull(let theirs))
        where !mayContact(endpoint) && isFromOtherCluster(theirs):
            end(endpoint, isJoin, "the node at this address belongs to another cluster", &step)
        case (.pushPull(let endpoint, let isJoin, let former), .pushPull(let theirs)):
            // Skip the check if this exchange has just corrected former addresses. The peer wrote its
            // response before it merged the corrections, so it still lists them.
            if former.isEmpty { checkFormerAddresses(theirs.nodes, of: endpoint, &step) }
            let failure = merge(theirs, isJoin: isJoin, &step)
            end(endpoint, isJoin, failure, &step)
        case (.pushPull(let endpoint, let isJoin, _), .error(let text)):
            end(endpoint, isJoin, "remote error: \(text)", &step)
        case (.pushPull(let endpoint, let isJoin, _), _):
            end(endpoint, isJoin, "unexpected response to a push/pull request", &step)
        case (.probe(let sequence), .ack(let ack)) where ack.sequence == sequence:
            if probe?.sequence == sequence { probe?.hasRepliedOnStream = true }
        case (.nameCheck(let sequence), .ack(let ack)) where ack.sequence == sequence:
            handleNameAck(sequence, &step)
        case (.probe, _), (.nameCheck, _):
            step.log(.error, "unexpected response to a TCP ping")
        case (.reliableSend(let tag), _): endSend(tag, isFailure: false, &step)
        }
    }

    /// Handles the end of a stream that this node opened, if there was no response.
    mutating func handleStreamEnd(_ end: StreamEnd, _ id: UInt64, _ step: inout Step) {
        guard let exchange = outgoingStreams.removeValue(forKey: id) else { return }
        let reason =
            switch end {
            case .written: "no answer"
            case .failed(let text): text
            case .unreadable(let error): error.description
            }
        switch exchange {
        case .pushPull(let endpoint, let isJoin, _):
            if case .unreadable(let error) = end, error.isTooLong {
                step.actions.append(.notice(.peerStateTooLong))
            }
            self.end(endpoint, isJoin, reason, &step)
        case .probe, .nameCheck: step.log(.debug, "a ping on a stream failed: \(reason)")
        case .reliableSend(let tag):
            if end != .written { step.log(.debug, "a message on a stream failed: \(reason)") }
            endSend(tag, isFailure: end != .written, &step)
        }
    }

    // MARK: Incoming

    /// Handles the message of another node on its stream.
    mutating func handleRequest(_ message: StreamMessage, _ id: StreamID, _ step: inout Step) {
        switch message {
        case .ping(let ping)
        where settings.avoidsStrangers && !isKnown(ping.source.node, at: ping.source.endpoint):
            step.log(.warn, "refusing a ping of another cluster")
        case .ping(let ping):
            if isForThisNode(ping.node) {
                reportSender(of: ping, &step)
                return reply(.ack(Ack(sequence: ping.sequence, payload: nil)), id, &step)
            }
            step.log(.warn, "got a ping for unexpected node \(ping.node) on a stream")
        case .user(let bytes): if !bytes.isEmpty { deliver(bytes, &step) }
        case .pushPull(let theirs) where isFromOtherCluster(theirs):
            step.log(.warn, "refusing a node of another cluster")
        case .pushPull(let theirs):
            let pending = stateRequests.count { if case .reply = $0 { true } else { false } }
            if pending < GossipLimits.pushPulls { return requestState(for: .reply(id, theirs), &step) }
            step.log(.error, "too many pending push/pull requests")
        case .ack, .error: step.log(.error, "a stream began with a response instead of a request")
        }
        step.actions.append(.close(id))
    }

    /// Handles an incoming stream that carried no valid message. The peer gets the error as a response,
    /// unless it seems to belong to another cluster.
    mutating func handleBrokenRequest(_ end: StreamEnd, _ id: StreamID, _ step: inout Step) {
        switch end {
        case .written: break
        case .failed(let text): step.log(.debug, "a stream failed: \(text)")
        case .unreadable(let error):
            step.log(.error, "a stream could not be read: \(error)")
            if error.isTooLong { step.actions.append(.notice(.peerStateTooLong)) }
            switch error {
            case .otherLabel, .badLabel, .unknownType: step.actions.append(.close(id))
            default: reply(.error(error.description), id, &step)
            }
        }
    }

    private func reply(_ message: StreamMessage, _ id: StreamID, _ step: inout Step) {
        step.actions.append(.reply(StreamReply(id: id, message: message, form: settings.form)))
    }

    // MARK: Push/pull

    /// How often states are exchanged: less often in a large cluster.
    var pushPullInterval: Nanoseconds {
        let n = members.count
        return settings.pushPullInterval * Int64(n <= 32 ? 1 : Logarithm.binaryCeiling(n) - 5 + 1)
    }

    mutating func pushPullWithAnyone(_ step: inout Step) {
        let own = settings.name
        let partner = randomMembers(1, &step) { $0.name != own && $0.state == .alive }.first
        if let partner { beginPushPull(with: partner.endpoint, isJoin: false, &step) }
    }

    mutating func beginPushPull(
        with endpoint: Endpoint, isJoin: Bool, behind former: [ListedNode] = [], _ step: inout Step
    ) {
        let exchange = OutgoingStream.pushPull(with: endpoint, isJoin: isJoin, former: former)
        guard let id = register(exchange) else {
            return end(endpoint, isJoin, "too many exchanges", &step)
        }
        requestState(for: .dial(id), &step)
    }

    private mutating func requestState(for purpose: StateRequest, _ step: inout Step) {
        if stateRequests.isEmpty { step.actions.append(.askState) }
        stateRequests.append(purpose)
    }

    /// Continues the streams that waited for the application state. A response is written before the received
    /// state is merged.
    mutating func handleLocalState(_ state: [UInt8], _ step: inout Step) {
        let waiting = stateRequests
        stateRequests = []
        if state.count > GossipLimits.userState { step.actions.append(.notice(.ownStateTooLong)) }
        for purpose in waiting {
            switch purpose {
            case .dial(let id):
                guard case .pushPull(let endpoint, let isJoin, let former)? = outgoingStreams[id] else {
                    continue
                }
                var message = ownState(state, isJoin)
                message.nodes = former + message.nodes
                let dial = Dial(
                    id: .dialled(id), to: endpoint, message: .pushPull(message),
                    awaitsReply: true, timeout: settings.streamTimeout, form: settings.form)
                step.actions.append(.dial(dial))
            case .reply(let id, let theirs):
                reply(.pushPull(ownState(state, theirs.isJoin)), id, &step)
                checkFormerAddresses(theirs.nodes, of: nil, &step)
                if let failure = merge(theirs, isJoin: theirs.isJoin, &step) {
                    step.log(.error, "push/pull merge failed: \(failure)")
                }
            }
        }
    }

    private mutating func ownState(_ state: [UInt8], _ isJoin: Bool) -> PushPull {
        if !state.isEmpty { counts.statesSent.add(state.count) }
        let listed = members.filter { !settings.avoidsStrangers || $0.name == settings.name }
        return PushPull(isJoin: isJoin, nodes: listed.map(\.listed), userState: state)
    }

    private func end(
        _ endpoint: Endpoint, _ isJoin: Bool, _ failure: String?, _ step: inout Step
    ) {
        if isJoin {
            step.actions.append(.notice(.joinEnded(endpoint, failure: failure)))
        } else if let failure {
            step.log(.error, "push/pull with \(endpoint) failed: \(failure)")
        }
    }

    // MARK: Sending to members

    mutating func startSend(
        _ message: [UInt8], to names: [NodeName], _ tag: UInt64, isCompact: Bool, awaitsReceipt: Bool,
        _ step: inout Step
    ) {
        let targets = liveMembers.filter { member in
            member.name != settings.name && names.contains(member.name)
        }
        var progress = ReliableSend(attempts: targets.count)
        for target in targets {
            let isTaken = dial(
                .user(message), to: target.endpoint, .reliableSend(tag), timeout: settings.streamTimeout,
                isCompact: isCompact, awaitsReceipt: awaitsReceipt, &step)
            if !isTaken {
                progress.ended += 1
                progress.failures += 1
            }
        }
        sends[tag] = progress
        endSendIfOver(tag, &step)
    }

    private mutating func endSend(_ tag: UInt64, isFailure: Bool, _ step: inout Step) {
        sends[tag]?.ended += 1
        if isFailure { sends[tag]?.failures += 1 }
        endSendIfOver(tag, &step)
    }

    private mutating func endSendIfOver(_ tag: UInt64, _ step: inout Step) {
        guard let progress = sends[tag], progress.ended >= progress.attempts else { return }
        sends[tag] = nil
        let notice = GossipNotice.sendEnded(
            tag: tag, attempts: progress.attempts, failures: progress.failures)
        step.actions.append(.notice(notice))
    }
}
