/// This node's estimate of its own health. A node that misses expected responses gives other nodes more time
/// before it suspects them.
/// Source: Dadgar, Phillips, Currey, "Lifeguard: SWIM-ing with Situational Awareness"; memberlist
/// awareness.go.
struct Awareness: Sendable {
    /// 0 means healthy. The score stays below `ceiling`.
    private(set) var score = 0
    private let ceiling: Int

    init(ceiling: Int) { self.ceiling = max(1, ceiling) }

    /// Changes the score. A positive delta means worse health.
    mutating func apply(_ delta: Int) { score = min(max(score + delta, 0), ceiling - 1) }

    /// A timeout, extended by the score.
    func scale(_ time: Nanoseconds) -> Nanoseconds { time * Int64(score + 1) }
}
