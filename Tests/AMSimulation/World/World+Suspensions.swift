internal import AMCore
internal import AMText

/// A *suspension* is a pause in the strict phase, during which the other nodes declare the node dead and
/// notify in its place. When it resumes, it must wait for their log entries, or it notifies twice.
/// All times are in seconds.
extension World {
    /// The longest wait for the other nodes to declare a paused node dead.
    private static let maxDetection = 200.0
    /// The time in which gossip still goes to a dead node, with a margin.
    private static let gossipToDead = 40.0
    /// The longest suspension.
    private static let maxSuspension = maxDetection + gossipToDead + 60
    /// The time after a suspension in which the node rejoins. It is longer than `Limits.catchUpSpacing`.
    private static let rest = 45.0

    /// In some clusters, runs until the strict phase and suspends one node twice.
    mutating func runSuspensions() {
        var random = SeededRandom(seed: plan.seed, for: "suspensions")
        guard isCluster, plan.faultsEndAt < .infinity, random.chance(0.5) else { return }
        // A clock that was ahead leaves update times in the future. Alerts that expire in a pause then count as
        // resolved by their sender, which docs/reference/failures.md states as a limit.
        guard faultPlan.clockJumps == 0 else { return }
        run(until: min(plan.faultsEndAt + settling, seconds))
        // Take the node that waits for no other, because such a wait would hide a missing catch-up.
        guard let machine = clusterNodes.first(where: { machines[$0].positions.last?.position == 0 }) else {
            return
        }
        isSuspending = true
        defer { isSuspending = false }
        if maySuspend { suspendWithFailingCatchUp(machine, using: &random) }
        if maySuspend { suspendWithClocks(machine, using: &random) }
    }

    /// Whether all nodes are members, and the cluster has time to recover before the end of the run.
    private var maySuspend: Bool {
        second + Self.maxSuspension < seconds - bound && seeEachOther(Array(clusterNodes))
    }

    /// The node notices its pause, but its first exchanges fail.
    private mutating func suspendWithFailingCatchUp(_ machine: Int, using random: inout SeededRandom) {
        // Let the exchanges fail only if the catch-up asks again before its deadline. It does so after five
        // gossip intervals.
        let asksAgain = 5 * plan.cluster.gossipInterval < Limits().catchUp.inSeconds
        pauseUntilDead(machine, withClocks: false)
        run(until: second + Self.gossipToDead)
        postToAll(oldAlert("FirstDeath"), using: &random)
        resume(machine)
        if asksAgain { run(until: second + random.draw(0.3..<2.5)) }
        connections.withoutStreams = nil
        run(until: second + Self.rest)
    }

    /// The node's clocks stop too, so it learns of its pause only from a peer's state, which lists it as dead.
    private mutating func suspendWithClocks(_ machine: Int, using random: inout SeededRandom) {
        pauseUntilDead(machine, withClocks: true)
        // Only states from before the notification wait for the node, so it must ask for a newer one.
        connections.withoutStreams = nil
        run(until: second + Self.gossipToDead)
        connections.withoutStreams = machine
        let alert = oldAlert("SecondDeath")
        postToAll(alert, using: &random)
        connections.withoutStreams = nil
        // The node must hear of its death first. It could flush a waiting post before that. And after a packet
        // that suspects it, it would ignore the news as outdated.
        machines[machine].standstill?.dropPacketsAndPosts()
        post([alert], to: machine, after: 0.05)
        // Correct the clock before a catch-up can end, because the strict checks assume correct clocks.
        resume(machine, correctingClockAfter: 0.9 * Limits().catchUpSettleTime.inSeconds)
        run(until: second + Self.rest)
    }

    /// Pauses a node and lets its streams fail, and runs until the other nodes have declared it dead.
    private mutating func pauseUntilDead(_ machine: Int, withClocks: Bool) {
        pause(machine, withClocks: withClocks)
        connections.withoutStreams = machine
        let (others, latest) = (clusterNodes.filter { $0 != machine }, second + Self.maxDetection)
        while !seeEachOther(others), second < latest { run(until: second + 2) }
        if seeEachOther(others) { trace("the death of \(machine) is known to all others") }
    }

    /// An alert that is older than `group_wait`, so that each node flushes it as soon as it may.
    private func oldAlert(_ name: String) -> Posted {
        Posted(["alertname": name], from: plan.faultsEndAt, until: 2 * seconds)
    }

    /// Posts an alert to all nodes, and runs until a live one has had time to notify.
    private mutating func postToAll(_ alert: Posted, using random: inout SeededRandom) {
        for machine in clusterNodes { post([alert], to: machine) }
        run(until: second + random.draw(5..<60))
    }
}
