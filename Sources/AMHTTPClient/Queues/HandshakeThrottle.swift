import AMText

/// Lets a server whose TLS handshakes hang work off its queue of unaccepted connections.
///
/// A connection stays in that queue after its request has timed out. If the retries of a storm dial faster
/// than the server accepts, it only ever reaches abandoned connections, and no page arrives. So after a
/// handshake was aborted, requests wait, and one *probe* starts per `ClientLimits.probeInterval`. As soon as
/// any request has a connection, all continue.
struct HandshakeThrottle {
    typealias Destination = ConnectionDestination

    private struct State {
        var end: SteadyTime
        var nextProbe: SteadyTime
        /// The oldest first.
        var waiting: [SendID] = []
        /// The requests that have got a connection since the last `takeDue`.
        var connected: Set<SendID> = []

        var releaseAt: SteadyTime { connected.isEmpty ? end : SteadyTime(nanoseconds: 0) }
        var dueAt: SteadyTime { waiting.isEmpty ? releaseAt : min(releaseAt, nextProbe) }
    }

    private let probeInterval: GoDuration
    private let lifetime: GoDuration
    private var throttled: [Destination: State] = [:]

    init(_ limits: ClientLimits) {
        probeInterval = limits.probeInterval
        lifetime = limits.throttleLifetime
    }

    /// Starts or extends the throttling. The first probe does not wait.
    mutating func recordAbortedHandshake(with destination: Destination, at now: SteadyTime) {
        throttled[destination, default: State(end: now, nextProbe: now)].end = now + lifetime
    }

    /// Makes the next `takeDue` end the throttling, if any.
    mutating func recordConnection(of id: SendID, to destination: Destination) {
        throttled[destination]?.connected.insert(id)
    }

    /// Undoes `recordConnection` for a reused connection that has failed at once.
    mutating func recordLostConnection(of id: SendID, to destination: Destination) {
        throttled[destination]?.connected.remove(id)
    }

    /// Holds a request until `takeDue` returns it. Returns false if its destination is not throttled.
    mutating func hold(_ id: SendID, to destination: Destination) -> Bool {
        throttled[destination]?.waiting.append(id) != nil
    }

    mutating func remove(_ id: SendID, to destination: Destination) {
        throttled[destination]?.waiting.removeAll { $0 == id }
    }

    /// When `takeDue` must be called next.
    var dueAt: SteadyTime? { throttled.values.lazy.map(\.dueAt).min() }

    /// Returns the requests that may start. A probe is the newest request, because the oldest is about to
    /// time out, and would not live to finish its handshake.
    mutating func takeDue(at now: SteadyTime) -> [SendID] {
        var released: [SendID] = []
        for (destination, state) in throttled where state.dueAt <= now {
            if state.releaseAt <= now {
                throttled[destination] = nil
                released += state.waiting
            } else if let probe = throttled[destination]?.waiting.popLast() {
                throttled[destination]?.nextProbe = now + probeInterval
                released.append(probe)
            }
        }
        return released
    }
}
