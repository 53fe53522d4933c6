package import AMText

/// The limits of the HTTP client.
package struct ClientLimits: Sendable {
    /// The requests in flight to one host, divided evenly among their owners; see `FairQueue`.
    package var perHost = 64
    /// How long a request waits for its owner's share of `perHost` before it starts anyway. A fast host
    /// responds to the engine's 256 attempts within this time, so it needs no further connections. With a
    /// longer wait, a host that responds in 0.1 s would get only 640 requests a second.
    package var patience = GoDuration.milliseconds(50)
    /// The requests in flight to all hosts. A quarter is reserved for owners with no request in flight.
    package var total = 2_048
    /// Concurrent TLS handshakes with one host, and with all hosts; see `HandshakeQueue`.
    package var handshakesPerHost = 8
    package var handshakes = 64
    /// How long an unfinished handshake counts against the handshake limits.
    package var handshakePatience = GoDuration.milliseconds(20)
    /// The timeout for a TLS handshake. Source: prometheus/common config, TLSHandshakeTimeout.
    package var handshakeMilliseconds = 10_000
    /// How long a request must be without a response before a newer one may evict it; see
    /// `FairQueue.displace`.
    package var hungAfter = GoDuration.seconds(10)
    /// The total of queued requests. Beyond it, a request fails at once unless its owner has fewer than
    /// `perHost` queued.
    package var waiting = 100_000
    /// Unused connections that are kept open.
    package var idleConnections = 256
    /// How long a connection may be idle and still be reused.
    package var idleSeconds = 300
    /// The timeout for connecting, including the TLS handshake.
    package var connectSeconds = 30
    /// The timeout for reading a file with a secret or a certificate.
    package var fileMilliseconds = SecretFiles.maxWait
    /// The maximum size of a response header.
    package var headerBytes = 262_144
    /// How much of a body is read and discarded beyond the part that is kept, before the connection is
    /// closed.
    package var drainedBytes = 262_144
    /// Unused transfer handles that are kept.
    package var idleHandles = 512
    /// The number of cached `ClientProfile`s.
    package var profiles = 512

    package init() {}
}
