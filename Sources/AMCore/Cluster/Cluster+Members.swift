import AMBytes
internal import AMGossip
internal import AMText

/// Handles the actions and notices that `Membership` returns.
extension Cluster {
    mutating func applyGossipAction(_ action: GossipAction) {
        switch action {
        case .send, .dial, .reply, .close: actions.append(.transport(action))
        case .askState where isShadow:
            events.append(.localState(ClusterSnapshot(silences: [], entries: []).encoded()))
        case .askState: actions.append(.encodeState)
        case .deliver(let bytes): actions.append(.merge(bytes))
        case .deliverState(let bytes, let isJoin):
            statesBeingDecoded += 1
            actions.append(.decodeState(bytes, isJoin: isJoin))
        case .notice(let notice): updateMembers(notice)
        case .log(let line): log(.debug, "memberlist", [LogField("text", line.text)])
        }
    }

    private mutating func updateMembers(_ notice: GossipNotice) {
        lost.update(with: notice, at: now)
        let change = unreachable.update(with: notice, at: now.steady)
        if let warning = change.begun { log(.warn, warning) }
        if let warning = change.over { logEnd(of: warning) }
        switch notice {
        case .joined(let member):
            if failed.remove(member.endpoint) { log(.debug, "peer rejoined", Self.fields(member)) }
            membersChanged()
        case .gone(let member): gone(member)
        case .updated: membersChanged()
        case .conflict(let known, let claimed):
            let claim = claimed?.description ?? "an unknown address"
            warn("another node at \(claim) has the name \(known.name) of the one at \(known.endpoint)")
        case .declaredDead: wasDeclaredDead()
        case .ownStateTooLong: warnOfState(of: "this node")
        case .peerStateTooLong: warnOfState(of: "a peer")
        case .pinged(let name, let time):
            countPing(of: name, time)
            endPacketLoss(of: name)
        case .pingedIndirectly(let name): endPacketLoss(of: name)
        case .pingedOnlyOnStream(let member):
            guard membership.member(member.name)?.state.isGone == false else { return }
            if let warning = packetLoss.add(member, usesTLS: settings.usesTLS) { log(.warn, warning) }
        case .pingFromNonMember: break
        case .joinEnded(let endpoint, let failure): joinEnded(endpoint, failure)
        case .sendEnded(let tag, let attempts, let failures):
            sendEnded(tag, attempts: attempts, failures: failures)
        case .leftCluster(let inTime):
            if !inTime { log(.warn, "some peers may not have received this node's leave message") }
            actions.append(.left)
        }
    }

    private mutating func gone(_ member: Member) {
        membersChanged()
        guard member.name != membership.settings.name else { return }
        counters.pings[member.name] = nil
        roundTrips[member.name] = nil
        endPacketLoss(of: member.name)
        forgetUnreachable()
        // Do not reconnect if a node with another name now has the same address.
        if !peers.contains(where: { $0.endpoint == member.endpoint }) {
            failed.add(member.endpoint, at: now.steady, maxCount: limits.failedPeers)
        }
        log(.debug, "peer left", Self.fields(member))
    }

    private static func fields(_ member: Member) -> [LogField] {
        [LogField("peer", member.name.description), LogField("addr", member.endpoint.description)]
    }

    private mutating func countPing(of name: NodeName, _ time: Nanoseconds) {
        guard membership.member(name)?.state.isGone == false else { return }
        let empty = Histogram(bounds: ClusterCounters.pingBounds, isNative: true)
        counters.pings[name, default: empty].observe(Double(time.count) / 1e9)
        // A slower ping may only have waited in a queue, so it raises the estimate very little.
        let ceiling = roundTrips[name].map { $0.nanoseconds + $0.nanoseconds / 100 + 100_000 }
        roundTrips[name] = GoDuration(nanoseconds: min(time.count, ceiling ?? .max))
    }

    // MARK: Warnings

    /// Warns if a timestamp from another node, which should be in the past, is in the future.
    mutating func checkClock(_ moment: Timestamp) {
        guard moment - now.wall > limits.clockSkew else { return }
        warn("a timestamp of another node is in the future: its clock is or was ahead of this node's")
    }

    private mutating func endPacketLoss(of name: NodeName) {
        if let warning = packetLoss.remove(name) { logEnd(of: warning) }
    }

    /// Ends the warnings about unreachable peers that stay away, and sets the timer for the next of them.
    mutating func forgetUnreachable() {
        for warning in unreachable.forgetAbsent(at: now.steady) { logEnd(of: warning) }
        if let due = unreachable.forgetAt { set(.forgetUnreachable, in: due - now.steady) }
    }

    private mutating func logEnd(of warning: String) { log(.info, "no longer so: " + warning) }

    private mutating func warnOfState(of owner: String) {
        warn(
            "the silences and the notification log of \(owner) take more than \(GossipLimits.userState >> 20) MiB"
                + " and cannot be exchanged, so nodes that were away or are new lack them")
    }

    /// Records a warning for operators, and logs it if it is new.
    private mutating func warn(_ sentence: String) {
        let oldest = now.steady + limits.warningKept * -1
        if warnings.add(sentence, at: now.steady, forgetting: oldest) { log(.warn, sentence) }
    }

    // MARK: Readers

    /// Returns a read-only view of the cluster.
    /// - Parameter others: Additional warnings to include.
    func view(at now: Now, warnings others: [String]) -> ClusterView {
        var recent = warnings.all(since: now.steady + limits.warningKept * -1)
        if let warning = settings.warning { recent.append(warning) }
        return ClusterView(
            name: membership.settings.name.description, isReady: settling.isReady, peers: peers,
            position: membership.position, healthScore: membership.healthScore, failedPeers: failed.count,
            queuedUpdates: membership.queuedUpdates, gossip: membership.counts, counters: counters,
            warnings: (recent + packetLoss.warnings + unreachable.warnings + others).sorted(),
            lostPeers: lost.all(at: now.steady))
    }

    /// Descriptions of all broken invariants, for tests.
    func brokenInvariants() -> [String] {
        membership.checkInvariants()
        var violations: [String] = []
        if !events.isEmpty { violations.append("events for the membership are left") }
        if peers.count != membership.liveCount || position != (isShadow ? 0 : membership.position) {
            violations.append("the list of peers is out of date")
        }
        violations += brokenOutboxInvariants
        if failed.count > limits.failedPeers { violations.append("too many peers failed") }
        return violations
    }
}

extension ClusterCounters {
    /// Buckets of the histogram of ping times, in seconds.
    static let pingBounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5]
}
