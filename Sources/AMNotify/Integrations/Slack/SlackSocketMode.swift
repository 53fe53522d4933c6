package import AMText

/// A state machine that keeps one WebSocket to a Slack app open and receives button presses. It does no I/O.
///
/// Sockets are numbered. There are at most two: the current one, and one that Slack has asked to replace,
/// which stays open until its successor receives Slack's `hello`.
package struct SlackSocketMode: Sendable {
    package enum Event: Sendable, Equatable {
        /// The caller sends this event about once a second.
        case tick
        case message(socket: Int, [UInt8])
        /// A ping or a pong.
        case signOfLife(socket: Int)
        /// The socket has closed, or could not be opened.
        case closed(socket: Int, AckChannelFailure)
        /// An `Action.acknowledge` is done.
        case acknowledged
    }

    package enum Action: Sendable, Equatable {
        /// Request a WebSocket URL and connect to it.
        case open(socket: Int)
        case send(socket: Int, [UInt8])
        case ping(socket: Int)
        case close(socket: Int)
        case acknowledge(SlackPress)
        case reportHealthy
        case failed(String)
    }

    private struct Socket {
        let number: Int
        /// When the socket last received anything. Before `hello`, when the connection attempt began.
        var heardAt: SteadyTime
        var greetedAt: SteadyTime?
        var pingedAt: SteadyTime
        var isStable = false
    }

    package static let pingInterval = GoDuration.seconds(10)
    package static let idleTimeout = GoDuration.seconds(30)
    /// How long a socket must stay open after `hello` to count as working. This keeps the backoff growing if
    /// Slack closes each socket right after `hello`.
    package static let stabilityPeriod = GoDuration.seconds(2)
    /// The maximum number of presses that wait for the engine.
    package static let maxPresses = 100
    /// The maximum size of an `envelope_id`, in bytes. Slack wraps each event in an envelope, whose ID must
    /// be sent back to confirm it.
    private static let maxIDBytes = 256
    /// The reasons in a `disconnect` message that mean a routine replacement of the socket, and not a
    /// failure.
    private static let routineDisconnectReasons = ["warning", "refresh_requested"]

    private var current: Socket?
    private var retiring: Socket?
    private var lastNumber = 0
    /// When to reconnect, or nil to connect immediately.
    private var retryAt: SteadyTime?
    private var pause = ExponentialBackoff()
    private var presses = 0

    package init() {}

    package mutating func handle(_ event: Event, at now: SteadyTime) -> [Action] {
        switch event {
        case .tick: return tick(now)
        case .message(let number, let bytes):
            guard number == current?.number || number == retiring?.number else { return [] }
            recordActivity(number, at: now)
            return (try? JSONValue(parsing: bytes)).map { receive($0, from: number, at: now) } ?? []
        case .signOfLife(let number): recordActivity(number, at: now)
        case .closed(let number, let failure): return end(number, failure, at: now)
        case .acknowledged: presses -= 1
        }
        return []
    }

    private mutating func tick(_ now: SteadyTime) -> [Action] {
        var actions: [Action] = []
        for case let socket? in [retiring, current] where now - socket.heardAt >= Self.idleTimeout {
            let message =
                socket.greetedAt == nil ? "no hello message from Slack" : "no data on the WebSocket"
            actions += end(socket.number, AckChannelFailure("\(message) for \(Self.idleTimeout)"), at: now)
        }
        guard var socket = current else { return actions + (now >= retryAt ?? now ? open(at: now) : []) }
        guard let greetedAt = socket.greetedAt else { return actions }
        if !socket.isStable, now - greetedAt >= Self.stabilityPeriod {
            socket.isStable = true
            pause = ExponentialBackoff()
            actions.append(.reportHealthy)
        }
        if now - socket.pingedAt >= Self.pingInterval {
            socket.pingedAt = now
            actions.append(.ping(socket: socket.number))
        }
        current = socket
        return actions
    }

    private mutating func open(at now: SteadyTime) -> [Action] {
        lastNumber += 1
        current = Socket(number: lastNumber, heardAt: now, pingedAt: now)
        return [.open(socket: lastNumber)]
    }

    private mutating func recordActivity(_ number: Int, at now: SteadyTime) {
        if number == retiring?.number { retiring?.heardAt = now }
        if number == current?.number, current?.greetedAt != nil { current?.heardAt = now }
    }

    private mutating func receive(_ message: JSONValue, from number: Int, at now: SteadyTime) -> [Action] {
        if let id = message["envelope_id"]?.string { return receive(envelope: id, message, from: number) }
        guard var socket = current, socket.number == number else { return [] }
        switch message["type"]?.string {
        case "hello":
            (socket.greetedAt, socket.heardAt) = (socket.greetedAt ?? now, now)
            current = socket
            defer { retiring = nil }
            return retiring.map { [.close(socket: $0.number)] } ?? []
        case "disconnect":
            let reason = message["reason"]?.string ?? "no reason"
            guard socket.isStable, Self.routineDisconnectReasons.contains(reason) else {
                return end(number, AckChannelFailure("Slack has closed the socket: \(reason)"), at: now)
            }
            retiring = socket
            return open(at: now)
        default: return []
        }
    }

    private mutating func receive(envelope id: String, _ message: JSONValue, from number: Int) -> [Action] {
        guard id.utf8.count <= Self.maxIDBytes else { return [] }
        var confirmation: [UInt8] = []
        JSONObject(sorting: [("envelope_id", id)]).append(to: &confirmation)
        guard let press = SlackPress(message["payload"]) else { return [.send(socket: number, confirmation)] }
        // If too many presses are waiting, drop this one and do not confirm it, so that Slack shows the user
        // that it has failed.
        guard presses < Self.maxPresses else { return [] }
        presses += 1
        return [.send(socket: number, confirmation), .acknowledge(press)]
    }

    private mutating func end(_ number: Int, _ failure: AckChannelFailure, at now: SteadyTime) -> [Action] {
        if number == retiring?.number {
            retiring = nil
            return [.close(socket: number)]
        }
        guard number == current?.number else { return [] }
        current = nil
        retryAt = now + pause.next(atLeast: failure.retryAfter)
        return [.close(socket: number), .failed(failure.text)]
    }
}
