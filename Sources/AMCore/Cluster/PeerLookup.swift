package import AMBytes
import AMGossip

/// A request to resolve the names of peers. It ends with one final `Input.lookedUp`, which may follow others
/// that have `isPreliminary` set.
package struct PeerLookup: Sendable, Hashable {
    package enum Purpose: Sendable, Hashable {
        /// To join for the first time. If no address is found, the lookup is repeated for
        /// `--cluster.peers-resolve-timeout`.
        case join
        /// To find new peers, and peers whose addresses changed.
        case refresh
    }
    package var purpose: Purpose
    /// The peers as configured, `HOST:PORT` each.
    package var peers: [String]

    package init(purpose: Purpose, peers: [String]) {
        self.purpose = purpose
        self.peers = peers
    }
}

/// The result of a lookup of peers.
package struct PeerAddresses: Sendable, Hashable {
    /// A peer that could not be resolved.
    package struct Failure: Sendable, Hashable {
        /// The peer as configured.
        package var peer: String
        /// The resolver's error text.
        package var text: String
        /// Whether no name server responded, in which case the peer may still exist.
        package var isTimeout: Bool

        package init(peer: String, text: String, isTimeout: Bool = false) {
            self.isTimeout = isTimeout
            self.peer = peer
            self.text = text
        }
    }
    package var purpose: PeerLookup.Purpose
    /// The addresses found. In the order of the peers, without duplicates.
    package var endpoints: [Endpoint]
    package var failures: [Failure]
    /// Whether no address was found so far, and the lookup goes on.
    package var isPreliminary = false

    package init(purpose: PeerLookup.Purpose, endpoints: [Endpoint], failures: [Failure] = []) {
        self.purpose = purpose
        self.endpoints = endpoints
        self.failures = failures
    }
}
