import AMBytes

/// One check of whether a node is alive: a direct ping, then pings through other members, then the decision.
/// Source: memberlist state.go probeNode.
struct Probe: Sendable {
    let sequence: UInt32
    /// The node as it was at the start of the probe.
    let target: Member
    let sentAt: Nanoseconds
    /// When other members are asked to ping it.
    let directDeadline: Nanoseconds
    /// When the probe is decided.
    let deadline: Nanoseconds
    /// Whether other members were asked.
    var isIndirect = false
    var expectedNacks = 0
    var nacks = 0
    /// Whether the node responded on a stream.
    var hasRepliedOnStream = false

    /// When the probe needs its next step.
    var nextDeadline: Nanoseconds { isIndirect ? deadline : directDeadline }
}

/// A ping that was sent for another node.
struct Relay: Sendable {
    let asker: Endpoint
    /// The sequence number of the requester's ping.
    let sequence: UInt32
    let wantsNack: Bool
    let deadline: Nanoseconds
}

/// A timer that repeats. With an interval of 0 it never fires.
struct Ticker: Sendable {
    private(set) var next: Nanoseconds
    private let interval: Nanoseconds

    /// A ticker that never fires.
    init() { (next, interval) = (Nanoseconds(.max), .zero) }

    /// The first tick comes after a random part of the interval.
    init(every interval: Nanoseconds, from now: Nanoseconds, _ random: inout some RandomNumberGenerator) {
        self.interval = interval
        next = interval.count > 0 ? now + .random(below: interval, using: &random) : Nanoseconds(.max)
    }

    func isDue(at now: Nanoseconds) -> Bool { next <= now && next.count < .max }

    /// Advances to the first tick after `now`. Missed ticks are skipped.
    mutating func advance(past now: Nanoseconds) {
        guard isDue(at: now) else { return }
        next = next + interval * ((now.count - next.count) / interval.count + 1)
    }
}
