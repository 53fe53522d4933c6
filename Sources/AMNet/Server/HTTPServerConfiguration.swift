package import AMMessages

package struct HTTPServerConfiguration: Sendable {
    package enum Listen: Sendable, Equatable {
        /// An address in Go's form: `host:port`, `:port` or `[v6]:port`.
        case address(String)
        /// A listening socket from the service manager; the server owns it from now on.
        case descriptor(CInt)
    }

    /// Where to listen. If one address cannot be used, startup fails.
    package var listen: [Listen]
    /// The number of threads that serve connections.
    package var loops = 1
    /// The number of threads that produce streamed responses.
    package var streamThreads = 2
    package var limits = HTTPServerLimits()
    /// Returns the TLS settings, or is nil for plain HTTP. It is called at each handshake, so that a rotated
    /// certificate is used at once. It runs on an event loop, so it must return quickly if nothing has
    /// changed.
    package var tls: (@Sendable () -> Result<ServerTLS, HTTPServerError>)?
    /// The response if the handler has not responded within `limits.responseMilliseconds`.
    package var timeoutResponse: @Sendable () -> HTTPResponse = { HTTPResponse(status: 503) }
    /// Decides from the header section of a request that may have a body whether and how much of it is read.
    /// Must not block.
    package var bodyPolicy: @Sendable (HTTPRequest) -> BodyPolicy = { _ in .read }
    /// Called when the server itself rejects a request after parsing its header section. Must not block.
    package var refused: @Sendable (HTTPRequest, HTTPResponse) -> Void = { _, _ in }
    /// Called for events that an operator may want to see; must not block.
    package var notice: @Sendable (HTTPServerNotice) -> Void = { _ in }

    package init(listen: [Listen]) { self.listen = listen }
}

/// Limits for the clients of the HTTP server: bytes, connections and time.
package struct HTTPServerLimits: Sendable, Equatable {
    /// The maximum size of the request line and header section, 1 MiB as in Go. Larger requests get a 431.
    package var headBytes = 1 << 20
    /// The maximum number of header fields. Requests with more get a 431.
    package var headFields = 1_024
    /// The maximum size of a request body. Larger requests get a 413. 100,000 alerts with 8 labels are about
    /// 80 MB of JSON.
    package var bodyBytes = 128 << 20
    /// The maximum total size of all request bodies in memory. A request that exceeds it gets a 503.
    package var allBodiesBytes = 1 << 30
    /// The maximum number of open connections. A further connection evicts the one that has been idle the
    /// longest, or waits in the kernel's queue if none is idle. At startup, the limit is lowered to
    /// `DescriptorBudget.clients`.
    package var connections = 8_192
    /// The maximum number of pipelined requests on one connection that wait for their responses. At the
    /// limit, the server stops reading until a response is sent.
    package var pipelined = 32
    /// The maximum number of concurrent requests on one HTTP/2 connection. It is advertised to the client.
    package var streams = 100
    /// How long a request's header section may take, with the TLS handshake on a new connection.
    package var headMilliseconds = 30_000
    /// How long a connection may be idle before its first request and between requests. The default is 0, no
    /// limit. Some clients and load balancers keep connections for hours. If one sends alerts just as the
    /// server closes the connection, they are lost, because clients do not resend them.
    package var idleMilliseconds = 0
    /// The time in which a client that sends a body, or reads a response, must make progress.
    package var stallMilliseconds = 60_000
    /// The minimum number of bytes that count as progress within `stallMilliseconds`.
    package var stallBytes = 1_024
    /// How long a connection stays open after its last response, so that the client can read it and close its
    /// side.
    package var lingerMilliseconds = 500
    /// The timeout for the response to a complete request, or 0 for no limit.
    package var responseMilliseconds = 0

    package init() {}
}
