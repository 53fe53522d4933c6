package import AMText

/// The limits of the HTTP client. The *owner* of a request is whoever sends it, usually one integration of
/// one receiver. `FairQueue` divides the limits among the owners.
package struct ClientLimits: Sendable {
    /// The maximum number of requests in flight to one host. Each owner that uses the host gets an equal
    /// share.
    package var perHost = 64
    /// How long a request waits, once its owner has used up its share of `perHost`, before it starts anyway.
    ///
    /// The engine makes up to 256 attempts per integration at once. A fast host responds to all of them
    /// within this time, so no further connections are opened. The wait is short so that it does not limit
    /// slower hosts: with 64 requests in flight that take 0.1 s each, a host would get only 640 a second.
    package var patience = GoDuration.milliseconds(50)
    /// The maximum number of requests in flight to all hosts. A quarter is reserved for owners with no
    /// request in flight.
    package var total = 2_048
    /// Concurrent TLS handshakes with one host, and with all hosts; see `HandshakeQueue`.
    package var handshakesPerHost = 8
    package var handshakes = 64
    /// How long an unfinished handshake counts against the two handshake limits. After that, the next one may
    /// begin, so a distant or hanging host does not hold up the others.
    package var handshakePatience = GoDuration.milliseconds(20)
    /// The same for a request that `ConnectionGate` has held for longer than `lateAfter`. A storm to a
    /// distant HTTP/1.1 host then makes up for the time that it took to learn the version.
    package var lateHandshakePatience: GoDuration = .milliseconds(5)
    package var lateAfter: GoDuration = .milliseconds(100)
    /// How long an unfinished handshake counts against `handshakesPerHost` if it may negotiate HTTP/2; see
    /// `ConnectionGate`.
    package var gatePatience: GoDuration = .seconds(1)
    /// The longest time that a request waits for such handshakes.
    package var maxGateWait: GoDuration = .seconds(3)
    /// How long a destination is known to speak HTTP/1.1 after it has last declined HTTP/2.
    package var http1Lifetime: GoDuration = .seconds(3_600)
    /// The timeout for a TLS handshake. Source: prometheus/common config, TLSHandshakeTimeout.
    package var handshakeMilliseconds = 10_000
    /// The time between two requests to a server whose handshakes hang; see `HandshakeThrottle`.
    package var probeInterval: GoDuration = .seconds(1)
    /// How long that throttling lasts after the last aborted handshake, if no request gets a connection.
    package var throttleLifetime: GoDuration = .seconds(30)
    /// How long a request must be without a response before it counts as hanging, and may be cancelled to
    /// free capacity for a newer one; see `FairQueue.displace`.
    package var hungAfter = GoDuration.seconds(10)
    /// The maximum number of queued requests. Once it is reached, a new request fails at once, unless its
    /// owner has fewer than `perHost` requests queued.
    package var waiting = 100_000
    /// Unused connections that are kept open.
    package var idleConnections = 256
    /// How long an idle connection stays open.
    package var idleSeconds = 300
    /// How many idle connections of one `ConnectionDestination` stay open that long. The most recently used
    /// ones are kept.
    package var idlePerDestination: Int = 8
    /// How long its other idle connections stay open. They may fill a proxy or a server that limits its
    /// clients, while requests that have already dialed wait to be accepted.
    package var surplusIdleTime: GoDuration = .seconds(2)
    /// The shortest time between two replacements of an origin's connections; see `ConnectionGenerations`.
    /// Without it, the handshakes of retries could keep an overloaded receiver from recovering.
    package var generationInterval: GoDuration = .seconds(60)
    /// The timeout for connecting, including the TLS handshake.
    package var connectSeconds = 30
    /// The timeout for a TCP connect while the host has untried addresses.
    package var addressMilliseconds: Int = 5_000
    /// How long an address is dialled alone if the host also has one of the other IP family.
    package var familyMilliseconds: Int = 250
    /// How long an address that has failed to connect is dialled last.
    package var failedAddressLifetime: GoDuration = .seconds(300)
    /// How long new connections use the result of a DNS lookup.
    package var lookupLifetime: GoDuration = .seconds(2)
    /// The timeout for reading a file with a secret or a certificate.
    package var fileMilliseconds = SecretFiles.maxWait
    /// The maximum size of a response header.
    package var headerBytes = 262_144
    /// The maximum number of bytes that are read and discarded after the part of a response body that the
    /// caller wants. If the body is longer still, the connection is closed.
    package var drainedBytes = 262_144
    /// The maximum number of idle libcurl handles (`Transfer`) that are kept for reuse.
    package var idleHandles = 512
    /// The number of cached `ClientProfile`s.
    package var profiles = 512

    package init() {}
}
