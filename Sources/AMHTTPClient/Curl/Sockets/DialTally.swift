import AMBytes
import Synchronization

/// Counters of the connection attempts for one `dialer_name` label of the metrics, such as `slack`.
package struct DialCounts: Sendable, Equatable {
    /// Why a connection could not be established. Source: mwitkow/go-conntrack dialer_reporter.go.
    package enum Reason: String, Sendable, CaseIterable {
        case refused
        case resolution
        case timeout
        case unknown
    }

    /// Connections that were attempted.
    package var attempted: UInt64 = 0
    package var established: UInt64 = 0
    /// Connections that were established and have closed since.
    package var closed: UInt64 = 0
    /// Connections that failed. As in Alertmanager, `refused` and `timeout` are also counted as `unknown`.
    package var failed: [Reason: UInt64] = [:]

    package init() {}

    fileprivate mutating func fail(_ reason: Reason) {
        failed[reason, default: 0] += 1
        if reason == .refused || reason == .timeout { failed[.unknown, default: 0] += 1 }
    }
}

/// Counts the connections of a client for the metrics, by the `OutgoingRequest.dialer` name of the request
/// that opened them. Requests with an empty name are not counted.
final class DialTally: Sendable {
    private let counts = Mutex<[String: DialCounts]>([:])

    var all: [String: DialCounts] { counts.withLock { $0 } }

    fileprivate func add(_ name: String, _ change: (inout DialCounts) -> Void) {
        if !name.isEmpty { counts.withLock { change(&$0[name, default: DialCounts()]) } }
    }
}

/// Tracks one attempt to connect, and counts its outcome in a `DialTally`. An attempt may open a socket for
/// each address of the host, and keeps one of them. Used only on the client's thread.
final class ClientDial {
    private enum State { case dialling, established, over }

    private var openedSockets: [OpenedSocket] = []
    private let name: String
    private let tally: DialTally
    private var state = State.dialling
    private var wasConnected: Bool = false

    init(_ name: String, _ tally: DialTally) {
        self.name = name
        self.tally = tally
        tally.add(name) { $0.attempted += 1 }
    }

    /// The open sockets of this attempt.
    var sockets: [Int32] { openedSockets.filter(\.isOpen).map(\.fd) }

    /// The address that one of the open sockets is connected to.
    var peer: IPAddress? { sockets.compactMap(SocketAddress.peer).first }

    /// Whether a TCP connect has succeeded, even if libcurl has not reported it.
    var hasConnected: Bool { wasConnected || peer != nil }

    func opened(_ socket: OpenedSocket) { openedSockets.append(socket) }

    func closed(_ socket: Int32) {
        wasConnected = hasConnected
        openedSockets.removeAll { $0.fd == socket }
        endIfClosed()
    }

    /// Records that the connection is established. May be called more than once.
    func connected() {
        guard state == .dialling else { return }
        state = .established
        wasConnected = true
        tally.add(name) { $0.established += 1 }
        // If the connection broke at once, its socket is already closed, so count the close now.
        endIfClosed()
    }

    /// Records that the attempt has failed.
    func failed(_ reason: DialCounts.Reason) {
        guard state == .dialling else { return }
        state = .over
        tally.add(name) { $0.fail(reason) }
    }

    private func endIfClosed() {
        guard state == .established, sockets.isEmpty else { return }
        state = .over
        tally.add(name) { $0.closed += 1 }
    }
}
