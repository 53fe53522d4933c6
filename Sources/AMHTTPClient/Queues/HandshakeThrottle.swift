import AMText

/// Lets a server whose TLS handshakes hang work off its queue of unaccepted connections.
///
/// A connection stays in that queue after its request has timed out. If the retries of a storm dial faster
/// than the server accepts, it only ever reaches abandoned connections, and no page arrives. So after a
/// handshake was aborted, requests wait, and one *probe* starts per `ClientLimits.probeInterval`. As soon as
/// any request has a connection, all continue.
struct HandshakeThrottle {
    /// Requests with another proxy or `server_name` may reach a server that works.
    struct Destination: Hashable {
        let origin: String
        let connectionKey: Int
    }

    private struct State {
        var end: SteadyTime
        var nextProbe: SteadyTime
        /// The oldest first.
        var waiting: [SendID] = []

        var dueAt: SteadyTime { waiting.isEmpty ? end : min(end, nextProbe) }
    }

    private let probeInterval: GoDuration
    private let lifetime: GoDuration
    private var throttled: [Destination: State] = [:]
    private var released: [SendID] = []

    init(_ limits: ClientLimits) {
        probeInterval = limits.probeInterval
        lifetime = limits.throttleLifetime
    }

    /// Starts or extends the throttling. The first probe does not wait.
    mutating func recordAbortedHandshake(with destination: Destination, at now: SteadyTime) {
        throttled[destination, default: State(end: now, nextProbe: now)].end = now + lifetime
    }

    /// Ends the throttling, if any.
    mutating func release(_ destination: Destination) {
        if let state = throttled.removeValue(forKey: destination) { released += state.waiting }
    }

    /// Holds a request until `takeDue` returns it. Returns false if its destination is not throttled.
    mutating func hold(_ id: SendID, to destination: Destination) -> Bool {
        throttled[destination]?.waiting.append(id) != nil
    }

    mutating func remove(_ id: SendID, to destination: Destination) {
        throttled[destination]?.waiting.removeAll { $0 == id }
    }

    /// When `takeDue` must be called next.
    var dueAt: SteadyTime? {
        released.isEmpty ? throttled.values.lazy.map(\.dueAt).min() : SteadyTime(nanoseconds: 0)
    }

    /// Returns the requests that may start. A probe is the newest request, because the oldest is about to
    /// time out, and would not live to finish its handshake.
    mutating func takeDue(at now: SteadyTime) -> [SendID] {
        for (destination, state) in throttled where state.dueAt <= now {
            if state.end <= now {
                release(destination)
            } else if let probe = throttled[destination]?.waiting.popLast() {
                throttled[destination]?.nextProbe = now + probeInterval
                released.append(probe)
            }
        }
        return exchange(&released, with: [])
    }
}
