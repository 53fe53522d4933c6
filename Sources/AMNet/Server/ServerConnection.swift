import AMMessages
import AMSystem
import AMText

/// One client connection as a state machine: it handles events and returns actions, so tests need no socket.
/// `ServerConnectionHandler` passes the events of a channel and performs the actions.
///
/// The client may send further requests before it has its responses. They are handled at the same time, and
/// their responses are written in the order of the requests.
///
/// A stream of HTTP/2 is such a connection too: it has one request, and closes after the response.
///
/// Requests are in `ServerConnection+Input`, responses in `+Output`, timeouts in `+Time`.
struct ServerConnection {
    enum Event {
        /// The TLS handshake is complete.
        case handshakeCompleted
        /// The client has sent plain HTTP instead of a TLS handshake.
        case plainRequest
        /// Bytes of requests have arrived. If they complete parts of a request, `received` follows for each.
        case bytesArrived
        case received(Input)
        /// The application's response to the request with this number.
        case response(HTTPResponse, to: Int)
        /// A further piece of the streamed response to the request with this number, or nil at its end.
        case piece([UInt8]?, of: Int)
        /// Reports how many written bytes have not been sent yet. The handler must pass this event:
        /// - after it has performed actions, if `waitsForClient` is true;
        /// - before the events `timer`, `stop` and `received(.closed)`.
        case unsent(Int)
        /// All bytes are sent, and the server's side is closed.
        case outputClosed
        /// The time `wakeAt` has been reached.
        case timer
        /// The server stops: the connection closes after the response to the last request.
        case stop
        /// The connection is closed, or must be closed at once.
        case close
    }

    enum Input {
        /// A complete header section.
        case head(RequestHead)
        /// A part of the body.
        case body([UInt8])
        /// The request is complete.
        case end
        /// Input that is no valid request, with the response to it.
        case malformed(ServerErrorResponse)
        /// The client sends nothing more, but may still wait for responses.
        case closed
    }

    enum Action {
        /// Pass a request to the application. Its response arrives as the event `response`, with this number.
        case handle(HTTPRequest, number: Int)
        case send(ArraySlice<UInt8>)
        /// Send a header section on a stream of HTTP/2.
        case sendHead(status: Int, [HTTPFields.Field])
        /// Call the closure on another thread. The result arrives as the event `piece`, with this number.
        case produce(@Sendable () -> [UInt8]?, number: Int)
        /// Ask an endless body, such as an event stream, for its next piece, which arrives as the event
        /// `piece`, with this number.
        case subscribe(@Sendable (@escaping HTTPBody.Deliver) -> Void, number: Int)
        /// Close the server's side when all bytes are sent. The event `outputClosed` follows.
        case closeOutput
        case close
    }

    /// What the client is sending.
    enum Receiving {
        /// A TLS handshake.
        case handshake
        /// Nothing: the connection is idle. A new connection counts as idle too, because clients open
        /// connections before they have a request to send.
        case nothing
        /// A header section.
        case head
        /// The rest of this request.
        case body(IncomingRequest)
        /// Input that is ignored, because the connection accepts no further requests.
        case ignored
        /// Nothing more: the client has closed its side.
        case ended
    }

    /// A request whose header section is complete.
    struct IncomingRequest {
        var request: HTTPRequest
        var pending: PendingRequest
        /// The declared length of the body, or nil if there is none.
        var declaredLength: Int?
        /// The client waits for a `100 Continue`. It is sent after the earlier responses.
        var expectsContinue: Bool
        /// The maximum size of the body, in bytes.
        var bodyLimit: Int
    }

    /// A request whose response is not completely written.
    struct PendingRequest {
        /// Whether the connection stays open after the response.
        var keepsAlive = false
        /// Whether the response has no body because the request method is HEAD.
        var isHead = false
        /// Whether the client uses HTTP/1.0, which has no chunked encoding.
        var isHTTP10 = false
        /// The bytes of the request's body as counted in `ServerCounters.bodyBytes`.
        var heldBytes = 0
        /// When the timeout response `timeoutResponse` is sent if the application has not responded, or nil if
        /// there is no timeout.
        var deadline: SteadyTime?
        /// Nil until the application responds.
        var response: HTTPResponse?
    }

