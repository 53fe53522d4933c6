import AMText

/// Holds the requests of a storm until they can share the first HTTP/2 connections to their destination.
///
/// libcurl dials for each request that finds no established connection, and keeps all of them. With a distant
/// host, a storm would open hundreds before the first is ready, and fill a proxy. So only a few requests
/// *pass* at a time. Each counts until it has a connection, or for `ClientLimits.gatePatience`.
///
/// Unlike `HandshakeQueue`, this has no limit across destinations, so a hanging host delays no other.
struct ConnectionGate {
    /// Represents one request, from `hold` until `remove`.
    struct Ticket {
        let id: SendID
        let destination: ConnectionDestination
        let arrival: SteadyTime
    }

    private struct State {
        /// The oldest first, in both lists.
        var passed: [(id: SendID, countsUntil: SteadyTime)] = []
        var waiting: [Ticket] = []
        /// Whether no request passes until `passed` is empty.
        var isPaused: Bool = false
        /// Whether all requests continue, because they cannot share connections.
        var isOpen: Bool = false

        var isEmpty: Bool { passed.isEmpty && waiting.isEmpty }

        func hasCapacity(_ width: Int) -> Bool { isPaused ? passed.isEmpty : passed.count < width }

        mutating func expire(at now: SteadyTime) { passed.removeAll { $0.countsUntil <= now } }

        mutating func pass(_ id: SendID, until end: SteadyTime) {
            isPaused = false
            passed.append((id, end))
        }
    }

    private let width: Int
    private let patience: GoDuration
    private let maxWait: GoDuration
    private var states: [ConnectionDestination: State] = [:]

    init(_ limits: ClientLimits) {
        width = limits.handshakesPerHost
        patience = limits.gatePatience
        maxWait = limits.maxGateWait
    }

    /// Holds a request until `takeDue` returns it. Returns false if it passes at once.
    mutating func hold(_ ticket: Ticket) -> Bool {
        var state: State = states.removeValue(forKey: ticket.destination) ?? State()
        defer { states[ticket.destination] = state }
        guard state.waiting.isEmpty, state.hasCapacity(width) else {
            state.waiting.append(ticket)
            return true
        }
        state.pass(ticket.id, until: ticket.arrival + patience)
        return false
    }

    /// Holds a request that has passed before, and all others, until no handshake counts any more.
    /// - Returns: False if no request that counts is dialing, or if this one has waited long enough.
    mutating func holdAgain(_ ticket: Ticket, at now: SteadyTime, isDialing: (SendID) -> Bool) -> Bool {
        guard var state = states[ticket.destination], now < ticket.arrival + maxWait,
            state.passed.contains(where: { now < $0.countsUntil && isDialing($0.id) })
        else { return false }
        state.isPaused = true
        let index: Int = state.waiting.firstIndex { ticket.arrival <= $0.arrival } ?? state.waiting.count
        state.waiting.insert(ticket, at: index)
        states[ticket.destination] = state
        return true
    }

    /// Makes the next `takeDue` return all requests that wait for this destination.
    mutating func open(_ destination: ConnectionDestination) { states[destination]?.isOpen = true }

    /// Removes a request that has a connection or has ended. Does nothing the second time.
    mutating func remove(_ ticket: Ticket) {
        guard var state = states.removeValue(forKey: ticket.destination) else { return }
        state.passed.removeAll { $0.id == ticket.id }
        state.waiting.removeAll { $0.id == ticket.id }
        if !state.isEmpty { states[ticket.destination] = state }
    }

    /// When `takeDue` must be called next, or nil if no request waits.
    var dueAt: SteadyTime? { states.values.lazy.compactMap(dueAt(of:)).min() }

    private func dueAt(of state: State) -> SteadyTime? {
        guard let first = state.waiting.first else { return nil }
        guard !state.isOpen, !state.hasCapacity(width), let oldest = state.passed.first else {
            return first.arrival
        }
        return min(oldest.countsUntil, first.arrival + maxWait)
    }

    /// Returns the requests that may continue.
    mutating func takeDue(at now: SteadyTime) -> [Ticket] {
        guard let due = dueAt, due <= now else { return [] }
        var released: [Ticket] = []
        for (destination, var state) in states {
            state.expire(at: now)
            var count: Int = 0
            for ticket in state.waiting {
                if state.hasCapacity(width) {
                    state.pass(ticket.id, until: now + patience)
                } else if !state.isOpen, now < ticket.arrival + maxWait {
                    break
                }
                count += 1
            }
            released += state.waiting.prefix(count)
            state.waiting.removeFirst(count)
            states[destination] = state.isOpen || state.isEmpty ? nil : state
        }
        return released
    }
}
