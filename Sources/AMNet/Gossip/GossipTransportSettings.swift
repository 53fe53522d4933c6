package import AMGossip

/// How to open a node's gossip sockets.
package struct GossipTransportSettings: Sendable {
    /// Where to listen: an IP address. Empty, unspecified or a name: all addresses of the machine.
    package var host: String
    /// The port for packets and streams; 0: one that is free for both.
    package var port: UInt16
    /// The cluster's label, with which streams of other nodes must begin.
    package var label: [UInt8] = []
    /// How long an accepted stream may take to bring its message, and to take the reply.
    package var streamTimeout = Nanoseconds.seconds(10)
    /// How long a message on a kept connection waits for its receipt. With a new connection after it, it
    /// still arrives before the sender asks other nodes to relay it.
    package var receiptTimeout = Nanoseconds.milliseconds(500)
    /// Settings to send everything over TLS, without UDP; nil: plain.
    package var tls: GossipTLS?
    package var limits = GossipTransportLimits()
    /// Called with what an operator may want to see, on any thread: it must return quickly.
    package var notice: @Sendable (GossipTransportNotice) -> Void = { _ in }

    package init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }
}

/// The limits of a gossip transport.
package struct GossipTransportLimits: Sendable {
    /// Packets that were delivered and not reported as handled, and their bytes; more are dropped.
    package var waitingPackets = 4096
    package var waitingPacketBytes = 8 << 20
    /// Accepted connections; a new one replaces the one whose peer has been silent for longest.
    package var accepted = 512
    /// Bytes that all streams together hold, from their arrival until they are answered or closed.
    package var streamBytes = 256 << 20
    /// Dialled streams in progress; more wait. Connections that are kept open use what these leave.
    package var dialled = 128
    /// Connections for packets that are kept open (TLS only), and packets that wait for one of them.
    package var pooled = 1024
    package var waitingForConnection = 64

    package init() {}

    /// The same limits, reduced to the connections that this many descriptors allow beside those of the HTTP
    /// server.
    func affordable(descriptors: Int) -> GossipTransportLimits {
        var limits = self
        limits.accepted = min(accepted, max(descriptors / 8, 8))
        limits.dialled = min(dialled, max(descriptors / 32, 4))
        limits.pooled = min(pooled, max(descriptors / 8, 8))
        return limits
    }
}