    /// What the server is writing.
    enum Output {
        /// Nothing; the next response can begin.
        case nothing
        /// A body of known length, of which this rest is not written yet.
        case bytes(ArraySlice<UInt8>, isLast: Bool)
        case stream(ResponseStream)
        /// The last response is written, but not all of it is sent.
        case closing
        /// The server's side is closed. The client has a short time to close its own.
        /// Closing at once while the client still sends would reset the connection and lose the response.
        case closed
        /// The connection is closed.
        case gone
    }

    /// A streamed body.
    struct ResponseStream {
        /// The action that requests the next piece.
        var next: Action
        var isProducing = false
        var isChunked: Bool
        /// Whether the connection closes after this response.
        var isLast: Bool
    }

    let isHTTP2: Bool
    let limits: HTTPServerLimits
    let timeoutResponse: @Sendable () -> HTTPResponse
    let bodyPolicy: @Sendable (HTTPRequest) -> BodyPolicy
    let refused: @Sendable (HTTPRequest, HTTPResponse) -> Void
    /// The client's address, `ip:port`.
    let remote: String
    /// Shared by all connections of the server. It limits the bytes of request bodies.
    let counters: ServerCounters

    var receiving: Receiving
    /// Input that waits until there are fewer pending requests.
    var waitingInput = FIFOQueue<Input>()
    var pending: [PendingRequest] = []
    /// The number of the first pending request. Requests are numbered from 0.
    var firstNumber = 0
    var output = Output.nothing
    var isStopping = false

    /// The bytes written so far, and how many of them are not sent yet.
    var writtenBytes = 0, unsentBytes = 0
    /// The bytes of request bodies received so far.
    var receivedBytes = 0

    var awaited = Awaited.nothing
    /// When the connection began to wait for `awaited`.
    var awaitedSince: SteadyTime
    var readWindow: ProgressWindow?
    var writeWindow: ProgressWindow?

    /// The time of the current event, and the actions that it causes.
    var now: Now
    var actions: [Action] = []

    /// A new connection, which begins with a TLS handshake if the server uses TLS.
    init(
        remote: String, configuration: HTTPServerConfiguration, counters: ServerCounters,
        isHTTP2: Bool = false, at now: Now
    ) {
        self.isHTTP2 = isHTTP2
        self.remote = remote
        self.counters = counters
        self.now = now
        limits = configuration.limits
        timeoutResponse = configuration.timeoutResponse
        bodyPolicy = configuration.bodyPolicy
        refused = configuration.refused
        receiving = isHTTP2 ? .head : configuration.tls == nil ? .nothing : .handshake
        awaitedSince = now.steady
        updateWindows()
    }

    /// Handles an event, and returns the actions to perform in order.
    mutating func handle(_ event: Event, at now: Now) -> [Action] {
        if case .gone = output { return [] }
        self.now = now
        switch event {
        case .handshakeCompleted: receiving = .nothing
        case .plainRequest: rejectPlainRequest()
        case .bytesArrived: if case .nothing = receiving { receiving = .head }
        case .received(let input): receive(input)
        case .response(let response, let number): take(response, to: number)
        case .piece(let piece, let number): take(piece, of: number)
        case .unsent(let count): unsentBytes = count
        case .outputClosed: outputHasClosed()
        case .timer: checkDeadlines()
        case .stop: stop()
        case .close: close()
        }
        advance()
        updateWindows()
        if case .unsent = event { beginWriteWindow() }
        defer { actions = [] }
        return actions
    }

    /// Writes responses and processes buffered input until neither makes progress.
    private mutating func advance() {
        repeat { write() } while processWaitingInput()
    }

    /// Closes the connection if no request is in progress.
    private mutating func stop() {
        isStopping = true
        if case .nothing = output, pending.isEmpty, !isReceivingRequest, !isHTTP2 { closeWhenSent() }
    }

    /// Closes the connection at once.
    mutating func close() {
        releaseIncomingRequest()
        for request in pending { counters.releaseBody(request.heldBytes) }
        pending = []
        waitingInput = FIFOQueue()
        readWindow = nil
        writeWindow = nil
        output = .gone
        actions.append(.close)
    }
}
