package import AMText

/// The limits of the HTTP client.
package struct ClientLimits: Sendable {
    /// Requests in progress to one host, which their owners divide; see `FairQueue`.
    package var perHost = 64
    /// How long a request waits for that share before it starts beyond it. A quick host responds to the
    /// engine's 256 attempts in this time, so it needs no further connections. With a longer wait, a host that
    /// responds in 0.1 s would get only 640 requests a second.
    package var patience = GoDuration.milliseconds(50)
    /// Requests in progress to all hosts. A quarter of them are kept for owners with nothing under way.
    package var total = 2_048
    /// TLS handshakes at a time with one host, and with all hosts; see `HandshakeQueue`.
    package var handshakesPerHost = 8
    package var handshakes = 64
    /// How long an unfinished handshake counts against these.
    package var handshakePatience = GoDuration.milliseconds(20)
    /// The longest time for a handshake. Source: prometheus/common config, TLSHandshakeTimeout.
    package var handshakeMilliseconds = 10_000
    /// How long a request must be unanswered before a newer one may take its place; see `FairQueue.displace`.
    package var hungAfter = GoDuration.seconds(10)
    /// Waiting requests in all. One more fails at once, unless its owner has fewer than `perHost` of them.
    package var waiting = 100_000
    /// Unused connections that are kept open.
    package var idleConnections = 256
    /// How long a connection may be unused and still be reused. Unit: seconds.
    package var idleSeconds = 300
    /// The longest time to connect, the TLS handshake included. Unit: seconds.
    package var connectSeconds = 30
    /// The longest wait for a file with a secret or a certificate. Unit: milliseconds.
    package var fileMilliseconds = SecretFiles.longestWait
    /// The longest response header. Unit: bytes.
    package var headerBytes = 262_144
    /// How much of a body beyond the kept part is read before the connection is closed. Unit: bytes.
    package var drainedBytes = 262_144
    /// Unused transfer handles that are kept.
    package var idleHandles = 512
    /// Sets of options that are kept with their handles.
    package var profiles = 512

    package init() {}
}
