package import AMBytes

package struct HTTPServerConfiguration: Sendable {
    package enum Listen: Sendable, Equatable {
        /// An address in Go's form: `host:port`, `:port` or `[v6]:port`.
        case address(String)
        /// A listening socket from the service manager; the server owns it from now on.
        case descriptor(CInt)
    }

    /// Where to listen. If one address cannot be used, the start fails.
    package var listen: [Listen]
    /// The number of threads that serve connections.
    package var loops = 1
    /// The number of threads that produce streamed responses.
    package var streamThreads = 2
    package var limits = HTTPServerLimits()
    /// The TLS settings, read at each handshake so that a rotated certificate is used at once; nil: plain
    /// HTTP. Called on a thread that serves connections: it must return quickly if nothing has changed.
    package var tls: (@Sendable () -> Result<ServerTLS, HTTPServerError>)?
    /// The response to a request that was not answered within `limits.answerMilliseconds`.
    package var lateAnswer: @Sendable () -> HTTPResponse = { HTTPResponse(status: 503) }
    /// Decides from the header section of a request with a body; must not block.
    package var bodyPolicy: @Sendable (HTTPRequest) -> BodyPolicy = { _ in .read }
    /// Called when the server itself refuses a request whose header section it has; must not block.
    package var refused: @Sendable (HTTPRequest, HTTPResponse) -> Void = { _, _ in }
    /// Called for events that an operator may want to see; must not block.
    package var notice: @Sendable (HTTPServerNotice) -> Void = { _ in }

    package init(listen: [Listen]) { self.listen = listen }
}

/// Limits for the clients of the HTTP server: bytes, connections and time.
package struct HTTPServerLimits: Sendable, Equatable {
    /// The longest request line and header section; the response to a longer one is 431. Unit: bytes; 1 MiB
    /// as in Go.
    package var headBytes = 1 << 20
    /// The most header fields of a request; the response to more is 431.
    package var headFields = 1_024
    /// The longest request body; the response to a longer one is 413. Unit: bytes.
    /// Reason: 100,000 alerts of 8 labels are about 80 MB of JSON.
    package var bodyBytes = 128 << 20
    /// The bytes of all request bodies held at a time; the response to a request beyond is 503.
    package var allBodiesBytes = 1 << 30
    /// The most open connections. For a further one the connection that has been idle for longest is closed;
    /// if none is idle, it waits in the kernel's queue. At the start the limit is lowered to the share that
    /// `DescriptorBudget` has for clients.
    package var connections = 8_192
    /// The requests of one connection that may wait for their responses; the server reads no more until one
    /// is sent.
    package var pipelined = 32
    /// The open requests of one HTTP/2 connection. The client learns it, and holds back further ones.
    package var streams = 100
    /// How long a request's header section may take, with the TLS handshake on a new connection.
    package var headMilliseconds = 30_000
    /// How long a connection may stay open before its first request and between two; 0: without limit.
    /// Reason: a request that is sent while the server closes the connection is lost, and a client does not
    /// send alerts again. Some clients and load balancers keep connections for hours.
    package var idleMilliseconds = 0
    /// The time in which a client that sends a body, or reads a response, must make progress.
    package var stallMilliseconds = 60_000
    /// The least progress in that time. Unit: bytes.
    package var stallBytes = 1_024
    /// How long a connection stays open after its last response, so that the client can read it and close its
    /// side.
    package var lingerMilliseconds = 500
    /// How long the response to a complete request may take; 0: without limit.
    package var answerMilliseconds = 0

    package init() {}
}
