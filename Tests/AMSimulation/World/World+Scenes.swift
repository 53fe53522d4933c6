package import AMCore
internal import AMGossip
internal import AMText

/// What scenes can do and read while a world runs. Nodes are identified by their index.
extension World {
    /// Kills a process.
    package mutating func kill(_ machine: Int) { crash(machine) }

    /// Starts the shutdown of a process, which exits once it has left the cluster.
    package mutating func stop(_ machine: Int) {
        trace("node \(machine) is to stop")
        machines[machine].isStopping = true
        turn(machine, [.stop])
    }

    /// Starts a process on a machine, optionally with another name or address.
    package mutating func start(_ machine: Int, renamed: Bool = false, moved: Bool = false) {
        precondition(machines[machine].node == nil, "a machine can run only one process")
        if renamed { rename(machine) }
        if moved { move(machine) }
        restart(machine)
    }

    /// Gives a machine the address that `other` had at the start of the run.
    package mutating func takeAddress(_ machine: Int, addressOf other: Int) {
        machines[machine].endpoint = names.literals[other]
    }

    /// Breaks the network between two groups of machines, or only from the first to the second.
    package mutating func cut(_ some: [Int], _ others: [Int], isOneWay: Bool = false) {
        trace("cut between \(some) and \(others), one way \(isOneWay)")
        connections.partition += 1
        for one in some {
            for other in others {
                connections.cuts.insert(SimulatedNetwork.NetworkPath(from: one, to: other))
                if !isOneWay { connections.cuts.insert(SimulatedNetwork.NetworkPath(from: other, to: one)) }
            }
        }
    }

    /// Ends all partitions.
    package mutating func healNetwork() { heal() }

    /// Sets a node's clock ahead by `seconds`.
    package mutating func setClock(_ machine: Int, ahead seconds: Double) {
        machines[machine].clockError = GoDuration(nanoseconds: Int64(seconds * 1e9))
    }

    /// Posts alerts to a node after `delay` seconds.
    package mutating func post(_ posted: [Posted], to machine: Int, after delay: Double = 0) {
        for one in posted { known.insert(one.body.fingerprint) }
        after(delay, .arrive(machine: machine, posted))
    }

    /// Replaces the disk of a stopped machine by an empty one.
    package mutating func wipe(_ machine: Int) {
        precondition(machines[machine].node == nil, "a disk can be replaced only while no process runs")
        machines[machine].disk = SimDisk()
        checkers.wiped(machine)
    }

    /// Replaces the disk of a stopped machine by an earlier copy.
    mutating func restore(_ backup: SimDisk, on machine: Int) {
        wipe(machine)
        machines[machine].disk = backup
        machines[machine].disk.isBroken = false
        checkers.machines[machine].hasStarted = true
    }

    /// Creates or changes a silence. Returns the id for `reply`.
    package mutating func setSilence(_ draft: SilenceDraft, on machine: Int) -> RequestID {
        let id = RequestID(number: nextRequest)
        ask(machine, .anything) { .setSilence(draft, $0) }
        return id
    }

    /// Expires a silence. Returns the id for `reply`.
    package mutating func expireSilence(_ id: String, on machine: Int) -> RequestID {
        let request = RequestID(number: nextRequest)
        ask(machine, .anything) { .expireSilence(id: id, $0) }
        return request
    }

    /// Returns the reply to a request, or nil if there is none yet.
    package func reply(_ request: RequestID) -> Reply? { replies[request] }

    /// Starts the strict phase, in which duplicate notifications are errors.
    package mutating func beStrict() { queue.add(.strict, at: time) }

    /// Adds an error to the report.
    package mutating func reportFault(_ text: String) { checkers.fault(text) }

    // MARK: State

    /// Returns a node's view, or nil if the node is down.
    package func view(_ machine: Int) -> AlertmanagerView? { machines[machine].node?.value.view() }

    /// Returns a node's table sizes, or nil if the node is down.
    package func tableSizes(_ machine: Int) -> TableSizes? { machines[machine].node?.value.tableSizes }

    package func disk(_ machine: Int) -> JournalContents { machines[machine].disk.contents }

    /// Sorted by id.
    package func silences(_ machine: Int) -> [Silence] {
        view(machine).map(silences)?.sorted { $0.id < $1.id } ?? []
    }

    /// The alerts that fire on a node, sorted.
    package func firing(_ machine: Int) -> [Fingerprint] {
        guard let view = view(machine) else { return [] }
        let wall = now(machine).wall
        var all: [Fingerprint] = []
        view.alerts.forEach { _, alert in
            if let alert, !alert.times.isResolved(at: wall) { all.append(alert.fingerprint) }
        }
        return all.sorted()
    }

    /// Whether a node runs and has received the cluster's state.
    package func isReady(_ machine: Int) -> Bool { view(machine)?.hasClusterState ?? false }

    /// Returns the names of the members that a node knows. Empty if the node is down.
    package func members(_ machine: Int) -> [String] { view(machine)?.cluster?.peers.map(\.name) ?? [] }

    /// Whether all running nodes know the current address of a machine.
    package func isSettled(_ machine: Int) -> Bool {
        clusterNodes.allSatisfy { other in
            guard let peers = view(other)?.cluster?.peers else { return true }
            return peers.contains { $0.endpoint == machines[machine].endpoint }
        }
    }

    /// The name of the node in a machine's process.
    package func name(_ machine: Int) -> String { machines[machine].name.description }

    /// Whether each of these nodes knows exactly these nodes.
    package func seeEachOther(_ group: [Int]) -> Bool {
        let names = group.map { machines[$0].name }.sorted().map(\.description)
        return group.allSatisfy { members($0) == names }
    }
}
