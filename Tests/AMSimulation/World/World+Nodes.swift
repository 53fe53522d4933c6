import AMBytes
internal import AMCore
internal import AMGossip
internal import AMText

extension ClusterPlan {
    func label(isStranger: Bool) -> String { isStranger ? strangersLabel : label }
}

/// Machines, and the work that a server does for its engine.
extension World {
    mutating func addMachine(_ host: String, isStranger: Bool) {
        let endpoint = names.freshEndpoint()
        machines.append(
            Machine(
                isInOtherCluster: isStranger, host: "\(host):9094", name: NodeName(host), endpoint: endpoint))
        machines[machines.count - 1].disk.forgetsRows = injectedBug == .forgetsRows
    }

    /// The cluster flags of a node, or nil if it has no cluster.
    func clusterSettings(_ machine: Int) -> ClusterSettings? {
        let its = machines[machine]
        guard isCluster || its.isInOtherCluster else { return nil }
        let cluster = plan.cluster
        func span(_ seconds: Double) -> Nanoseconds { Nanoseconds(Int64(seconds * 1e9)) }
        var gossip = GossipSettings(name: its.name, advertised: its.endpoint)
        let hasOurLabel = injectedBug == .sharesLabel
        let label = cluster.label(isStranger: its.isInOtherCluster && !hasOurLabel)
        gossip.form = WireForm(label: Array(label.utf8))
        gossip.gossipInterval = span(cluster.gossipInterval)
        gossip.probeInterval = span(cluster.probeInterval)
        gossip.pushPullInterval = span(cluster.pushPullInterval)
        let peers = its.isInOtherCluster ? [Self.strangersService] : configuredPeers
        gossip.adapt(toPeers: peers.count)
        var settings = ClusterSettings(gossip: gossip, peers: peers)
        let ignoresPosition = injectedBug == .ignoresPosition
        let peerTimeout = ignoresPosition ? 0 : cluster.peerTimeout
        settings.peerTimeout = GoDuration(nanoseconds: Int64(peerTimeout * 1e9))
        settings.settleTimeout = GoDuration(nanoseconds: Int64(cluster.settleTimeout * 1e9))
        settings.sharesAlerts = cluster.sharesAlerts && !originals.contains(machine)
        return settings
    }

    static let service = "ours:9094"
    static let strangersService = "theirs:9094"

    private var configuredPeers: [String] {
        switch plan.cluster.peers {
        case .addresses: clusterNodes.map { names.literals[$0].description }
        case .first: [names.literals[0].description]
        case .service: [Self.service]
        case .hosts: clusterNodes.map { machines[$0].host }
        }
    }

    /// Adds the address of a machine to the name service, after a delay.
    mutating func publish(_ machine: Int) {
        let its = machines[machine]
        guard isCluster || its.isInOtherCluster else { return }
        var records = [its.host: [its.endpoint]]
        let all = machines.filter { $0.isInOtherCluster == its.isInOtherCluster }.map(\.endpoint)
        records[its.isInOtherCluster ? Self.strangersService : Self.service] = all
        if second < 10 || haveFaultsEnded && network.staleness == 0 {
            names.records.merge(records) { _, new in new }
        } else {
            after(network.staleness, .publish(records))
        }
    }

    mutating func move(_ machine: Int) {
        if !machines[machine].isInOtherCluster { names.left.append(machines[machine].endpoint) }
        machines[machine].endpoint = names.freshEndpoint()
    }

    mutating func rename(_ machine: Int) {
        machines[machine].name = NodeName("node-\(randomSource.next() % 1_000_000)-\(machine)")
    }

    mutating func crash(_ machine: Int) {
        guard let life = machines[machine].node?.life else { return }
        trace("crash of \(machine)")
        let process = ProcessID(machine: machine, life: life)
        machines[machine].node = nil
        machines[machine].alarm = nil
        machines[machine].standstill = nil
        machines[machine].lastPause = 0..<0
        machines[machine].lastDowntime = second..<Double.infinity
        // any order, what stays is a dictionary again
        requests = requests.filter { $0.value.process != process }
        cancelled[process] = nil
        breakStreams(of: process)
        // The node may not have logged its last notifications, or not have gossiped them.
        let underWay = faultPlan.slowestResponse + faultPlan.slowestCommit + raceWindow
        checkers.excuse(notifiedBy: machine, since: machines[machine].writtenAt - underWay)
    }

    // MARK: Work for the engine

    private mutating func codecDelay() -> Double {
        0.0005 + randomSource.fraction() * (haveFaultsEnded ? 0.02 : network.slowestCodec)
    }

    /// Whether an injected bug keeps the node from sending updates.
    func neverGossips(_ machine: Int) -> Bool { injectedBug == .neverGossips && machine == 0 }

    mutating func encode(_ snapshot: ClusterSnapshot, _ process: ProcessID) {
        let shown = neverGossips(process.machine) ? ClusterSnapshot(silences: [], entries: []) : snapshot
        after(codecDelay(), .input(process, .gossip(.localState(shown.encoded()))))
    }

    mutating func decode(_ bytes: [UInt8], isJoin: Bool, _ process: ProcessID) {
        let state = PeerState(decoding: bytes)
        if let failure = state.failure { checkers.fault("a state is unreadable at \(second): \(failure)") }
        after(codecDelay(), .input(process, .mesh(state, isJoin: isJoin)))
    }

    mutating func lookUp(_ lookup: PeerLookup, _ process: ProcessID) {
        let fails = !haveFaultsEnded && randomSource.fraction() < network.failedLookups
        let resolved = names.look(lookup, fails: fails)
        after(0.002 + randomSource.fraction() * (fails ? 5 : 0.1), .input(process, .lookedUp(resolved)))
    }

    /// Checks that the snapshot files for Alertmanager have all records.
    mutating func export(_ snapshot: ClusterSnapshot) {
        do throws(ClusterCodecError) {
            let silences = try ClusterCodec.decodeSilences(ClusterCodec.encode(snapshot.silences))
            let entries = try ClusterCodec.decodeLogEntries(ClusterCodec.encode(snapshot.entries))
            if silences.count != snapshot.silences.count || entries.count != snapshot.entries.count {
                checkers.fault("the exported files lack records at \(second)")
            }
        } catch {
            checkers.fault("the exported files are unreadable at \(second): \(error)")
        }
    }

    // MARK: Partitions and strangers

    mutating func partition() {
        scheduleNext(.partition, network.partitions)
        guard !haveFaultsEnded else { return }
        var groups: [[Int]] = [[], []]
        for machine in clusterNodes { groups[Int(randomSource.next() % 2)].append(machine) }
        cut(groups[0], groups[1], isOneWay: randomSource.fraction() < network.oneWay)
        after(randomSource.fraction() * network.maxPartitionDuration, .heal(number: connections.partition))
    }

    mutating func heal() {
        trace("the network works again")
        connections.cuts = []
        // The nodes now exchange log entries whose times may come from a wrong clock. Such an entry can cause
        // a duplicate notification, so allow one.
        if !isStrict, faultPlan.clockJumps > 0 || network.clockSkew > 0 { checkers.excuseAll() }
    }

    /// A node of another cluster starts at a former address of this one.
    mutating func startStranger() {
        scheduleNext(.stranger, network.strangers)
        let machine = clusterNodes.upperBound
        guard !haveFaultsEnded, machine < machines.count else { return }
        crash(machine)
        if let endpoint = names.left.popLast(), !machines.contains(where: { $0.endpoint == endpoint }) {
            machines[machine].endpoint = endpoint
        }
        restart(machine)
    }
}
