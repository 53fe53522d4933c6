package import AMGossip

/// How to open a node's gossip sockets.
package struct GossipTransportSettings: Sendable {
    /// The IP address to listen on. An empty string, an unspecified address or a host name means all
    /// addresses.
    package var host: String
    /// The port for packets and streams, or 0 for any port that is free for both.
    package var port: UInt16
    /// The cluster's label, with which streams of other nodes must begin.
    package var label: [UInt8] = []
    /// The timeout for reading the message of an accepted stream, and for writing the reply.
    package var streamTimeout = Nanoseconds.seconds(10)
    /// How long the peer may stay silent after a message on a reused connection, in addition to two round
    /// trips. After that, the message is resent on a new connection. The wait is short, so that the message
    /// still arrives before this node asks other nodes to relay it.
    package var receiptTimeout = Nanoseconds.milliseconds(500)
    /// The settings to send everything over TLS, without UDP, or nil for no encryption.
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
    /// The maximum number and total size of received packets that are not handled yet. Further packets are
    /// dropped.
    package var waitingPackets = 4096
    package var waitingPacketBytes = 8 << 20
    /// The maximum number of incoming connections. At the limit, a new one replaces the one whose peer has
    /// been silent for longest.
    package var accepted = 512
    /// The bytes that all streams together may buffer, from their arrival until the response or the close.
    package var streamBytes = 256 << 20
    /// The maximum number of outgoing streams in progress; further ones wait. Idle connections that are kept
    /// for reuse count too, but are closed when a new stream needs the capacity.
    package var dialled = 128
    /// With TLS only: the maximum number of connections that are kept open for sending packets, and of
    /// packets that are queued for one of them while it connects.
    package var pooled = 1024
    package var waitingForConnection = 64

    package init() {}

    /// Returns these limits, lowered so that gossip uses only a small part of the process's file descriptors.
    func affordable(descriptors: Int) -> GossipTransportLimits {
        var limits = self
        limits.accepted = min(accepted, max(descriptors / 8, 8))
        limits.dialled = min(dialled, max(descriptors / 32, 4))
        limits.pooled = min(pooled, max(descriptors / 8, 8))
        return limits
    }
}
