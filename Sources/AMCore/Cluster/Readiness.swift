internal import AMText

/// Decides when a newly started node has received the cluster's state, which `/-/ready` reports.
///
/// Kubernetes stops the next pod as soon as this one is ready. If pods without volumes were ready at once, a
/// rollout could replace them all before any had the silences. `ReadinessTests` has the cases.
struct Readiness: Sendable {
    /// The progress of the first join.
    enum Join: Sendable {
        case lookingUp
        /// An exchange with a peer is in flight (limited by `--cluster.tcp-timeout`), or its state is being
        /// decoded.
        case exchanging
        case ended
    }

    /// How long a node waits for alerts while it has no peer to fetch them from. Its fetch may not have
    /// reported yet, or the other nodes may belong to another installation.
    private static let quietPeriod = GoDuration.seconds(1)

    /// Whether the node has received the cluster's state. Once true it stays true, so that a load balancer
    /// keeps sending alerts to a node that loses its peers.
    private(set) var hasState: Bool
    /// When `update` must be called again.
    private(set) var wakeAt: SteadyTime?
    /// When to stop waiting for lookups and alerts.
    let deadline: SteadyTime
    /// When the join ended, or the progress of the fetch changed after that.
    private var quietSince: SteadyTime?
    private var fetch: InitialFetch.Progress = .unavailable

    init(_ settings: ClusterSettings, at now: SteadyTime) {
        hasState = settings.peers.isEmpty
        // Even with a timeout of zero, a working name server gets time to respond.
        deadline = now + max(settings.settleTimeout, Self.quietPeriod)
    }

    /// Whether the node waits for alerts that it has asked a peer for.
    var isFetching: Bool { fetch == .running }

    mutating func fetchChanged(to progress: InitialFetch.Progress, at now: SteadyTime) {
        fetch = progress
        if quietSince != nil { quietSince = now }
    }

    /// - Parameter expectsAlerts: Whether this node and a live peer share alerts.
    mutating func update(_ join: Join, expectsAlerts: Bool, at now: SteadyTime) {
        switch join {
        case .lookingUp: wakeAt = deadline
        case .exchanging: wakeAt = nil
        case .ended:
            let since = quietSince ?? now
            quietSince = since
            wakeAt =
                switch fetch {
                case .running: deadline
                case .complete: now
                case .unavailable: expectsAlerts ? min(since + Self.quietPeriod, deadline) : now
                }
        }
        if let due = wakeAt, due <= now { (hasState, wakeAt) = (true, nil) }
    }
}
