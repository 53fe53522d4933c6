import AMGossip
import AMText

/// What is known of another AMServer node.
struct PeerKnowledge: Sendable {
    /// When its last message arrived; before the first one, when it joined.
    var receivedAt: SteadyTime
    /// When this node learned of it.
    let knownSince: SteadyTime
    /// When it dropped out of the cluster without announcing a shutdown, or nil if it is in the cluster.
    var lostAt: SteadyTime?
    /// The hash of its configuration, or 0 if unknown.
    var configuration: UInt64 = 0
    /// The number of alerts that are posted to other nodes, but not to this peer for a long time.
    var missingSenders = 0
    /// The nodes that those alerts are posted to, sorted.
    var via: [NodeName] = []
    /// If a comparison of alerts with this peer is scheduled, how many exchanges it may take. Otherwise nil.
    var steps: Int?
    /// The differences between its clock and this node's clock when a message arrived.
    /// The last few, oldest first. Messages that arrive within `sampleSpan` make one sample, so that a burst of
    /// messages that have waited cannot displace all accurate samples.
    private var samples: [(at: SteadyTime, ahead: GoDuration)] = []

    private static let sampleSpan = GoDuration.seconds(4)

    init(at now: SteadyTime) { (receivedAt, knownSince) = (now, now) }

    /// Records that a message arrived.
    /// - Parameters:
    ///   - wall: The time by the peer's clock, or nil if the message may be old.
    ///   - now: The time by this node's clock.
    mutating func updateContact(wall: Timestamp?, at now: Now) {
        receivedAt = now.steady
        lostAt = nil
        guard let wall else { return }
        if let last = samples.last, now.steady - last.at < Self.sampleSpan {
            samples[samples.count - 1].ahead = max(last.ahead, wall - now.wall)
            return
        }
        if samples.count == 8 { samples.removeFirst() }
        samples.append((now.steady, wall - now.wall))
    }

    /// Forgets the differences between the clocks, after this node's clock was set.
    mutating func forgetClock() { samples = [] }

    /// How far the peer's clock is ahead of this node's, or nil if unknown. Each sample is too small by the
    /// time that its message took to arrive. So the largest recent sample is the most accurate.
    func ahead(at now: SteadyTime) -> GoDuration? {
        samples.filter { now - $0.at < .minutes(1) }.map(\.ahead).max()
    }
}
