import AMBytes
internal import AMCore
internal import AMGossip
internal import AMText

/// Identifies a process by its machine and its number in the run. Events for an earlier process are ignored.
struct ProcessID: Hashable, Comparable, Sendable {
    var machine: Int
    var life: Int

    static func < (a: ProcessID, b: ProcessID) -> Bool { (a.machine, a.life) < (b.machine, b.life) }
}

/// What survives when a process exits: the disk, the clocks and the address.
struct Machine {
    /// The running process, if any.
    var node: Node?
    var disk = SimDisk()
    /// When a commit last succeeded, in seconds of the run.
    var writtenAt = 0.0
    /// The error of the wall clock.
    var clockError = GoDuration.zero
    /// The steady clock at the start of the run. It differs between machines.
    var steadyStart: Int64 = 0
    /// When the process next wants a turn. Queued `wake` events for any other time are ignored.
    var alarm: SteadyTime?
    /// Whether the machine belongs to a second, unrelated cluster, which must exchange no state with the one
    /// under test.
    let isInOtherCluster: Bool
    /// The name in the name service.
    let host: String
    /// The name of its process in the cluster.
    var name: NodeName
    var endpoint: Endpoint
    /// The current pause, or nil if the process is not paused.
    var standstill: Pause?
    /// The last pause, in seconds of the run. The upper bound is infinite while the pause lasts.
    var lastPause = 0.0..<0.0
    /// The last time without a process, in seconds of the run. The upper bound is infinite until the restart.
    var lastDowntime = 0.0..<0.0
    /// The node's positions in the cluster and when each began, in chronological order.
    var positions: [(second: Double, position: Int)] = []
    /// Whether its process is shutting down.
    var isStopping = false
    /// The version of its configuration. Each configuration change increments it.
    var generation = 0

    /// Writes the changes of the process, up to and including `turn`.
    mutating func commit(upTo turn: UInt64) throws(JournalFailure) {
        try node?.commit(upTo: turn, &disk)
    }
}
