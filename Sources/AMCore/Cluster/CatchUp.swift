import AMBytes
internal import AMGossip
import AMText

/// The progress of a catch-up: after this process was paused, the node fetches its peers' silences and
/// notification logs, and sends no notifications until it has them.
struct CatchUp: Sendable {
    enum Progress: Sendable, Equatable {
        /// An exchange with a live peer is in flight.
        case isWaiting
        /// All reachable nodes have responded.
        case hasResponses
        /// No node has responded.
        case isAlone
    }

    /// The deadline: the catch-up ends at this time even if the other nodes have not responded.
    let until: SteadyTime
    /// 1 for a new catch-up, plus 1 each time that another pause of the process restarts it.
    let round: Int
    /// The planned end of the catch-up, or nil while this node waits for responses. It is a short time after
    /// the peers have responded, so that they can still send their latest log entries. If `until` is earlier,
    /// the catch-up ends then.
    var endsAt: SteadyTime?
    /// When to retry because no node responded, or nil while requests to live peers are in flight.
    var asksAt: SteadyTime?
    /// The state exchanges in flight. `isLive` is false for a peer that had failed before.
    private var asked: [Endpoint: (exchanges: Int, isLive: Bool)] = [:]
    private var hasResponse = false

    init(until: SteadyTime, round: Int) {
        self.until = until
        self.round = round
    }

    /// When the next timer of the catch-up is due.
    var checkAt: SteadyTime { min(until, endsAt ?? until, asksAt ?? until) }

    /// Records that a node was asked for its state. It has responded when `exchanges` state exchanges with it
    /// have ended.
    mutating func ask(_ endpoint: Endpoint, isLive: Bool, exchanges: Int) {
        asked[endpoint] = (exchanges, isLive)
    }

    mutating func ended(_ endpoint: Endpoint, isFailure: Bool) {
        guard let (exchanges, isLive) = asked[endpoint] else { return }
        if !isFailure { hasResponse = true }
        asked[endpoint] = exchanges > 1 ? (exchanges - 1, isLive) : nil
    }

    /// Whether any exchange is in flight, also with a peer that had failed before.
    var isAsking: Bool { !asked.isEmpty }

    var progress: Progress {
        if asked.values.contains(where: \.isLive) { return .isWaiting }
        return hasResponse ? .hasResponses : .isAlone
    }
}
