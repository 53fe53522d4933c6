package import AMBytes
package import AMGossip
import AMSystem
import CCurl
import Glibc
import NIOCore
import NIOPosix
import Synchronization

/// Looks up the addresses of peers on threads of its own, because the system's resolver may block for a long
/// time.
/// Source: cluster/cluster.go resolvePeers.
package final class PeerResolver: Sendable {
    package struct Request: Sendable {
        /// Each has the form `HOST:PORT`.
        package var peers: [String]
        /// This node's own addresses, which are left out of the result.
        package var own: [Endpoint] = []
        /// Whether to look up again, after a pause, while no peer has an address.
        package var waitsIfEmpty = false
        /// Called with the failures so far before each such pause.
        package var beforePause: @Sendable (ResolvedPeers) -> Void = { _ in }
        /// The timeout for the whole request.
        package var limit = Nanoseconds.seconds(15)

        package init(peers: [String]) { self.peers = peers }
    }

    package struct ResolvedPeers: Sendable, Equatable {
        /// A peer without an address.
        package struct Failure: Sendable, Equatable {
            /// As given in the request.
            package var peer: String
            /// The cause, with Go's error message.
            package var text: String

            package var isTimeout: Bool { text.hasSuffix(PeerResolver.timeoutText) }
        }

        /// In the order of the peers, without duplicates.
        package var endpoints: [Endpoint] = []
        /// The peers without an address.
        package var failures: [Failure] = []
    }

    /// The result of one lookup.
    package enum Found: Sendable, Equatable {
        case addresses([IPAddress])
        case failure(String)
    }

    /// Looks up one name; may block.
    package typealias Lookup = @Sendable (String) -> Found

    private let pool: NIOThreadPool
    private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    private let lookup: Lookup
    private let pause: TimeAmount
    private let isOpen = Mutex(true)

    /// How many names are looked up at the same time.
    private static let threads = 4
    static let timeoutText = "i/o timeout"

    /// Creates a resolver that uses `getaddrinfo`.
    package convenience init() { self.init(pause: .seconds(2)) { Self.systemLookup($0) } }

    /// A resolver that uses `lookup`, with this pause before it looks up again.
    package init(pause: Nanoseconds, lookup: @escaping Lookup) {
        self.pause = .nanoseconds(pause.count)
        self.lookup = lookup
        pool = NIOThreadPool(numberOfThreads: Self.threads)
        pool.start()
    }

    deinit { stop() }

    /// Checks that all peers have the form `HOST:PORT`.
    /// - Throws: `resolve peers: split host/port for peer bad: address bad: missing port in address`.
    package static func check(_ peers: [String]) throws(GossipTransportError) {
        for peer in peers {
            do throws(HTTPServerError) {
                _ = try ListenAddress(peer)
            } catch {
                let text =
                    error.text.hasPrefix("listen tcp: ") ? String(error.text.dropFirst(12)) : error.text
                throw GossipTransportError("resolve peers: split host/port for peer \(peer): \(text)")
            }
        }
    }

    /// Looks up the peers. `done` is called once on a thread of the resolver, and must return quickly. It is
    /// called at the latest after `request.limit`, unless the resolver is stopped first.
    package func resolve(_ request: Request, done: @escaping @Sendable (ResolvedPeers) -> Void) {
        isOpen.withLock { isOpen in
            guard isOpen else { return }
            let (loop, pool, lookup, pause) = (group.next(), pool, lookup, pause)
            loop.execute {
                PeerSearch(request, loop, pool, pause, lookup, done).begin()
            }
        }
    }

    /// Cancels the lookups in progress. Must not be called on a thread of the resolver.
    package func stop() {
        let wasOpen = isOpen.withLock { isOpen in
            defer { isOpen = false }
            return isOpen
        }
        guard wasOpen else { return }
        // A lookup that hangs is not waited for.
        pool.stop(before: group)
    }

    package static func systemLookup(_ host: String) -> Found {
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let start = NIODeadline.now()
        let status = getaddrinfo(host, nil, &hints, &list)
        let code = errno
        defer { if let list { freeaddrinfo(list) } }
        // EAI_AGAIN means either a timeout or a failure of the DNS server. Docker's DNS reports such a
        // failure for a container that has not started yet. A timeout takes at least about a second, so the
        // elapsed time shows which of the two happened.
        if status == EAI_AGAIN, NIODeadline.now() > start + .milliseconds(900) {
            return .failure("lookup \(host): \(timeoutText)")
        }
        guard status == 0 else { return .failure("lookup \(host): \(errorText(status, code))") }
        var found: [IPAddress] = []
        var next = list
        while let entry = next {
            if let address = entry.pointee.ai_addr, let endpoint = SocketName(address)?.endpoint,
                !found.contains(endpoint.address)
            {
                found.append(endpoint.address)
            }
            next = entry.pointee.ai_next
        }
        return .addresses(found)
    }

    /// Returns Go's message for an error of `getaddrinfo`. Source: Go net.DNSError.
    private static func errorText(_ status: CInt, _ code: CInt) -> String {
        switch status {
        case EAI_NONAME, -5: "no such host"
        case EAI_AGAIN: "server misbehaving"
        case EAI_SYSTEM: SystemError.text(code)
        default: gai_strerror(status).map { String(cString: $0) } ?? "error \(status)"
        }
    }
}
