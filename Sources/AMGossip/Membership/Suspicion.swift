/// The timer for a node that is suspected of having failed. The node is declared dead unless it announces
/// itself as alive before the deadline. The timeout is long at first, and shorter with each node that
/// confirms the suspicion.
/// Source: Lifeguard, §IV-B; memberlist suspicion.go, util.go suspicionTimeout.
struct Suspicion: Sendable {
    /// When the node is to be declared dead.
    private(set) var deadline: Nanoseconds
    private(set) var confirmations = 0
    /// The number of expected confirmations, which is 0 if the cluster is too small for any.
    let expected: Int

    private var start: Nanoseconds
    private let minTimeout: Nanoseconds
    private let maxTimeout: Nanoseconds
    /// The nodes that have reported the suspicion: at most `expected + 1`.
    private var reporters: Set<NodeName>

    /// A suspicion in a cluster of `nodes` known nodes.
    init(by reporter: NodeName, at now: Nanoseconds, nodes: Int, _ settings: GossipSettings) {
        let enough = settings.suspicionMultiplier - 2
        // Expect no confirmations if there are too few nodes besides the first reporter and the suspected
        // node.
        expected = nodes - 2 < enough ? 0 : max(0, enough)
        let scale = max(1000, Logarithm.thousandthsOfDecimal(nodes))
        let product = settings.probeInterval * (Int64(settings.suspicionMultiplier) * scale)
        minTimeout = Nanoseconds(product.count / 1000)
        maxTimeout = minTimeout * Int64(settings.suspicionMaximumMultiplier)
        start = now
        reporters = [reporter]
        deadline = now + (expected < 1 ? minTimeout : maxTimeout)
    }

    /// Extends the deadline.
    mutating func postpone(by span: Nanoseconds) {
        start = start + span
        deadline = deadline + span
    }

    /// Records a confirmation, and returns whether it is new and must be gossiped.
    mutating func confirm(by reporter: NodeName) -> Bool {
        guard confirmations < expected, reporters.insert(reporter).inserted else { return false }
        confirmations += 1
        let share =
            Logarithm.natural(Double(confirmations + 1)) / Logarithm.natural(Double(expected + 1))
        let (longest, shortest) = (Double(maxTimeout.count) / 1e9, Double(minTimeout.count) / 1e9)
        let milliseconds = (1000 * (longest - share * (longest - shortest))).rounded(.down)
        deadline = start + max(minTimeout, .milliseconds(Int64(milliseconds)))
        return true
    }
}
