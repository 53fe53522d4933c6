import AMBytes
import AMCore
import AMGossip
import AMNet
import AMSystem
import AMText
import AMWeb
import Synchronization

/// Connects the engine to the cluster. Owns the sockets and the DNS lookups, and passes incoming data to the
/// inbox. The full states (all silences and log entries) that nodes exchange are encoded and decoded on a
/// separate thread, so that a large state does not delay pings.
final class ClusterConnection: Sendable {
    /// The maximum total size of the peer states that wait to be decoded, in bytes. A state that is dropped
    /// is exchanged again a minute later.
    private static let maxWaitingBytes = 64 << 20

    private let transport: GossipTransport
    private let options: Options
    private let inbox: Inbox
    private let log: @Sendable (LogLine) -> Void
    private let resolver = PeerResolver()
    private let codecThread = ThreadPool(count: 1)
    /// Bytes of peers' states that are not decoded yet.
    private let waitingBytes = Mutex(0)

    struct Options {
        /// The address that peers connect to.
        var advertised: Endpoint
        /// The timeout for resolving the host names of peers.
        var resolveTimeout: GoDuration
        var usesTLS: Bool
    }

    init(
        _ transport: GossipTransport, _ options: Options, _ inbox: Inbox,
        log: @escaping @Sendable (LogLine) -> Void
    ) {
        self.transport = transport
        self.options = options
        self.inbox = inbox
        self.log = log
    }

    /// Starts to forward incoming gossip to the inbox.
    func start() { transport.start { [inbox] in inbox.submit(.gossip($0)) } }

    /// Closes everything. Must not be called on an event loop thread.
    func stop() {
        resolver.stop()
        transport.stop()
        codecThread.stop()
    }

    /// Performs a network operation that the engine has requested.
    func perform(_ action: GossipAction) { transport.perform(action) }

    /// Reports to the transport that the engine has handled `count` more packets.
    func didHandlePackets(_ count: Int) { transport.didHandlePackets(count) }

    /// The counters of gossip over TLS, or nil if TLS is not used.
    var gossipTLS: GossipTLSSnapshot? { options.usesTLS ? GossipTLSSnapshot(transport.counts) : nil }

    /// Resolves the host names of peers.
    func lookUp(_ lookup: PeerLookup) {
        var request = PeerResolver.Request(peers: lookup.peers)
        request.own = [options.advertised]
        request.waitsIfEmpty = lookup.purpose == .join
        request.limit = Nanoseconds(options.resolveTimeout.nanoseconds)
        let report: @Sendable (PeerResolver.ResolvedPeers, Bool) -> Void = { [inbox] found, isPreliminary in
            let failures = found.failures.map {
                PeerAddresses.Failure(peer: $0.peer, text: $0.text, isTimeout: $0.isTimeout)
            }
            var addresses = PeerAddresses(
                purpose: lookup.purpose, endpoints: found.endpoints, failures: failures)
            addresses.isPreliminary = isPreliminary
            inbox.submit(.lookedUp(addresses))
        }
        request.beforePause = { report($0, true) }
        resolver.resolve(request) { report($0, false) }
    }

    /// Encodes the full state for a peer.
    func encode(_ snapshot: ClusterSnapshot) {
        codecThread.run { [inbox] in inbox.submit(.gossip(.localState(snapshot.encoded()))) }
    }

    /// Decodes the full state of a peer.
    func decode(_ bytes: [UInt8], isJoin: Bool) {
        let isAccepted = waitingBytes.withLock { waiting in
            guard waiting == 0 || waiting + bytes.count <= Self.maxWaitingBytes else { return false }
            waiting += bytes.count
            return true
        }
        guard isAccepted else {
            let message = "Dropped a peer's state because the queue is full; a later sync will resend it"
            log(LogLine(.warn, message, component: "cluster", [LogField("bytes", .int(bytes.count))]))
            inbox.submit(.mesh(PeerState(), isJoin: isJoin))
            return
        }
        codecThread.run { [self] in
            let read = PeerState(decoding: bytes)
            waitingBytes.withLock { $0 -= bytes.count }
            inbox.submit(.mesh(read, isJoin: isJoin))
        }
    }
}

extension GossipTLSSnapshot {
    fileprivate init(_ counts: GossipTransportCounts) {
        self.init()
        packetBytesSent = counts.packetBytesSent
        packetBytesReceived = counts.packetBytesReceived
        streamsSent = counts.streamsSent
        streamsReceived = counts.streamsReceived
        readErrors = counts.readErrors
        packetWriteErrors = counts.packetWriteErrors
        streamWriteErrors = counts.streamWriteErrors
    }
}
