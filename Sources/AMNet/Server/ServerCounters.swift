import Synchronization

/// What a server counts about all its connections, on any thread.
final class ServerCounters: Sendable {
    private let open = Atomic<Int>(0)
    private let accepted = Atomic<Int>(0)
    private let refused = Atomic<Int>(0)
    private let bodyBytes = Atomic<Int>(0)

    var current: HTTPServerCounts {
        HTTPServerCounts(
            openConnections: openConnections, acceptedConnections: accepted.load(ordering: .relaxed),
            heldBodyBytes: bodyBytes.load(ordering: .relaxed),
            rejectedRequests: refused.load(ordering: .relaxed))
    }

    var openConnections: Int { open.load(ordering: .relaxed) }

    func connectionAccepted() {
        open.add(1, ordering: .relaxed)
        accepted.add(1, ordering: .relaxed)
    }

    func connectionClosed() { open.subtract(1, ordering: .relaxed) }

    /// The server itself has rejected a request.
    func requestRejected() { refused.add(1, ordering: .relaxed) }

    /// Counts bytes of a request body, and returns the total size of all bodies in memory.
    func holdBody(_ bytes: Int) -> Int { bodyBytes.add(bytes, ordering: .relaxed).newValue }

    func releaseBody(_ bytes: Int) { bodyBytes.subtract(bytes, ordering: .relaxed) }
}
