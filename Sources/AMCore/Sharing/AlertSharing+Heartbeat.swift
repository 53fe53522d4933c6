import AMBytes
import AMGossip
import AMText

/// Sends the status of this node to the others and finds problems of the cluster.
extension AlertSharing {
    /// Sends the status of this node to all peers, compares alerts with one of them, and looks for problems.
    mutating func sendHeartbeat(using random: inout SeededRandom) {
        countMissingSenders()
        findProblems()
        forgetLost()
        guard let chosen = responsivePeers.randomElement(using: &random) else { return }
        if mustDelayComparison(with: chosen) {
            send(header(), to: peers)
            scheduleComparison(with: chosen, steps: limits.steps)
        } else {
            send(header(), to: peers.filter { $0 != chosen })
            var message = header()
            message.digest = digest
            message.steps = limits.steps
            send(message, to: [chosen])
        }
        requestGraceChunks(from: peers)
    }

    /// Counts the alerts that are posted to other nodes again and again, but have not been posted to this
    /// node for a long time.
    ///
    /// This finds a sender that is configured with only some of the nodes. A load balancer, in contrast,
    /// reaches every node sooner or later. An alert counts only if other nodes got several updates of it,
    /// because one that was posted once, with an `endsAt` far ahead, proves nothing.
    private mutating func countMissingSenders() {
        missingSenders = 0
        guard !peers.isEmpty else { return }
        let oldest = Int64(SharedAlert.second(of: now.steady)) - limits.missingFor.nanoseconds / 1_000_000_000
        var firing = 0
        var missing = 0
        var via = Set<UInt16>()
        let recent = HybridStamp(now.wall + clock.shift - limits.missingFor)
        entries.forEach { _, entry in
            guard let entry, entry.sharedEndsAt > now.wall, entry.knownSince <= oldest else { return }
            firing += 1
            guard entry.postedAt <= oldest, entry.refreshes >= limits.missingRefreshes else { return }
            missing += 1
            for register in entry.registers.all where register.stamp >= recent { via.insert(register.origin) }
        }
        // Report no missing alerts if they are less than 1 % of the firing alerts. A load balancer may by
        // chance send a few alerts only to other nodes.
        missingSenders = 100 * missing >= firing ? missing : 0
        via.remove(OriginTable.own)
        missingSendersVia = missingSenders == 0 ? [] : via.map { origins.name($0) }.sorted()
    }

    private mutating func findProblems() {
        let problems =
            strangerProblems() + configurationProblems() + clockProblems() + missingSenderProblems()
        let changes = health.examine(problems, at: now.steady)
        for sentence in changes.begun {
            actions.append(.log(LogLine(.warn, sentence, component: "cluster")))
        }
        for sentence in changes.over {
            actions.append(.log(LogLine(.info, "no longer so: " + sentence, component: "cluster")))
        }
    }

    /// Forgets peers that were lost long ago. A node whose message arrived after it had left has no `lostAt`,
    /// and would otherwise count as unreachable forever.
    private mutating func forgetLost() {
        // any order, each is looked at on its own
        for (name, peer) in known where !peers.contains(name) {
            if now.steady - (peer.lostAt ?? peer.receivedAt) > limits.lostPeerTimeout { known[name] = nil }
        }
    }

    /// Live peers that have sent a message, with what is known of them.
    /// Sorted by name.
    private var live: [(name: NodeName, peer: PeerKnowledge)] {
        peers.compactMap { name in known[name].map { (name, $0) } }
    }

    private func strangerProblems() -> [ClusterHealth.ClusterProblem] {
        installation.strangers.map {
            ClusterHealth.ClusterProblem(
                key: "stranger \($0.name)",
                sentence: "\($0.name) at \($0.endpoint) belongs to another installation: it shares silences, "
                    + "but no alerts; give each cluster its own --cluster.label, or if the node belongs to "
                    + "this cluster, list its advertised address in --cluster.peer", minDuration: .zero)
        }
    }

    private func configurationProblems() -> [ClusterHealth.ClusterProblem] {
        live.filter {
            configuration != 0 && $0.peer.configuration != 0 && $0.peer.configuration != configuration
        }.map {
            let pair = [own, $0.name].sorted()
            return ClusterHealth.ClusterProblem(
                key: "configuration of \($0.name)",
                sentence: "the configurations of \(pair[0]) and \(pair[1]) differ: if that is intended, "
                    + "set --no-cluster.share-alerts, or one node's alerts can page the other's receivers",
                minDuration: limits.configurationGrace)
        }
    }

    /// Reports clocks that differ. If most clocks agree, the remaining ones are reported as wrong. Otherwise
    /// each is compared with this node's clock.
    private func clockProblems() -> [ClusterHealth.ClusterProblem] {
        var clocks = otherClocks.filter { peers.contains($0.name) }.sorted { $0.name < $1.name }
        clocks.append((own, .zero))
        let right = ClusterTime.majority(of: clocks.map(\.ahead), limits.clockTolerance)
        let reference = right ?? .zero
        return clocks.filter { !ClusterTime.areNear($0.ahead, reference, limits.clockTolerance) }.map {
            clock in
            let span = clock.ahead - reference
            let seconds = Int64(abs(span.inSeconds).rounded())
            let direction = span > .zero ? "ahead of" : "behind"
            let sentence =
                right == nil
                ? "the clock of \(clock.name) is \(seconds) s \(direction) the one of \(own)"
                : "the clock of \(clock.name) is \(seconds) s \(direction) those of the other nodes"
            return ClusterHealth.ClusterProblem(
                key: "clock of \(clock.name)", sentence: sentence, minDuration: limits.heartbeat)
        }
    }

    private func missingSenderProblems() -> [ClusterHealth.ClusterProblem] {
        var all = live.map { (name: $0.name, count: $0.peer.missingSenders, via: $0.peer.via) }
        all.append((own, missingSenders, missingSendersVia))
        return all.filter { $0.count > 0 }.map { node in
            let alerts =
                node.count == 1
                ? "the sender of 1 alert reaches" : "the senders of \(node.count) alerts reach"
            let reached = node.via.map(\.description).joined(separator: ", ")
            return ClusterHealth.ClusterProblem(
                key: "senders of \(node.name)",
                sentence: "\(alerts) \(reached) and not \(node.name)", minDuration: .minutes(1))
        }
    }
}
