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

    /// A new node gets the alerts after the silences, by comparing its alerts with a peer's in several steps.
    /// Peers before 0.13.0 do not mark the last step. The steps are a quarter of a second apart, so the
    /// comparison with such a peer counts as finished after this long without one.
    private static let quietPeriod = GoDuration.seconds(1)

    /// Whether the node has received the cluster's state. Once true it stays true, so that a load balancer
    /// keeps sending alerts to a node that loses its peers.
    private(set) var hasState: Bool
    /// When `update` must be called again.
    private(set) var wakeAt: SteadyTime?
    /// When to stop waiting for lookups and alerts.
    let deadline: SteadyTime
    private var lastStepAt: SteadyTime?
    private var fetch: InitialFetch.Progress = .unavailable

    init(_ settings: ClusterSettings, at now: SteadyTime) {
        hasState = settings.peers.isEmpty
        // Even with a timeout of zero, a working name server gets time to respond.
        deadline = now + max(settings.settleTimeout, Self.quietPeriod)
    }

    /// Whether the node waits for alerts that it has asked a peer for.
    var isFetching: Bool { fetch == .running }

    mutating func comparisonContinued(at now: SteadyTime) {
        if lastStepAt != nil { lastStepAt = now }
    }

    mutating func fetchChanged(to progress: InitialFetch.Progress, at now: SteadyTime) {
        fetch = progress
        comparisonContinued(at: now)
    }

    /// - Parameter expectsAlerts: Whether this node and a live peer share alerts.
    mutating func update(_ join: Join, expectsAlerts: Bool, at now: SteadyTime) {
        switch join {
        case .lookingUp: wakeAt = deadline
        case .exchanging: wakeAt = nil
        case .ended:
            let since = lastStepAt ?? now
            lastStepAt = since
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
