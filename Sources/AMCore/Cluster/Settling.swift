internal import AMText

/// Decides whether the cluster has settled since this node joined: the number of nodes was the same in
/// several checks in a row.
/// Source: cluster/cluster.go Settle.
struct Settling: Sendable {
    /// The result of one check.
    enum Decision: Sendable, Equatable {
        /// The number of nodes is unchanged; check again.
        case same
        /// The number of nodes has changed; check again.
        case other(before: Int)
        /// The cluster has settled.
        case settled
    }

    /// When the wait began, or nil if it has not begun.
    var since: SteadyTime?
    /// Whether the wait is over. It never begins again.
    var isReady = false
    /// The number of checks that did not end the wait.
    private(set) var polls = 0
    private var before = 0
    private var same = 0
    private static let requiredStablePolls = 3

    /// Runs one check with the current number of nodes.
    mutating func look(nodes: Int) -> Decision {
        if same >= Self.requiredStablePolls { return .settled }
        polls += 1
        defer { before = nodes }
        if nodes == before {
            same += 1
            return .same
        }
        same = 0
        return .other(before: before)
    }
}
