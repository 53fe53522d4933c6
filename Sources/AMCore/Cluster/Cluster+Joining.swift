import AMBytes
internal import AMGossip
internal import AMText

/// Finds the configured peers, waits until the cluster has settled, and reconnects to failed peers.
extension Cluster {
    mutating func start(isEmpty: Bool) {
        firstJoin.isEmpty = isEmpty
        events.append(.start)
        if settings.peers.isEmpty {
            join(PeerAddresses(purpose: .join, endpoints: []))
        } else {
            lookUp(.join)
        }
    }

    /// Requests the addresses of the configured peers.
    private mutating func lookUp(_ purpose: PeerLookup.Purpose, onlyNew: Bool = false) {
        joinsOnlyNewAddresses = (!isLookingUp || joinsOnlyNewAddresses) && onlyNew
        guard !isLookingUp, !settings.peers.isEmpty else { return }
        isLookingUp = true
        actions.append(.lookUp(PeerLookup(purpose: purpose, peers: settings.peers)))
    }

    /// Joins the addresses that were found for the configured peers.
    mutating func join(_ found: PeerAddresses) {
        guard !isLeaving else { return }
        let hasTimedOut = found.failures.contains(where: \.isTimeout)
        if found.isPreliminary {
            firstJoin.findsNoName = !hasTimedOut
            return
        }
        isLookingUp = false
        let endpoints = found.endpoints.filter { $0 != settings.gossip.advertised }
        lost.setConfigured(endpoints)
        var known = Set(peers.map(\.endpoint))
        switch found.purpose {
        case .join:
            // Count each address as failed until its node joins, so that it is retried. Skip those that are
            // members already, because another node may have introduced them.
            for endpoint in endpoints where !known.contains(endpoint) {
                failed.add(endpoint, at: now.steady, maxCount: limits.failedPeers)
            }
            firstJoin.hasTimedOut = hasTimedOut
            firstJoin.failures = found.failures.map { "Failed to resolve \($0.peer): \($0.text)" }
            for endpoint in endpoints where join(endpoint, .first) { firstJoin.waiting += 1 }
            if firstJoin.waiting == 0 { endOrRepeatFirstJoin() }
        case .refresh:
            if joinsOnlyNewAddresses { known.formUnion(failed.endpoints) }
            for endpoint in endpoints where !known.contains(endpoint) { _ = join(endpoint, .refresh) }
            guard !joinsOnlyNewAddresses else { return }
            // Count and log each peer name that did not resolve as a failed join.
            for failure in found.failures {
                counters.failedRefreshJoins += 1
                logJoin("refresh", .warn, failure.peer, failure.text)
            }
        }
    }

    /// Starts joining an address. Returns false if a join is already in flight.
    private mutating func join(_ endpoint: Endpoint, _ purpose: JoinPurpose) -> Bool {
        guard joins[endpoint] == nil else { return false }
        joins[endpoint] = purpose
        events.append(.join([endpoint]))
        return true
    }

    /// Exchanges the whole state with a random node that is not a shadow.
    mutating func exchangeStates(using random: inout SeededRandom) {
        let nodes = peers.filter { !$0.name.hasPrefix(ShadowOptions.namePrefix) }
        guard !isLeaving, let node = nodes.randomElement(using: &random) else { return }
        _ = join(node.endpoint, .catchUp)
    }

    mutating func joinEnded(_ endpoint: Endpoint, _ failure: String?) {
        catchUp?.ended(endpoint, isFailure: failure != nil)
        checkCaughtUp()
        switch joins.removeValue(forKey: endpoint) {
        case .first:
            if let failure {
                firstJoin.failures.append("Failed to join \(endpoint): \(failure)")
            } else {
                firstJoin.joined += 1
            }
            firstJoin.waiting -= 1
            if firstJoin.waiting == 0 { endOrRepeatFirstJoin() }
        case .reconnect:
            if failure == nil { counters.reconnections += 1 } else { counters.failedReconnections += 1 }
            logJoin("reconnect", .debug, endpoint.description, failure)
        case .catchUp: logJoin("catch up", .debug, endpoint.description, failure)
        case .refresh:
            if failure == nil { counters.refreshJoins += 1 } else { counters.failedRefreshJoins += 1 }
            logJoin("refresh", failure == nil ? .debug : .warn, endpoint.description, failure)
        case nil: break
        }
    }

    private mutating func logJoin(_ what: String, _ level: LogLevel, _ address: String, _ failure: String?) {
        let result = LogField("result", failure == nil ? "success" : "failure")
        log(level, what, [result, LogField("addr", address)] + (failure.map { [LogField("err", $0)] } ?? []))
    }

    /// Whether peers may exist although none is known, because the DNS lookup timed out.
    private var mayHaveUnseenPeers: Bool { firstJoin.hasTimedOut && peers.count <= 1 }

    /// Retries the first join after a DNS timeout if the node started without a journal, and otherwise ends
    /// it.
    ///
    /// A node without a journal has no silences and no notification log, so it must wait for its peers.
    /// Otherwise it would page for everything that they have silenced or already sent. A node with a journal
    /// knows most of that, so it does not wait: it must not page later than Alertmanager would.
    private mutating func endOrRepeatFirstJoin() {
        guard mayHaveUnseenPeers, firstJoin.isEmpty, !readiness.hasState else { return firstJoinEnded() }
        log(
            .warn, "not ready, because looking up the peers timed out",
            [LogField("err", .list(firstJoin.failures))])
        set(.repeatFirstJoin, in: .seconds(1))
        set(.giveUpFirstJoin, in: max(.zero, readiness.deadline - now.steady))
    }

