package import AMBytes
package import AMGossip
package import AMHTTPClient
import AMSystem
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

            package var isTimeout: Bool { text.hasSuffix(NameLookup.timeoutText) }
        }

        /// In the order of the peers, without duplicates.
        package var endpoints: [Endpoint] = []
        /// The peers without an address.
        package var failures: [Failure] = []
    }

    private let pool: NIOThreadPool
    private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    private let lookup: NameLookup.Function
    private let pause: TimeAmount
    private let isOpen = Mutex(true)

    /// How many names are looked up at the same time.
    private static let threads = 4

    /// Creates a resolver that uses `getaddrinfo`.
    package convenience init() { self.init(pause: .seconds(2)) { NameLookup.system($0) } }

    /// A resolver that uses `lookup`, with this pause before it looks up again.
    package init(pause: Nanoseconds, lookup: @escaping NameLookup.Function) {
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
}
