import AMGossip
import AMText

/// The comparison by which a new node gets the alerts, and learns that it has all of them.
///
/// The node drives it with one peer, the *source*, through the buckets in ascending order. The source ends
/// each step with a message that it sends after the receipts of the step's records. If the source fails, the
/// node begins again with another peer. A source that is itself still fetching may lack alerts, so the node
/// then continues with the other peers.
struct InitialFetch: Sendable {
    enum Progress: Sendable, Equatable {
        /// There is no peer to fetch from.
        case unavailable
        case running, complete
    }

    /// The progress that the cluster knows.
    var reported: Progress = .unavailable
    /// When to send a digest to a peer, or nil if there is none to ask.
    private(set) var askAt: SteadyTime?
    /// The peer whose records are awaited, or nil while the node waits for a response to its digest.
    private(set) var source: NodeName?
    /// The peers with which all buckets were compared.
    private(set) var finished: Set<NodeName> = []
    /// Whether one of them was no longer fetching itself.
    private(set) var hasAllAlerts = false
    private var number: UInt64
    /// The peers that have not responded to the digest of this step, in the order in which they were asked.
    private var asked: [NodeName] = []

    /// The numbers begin at the time of the startup, so that responses to an earlier process do not count.
    init(at now: Timestamp) { number = UInt64(truncatingIfNeeded: (now - Timestamp.epoch).nanoseconds) }

    /// The peers that can still be asked.
    func candidates(among peers: [NodeName]) -> [NodeName] {
        hasAllAlerts ? [] : peers.filter { !finished.contains($0) }
    }

    /// The candidates that were asked least often.
    func leastAsked(of candidates: [NodeName]) -> [NodeName] {
        let counts = candidates.map { name in asked.count { $0 == name } }
        return zip(candidates, counts).filter { $1 == counts.min() }.map(\.0)
    }

    /// Abandons the current step.
    mutating func beginStep(at moment: SteadyTime?) {
        (askAt, source, asked) = (moment, nil, [])
        number &+= 1
    }

    /// Records that a peer gets a digest, and returns the step for it. Without a response, a peer is asked after
    /// 1, 2, 4 and then every 8 seconds. That costs little, because only the first response is used.
    mutating func ask(_ name: NodeName, from bucket: Int, at now: SteadyTime) -> PeerMessage.FetchStep {
        askAt = now + .seconds(1 << Int64(min(asked.count, 3)))
        asked.append(name)
        return PeerMessage.FetchStep(number: number, bucket: bucket)
    }

    /// Whether a peer's message belongs to the current step.
    func expects(_ step: PeerMessage.FetchStep, from name: NodeName) -> Bool {
        step.number == number && (source.map { $0 == name } ?? asked.contains(name))
    }

    mutating func awaitRecords(from name: NodeName, timeoutAt: SteadyTime) {
        (source, askAt) = (name, timeoutAt)
    }

    /// Records that records of a comparison have arrived.
    mutating func recordProgress(from name: NodeName, timeoutAt: SteadyTime) {
        if source == name { askAt = timeoutAt }
    }

    mutating func finish(with name: NodeName, isPeerFetching: Bool) {
        finished.insert(name)
        if !isPeerFetching { hasAllAlerts = true }
    }
}
