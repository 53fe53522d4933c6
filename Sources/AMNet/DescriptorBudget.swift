package import AMHTTPClient
import Glibc

/// Divides the file descriptors that the process may open among their uses. Each use has its own limit, so
/// HTTP clients that open thousands of connections leave enough for notifications, peers, the journal, the
/// configuration's files and the log.
package struct DescriptorBudget: Sendable, Equatable {
    /// The descriptors reserved for files, the journal, event queues, timers and listening sockets.
    package let files: Int
    /// The maximum number of connections with other nodes of the cluster.
    package let peers: Int
    /// The maximum number of HTTP requests to receivers in flight.
    package let requests: Int
    /// The maximum number of open connections with mail servers.
    package let mails: Int
    /// The maximum number of connections that the HTTP server accepts.
    package let clients: Int

    /// A request may hold this many descriptors while it tries IPv6 and IPv4 in parallel, and one afterwards.
    private static let perRequest = 2
    /// The descriptors that a connection with a mail server may hold while it tries IPv6 and IPv4.
    private static let perMail = 2

    package init(descriptors: Int, hasPeers: Bool) {
        let all = min(max(descriptors, 0), 1 << 30)
        files = min(max(all / 8, min(all / 2, 48)), 256)
        let gossip = GossipTransportLimits().affordable(descriptors: all)
        peers = hasPeers ? gossip.accepted + gossip.dialled + gossip.pooled : 0
        let rest = max(all - files - peers, 0)
        requests = min(max(rest * 3 / 16, 1), ClientLimits().total)
        mails = min(max(rest / 16, 1), MailClient.maxConnections)
        let outgoing = requests * Self.perRequest + mails * Self.perMail
        clients = min(max(rest - outgoing, 1), HTTPServerLimits().connections)
    }

    /// The minimum number of descriptors that a server needs to run.
    package static func minDescriptors(hasPeers: Bool) -> Int { hasPeers ? 48 : 32 }

    /// The descriptor limit that the manual and the systemd units ask for. It is high enough that the server
    /// does not have to lower any of its connection limits.
    package static let recommended = 65_536

    /// Whether a higher limit would let more requests to receivers be in flight.
    package var restrictsRequests: Bool { requests < ClientLimits().total }

    /// How many descriptors this process may open.
    package static var allowed: Int {
        var limit = rlimit()
        let isKnown = getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0
        return isKnown ? Int(min(limit.rlim_cur, 1 << 30)) : 1_024
    }

    /// The budget for the descriptor limit of this process.
    package static func current(hasPeers: Bool = false) -> DescriptorBudget {
        DescriptorBudget(descriptors: allowed, hasPeers: hasPeers)
    }

    /// The limits of the HTTP client. `perHost` is at most an eighth of all requests, so that a few hanging
    /// hosts do not reduce the share of the others.
    package var clientLimits: ClientLimits {
        var limits = ClientLimits()
        limits.total = requests
        limits.perHost = min(limits.perHost, max(requests / 8, 1))
        limits.idleConnections = min(limits.idleConnections, requests)
        return limits
    }
}
