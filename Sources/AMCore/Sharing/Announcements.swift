import AMText

/// Finds out whether a node can leave it to the cluster's first node to send (announce) new and resolved
/// alerts to the peers.
///
/// Senders usually post to every node, and then one announcement is enough. So for each POST request with new
/// or resolved alerts, a node checks whether the first node announces them too, and keeps a score. It waits
/// for the first node only while the score is at its maximum.
struct Announcements: Sendable {
    private static let maxScore = 16
    /// The score falls by this much if the first node does not announce a request in time, and rises by 1 if
    /// it does.
    ///
    /// Behind a load balancer, each request reaches only one node, so waiting for the first node is useless
    /// and the score must fall. But if two senders post the same alerts, the first node may still announce up
    /// to half of the requests. So a miss must weigh more than a hit.
    private static let missPenalty = 2

    /// The alerts that the first node is expected to announce, each with its deadline, oldest first.
    private(set) var checks: ArraySlice<(slot: AlertSlot, deadline: SteadyTime)> = []
    /// The alerts among them that the first node has not announced yet.
    private var awaited = SlotSet()
    private var score = 0
    /// The deadline of the last check that raised the score. All alerts of one request have the same
    /// deadline, so comparing with it ensures that a request raises the score only once.
    private var lastScored: SteadyTime?

    var waitsForFirstNode: Bool { score == Self.maxScore }

    var nextDeadline: SteadyTime? { checks.first?.deadline }

    mutating func expect(_ slot: AlertSlot, by deadline: SteadyTime) {
        checks.append((slot, deadline))
        awaited.insert(slot)
    }

    /// Records that the first node has sent an alert.
    /// - Returns: Whether that was expected.
    mutating func confirm(_ slot: AlertSlot) -> Bool {
        defer { awaited.remove(slot) }
        return awaited.contains(slot)
    }

    /// Ends the checks of the oldest alerts that the first node has announced. If one was not announced by
    /// its deadline, lowers the score and ends all checks.
    /// - Returns: The alerts of the checks that have ended.
    mutating func takeEnded(at now: SteadyTime) -> [AlertSlot] {
        var ended: [AlertSlot] = []
        while let (slot, deadline) = checks.first, !awaited.contains(slot) {
            if deadline != lastScored { (score, lastScored) = (min(score + 1, Self.maxScore), deadline) }
            ended.append(checks.removeFirst().slot)
        }
        guard let nextDeadline else { return ended + takeAll() }
        guard nextDeadline <= now else { return ended }
        score = max(score - Self.missPenalty, 0)
        return ended + takeAll()
    }

    /// Ends all checks.
    /// - Returns: Their alerts.
    mutating func takeAll() -> [AlertSlot] {
        defer { (checks, awaited) = ([], SlotSet()) }
        return checks.map(\.slot)
    }
}