    mutating func updateReadiness() {
        let progress: Readiness.Join =
            if firstJoin.waiting > 0 || statesBeingDecoded > 0 {
                .exchanging
            } else if (settling.since != nil && !mayHaveUnseenPeers) || firstJoin.findsNoName {
                .ended
            } else {
                .lookingUp
            }
        let expectsAlerts =
            settings.sharesAlerts && !isShadow && metadata.contains { $0.peerMetadata.sharesAlerts }
        readiness.update(progress, expectsAlerts: expectsAlerts, at: now.steady)
        // Peers send the alerts on connections of their own. If a firewall only lets connections out, the join
        // and the gossip work, and nothing else explains why each startup takes the whole timeout.
        guard readiness.hasState, readiness.isFetching else { return }
        log(
            .warn,
            "the peers' alerts did not all arrive within --cluster.settle-timeout; "
                + "check that the peers can reach this node's cluster port over TCP")
    }

    /// Ends the first attempt to join all peers. From now on the node waits for the cluster to settle, and
    /// retries the peers that it did not reach.
    private mutating func firstJoinEnded() {
        guard settling.since == nil else { return }
        if firstJoin.joined == 0, !firstJoin.failures.isEmpty {
            logJoinFailure(firstJoin.failures)
        } else {
            for failure in firstJoin.failures { log(.debug, "memberlist", [LogField("text", failure)]) }
            log(.debug, "joined cluster", [LogField("peers", .int(firstJoin.joined))])
        }
        if settings.reconnectInterval > .zero { set(.reconnect, in: settings.reconnectInterval) }
        if settings.reconnectTimeout > .zero { set(.forgetFailed, in: limits.failedPeerSweep) }
        if !settings.peers.isEmpty { set(.refresh, in: limits.peerRefresh) }
        settling.since = now.steady
        log(.info, "Waiting for gossip to settle...", [LogField("interval", .duration(pollInterval))])
        if settings.settleTimeout <= .zero {
            settlingTimedOut()
        } else {
            set(.settleTimeout, in: settings.settleTimeout)
            set(.settle, in: pollInterval)
        }
    }

    private mutating func logJoinFailure(_ failures: [String]) {
        let head = failures.count == 1 ? "1 error occurred:" : "\(failures.count) errors occurred:"
        let text = head + failures.map { "\n\t* \($0)" }.joined() + "\n\n"
        log(.warn, "failed to join cluster", [LogField("err", text)])
        if settings.reconnectInterval > .zero {
            log(.info, "will retry joining cluster every \(settings.reconnectInterval)")
        }
        actions.append(.log(LogLine(.warn, "unable to join gossip mesh", [LogField("err", text)])))
    }

    mutating func fireTimer(_ timer: Timer) {
        switch timer {
        case .giveUpFirstJoin:
            guard settling.since == nil else { return }
            firstJoinEnded()
            settlingTimedOut()
        case .repeatFirstJoin: if settling.since == nil { lookUp(.join) }
        case .settle: checkSettled()
        case .settleTimeout: settlingTimedOut()
        case .reconnect:
            set(.reconnect, in: settings.reconnectInterval)
            for endpoint in failed.endpoints where membership.mayContact(endpoint) {
                _ = join(endpoint, .reconnect)
            }
            // Also resolve the names again, because a failed peer may have come back at another address.
            if failed.count != 0 { lookUp(.refresh, onlyNew: true) }
        case .refresh:
            set(.refresh, in: limits.peerRefresh)
            lookUp(.refresh)
        case .forgetUnreachable: forgetUnreachable()
        case .forgetFailed:
            set(.forgetFailed, in: limits.failedPeerSweep)
            for endpoint in failed.removeAll(before: now.steady + settings.reconnectTimeout * -1) {
                log(.debug, "failed peer has timed out", [LogField("addr", endpoint.description)])
            }
        }
    }

    // MARK: Settling

    /// How often the node checks whether the cluster has settled: every ten gossip intervals.
    private var pollInterval: GoDuration { GoDuration(settings.gossip.gossipInterval) * 10 }

    private mutating func checkSettled() {
        guard !settling.isReady, let since = settling.since else { return }
        let polls = settling.polls
        let nodes = membership.liveCount
        let elapsed = LogField("elapsed", .duration(now.steady - since))
        switch settling.look(nodes: nodes) {
        case .settled:
            log(.info, "gossip settled; proceeding", [elapsed])
            return becomeReady()
        case .same: log(.debug, "gossip looks settled", [elapsed])
        case .other(let before):
            let fields = [
                LogField("polls", .int(polls)), LogField("before", .int(before)),
                LogField("now", .int(nodes)), elapsed,
            ]
            log(.info, "gossip not settled", fields)
        }
        set(.settle, in: pollInterval)
    }

    private mutating func settlingTimedOut() {
        guard !settling.isReady, let since = settling.since else { return }
        let fields = [
            LogField("polls", .int(settling.polls)), LogField("elapsed", .duration(now.steady - since)),
        ]
        log(.info, "gossip not settled but continuing anyway", fields)
        becomeReady()
    }

    private mutating func becomeReady() {
        settling.isReady = true
        if !isDelayingNotifications { actions.append(.resume) }
    }
}
